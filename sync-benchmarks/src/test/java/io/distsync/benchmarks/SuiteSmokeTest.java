package io.distsync.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs each benchmark briefly. The benchmarks verify their own outcome. */
@ServerTest
@FullBuildTest
class SuiteSmokeTest {

    /** Skipped because they are too large for a smoke run or repeat another suite. */
    private static final List<String> SKIPPED = List.of("hot-key-batch", "idle-topics", "redis-hot-key-small");

    /** Shared by all benchmarks, because a broker takes seconds to start. */
    private static KafkaBroker kafka;

    @TestFactory
    Stream<DynamicTest> everyBenchmarkPassesItsChecks() {
        return Suite.all().stream()
                .filter(suite -> !SKIPPED.contains(suite.name()))
                .flatMap(suite -> suite.cases().stream()
                        .map(each -> DynamicTest.dynamicTest(suite.name() + ": " + each.label(), () -> run(each))));
    }

    @BeforeAll
    static void startBroker() {
        kafka = EmbeddedKafka.launch(Contender.LONG_SESSION_TIMEOUT);
    }

    @AfterAll
    static void stopBroker() {
        kafka.close();
    }

    private static void run(Suite.Case each) throws RunnerException {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include("^" + Pattern.quote(each.benchmark()) + "$")
                .threads(each.threads())
                .forks(0)
                .warmupIterations(0)
                .measurementIterations(1)
                .measurementTime(TimeValue.milliseconds(50))
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT);
        Map<String, String> params = new HashMap<>(each.params());
        params.putAll(Map.of(
                "updates",
                "2",
                "warmUpSeconds",
                "0",
                "topics",
                "20",
                "runMillis",
                "200",
                "locks",
                "20",
                "leaseMillis",
                "600",
                "broker",
                kafka.bootstrapServers())); // JMH ignores parameters that a benchmark lacks
        params.forEach(options::param);

        RunResult result = new Runner(options.build()).runSingle();

        assertThat(result.getPrimaryResult().getScore()).isPositive();
    }
}
