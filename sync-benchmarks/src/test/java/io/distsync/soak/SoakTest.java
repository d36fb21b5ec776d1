package io.distsync.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies the soak runner with a short run in each mode, and verifies its report. */
class SoakTest {

    private static final Duration LENGTH = Duration.ofSeconds(16);

    @TempDir
    private Path folder;

    @ServerTest
    @FullBuildTest
    @ParameterizedTest
    @EnumSource(Plan.Mode.class)
    @Timeout(600)
    void shortRunPasses(Plan.Mode mode) throws Exception {
        Outcome outcome = Run.of(Plan.of(mode, LENGTH, 1).accelerated());

        assertThat(outcome.violations()).isEmpty();
        assertThat(outcome.leaks()).isEmpty();
        assertThat(outcome.passed()).isTrue();
        assertThat(outcome.operations().total(EventCounts.Result.DONE)).isPositive();
        assertThat(outcome.faults().total() + outcome.procedures().total()).isPositive();
        assertThat(outcome.observations().all())
                .containsKeys(
                        "attempts of jobs",
                        "configurations",
                        "handled events",
                        "starts of shards",
                        "terms",
                        Coverage.TURNS);
    }

    @Test
    void reportHasTablesAndSamples() throws Exception {
        Outcome outcome =
                Samples.outcome(Duration.ofMinutes(20), List.of(Samples.sample(20, 1)), List.of(Samples.sample(21, 1)));

        new Report(outcome).write(folder);

        assertThat(Files.readString(folder.resolve("redis.md")))
                .startsWith("### Redis")
                .contains("**Passed.**", "| heap, MB | 20 → 21 | 28 | level |");
        assertThat(Files.readString(folder.resolve("redis.csv"))).startsWith(Sample.HEADER + "\n0,1000,20971520,,");
    }
}
