package io.distsync.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Api;
import io.distsync.sample.Browser;
import io.distsync.testsupport.net.RawHttp;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the cluster in real processes, and uses its page in a browser. */
@ServerTest
class ClusterTest {

    private static final List<String> NODES = List.of("a", "b", "c");

    /** Keeps one attempt running until the test ends its node. */
    private static final String ENDLESS_JOB = "--sample.report.duration=1d";

    private static final String PATIENT = "--sync.timeout=20s";

    @Test
    void visitorUpdatesNodesAndStopsTheLeaderOnRedis() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Launch launch = new Launch("-Dcluster.port=" + taken.getLocalPort(), ENDLESS_JOB, PATIENT)) {
            int port = launch.awaitPort();
            assertThat(launch.output())
                    .contains("Port " + taken.getLocalPort() + " is not available", "Node c is ready at");
            assertForeignPagesAreRefused(port);

            try (Browser browser = Browser.open()) {
                Visitor visitor = new Visitor(browser, port, "redis");
                String stopped = assertUpdatesArriveAndOthersTakeOver(visitor, "power", "stopped");
                List<String> running =
                        NODES.stream().filter(node -> !node.equals(stopped)).toList();
                assertLargeNumberIsExact(visitor, running);
                assertThat(browser.clippedTexts("td")).isEmpty();
                assertThat(browser.wrappedTexts(".number")).isEmpty();
                visitor.assertFitsAPhone();
                assertThat(browser.consoleWarnings()).isEmpty();
                assertFailedBurstIsCounted(browser, visitor, running);
                assertThat(exchange(
                                port,
                                "POST /nodes/" + stopped + "/increment",
                                "Host: 127.0.0.1:" + port + "\r\nOrigin: http://127.0.0.1:" + port))
                        .startsWith("HTTP/1.1 409");

                launch.process().destroy();
                launch.awaitNothingLeft();
                visitor.sees("stream", "offline");
            }
        }
    }

    @FullBuildTest
    @ParameterizedTest
    @ValueSource(strings = {"redis", "kafka", "jdbc"})
    void killedNodeReturnsAndKilledLauncherLeavesNothing(String mode) throws IOException {
        try (Browser browser = Browser.open();
                Launch launch = new Launch("-Dcluster.mode=" + mode, ENDLESS_JOB, PATIENT)) {
            Visitor visitor = new Visitor(browser, launch.awaitPort(), mode);
            String killed = assertUpdatesArriveAndOthersTakeOver(visitor, "kill", "killed");
            assertCatchesUp(visitor, killed);

            launch.process().destroyForcibly();
            launch.awaitNothingLeft();
        }
    }

    @FullBuildTest
    @Test
    void systemWithoutServersUsesRaftAndNoProgramOfThePath(@TempDir Path empty) throws IOException {
        try (Browser browser = Browser.open();
                Launch launch = new Launch(
                        builder -> builder.environment().put("PATH", empty.toString()),
                        "-Dos.arch=riscv64",
                        ENDLESS_JOB,
                        PATIENT)) {
            Visitor visitor = new Visitor(browser, launch.awaitPort(), "raft");
            assertThat(launch.output()).contains("cannot provide Redis", "use Raft mode");
            String stopped = assertUpdatesArriveAndOthersTakeOver(visitor, "power", "stopped");
            assertCatchesUp(visitor, stopped);

            visitor.clicks("a-kill");
            visitor.clicks("b-kill");
            visitor.sees("notice", "Raft needs two of the three nodes.*");
            visitor.sees("c-status", "stale");
            visitor.takesPicture("raft-minority");
            visitor.clicks("a-power");
            visitor.sees("c-status", "running");

            launch.process().destroy();
            launch.awaitNothingLeft();
        }
    }

    @FullBuildTest
    @Test
    void localModeSaysThatItSharesNothingAndANodeAvoidsItsTakenPort() throws IOException {
        try (Browser browser = Browser.open();
                Launch launch = new Launch("-Dcluster.mode=local")) {
            Visitor visitor = new Visitor(browser, launch.awaitPort(), "local");
            assertThat(launch.output()).contains("the nodes share nothing");
            visitor.sees("notice", "In local mode, each node has its own counter.*");
            for (String node : NODES) {
                visitor.clicks(node + "-increment");
                visitor.sees(node + "-calls", "1 here .*");
            }

            int port = visitor.portOf("a");
            visitor.clicks("a-kill");
            visitor.sees("a-status", "killed");
            try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                visitor.clicks("a-power");
                visitor.sees("a-counter", "0");
                assertThat(visitor.portOf("a")).isNotEqualTo(taken.getLocalPort());
            }
        }
    }

    @FullBuildTest
    @ParameterizedTest
    @CsvSource({
        "--sync.streams.keep-alive=0s, sync.streams.keep-alive must be from 50ms to 1h",
        "-Dsync.test.redis=/missing/redis-server, Cannot run program \"/missing/redis-server\""
    })
    void failedStartShowsItsCauseAndLeavesNothing(String option, String cause) throws IOException {
        try (Launch launch = new Launch(option)) {
            launch.awaitOutput(cause);

            assertThat(launch.process().onExit().join().exitValue()).isEqualTo(1);
            launch.awaitNothingLeft();
        }
    }

    @FullBuildTest
    @ParameterizedTest
    @CsvSource({"redis, 1", "redis, 4", "jdbc, 2", "kafka, 2"})
    void endDuringTheStartLeavesNothing(String mode, int processes) throws IOException {
        try (Launch launch = new Launch("-Dcluster.mode=" + mode)) {
            Launch.awaitThat(() -> launch.process().descendants().count() >= processes);

            launch.process().destroy();

            launch.awaitNothingLeft();
            assertThat(launch.output()).contains("has stopped").doesNotContain("failed", "Exception");
        }
    }

    @FullBuildTest
    @Test
    void killedParentLeavesNothing() throws IOException {
        try (Launch launch =
                new Launch(builder -> builder.command().addAll(0, List.of("sh", "-c", "\"$@\"; exit", "maven")))) {
            launch.awaitOutput("Starting the nodes");

            launch.process().destroyForcibly();

            launch.awaitNothingLeft();
        }
    }

    /** Ends the leader with the button, and returns its name. */
    private static String assertUpdatesArriveAndOthersTakeOver(Visitor visitor, String button, String ending) {
        for (int i = 0; i < NODES.size(); i++) {
            assertUpdateArrives(visitor, NODES.get(i), NODES, i + 1);
        }
        visitor.findsAmong(NODES, "job");
        String leader = visitor.findsAmong(NODES, "leader");
        List<String> others =
                NODES.stream().filter(node -> !node.equals(leader)).toList();

        visitor.clicks(leader + "-" + button);
        visitor.sees(leader + "-status", ending);
        String successor = visitor.findsAmong(others, "leader");
        visitor.findsAmong(others, "job");
        assertUpdateArrives(visitor, successor, others, 4);
        visitor.takesPicture("takeover");
        return leader;
    }

    private static void assertCatchesUp(Visitor visitor, String ended) {
        visitor.clicks(ended + "-power");
        visitor.sees(ended + "-status", "starting");
        visitor.clicks(
                NODES.stream().filter(node -> !node.equals(ended)).findFirst().orElseThrow() + "-increment");
        visitor.sees(ended + "-calls", "5 at start.*");
        visitor.sees(ended + "-status", "running");
        visitor.clicks("burst");
        NODES.forEach(node -> visitor.sees(node + "-calls", "305 .*\n304 .*\n303 .*"));
    }

    private static void assertUpdateArrives(Visitor visitor, String source, List<String> nodes, int counter) {
        visitor.clicks(source + "-increment");
        for (String node : nodes) {
            visitor.sees(
                    node + "-calls", counter + (node.equals(source) ? " here" : " from " + source) + " [\\d,]+ ms.*");
            visitor.sees(node + "-counter", Integer.toString(counter));
        }
    }

    private static void assertLargeNumberIsExact(Visitor visitor, List<String> running) {
        String source = running.get(0);
        new Api(visitor.portOf(source)).put(9_007_199_254_740_992L, "");
        visitor.clicks(source + "-increment");
        visitor.sees("message", "Node " + source + " raised the counter to 9,007,199,254,740,993\\.");
        for (String node : running) {
            visitor.sees(node + "-counter", "9,007,199,254,740,993");
            visitor.sees(node + "-calls", "9,007,199,254,740,993 .*");
        }
    }

    private static void assertFailedBurstIsCounted(Browser browser, Visitor visitor, List<String> running) {
        String first = running.get(0);
        String second = running.get(1);
        browser.answer(first + "/burst", 200, "{\"increments\": 100, \"revisions\": []}");
        browser.answer(second + "/burst", 503, """
            {"detail": "No reply.", "outcome": "partly-applied", "applied": 54}
            """);
        visitor.clicks("burst");
        visitor.sees(
                "message", "The nodes confirmed 154 of 200 updates.\nPartly applied on node " + second + ": No reply.");

        browser.disconnect(first + "/burst");
        visitor.clicks("burst");
        visitor.sees(
                "message",
                "The nodes confirmed 54 of 200 updates.\nOutcome unknown on node %s: .*\nPartly applied on node %s: .*"
                        .formatted(first, second));
    }

    private static void assertForeignPagesAreRefused(int port) throws IOException {
        String host = "Host: 127.0.0.1:" + port;
        for (String headers : List.of(
                host,
                host + "\r\nOrigin: null",
                host + "\r\nOrigin: http://127.0.0.1:" + (port + 1),
                "Host: other.invalid:" + port + "\r\nOrigin: http://other.invalid:" + port)) {
            assertThat(exchange(port, "POST /nodes/a/kill", headers))
                    .as(headers)
                    .startsWith("HTTP/1.1 403");
        }
        assertThat(exchange(port, "GET /nodes/a/kill", host)).startsWith("HTTP/1.1 404");
        assertThat(exchange(port, "GET /", host)).contains("frame-ancestors 'none'");
        assertThat(exchange(port, "GET /nodes/a/view", host)).contains("\"RUNNING\"");
    }

    private static String exchange(int port, String request, String headers) throws IOException {
        return RawHttp.exchange(port, request + " HTTP/1.1\r\n" + headers + "\r\nConnection: close\r\n\r\n");
    }
}
