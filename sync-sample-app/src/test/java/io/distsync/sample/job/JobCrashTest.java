package io.distsync.sample.job;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Api;
import io.distsync.sample.Browser;
import io.distsync.sample.SampleApplication;
import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs the sample in two processes, kills the one that runs the job, and watches the page of the other. */
@ServerTest
@FullBuildTest
class JobCrashTest {

    private static final Duration PROCESS_TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Test
    void anotherNodeRepeatsTheDueTimeOfAKilledNode() throws IOException {
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                Node victim = start(redis, "victim", "1d")) {
            JsonNode running = victim.awaitJob("/running/node").at("/running");
            assertThat(running.at("/here").asBoolean()).isTrue();

            try (Node survivor = start(redis, "survivor", "0s")) {
                JsonNode before = survivor.awaitJob("/running/node");
                assertThat(before.at("/running/node").asString()).endsWith(":" + victim.pid());
                assertThat(before.at("/running/here").asBoolean()).isFalse();
                assertThat(before.at("/history")).isEmpty();

                try (Browser browser = Browser.open()) {
                    browser.openTab("http://localhost:" + survivor.port() + "/");
                    browser.awaitText("job-kill", "kill -9 " + victim.pid());

                    assertThat(victim.kill())
                            .as("the exit status after SIGKILL")
                            .isEqualTo(128 + 9);

                    JsonNode history = survivor.awaitJob("/history/1").at("/history");
                    assertThat(history).hasSize(2);
                    assertItem(history.get(1), running.at("/due"), 1, victim, "LOST");
                    assertItem(history.get(0), running.at("/due"), 2, survivor, "SUCCEEDED");
                    assertPageShowsBothAttempts(browser);
                }
            }
        }
    }

    private static void assertItem(JsonNode item, JsonNode due, int attempt, Node node, String outcome) {
        assertThat(item.at("/due").asString()).isEqualTo(due.asString());
        assertThat(item.at("/attempt").asInt()).isEqualTo(attempt);
        assertThat(item.at("/node").asString()).endsWith(":" + node.pid());
        assertThat(item.at("/outcome").asString()).isEqualTo(outcome);
    }

    private static void assertPageShowsBothAttempts(Browser browser) {
        browser.await(driver -> browser.text("job-history").contains("SUCCEEDED"));
        assertThat(browser.text("job-history")).matches("(\\S+) 2 on survivor\\sSUCCEEDED\\s\\1 1 on victim\\sLOST");
        browser.emulatePhone(320, 844);
        assertThat(browser.clippedTexts("#job-history td")).isEmpty();
        assertThat(browser.consoleWarnings()).isEmpty();
    }

    /** Starts a node on which each attempt takes the given time. The job has only one due time. */
    private Node start(RedisServer redis, String name, String duration) throws IOException {
        int port = Ports.free();
        Path log = directory.resolve(name + ".log");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(256));
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                SampleApplication.class.getName(),
                "--server.address=localhost",
                "--server.port=" + port,
                "--sync.mode=redis",
                "--sync.timeout=20s",
                "--spring.data.redis.host=127.0.0.1",
                "--spring.data.redis.port=" + redis.port(),
                "--sample.node=" + name,
                "--sample.report.period=1d",
                "--sample.report.duration=" + duration));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        return new Node(builder.start(), port, log);
    }

    private record Node(Process process, int port, Path log) implements AutoCloseable {

        long pid() {
            return process.pid();
        }

        /** Waits until the job has a value at the JSON pointer, and returns the job. */
        JsonNode awaitJob(String pointer) {
            return eventually()
                    .atMost(PROCESS_TIMEOUT)
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreException(IllegalStateException.class) // The port is closed during the start.
                    .failFast(() -> assertThat(process.isAlive())
                            .as(Files.readString(log))
                            .isTrue())
                    .until(
                            () -> new Api(port).get("/api/job").json(),
                            job -> !job.at(pointer).isMissingNode());
        }

        /** Sends {@code SIGKILL} and returns the exit status. */
        int kill() {
            return process.destroyForcibly().onExit().join().exitValue();
        }

        @Override
        public void close() {
            kill();
        }
    }
}
