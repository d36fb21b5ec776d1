package io.distsync.backend.redis;

import io.distsync.backend.Turns;
import io.distsync.time.Scheduler;
import java.time.Duration;

/** A scheduler on which the wait for a turn never times out, so that the number of requests does not depend on the machine. */
final class EndlessWaits implements Scheduler {

    private final Scheduler scheduler = Scheduler.givenOrThreaded(null, "distsync-redis");

    @Override
    public Cancellable schedule(Runnable task, Duration delay) {
        return delay.equals(Turns.MAX_WAIT) ? () -> {} : scheduler.schedule(task, delay);
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
