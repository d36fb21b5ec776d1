package io.distsync.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Figures;
import io.distsync.benchmarks.runner.Rounds;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs every comparison and every JMH benchmark briefly. They verify their own results. */
@ServerTest
@FullBuildTest
@Timeout(300)
class BenchmarksSmokeTest {

    static Stream<Named<Comparison>> comparisons() {
        return Benchmarks.all().stream().map(comparison -> Named.of(comparison.name(), comparison));
    }

    @ParameterizedTest
    @MethodSource("comparisons")
    void everyContenderPassesItsChecks(Comparison comparison) {
        Figures figures = new Rounds(0, 2, Duration.ofMillis(20)).run(comparison);

        assertThat(figures.values())
                .hasSameSizeAs(comparison.contenders())
                .allSatisfy(values -> assertThat(values).hasSize(2).allMatch(value -> value > 0));
    }

    /** Leaves out the fleet that creates 192 Kafka topics. Other fleets have its workload and its contenders. */
    static Stream<Named<Comparison>> fleets() {
        return CommandLine.parseFleet(List.of("--nodes", "2")).comparisons().stream()
                .filter(comparison -> !comparison.name().equals("kafka-topics"))
                .map(comparison -> Named.of(comparison.name(), comparison));
    }

    @ParameterizedTest
    @MethodSource("fleets")
    void everyFleetPassesItsChecksBehindTheProxy(Comparison comparison) {
        Figures figures = new Rounds(0, 2, Duration.ofMillis(20)).run(comparison);

        assertThat(figures.costs()).allMatch(cost -> cost.operations() > 0 && cost.connections() > 0);
        assertThat(figures.costRows()).hasLineCount(comparison.contenders().size());
    }

    @Test
    void everyJmhBenchmarkPassesItsChecks() throws RunnerException {
        Options options = new OptionsBuilder()
                .forks(0)
                .warmupIterations(0)
                .measurementIterations(1)
                .measurementTime(TimeValue.milliseconds(20))
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT)
                .build();

        assertThat(new Runner(options).run())
                .isNotEmpty()
                .allMatch(result -> result.getPrimaryResult().getScore() > 0);
    }
}
