package io.distsync.registry.balance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FailureHistoryTest {

    private static final long BASE = Duration.ofSeconds(10).toNanos();
    private static final OutlierOptions OPTIONS =
            OutlierOptions.defaults().withEjection(Duration.ofSeconds(10), Duration.ofSeconds(35));

    @Test
    void eachEjectionIsLongerUpToTheMaximum() {
        FailureHistory history = FailureHistory.GOOD;
        long now = Long.MAX_VALUE - BASE; // the monotonic clock may overflow
        for (int seconds : new int[] {10, 20, 30, 35, 35}) {
            history = history.eject(now, OPTIONS);
            assertThat(history.untilNanos() - now)
                    .isEqualTo(Duration.ofSeconds(seconds).toNanos());
            assertThat(history.isOver(history.untilNanos() - 1)).isFalse();
            assertThat(history.isOver(history.untilNanos())).isTrue();
            now = history.untilNanos();
            history = history.returned();
        }
    }

    @Test
    void oneEjectionIsForgottenPerElapsedBaseTime() {
        FailureHistory twice = FailureHistory.GOOD
                .eject(0, OPTIONS)
                .returned()
                .eject(BASE, OPTIONS)
                .returned();
        long until = twice.untilNanos();
        assertThat(twice.eject(until + BASE - 1, OPTIONS).ejections()).isEqualTo(3);
        assertThat(twice.eject(until + BASE, OPTIONS).ejections()).isEqualTo(2);
        assertThat(twice.eject(until + 2 * BASE, OPTIONS).ejections()).isEqualTo(1);
        assertThat(twice.isGood(until + BASE, OPTIONS)).isFalse();
        assertThat(twice.isGood(until + 2 * BASE, OPTIONS)).isTrue();
        assertThat(twice.eject(until + 100 * BASE, OPTIONS).ejections()).isEqualTo(1);
    }

    @Test
    void successResetsConsecutiveFailures() {
        FailureHistory history = FailureHistory.GOOD.failed().failed();
        assertThat(history.failures()).isEqualTo(2);
        assertThat(history.succeeded()).isEqualTo(FailureHistory.GOOD);
    }
}
