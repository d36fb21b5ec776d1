package io.distsync.event;

import io.distsync.error.NotAppliedException;
import io.distsync.internal.log.LogEvent;
import io.distsync.lease.FencingToken;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The right of this node to write a read model. It ends with the term, or when the projection stops on this node. */
record Tenure<E>(
        ProjectionDefinition<E> definition, ProjectionControl control, FencingToken token, BooleanSupplier validity) {

    private static final Logger log = LoggerFactory.getLogger(Projector.class);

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

    void logRetry(String problem, Throwable cause) {
        LogEvent.PROJECTION_RETRYING.on(log).setCause(cause).log("Projection {} retries: {}", definition, problem);
    }
}
