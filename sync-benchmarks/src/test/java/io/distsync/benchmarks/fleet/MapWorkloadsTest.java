package io.distsync.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.benchmarks.keys.ServiceMap;
import io.distsync.benchmarks.keys.SharedMap;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Rounds;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.benchmarks.state.AppState;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MapWorkloadsTest {

    private static final Duration DELAY = Duration.ofMillis(100);
    private static final Mode MODE = new Mode("test", "Test", OptionalInt.of(1), DELAY);
    private static final Rounds ROUNDS = new Rounds(0, 3, Duration.ZERO);

    static Stream<Workload<Supplier<SharedMap>>> workloads() {
        return Stream.of(
                MapWorkloads.singleThread(), MapWorkloads.hotKey(), MapWorkloads.randomKeys(), MapWorkloads.listener());
    }

    @ParameterizedTest
    @MethodSource("workloads")
    void lostUpdateFailsTheRun(Workload<Supplier<SharedMap>> workload) {
        try (SyncService service = SyncService.local()) {
            SharedMap map = ServiceMap.of(() -> service).get();
            Comparison comparison = MODE.compare(workload, 1, fleet -> () -> map, List.of());
            try (Fixture fixture = new Fixture()) {
                Trial trial = comparison.contenders().get(0).setUp().apply(fixture);
                trial.run(Duration.ZERO);
                trial.verify();

                service.map(Topic.of(AppState.class)).update("key-0", state -> new AppState(state.counter() - 1, ""));

                assertThatThrownBy(trial::verify).hasMessageStartingWith("Check failed: sum of the counters");
            }
        }
    }

    @Test
    @ServerTest
    @FullBuildTest
    void noLibraryBypassesTheDelay() {
        Comparison listener = RedisFleets.libraries(MODE).stream()
                .filter(comparison -> comparison.metric() == Metric.TIME)
                .findFirst()
                .orElseThrow();

        assertThat(ROUNDS.run(listener).values())
                .allSatisfy(times -> assertThat(times).allMatch(nanos -> nanos >= DELAY.toNanos()));
    }
}
