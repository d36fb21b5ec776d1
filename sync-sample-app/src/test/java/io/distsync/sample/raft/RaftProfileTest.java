package io.distsync.sample.raft;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Api;
import io.distsync.sample.Browser;
import io.distsync.sample.SampleApplication;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the sample with the profile that the tutorial uses, on other ports. */
@FullBuildTest
class RaftProfileTest {

    private static final String READINESS = "/actuator/health/readiness";

    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, ConfigurableApplicationContext> nodes = new TreeMap<>();

    @TempDir
    Path directory;

    @AfterEach
    void stopNodes() {
        nodes.values().forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void threeNodesShareTheirStateAndSurviveTheLossOfOne() {
        configure("a", "b", "c");
        Api a = start("a");
        assertThat(a.get(READINESS).status()).isEqualTo(503);
        Api b = start("b");
        Api c = start("c");
        eventually()
                .until(() ->
                        Stream.of(a, b, c).allMatch(node -> node.get(READINESS).status() == 200));

        assertThat(increment(a)).isEqualTo(1);
        eventually().until(() -> c.get("/api/state").json().at("/value/counter").asLong() == 1);
        eventually()
                .untilAsserted(() -> assertThat(b.get("/api/nodes").json().at("/nodes"))
                        .hasSize(3)
                        .filteredOn(node -> !node.at("/leaderSince").isNull())
                        .hasSize(1));
        assertThat(b.get("/actuator/health").json().at("/components/sync/details/raft/members"))
                .hasSize(3);
        assertThat(b.get("/actuator/prometheus").text()).containsPattern("\nsync_raft_voters\\{.*} 3");
        assertThat(b.delete("/actuator/syncraft/a").status())
                .as("read-only by default")
                .isEqualTo(404);

        node("a").close();
        assertThat(increment(b)).isEqualTo(2);
    }

    @Test
    void endpointAddsAndRemovesAMember() {
        configure("a");
        Api a = start("a", "--management.endpoint.syncraft.access=unrestricted");
        assertThat(increment(a)).isEqualTo(1);
        configure("b");
        Api b = start("b");
        Map<String, String> body = Map.of("address", Objects.requireNonNull(addresses.get("b")));

        assertThat(a.send("POST", "/actuator/syncraft/b", Map.of("address", "no port"))
                        .status())
                .isEqualTo(400);
        eventually().until(() -> a.delete("/actuator/syncraft/unknown").status() == 409);
        eventually().until(() -> a.send("POST", "/actuator/syncraft/b", body).status() == 200);
        assertThat(increment(b)).isEqualTo(2);

        eventually().until(() -> {
            a.delete("/actuator/syncraft/b"); // An election can interrupt the change.
            return a.get("/actuator/syncraft").json().at("/members").size() == 1;
        });
        assertThat(increment(a)).isEqualTo(3);
    }

    @Test
    void pageShowsTheMembers() throws IOException {
        try (Browser browser = Browser.open()) {
            configure("a");
            start("a");
            browser.openTab("http://localhost:" + port("a") + "/");

            browser.awaitText("raft-leader", "a");
            browser.awaitText("raft-message", "This node reaches a majority.");
            assertThat(browser.consoleWarnings()).isEmpty();
        }
    }

    @Test
    void pageOfALoneNodeIsNotReadyUntilTheOthersStart() throws IOException {
        try (Browser browser = Browser.open()) {
            configure("a", "b");
            start("a");
            browser.openTab("http://localhost:" + port("a") + "/");

            assertThat(browser.all("main").get(0).getText()).doesNotContain("Ready", "The lock is free");
            browser.awaitText("readiness", "Not ready: this node reaches no majority. Start the other Raft members.");
            browser.awaitText("mode", "raft");
            browser.awaitText("presence", "unknown");
            browser.awaitText("counter", "–");

            start("b");

            browser.await(driver -> browser.text("readiness").startsWith("Ready."));
            browser.awaitText("presence", "absent");
            browser.awaitText("counter", "0");
        }
    }

    @Test
    void pageMarksAStoppedMemberAsDown() throws IOException {
        try (Browser browser = Browser.open()) {
            configure("a", "b", "c");
            start("a");
            start("b", "--sample.node=other-name");
            start("c");
            browser.openTab("http://localhost:" + port("a") + "/");
            awaitMembers(browser, "up", "up", "up");

            node("c").close();
            awaitMembers(browser, "up", "up", "down");

            start("c");
            awaitMembers(browser, "up", "up", "up");

            node("c").close();
            node("b").close();
            awaitMembers(browser, "up", "unknown", "unknown");
            assertThat(browser.text("raft-leader")).isEqualTo("–");
            browser.emulatePhone(320, 844);
            assertThat(browser.wrappedTexts("#raft-members .pill")).isEmpty();
            assertThat(browser.clippedTexts("#raft-members td")).isEmpty();
        }
    }

    private static void awaitMembers(Browser browser, String... states) {
        String script = "return [...document.querySelectorAll('#raft-members .pill')].map(pill => pill.textContent)";
        eventually().untilAsserted(() -> assertThat(browser.script(script)).isEqualTo(List.of(states)));
    }

    private static long increment(Api node) {
        return eventually()
                .until(() -> node.post("/api/state/increment"), response -> response.status() != 503)
                .json()
                .at("/value/counter")
                .asLong();
    }

    private void configure(String... names) {
        Stream.of(names).forEach(name -> addresses.put(name, "localhost:" + Ports.free()));
    }

    private Api start(String name, String... more) {
        Stream<String> arguments = Stream.of(
                "--spring.profiles.active=raft",
                "--spring.main.banner-mode=off",
                "--server.address=localhost",
                "--server.port=0",
                "--sync.timeout=20s",
                "--sync.shutdown-grace=100ms",
                "--sync.raft.name=" + name,
                "--sync.raft.directory=" + directory.resolve(name),
                "--sync.raft.members="
                        + addresses.entrySet().stream().map(Object::toString).collect(Collectors.joining(",")));
        nodes.put(
                name,
                SpringApplication.run(
                        SampleApplication.class,
                        Stream.concat(arguments, Stream.of(more)).toArray(String[]::new)));
        return new Api(port(name));
    }

    private int port(String name) {
        return node(name).getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    private ConfigurableApplicationContext node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }
}
