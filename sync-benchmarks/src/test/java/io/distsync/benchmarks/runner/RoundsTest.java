package io.distsync.benchmarks.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoundsTest {

    private final List<String> events = new ArrayList<>();

    @Test
    void everySecondRoundReversesTheOrder() {
        var unused = run(Metric.RATE, 1, 2, contender("a", 1, 1, 1), contender("b", 1, 1, 1));

        assertThat(events).containsExactly("a", "b", "b", "a", "a", "b", "verify a", "verify b", "close b", "close a");
    }

    @Test
    void warmUpRoundsAreDiscarded() {
        assertThat(run(Metric.RATE, 1, 2, contender("a", 9, 1, 2)).values()).containsExactly(List.of(1.0, 2.0));
    }

    @Test
    void ratiosArePairedByRoundBeforeTheMedianIsTaken() {
        assertThat(run(Metric.RATE, 0, 3, contender("a", 1, 30, 8), contender("b", 2, 10, 4))
                        .row())
                .isEqualTo("| `name` | Workload | 8/s (1 … 30) | b 4/s: **2** (0.5 … 3) |");
    }

    @Test
    void shorterTimeIsASpeedUp() {
        assertThat(run(Metric.TIME, 0, 1, contender("a", 500_000), contender("b", 2_000_000))
                        .row())
                .isEqualTo("| `name` | Workload | 500 µs (500 … 500) | b 2 ms: **4** (4 … 4) |");
    }

    @Test
    void failedSetUpClosesTheEarlierContenders() {
        Contender failing = new Contender("b", fixture -> {
            throw new IllegalStateException("no server");
        });

        assertThatThrownBy(() -> run(Metric.RATE, 0, 1, contender("a", 1), failing))
                .hasMessage("name, b: the set-up failed");
        assertThat(events).containsExactly("close a");
    }

    private static Figures run(Metric metric, int warmUp, int measured, Contender... contenders) {
        return new Rounds(warmUp, measured, Duration.ZERO)
                .run(new Comparison("name", "Workload", metric, List.of(contenders)));
    }

    private Contender contender(String name, double... figures) {
        return new Contender(name, fixture -> {
            fixture.onClose(() -> events.add("close " + name));
            return new Trial() {
                private int round;

                @Override
                public double run(Duration turn) {
                    events.add(name);
                    return figures[round++];
                }

                @Override
                public void verify() {
                    events.add("verify " + name);
                }
            };
        });
    }
}
