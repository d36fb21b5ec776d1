package io.distsync.boot.test;

import io.distsync.internal.recipe.ManualClock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The clock of the jobs in a test. It stands still, and it holds back due times unless the test is advancing it. */
final class TestClock implements ManualClock {

    private volatile Instant now = realTime();
    private volatile boolean releasing;

    static Instant realTime() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS);
    }

    @Override
    public Instant instant() {
        return now;
    }

    @Override
    public boolean releasesDueTimes() {
        return releasing;
    }

    void set(Instant time) {
        now = time;
    }

    void whileReleasing(Runnable action) {
        releasing = true;
        try {
            action.run();
        } finally {
            releasing = false;
        }
    }
}
