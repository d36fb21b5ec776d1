package io.distsync.sample;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.sample.Api.Response;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.mock.env.MockEnvironment;

@ExtendWith(OutputCaptureExtension.class)
@ServerTest
@FullBuildTest
class SampleApplicationTest {

    @Test
    void blankNodeNameIsGenerated() {
        SampleProperties one = properties("");
        SampleProperties other = properties(" ");

        assertThat(one.node()).matches("node-[0-9a-f]{4}");
        assertThat(other.node()).matches("node-[0-9a-f]{4}");
        assertThat(properties("blue ").node()).isEqualTo("blue");
    }

    @Test
    void libraryUsesTheGeneratedNodeName() {
        try (ConfigurableApplicationContext context = start()) {
            Api api = apiOf(context);
            String name = api.get("/api/state/source").json().at("/node").asString();

            assertThat(api.get("/actuator/syncadmin").json().at("/node").asString())
                    .startsWith("distsync-sample@" + name + ":");
        }
    }

    @Test
    void emptyHostDefaultsToLocalhost() {
        assertThat(bind("sample.host", "").host()).isEqualTo("localhost");
    }

    @Test
    void nodeNameIsLimitedTo253Characters(CapturedOutput output) {
        try (ConfigurableApplicationContext context = start("--sample.node=" + "n".repeat(253))) {
            eventually()
                    .until(() ->
                            apiOf(context).get("/api/nodes").json().at("/nodes").size() == 1);
        }

        assertThatThrownBy(() -> start("--sample.node=" + "n".repeat(254))).isInstanceOf(RuntimeException.class);

        assertThat(output)
                .contains("APPLICATION FAILED TO START")
                .contains("sample.node must have at most 253 characters, but has 254");
    }

    @Test
    void lastStartupLogLineShowsTheUrl(CapturedOutput output) {
        try (ConfigurableApplicationContext context = start("--sample.host=")) {
            assertThat(output.getOut().lines().reduce("", (before, line) -> line))
                    .contains("Open http://localhost:"
                            + context.getEnvironment().getProperty("local.server.port") + " in a browser");
        }
    }

    @Test
    void stoppingEndsOpenStreamsInsteadOfWaitingForThem() throws Exception {
        ConfigurableApplicationContext context = start("--spring.lifecycle.timeout-per-shutdown-phase=60s");
        try (EventClient client = apiOf(context).events()) {
            client.next();
            long begin = System.nanoTime();
            context.close();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(30));
            assertThat(client.awaitEnd()).isTrue();
        } finally {
            context.close();
        }
    }

    @Test
    void twoNodesInOneProcessKeepTheirLocalStatesApart() {
        try (ConfigurableApplicationContext one = start("--sample.node=one");
                ConfigurableApplicationContext other = start("--sample.node=other")) {
            apiOf(one).post("/api/state/increment");

            Response state = apiOf(other).get("/api/state");

            assertThat(state.json().at("/node").asString()).isEqualTo("other");
            assertThat(state.counter()).isZero();
        }
    }

    private static Api apiOf(ConfigurableApplicationContext context) {
        return new Api(Integer.parseInt(context.getEnvironment().getRequiredProperty("local.server.port")));
    }

    private static SampleProperties bind(String property, String value) {
        return Binder.get(new MockEnvironment().withProperty(property, value))
                .bindOrCreate("sample", SampleProperties.class);
    }

    private static SampleProperties properties(String node) {
        return new SampleProperties(node, "localhost");
    }

    private static ConfigurableApplicationContext start(String... arguments) {
        SpringApplication application = new SpringApplication(SampleApplication.class);
        return application.run(
                Stream.concat(Stream.of("--server.port=0", "--spring.main.banner-mode=off"), Arrays.stream(arguments))
                        .toArray(String[]::new));
    }
}
