package io.distsync.sample;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Api.Response;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests that the trace and the id of a request propagate to another node. */
@ExtendWith(OutputCaptureExtension.class)
@ServerTest
@FullBuildTest
class TracingTest {

    /** Spring Boot ignores {@code logging.config} if the cached context of another test has initialized logging. */
    @BeforeEach
    void resetLogging() {
        LoggingSystem.get(getClass().getClassLoader()).cleanUp();
    }

    @Test
    void everyNodeLogsTheRequestIdAndTraceId(CapturedOutput output) {
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                ConfigurableApplicationContext one =
                        start("--sync.mode=redis", "--spring.data.redis.port=" + redis.port());
                ConfigurableApplicationContext other =
                        start("--sync.mode=redis", "--spring.data.redis.port=" + redis.port())) {
            eventually()
                    .until(() -> apiOf(other).get("/actuator/health").status() == 200
                            && apiOf(other)
                                    .get("/api/state")
                                    .json()
                                    .at("/status")
                                    .asString()
                                    .equals("CURRENT"));
            Response response = apiOf(one)
                    .call("POST", "/api/state/increment", null, RequestIdFilter.HEADER, "order-4711", "Accept", "*/*");

            assertThat(response.header(RequestIdFilter.HEADER)).isEqualTo("order-4711");
            eventually()
                    .untilAsserted(() ->
                            assertThat(lines(output, "Counter at version ")).hasSize(2));
            String updater = lines(output, "Adding 1 to the counter").get(0);
            assertThat(updater).contains("[order-4711]");
            assertThat(lines(output, "Counter at version "))
                    .allSatisfy(line -> assertThat(line).contains("[order-4711]"))
                    .allSatisfy(line -> assertThat(traceOf(line)).isEqualTo(traceOf(updater)))
                    .as("each listener has its own span")
                    .doesNotHaveDuplicates();
        }
    }

    private static List<String> lines(CapturedOutput output, String text) {
        return output.getOut().lines().filter(line -> line.contains(text)).toList();
    }

    private static String traceOf(String line) {
        Matcher ids = Pattern.compile("\\[([0-9a-f]{32})-[0-9a-f]{16}]").matcher(line);
        assertThat(ids.find()).as(line).isTrue();
        return ids.group(1);
    }

    private static ConfigurableApplicationContext start(String... settings) {
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=0",
                "--logging.config=classpath:logback-of-spring-boot.xml",
                "--logging.level.io.distsync.sample=debug"));
        arguments.addAll(List.of(settings));
        return SpringApplication.run(SampleApplication.class, arguments.toArray(String[]::new));
    }

    private static Api apiOf(ConfigurableApplicationContext context) {
        return new Api(
                Integer.parseInt(Objects.requireNonNull(context.getEnvironment().getProperty("local.server.port"))));
    }
}
