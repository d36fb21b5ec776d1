package io.distsync.boot.first.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.EssentialTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.json.JsonMapper;

/** Runs docs/start/getting-started.md with the settings, commands and responses from that page. */
@ExtendWith(OutputCaptureExtension.class)
@ServerTest
@EssentialTest
class GettingStartedTest {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static final Pattern BLOCK = Pattern.compile("^```(\\w+)\\R(.*?)^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern CURL = Pattern.compile("curl (?:-X (\\w+) )?localhost:(\\d+)(/\\S+)");

    @TempDir
    private Path folder;

    @Test
    void tutorialProducesTheDocumentedResponses(CapturedOutput output) throws IOException {
        Files.writeString(folder.resolve("application.yaml"), blocks("yaml").get(0));
        List<String> sessions = blocks("console");
        assertThat(sessions).hasSize(4);
        try (RedisServer redis = RedisServer.start(Durability.EVERY_SECOND);
                ConfigurableApplicationContext one = start(redis.port());
                ConfigurableApplicationContext other = start(redis.port())) {
            Map<String, String> ports = Map.of("8080", port(one), "8081", port(other));

            runCommands(sessions.get(0), ports);
            ports.values().forEach(GettingStartedTest::awaitHealthy);
            eventually().until(() -> output.getOut().split("Visits: 2", -1).length == 3);

            redis.kill();
            runCommands(sessions.get(1), ports);

            redis.start();
            runCommands(sessions.get(2), ports);
            ports.values().forEach(GettingStartedTest::awaitHealthy);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mode: local", ""})
    void applicationIsHealthyWithoutRedis(String mode) throws IOException {
        Files.writeString(
                folder.resolve("application.yaml"), blocks("yaml").get(0).replace("mode: redis", mode));

        try (ConfigurableApplicationContext node = start(Ports.free())) {
            runCommands(blocks("console").get(3), Map.of("8080", port(node)));
            awaitHealthy(port(node));
        }
    }

    @Test
    void coordinatesHaveTheVersionOfTheBuild() {
        String version = Repository.read("pom.xml").split("</?version>", 3)[1];

        assertThat(blocks("xml").get(0)).contains("<version>" + version + "</version>");
        assertThat(blocks("kotlin").get(0)).contains("\"io.distsync:sync-spring-boot-starter:" + version + "\"");
    }

    /** Checks the whole application, which includes the indicators of Spring Boot. */
    private static void awaitHealthy(String port) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + port + "/actuator/health"))
                .build();
        eventually().untilAsserted(() -> {
            HttpResponse<String> health = HTTP.send(request, BodyHandlers.ofString());
            assertThat(JsonMapper.shared().readTree(health.body()).at("/status").asString())
                    .as(health.body())
                    .isEqualTo("UP");
            assertThat(health.statusCode()).isEqualTo(200);
        });
    }

    /** Runs each command and compares its response. Reads are polled, because changes propagate asynchronously. */
    private static void runCommands(String session, Map<String, String> ports) {
        List<String> lines = session.lines().toList();
        for (int i = 0; i < lines.size(); i += 2) {
            Matcher curl = CURL.matcher(lines.get(i));
            assertThat(curl.matches()).as(lines.get(i)).isTrue();
            String expected = lines.get(i + 1);
            HttpRequest request = HttpRequest.newBuilder(
                            URI.create("http://localhost:" + ports.get(curl.group(2)) + curl.group(3)))
                    .method(curl.group(1) == null ? "GET" : curl.group(1), BodyPublishers.noBody())
                    .build();
            if (curl.group(1) == null) {
                eventually(lines.get(i))
                        .untilAsserted(() -> assertThat(HTTP.send(request, BodyHandlers.ofString())
                                        .body())
                                .isEqualTo(expected));
            } else {
                assertThat(responseBody(request)).as(lines.get(i)).isEqualTo(expected);
            }
        }
    }

    private static String responseBody(HttpRequest request) {
        try {
            return HTTP.send(request, BodyHandlers.ofString()).body();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static List<String> blocks(String language) {
        return BLOCK.matcher(Repository.read("docs/start/getting-started.md"))
                .results()
                .filter(block -> block.group(1).equals(language))
                .map(block -> block.group(2))
                .toList();
    }

    private static String port(ConfigurableApplicationContext context) {
        return context.getEnvironment().getRequiredProperty("local.server.port");
    }

    private ConfigurableApplicationContext start(int redisPort) {
        return new SpringApplication(DemoApplication.class)
                .run(
                        "--spring.config.location=" + folder.toUri(),
                        "--server.port=0",
                        "--spring.data.redis.port=" + redisPort,
                        "--spring.main.banner-mode=off",
                        "--logging.level.io.distsync.boot.first=info", // overrides the log level for tests
                        "--sync.health.down-after=1h"); // keeps health DEGRADED on a slow machine
    }
}
