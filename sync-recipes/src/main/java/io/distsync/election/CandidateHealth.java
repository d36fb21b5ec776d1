package io.distsync.election;

import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.Timers;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the health check of a candidate periodically, one call at a time. */
final class CandidateHealth {

    /* Threads. The candidate's mailbox guards all fields. The check runs on a callback thread. */

    private static final Logger log = LoggerFactory.getLogger(CandidateHealth.class);

    private final SyncElections elections;
    private final Mailbox mailbox;
    private final Timers timers;
    private final BooleanSupplier check;
    private final Duration interval;
    private final Consumer<Boolean> onResult;
    private boolean running;
    private boolean stopped;

    CandidateHealth(
            SyncElections elections,
            Mailbox mailbox,
            Timers timers,
            BooleanSupplier check,
            Duration interval,
            Consumer<Boolean> onResult) {
        this.elections = elections;
        this.mailbox = mailbox;
        this.timers = timers;
        this.check = check;
        this.interval = interval;
        this.onResult = onResult;
    }

    /** Starts a check and schedules the next. A check that is still running, or cannot start, counts as unhealthy. */
    void start() {
        if (stopped) {
            return;
        }
        timers.schedule(interval, this::start);
        if (running) {
            onResult.accept(false);
        } else {
            running = elections.runCallback(this::runCheck);
            if (!running) {
                onResult.accept(false);
            }
        }
    }

    void stop() {
        stopped = true;
    }

    private void runCheck() {
        boolean healthy = isHealthy();
        mailbox.post(() -> {
            running = false;
            if (!stopped) {
                onResult.accept(healthy);
            }
        });
    }

    private boolean isHealthy() {
        try {
            return check.getAsBoolean();
        } catch (Throwable e) {
            LogEvent.ELECTION_HEALTH_FAILED.on(log).setCause(e).log("The health check of a candidate failed");
            return false;
        }
    }
}
