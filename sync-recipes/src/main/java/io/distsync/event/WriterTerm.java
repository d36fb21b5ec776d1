package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.log.LogEvent;
import io.distsync.lease.FencingToken;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The right of this node to write a read model. It ends with the term, or when the projection stops on this node. */
record WriterTerm<E>(
        ProjectionDefinition<E> definition, ProjectionControl control, FencingToken token, BooleanSupplier validity) {

    private static final Logger log = LoggerFactory.getLogger(Projector.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(5));

    boolean isValid() {
        return validity.getAsBoolean();
    }

    void requireValid() {
        if (!isValid()) {
            throw new NotAppliedException("projection " + definition + " no longer runs on this node");
        }
    }

    /** Returns whether a failure may result from a shutdown, so that it says nothing about an event. */
    boolean isEnding() {
        return !isValid() || definition.events().work().isShuttingDown();
    }

    /** Returns the term for the generation of an upgrade, which has its own fence. */
    WriterTerm<E> forUpgrade(FencingToken claim) {
        return new WriterTerm<>(definition.withModel(definition.model().forUpgrade()), control, claim, validity);
    }

    /** Waits after an outage, unless a command arrives or the term ends. */
    void backOff(int retries) {
        Future<?> elapsed = control.wakeAfter(BACKOFF.delay(retries));
        while (isValid() && !elapsed.isDone() && !control.hasChangedCommands()) {
            control.awaitWakeUp(Projector.POLL_INTERVAL);
        }
    }

    void logActivation(long generation) {
        LogEvent.PROJECTION_REBUILT.on(log).log("Projection {} now serves generation {}", definition, generation);
    }

    void logRetry(String problem, Throwable cause) {
        LogEvent.PROJECTION_RETRYING.on(log).setCause(cause).log("Projection {} retries: {}", definition, problem);
    }

    /** Logs an outage, and stores its cause unless the store itself has failed. */
    void reportOutage(String problem, Throwable cause) {
        logRetry(problem, cause);
        if (!(cause instanceof SyncException)) {
            FailureCauses.report(definition, null, cause);
        }
    }
}
