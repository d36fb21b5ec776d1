package io.distsync.presence.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.Machine;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The locally installed nginx, as one process on loopback with all its files in a directory of the test. */
public record Nginx(Process process, int port) implements AutoCloseable {

    private static final String CONFIGURATION = """
        daemon off;
        master_process off;
        pid nginx.pid;
        events {}
        http {
            access_log off;
            client_body_temp_path body;
            proxy_temp_path proxy;
            fastcgi_temp_path fastcgi;
            uwsgi_temp_path uwsgi;
            scgi_temp_path scgi;
            %s
        }
        """;

    static Nginx withDefaults(Path directory, List<Integer> nodes) throws IOException {
        String servers =
                nodes.stream().map(node -> "server 127.0.0.1:" + node + ";").collect(Collectors.joining());
        return start(
                directory,
                "upstream app { " + servers + " } server { listen 80; location / { proxy_pass http://app; } }");
    }

    public static Nginx ofTheManual(Path directory, List<Integer> nodes) throws IOException {
        String settings = PresenceApplication.example("nginx");
        for (int node : nodes) {
            settings = settings.replaceFirst("10[.\\d]+:8080", "127.0.0.1:" + node);
        }
        return start(directory, settings);
    }

    private static Nginx start(Path parent, String settings) throws IOException {
        assertThat(settings).contains("listen 80;").doesNotContainPattern("server (?!127.0.0.1:|[{])");
        int port = Ports.free();
        Path directory = Files.createTempDirectory(parent, "nginx");
        Path log = directory.resolve("nginx.log");
        Files.writeString(
                directory.resolve("nginx.conf"),
                CONFIGURATION.formatted(settings.replace("listen 80;", "listen 127.0.0.1:" + port + ";")));
        Process process = new ProcessBuilder(program(), "-p", directory.toString(), "-c", "nginx.conf", "-e", "stderr")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        // nginx writes this file after it has bound its port.
        eventually().until(() -> Files.exists(directory.resolve("nginx.pid")) || !process.isAlive());
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
        return new Nginx(process, port);
    }

    private static String program() {
        return Stream.of((System.getenv("PATH") + File.pathSeparator + "/usr/sbin").split(File.pathSeparator, -1))
                .map(folder -> Path.of(folder, "nginx"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> Machine.lacks("nginx is not installed (Debian: apt-get install nginx)."))
                .toString();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
