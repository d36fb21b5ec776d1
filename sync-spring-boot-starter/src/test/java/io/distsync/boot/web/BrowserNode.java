package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A process that runs the {@link BrowserApplication} in Redis mode. */
final class BrowserNode {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final Pattern PORT = Pattern.compile(BrowserApplication.LISTENING + "(\\d+)\\.");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final String name;
    private final Path log;
    private final Process process;
    private String address = "";

    private BrowserNode(String name, String classPath, int redisPort, Path directory) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(128));
        command.addAll(List.of("-cp", classPath, BrowserApplication.class.getName()));
        command.addAll(List.of("--server.address=127.0.0.1", "--server.port=0", "--sync.timeout=" + BOUND));
        command.addAll(List.of(
                "--sync.mode=redis", "--spring.data.redis.host=127.0.0.1", "--spring.data.redis.port=" + redisPort));
        this.name = name;
        log = directory.resolve(name + ".log");
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    static BrowserNode ofThisBuild(int redisPort, Path directory) throws IOException {
        return new BrowserNode("current", CLASS_PATH, redisPort, directory);
    }

    static BrowserNode ofRelease(Release release, int redisPort, Path directory) throws IOException {
        String classPath = release.classPath() + File.pathSeparator + release.location(Library.STARTER);
        return new BrowserNode(release.name(), classPath, redisPort, directory);
    }

    void awaitStart() {
        eventually().atMost(BOUND.multipliedBy(3)).until(() -> {
            String output = Files.readString(log, ISO_8859_1);
            assertThat(process.isAlive()).withFailMessage(output).isTrue();
            Matcher port = PORT.matcher(output);
            address = port.find() ? "http://127.0.0.1:" + port.group(1) : "";
            return !address.isEmpty();
        });
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(address + path)).timeout(BOUND);
    }

    /** Fails unless the response has the status 200. */
    <T> HttpResponse<T> send(HttpRequest.Builder request, BodyHandler<T> body) {
        HttpResponse<T> response = HTTP.sendAsync(request.build(), body).join();
        assertThat(response.statusCode())
                .as("%s on the %s", response.request(), this)
                .isEqualTo(200);
        return response;
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public String toString() {
        return "node of " + name;
    }
}
