package io.distsync.benchmarks.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.benchmarks.runner.Trial;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class WrongLockTest {

    @Test
    void lostIncrementFailsTheRun() {
        assertThatThrownBy(afterOneTurn(new FakeLock(action -> {}, true))::verify)
                .hasMessageStartingWith("Check failed: counter is 0");
    }

    @Test
    void remainingHolderFailsTheRun() {
        assertThatThrownBy(afterOneTurn(new FakeLock(Runnable::run, false))::verify)
                .hasMessage("Check failed: the lock is free after the run");
    }

    private static Trial afterOneTurn(SharedLock lock) {
        Trial trial = LockComparisons.trial(List.of(lock), 1);
        assertThat(trial.run(Duration.ZERO)).isPositive();
        return trial;
    }

    private record FakeLock(Consumer<Runnable> holder, boolean isFree) implements SharedLock {

        @Override
        public void runLocked(Runnable action) {
            holder.accept(action);
        }
    }
}
