package io.distsync.benchmarks.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Figures;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Rounds;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.error.BackendUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FleetTest {

    private final Mode mode = new Mode("test", "Test", OptionalInt.empty(), Duration.ZERO);

    @Test
    void costCoversOnlyTheMeasuredRounds() {
        Figures figures = runUnevenNodes(() -> {});

        assertThat(figures.costs().get(0).shares()).containsExactly(6L, 2L);
        assertThat(figures.costRows())
                .startsWith("| Uneven, Test, 2 nodes | distsync | 4/s |")
                .endsWith("| 50 % |");
    }

    @Test
    void operationThatWasNotAppliedIsAFailure() {
        AtomicInteger attempts = new AtomicInteger();
        Figures figures = runUnevenNodes(() -> {
            if (attempts.incrementAndGet() % 2 == 1) {
                throw BackendUnavailableException.busy("the topic is locked");
            }
        });

        assertThat(figures.costs().get(0).failures()).isEqualTo(8);
    }

    private Figures runUnevenNodes(Runnable operation) {
        return run(new Workload<>("uneven", "Uneven", Metric.RATE, FleetTest::threeToOne), operation);
    }

    private static Trial threeToOne(Fleet fleet, Runnable operation) {
        List<Runnable> nodes = fleet.each(() -> fleet.meter().observe(operation));
        return new Trial() {
            @Override
            public double run(Duration turn) {
                IntStream.of(0, 0, 0, 1).forEach(node -> nodes.get(node).run());
                return 4;
            }

            @Override
            public void verify() {}
        };
    }

    private <T> Figures run(Workload<T> workload, T contender) {
        Comparison comparison = mode.compare(workload, 2, fleet -> contender, "peer", fleet -> contender);
        return new Rounds(1, 2, Duration.ZERO).run(comparison.withFirstPeers(0));
    }
}
