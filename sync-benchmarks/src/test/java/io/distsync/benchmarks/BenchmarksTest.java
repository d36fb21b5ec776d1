package io.distsync.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BenchmarksTest {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final List<Comparison> available = List.of(
            new Comparison(
                    "broken",
                    "Loses an update",
                    Metric.RATE,
                    List.of(fixed("distsync", 6, true), fixed("wrong", 3, false))),
            new Comparison(
                    "sound",
                    "Counts",
                    Metric.RATE,
                    List.of(fixed("distsync", 6, true), fixed("near", 3, true), fixed("far", 2, true))));

    @Test
    void successfulRunPrintsTheTable() {
        assertThat(run("sound", "--rounds", "2")).isZero();
        assertThat(printed())
                .containsExactly(
                        "| Comparison | Workload | distsync | Peers, and the speed-up of distsync |",
                        "|---|---|---|---|",
                        "| `sound` | Counts | 6/s (6 … 6) | near 3/s: **2** (2 … 2)<br>far 2/s: **3** (3 … 3) |");
    }

    @Test
    void failedComparisonNamesTheContenderAndPrintsNoRow() {
        assertThat(run()).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("broken, wrong: the result is wrong");
        assertThat(printed()).noneMatch(line -> line.contains("broken")).anyMatch(line -> line.contains("`sound`"));
    }

    @Test
    void peersOptionKeepsTheNearestPeers() {
        assertThat(run("--peers", "1", "sound")).isZero();
        assertThat(printed()).last().asString().contains("near").doesNotContain("far");
    }

    @ParameterizedTest
    @CsvSource({"postgres-*, 10", "postgres-0ms-*, 9", "postgres-*-to-kafka, 2", "postgres-0ms-lock, 1", "lock, 1"})
    void asteriskInANameMatchesAnyText(String name, int matches) {
        assertThat(CommandLine.parse(Benchmarks.all(), List.of(name)).comparisons())
                .hasSize(matches);
    }

    @Test
    void fleetTakesTheNumberOfNodesAndTheDelay() {
        CommandLine command =
                CommandLine.parseFleet(List.of("redis-state", "--nodes", "7", "--delay", "50", "--rounds", "2"));

        assertThat(command.comparisons()).extracting(Comparison::workload).containsExactly("One state, Redis, 7 nodes");
        assertThat(command.rounds().measured()).isEqualTo(2);
    }

    @Test
    void listNamesComparisonsAndContenders() {
        assertThat(run("list")).isZero();
        assertThat(printed()).hasSize(2).last().asString().startsWith("sound").endsWith("Counts: distsync, near, far");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "unknown",
                "unknown*",
                "sou",
                "--rounds",
                "--rounds 0",
                "--millis fast",
                "--warm-up -1",
                "--nodes 3",
                "page sound",
                "page delay --percent 0",
                "page loopback --mode",
                "page loopback --mode sound",
                "maps sound",
                "maps --entries 9",
                "fleet sound",
                "fleet --nodes 0",
                "fleet --delay -1"
            })
    void invalidArgumentsAreRejected(String arguments) {
        assertThat(run(arguments.split(" ", -1))).isEqualTo(2);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("Usage:");
        assertThat(printed()).isEmpty();
    }

    @Test
    void namesAreUniqueAndDistsyncComesFirst() {
        assertThat(Benchmarks.all()).extracting(Comparison::name).doesNotHaveDuplicates();
        assertThat(Benchmarks.all())
                .allSatisfy(comparison -> assertThat(comparison.contenders())
                        .extracting(Contender::name)
                        .doesNotHaveDuplicates()
                        .startsWith("distsync"));
    }

    private int run(String... arguments) {
        return Benchmarks.run(
                available,
                List.of(arguments),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private List<String> printed() {
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private static Contender fixed(String name, double figure, boolean correct) {
        return new Contender(name, fixture -> new Trial() {
            @Override
            public double run(Duration turn) {
                return figure;
            }

            @Override
            public void verify() {
                Checks.require("the result is correct", correct);
            }
        });
    }
}
