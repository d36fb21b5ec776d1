package io.distsync.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies the soak runner with a short run in each mode, and verifies its report. */
class SoakTest {

    private static final Duration LENGTH = Duration.ofSeconds(20);

    @TempDir
    private Path folder;

    @ServerTest
    @FullBuildTest
    @ParameterizedTest
    @EnumSource(Plan.Mode.class)
    @Timeout(300)
    void shortRunPasses(Plan.Mode mode) throws Exception {
        Outcome outcome = Run.of(Plan.of(mode, LENGTH, 1).accelerated());

        assertThat(outcome.violations()).isEmpty();
        assertThat(outcome.leaks()).isEmpty();
        assertThat(outcome.bounds())
                .isNotEmpty()
                .allSatisfy(bound -> assertThat(bound.holds()).as(bound.row()).isTrue());
        assertThat(outcome.passed()).isTrue();
        assertThat(outcome.operations().total(EventCounts.Result.DONE)).isGreaterThan(500);
        assertThat(outcome.faults().total(EventCounts.Result.DONE)).isGreaterThan(5);
    }

    @ParameterizedTest
    @EnumSource(Plan.Mode.class)
    void reportHasTablesAndSamples(Plan.Mode mode) throws Exception {
        Outcome outcome = Samples.outcome(mode, Samples.sample(0, 20, 100), Samples.sample(60, 21, 100));

        new Report(outcome).write(folder);

        assertThat(Files.readString(folder.resolve(mode.argument() + ".md")))
                .startsWith("### " + mode.title())
                .contains("**Passed.**");
        assertThat(Files.readString(folder.resolve(mode.argument() + ".csv")))
                .startsWith(Sample.HEADER + "\n0,load,20.0,");
    }
}
