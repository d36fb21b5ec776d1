package io.distsync.registry;

import io.distsync.internal.log.LogEvent;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log lines about the listeners of views and registrations. */
final class ListenerLog {

    private static final Logger log = LoggerFactory.getLogger(ListenerLog.class);

    private ListenerLog() {}

    static void failed(Throwable failure) {
        LogEvent.REGISTRY_LISTENER_FAILED.on(log).setCause(failure).log("A registry listener failed");
    }

    static void outlastedClose(Duration grace) {
        LogEvent.REGISTRY_LISTENER_OUTLASTED_CLOSE
                .on(log)
                .log("A registry listener was still running {} after its subscription was closed", grace);
    }
}
