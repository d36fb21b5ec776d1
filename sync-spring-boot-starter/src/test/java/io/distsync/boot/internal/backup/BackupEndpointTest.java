package io.distsync.boot.internal.backup;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.SyncAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backup.BackupSummary;
import io.distsync.backup.SyncBackups;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the endpoint {@code syncbackup} on a real web server. */
@SlowTest
class BackupEndpointTest {

    private static final String OPEN = "--management.endpoint.syncbackup.access=unrestricted";
    private static final int TOPICS = 100;

    @TempDir
    Path directory;

    @AutoClose
    private final TestStore store = new TestStore();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AutoClose
    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private ConfigurableApplicationContext context;

    /** Its handler would complete a failed download, if the failure reached it. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestControllerAdvice
    static class Application {

        @ExceptionHandler({IOException.class, UncheckedIOException.class, SyncException.class})
        String swallow() {
            return "handled";
        }

        @Bean
        SyncBackups impatientBackups(SyncService service) {
            return SyncBackups.of(service.backend()).withTimeout(Duration.ofMillis(400));
        }
    }

    ConfigurableApplicationContext run(SpringApplicationBuilder application, String... arguments) throws IOException {
        return application.web(WebApplicationType.SERVLET).run(arguments);
    }

    private void start(String... arguments) throws IOException {
        context = run(
                new SpringApplicationBuilder(Application.class)
                        .bannerMode(Banner.Mode.OFF)
                        .initializers((GenericApplicationContext each) ->
                                each.registerBean("ownBackend", SyncBackend.class, store::backend))
                        .properties(
                                "server.address=127.0.0.1",
                                "server.port=0",
                                "spring.mvc.async.request-timeout=1ms",
                                "sync.timeout=1s",
                                "management.endpoints.web.exposure.include=syncbackup"),
                arguments);
    }

    /** Writes 38 MB, which is more than the buffers of a connection hold. */
    private void fill() {
        byte[] value = new byte[384 << 10];
        new Random(1).nextBytes(value);
        store.write(service ->
                IntStream.range(0, TOPICS).forEach(i -> service.send(Topic.of("t" + i, byte[].class), value)));
    }

