package io.distsync.backend.raft;

import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that a test can advance, and whose wall time can jump on its own. */
final class TestClock implements TimeSource {

    private final TimeSource base;
    private final AtomicLong offsetNanos = new AtomicLong();
    private final AtomicLong wallOffsetMillis = new AtomicLong();

    private TestClock(TimeSource base) {
        this.base = base;
    }

    static TestClock manual() {
        return new TestClock(new VirtualTime());
    }

    static TestClock running() {
        return new TestClock(TimeSource.system());
    }

    void advance(Duration step) {
        offsetNanos.addAndGet(step.toNanos());
    }

    void jumpWallClock(Duration step) {
        wallOffsetMillis.addAndGet(step.toMillis());
    }

    @Override
    public long nanos() {
        return base.nanos() + offsetNanos.get();
    }

    @Override
    public long epochMillis() {
        return base.epochMillis() + offsetNanos.get() / 1_000_000 + wallOffsetMillis.get();
    }
}
