package io.distsync.event;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a mutable state of an aggregate or a read model that no copy protects, once for each class and reason. */
final class SharedStates {

    private static final Logger log = LoggerFactory.getLogger(SharedStates.class);

    private static final LogLimiter LOG_LIMITER = new LogLimiter();

    private SharedStates() {}

    static void report(Object state, String reasonAndRemedy) {
        String type = state.getClass().getName();
        if (LOG_LIMITER.isFirst(LogEvent.EVENT_STATE_SHARED, type + reasonAndRemedy)) {
            LogEvent.EVENT_STATE_SHARED
                    .on(log)
                    .log("A mutable state of type {} may be wrong: {}", type, reasonAndRemedy);
        }
    }
}
