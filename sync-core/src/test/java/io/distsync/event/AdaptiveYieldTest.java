package io.distsync.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AdaptiveYieldTest {

    private final VirtualTime time = new VirtualTime();
    private final AdaptiveYield yielding = new AdaptiveYield(time);

    @Test
    void eachFailedTrialDoublesThePauseUpToItsLimit() {
        List<Integer> pauses = new ArrayList<>();
        for (int trial = 0; trial < 9; trial++) {
            pauses.add(windowsUntilEnabled());
            yielding.gather(() -> {
                time.advance(Duration.ofNanos(100_000));
                return AdaptiveYield.MAX_MISSES + 1;
            });
            yielding.onServed(1);
        }

        assertThat(pauses).containsExactly(1, 1, 2, 4, 8, 16, 32, 32, 32);
    }

    @Test
    void slowYieldsCausePauseOnlyIfTheyAreFrequent() {
        windowsUntilEnabled();
        waitSlowly(AdaptiveYield.MAX_MISSES / AdaptiveYield.MISSES_PER_STALL);
        assertThat(windowsUntilEnabled()).isZero();

        waitSlowly(AdaptiveYield.MAX_MISSES / AdaptiveYield.MISSES_PER_STALL + 1);
        assertThat(windowsUntilEnabled()).isOne();
    }

    @Test
    void callerYieldsOnlyFewTimes() {
        windowsUntilEnabled();
        AtomicInteger probes = new AtomicInteger();

        yielding.until(() -> probes.incrementAndGet() == 1_000);

        assertThat(probes).hasValueBetween(1, 32);
    }

    private void waitSlowly(int callers) {
        for (int i = 0; i < callers; i++) {
            yielding.until(() -> {
                time.advance(Duration.ofMillis(3));
                return false;
            });
        }
        yielding.onServed(AdaptiveYield.WINDOW);
    }

    private int windowsUntilEnabled() {
        AtomicInteger probes = new AtomicInteger();
        for (int windows = 0; ; windows++) {
            yielding.until(() -> probes.incrementAndGet() > 0);
            if (probes.get() > 0) {
                return windows;
            }
            yielding.onServed(AdaptiveYield.WINDOW);
        }
    }
}