    private HttpRequest.Builder request() {
        String port = context.getEnvironment().getProperty("local.management.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/syncbackup"));
    }

    private <T> HttpResponse<T> post(String json, HttpResponse.BodyHandler<T> handler) throws Exception {
        return client.send(
                request()
                        .header("Content-Type", "application/json")
                        .header("Accept", "application/json")
                        .POST(BodyPublishers.ofString(json))
                        .build(),
                handler);
    }

    private HttpResponse<String> get() throws Exception {
        return client.send(request().build(), BodyHandlers.ofString());
    }

    private JsonNode status() throws Exception {
        return JsonMapper.shared().readTree(get().body());
    }

    private JsonNode awaitEnd() {
        return eventually()
                .until(this::status, status -> !status.has("running"))
                .get("last");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--management.endpoints.access.default=unrestricted",
                OPEN + " --management.endpoints.access.max-permitted=read-only"
            })
    void onlyItsOwnPropertyOpensIt(String arguments) throws Exception {
        start(arguments.split(" "));
        assertThat(post("{}", BodyHandlers.ofString()).statusCode()).isIn(404, 405);
    }

    @Test
    void postReturnsAnAuditedFileOnTheManagementPort() throws Exception {
        store.write(service -> service.send(Topic.of("password", String.class), "s3cret"));
        start(OPEN, "--management.server.address=127.0.0.1", "--management.server.port=0");
        assertThat(get().body()).isEqualTo("{\"history\":[]}");

        HttpResponse<Path> response =
                post("{\"actor\": \"ada\", \"reason\": \"nightly\"}", BodyHandlers.ofFile(directory.resolve("file")));

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().allValues("Content-Type")).containsExactly("application/octet-stream");
        assertThat(response.headers().firstValue("Content-Disposition").orElseThrow())
                .matches("attachment; filename=\"distsync-\\d{8}T\\d{6}Z.backup\"");
        BackupSummary summary = SyncBackups.verify(response.body());
        assertThat(status().at("/last/outcome").asString()).isEqualTo("completed");
        assertThat(status().at("/last/bytes").asLong()).isEqualTo(summary.fileBytes());
        assertThat(status().at("/history/0/id").asString())
                .isEqualTo(summary.id().toString());
        assertThat(get().body()).doesNotContain("s3cret");
        assertThat(audit().details())
                .containsEntry("kind", "backups")
                .containsEntry("actor", "ada (not authenticated)")
                .containsEntry("reason", "nightly")
                .containsEntry("outcome", "applied");
    }

    @Test
    void consentToAReadOnlyServerIsAudited() throws Exception {
        start(OPEN);

        assertThat(post("{\"allowReadOnly\": true}", BodyHandlers.discarding()).statusCode())
                .isEqualTo(200);
        assertThat(audit().details()).containsEntry("action", "create-allowing-read-only");
    }

    private io.distsync.admin.Resource audit() {
        return context.getBean(SyncAdmin.class)
                .list("audit", ResourceQuery.defaults())
                .resources()
                .get(0);
    }

    @Test
    void slowClientExcludesOthersUntilItDisconnects() throws Exception {
        fill();
        start(OPEN);

        try (InputStream slow = post("{}", BodyHandlers.ofInputStream()).body()) {
            assertThat(slow.read()).isNotNegative();
            HttpResponse<String> second = post("{}", BodyHandlers.ofString());
            assertThat(second.statusCode()).isEqualTo(409);
            assertThat(second.body()).contains("not-applied", "already making a backup");
            assertThat(status().at("/running/actor").asString()).isEqualTo("anonymous");
        }

        JsonNode last = awaitEnd();
        assertThat(last.get("outcome").asString()).isEqualTo("cancelled");
        assertThat(last.get("topics").asLong()).isLessThan(TOPICS);
        Path file = post("{}", BodyHandlers.ofFile(directory.resolve("file"))).body();
        assertThat(SyncBackups.verify(file).topics()).isGreaterThanOrEqualTo(TOPICS);
    }

    @Test
    @FullBuildTest
    void commandOfTheManualKeepsOnlyCompleteFiles() throws Exception {
        Machine.assume(shell("curl --help all | grep -q remove-on-error") == 0, "curl 7.83 is missing");
        fill();
        start(OPEN);
        String curl = Repository.read("docs/operations/backup.md")
                .lines()
                .filter(line -> line.strip().startsWith("curl "))
                .findFirst()
                .orElseThrow()
                .replace(
                        "http://localhost:8080/actuator/syncbackup",
                        "--noproxy '*' " + request().build().uri());
        AtomicInteger reads = new AtomicInteger();
        store.beforeRequest(name -> {
            if (name.equals("peekTimed") && reads.incrementAndGet() > TOPICS / 2) {
                throw new RejectedException("the store is damaged");
            }
        });

        assertThat(shell(curl)).as("the exit status for a partial transfer").isIn(18, 56);
        assertThat(directory).isEmptyDirectory();

        store.reconnect();
        assertThat(shell(curl)).isZero();
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(SyncBackups.verify(files.findAny().orElseThrow()).topics())
                    .isGreaterThanOrEqualTo(TOPICS);
        }
    }

    private int shell(String line) throws IOException, InterruptedException {
        return new ProcessBuilder("bash", "-c", line)
                .directory(directory.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    @Test
    void failuresAreVisibleToTheClient() throws Exception {
        fill();
        start(OPEN);
        HttpResponse<String> invalid = post("{\"reason\": \"" + "x".repeat(10_000) + "\"}", BodyHandlers.ofString());
        assertThat(invalid.statusCode()).isEqualTo(400);
        assertThat(invalid.body()).contains("reason must have at most");

        try (InputStream body = post("{}", BodyHandlers.ofInputStream()).body()) {
            store.disconnect();
            assertThatIOException().isThrownBy(() -> body.transferTo(OutputStream.nullOutputStream()));
        }
        JsonNode last = awaitEnd();
        assertThat(last.get("outcome").asString()).isEqualTo("failed");
        assertThat(last.get("problem").asString()).contains("Connection reset");

        HttpResponse<String> early = post("{}", BodyHandlers.ofString());
        assertThat(early.statusCode()).isEqualTo(503);
        assertThat(early.body()).contains("not-applied", "Connection reset");
    }
}
