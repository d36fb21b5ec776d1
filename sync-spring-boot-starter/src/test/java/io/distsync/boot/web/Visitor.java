package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A browser with its own cookies, which visits an application on this machine. */
final class Visitor implements AutoCloseable {

    record Followed(Tab tab, HttpResponse<InputStream> response, CompletableFuture<Void> end) {}

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager())
            .build();
    private final List<InputStream> bodies = new CopyOnWriteArrayList<>();
    private final String address;

    Visitor(ConfigurableApplicationContext context) {
        address = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
    }

    /** Prepares an application in local mode on a free port. */
    static SpringApplicationBuilder application(Class<?>... sources) {
        return new SpringApplicationBuilder(sources)
                .properties(
                        "server.address=127.0.0.1", "server.port=0", "spring.main.banner-mode=off", "sync.mode=local");
    }

    HttpResponse<String> get(String path, String... headers) {
        return http.sendAsync(request(path, headers).build(), BodyHandlers.ofString())
                .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    void post(String path, String form, String... headers) {
        HttpRequest request = request(path, headers)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form))
                .build();
        assertThat(http.sendAsync(request, BodyHandlers.discarding()).join().statusCode())
                .isLessThan(400);
    }

    /** Opens a stream, and waits for its contents. */
    Followed follow(String path, String... headers) {
        Followed followed = connect(path, new Tab(), headers).join();
        assertThat(followed.response().statusCode()).isEqualTo(200);
        eventually()
                .until(() ->
                        followed.end().isDone() || !followed.tab().messages().isEmpty());
        assertThat(followed.tab().messages()).as(followed.tab().text()).isNotEmpty();
        return followed;
    }

    CompletableFuture<Followed> connect(String path, Tab tab, String... headers) {
        return http.sendAsync(request(path, headers).build(), BodyHandlers.ofInputStream())
                .thenApply(response -> {
                    bodies.add(response.body());
                    return new Followed(
                            tab,
                            response,
                            CompletableFuture.runAsync(
                                    () -> tab.receive(response.body()), task -> new Thread(task).start()));
                });
    }

    private HttpRequest.Builder request(String path, String... headers) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(address + path)).timeout(BOUND);
        return headers.length == 0 ? request : request.headers(headers);
    }

    @Override
    public void close() throws IOException {
        for (InputStream body : bodies) {
            body.close();
        }
    }
}
