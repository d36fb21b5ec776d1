package io.distsync.boot.autoconfigure.registry;

import io.distsync.internal.log.LogEvent;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once if load balancers keep sending calls to an application that refuses traffic. */
final class UnreadyInstanceWatch implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(UnreadyInstanceWatch.class);

    /** Every application is registered shortly before it is ready. */
    private static final int TOLERATED_SECONDS = 5;

    private final BooleanSupplier isUpButUnready;
    private final Scheduler timer;

    /** @param timer a scheduler that this object closes */
    UnreadyInstanceWatch(BooleanSupplier isUpButUnready, Scheduler timer) {
        this.isUpButUnready = isUpButUnready;
        this.timer = timer;
    }

    void start() {
        sample(0);
    }

    private void sample(int unreadySeconds) {
        if (unreadySeconds <= TOLERATED_SECONDS) {
            timer.schedule(() -> sample(isUpButUnready.getAsBoolean() ? unreadySeconds + 1 : 0), Duration.ofSeconds(1));
        } else {
            LogEvent.INSTANCE_UNREADY
                    .on(log)
                    .log(
                            "This instance has refused traffic for {} seconds, but is registered as UP, so load balancers send it calls. Set"
                                    + " sync.registry.health-check.path=/actuator/health/readiness",
                            TOLERATED_SECONDS);
        }
    }

    @Override
    public void close() {
        timer.close();
    }
}
