package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncMetrics;
import io.distsync.SyncStatus;
import io.distsync.SyncTracing;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.log.LogEvent;
import io.distsync.version.Version;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class of tasks that call an application's listener. It catches exceptions, counts calls, and logs resets.
 * {@link SyncListenerCallbacks} lists the reasons why a listener can receive the same state twice.
 */
abstract class ListenerTask extends SerialTask {

    /** Applications configure this logger by the name that {@link SyncListenerCallbacks} documents. */
    private static final Logger log = LoggerFactory.getLogger("io.distsync.ListenerTask");

    private final String topic;
    private final String name;
    private final SyncMetrics metrics;
    private final SyncTracing tracing;

    // Written only by step(). status() may read outdated values, which is harmless.
    private long delivered;
    private long failed;
    private long resets;

    ListenerTask(String topic, String name, ServiceContext context) {
        super(context.dispatcher(), context.shutdownGrace());
        this.topic = topic;
        this.name = name;
        this.metrics = context.metrics();
        this.tracing = context.tracing();
    }

    abstract Delivery delivery();

    abstract long lag();

    /** Passes an error to the listener. An exception from this method is only logged. */
    abstract void onError(Throwable error);

    /** Calls the listener in the tracing context of the change's headers; see {@link SyncTracing#deliver}. */
    final void deliver(Map<String, String> headers, SyncTracing.Call call) {
        try {
            tracing.deliver(topic, name, headers, call);
            delivered++;
            metrics.delivered(topic, false);
        } catch (Throwable e) {
            failed++;
            metrics.delivered(topic, true);
            LogEvent.LISTENER_FAILED
                    .on(log)
                    .setCause(e)
                    .log("Topic '{}': listener {} failed; delivery continues with the next change", topic, name);
            report(e);
        }
    }

    final void report(Throwable error) {
        try {
            onError(error);
        } catch (Throwable e) {
            LogEvent.LISTENER_ERROR_CALLBACK_FAILED
                    .on(log)
                    .setCause(e)
                    .log("Topic '{}': the error callback of listener {} failed", topic, name);
        }
    }

    final void recordReset(Version from, Version to, ResetCause cause) {
        log.debug(
                "Topic '{}': listener {} is reset from {} to {} because {}",
                topic,
                name,
                from,
                to,
                cause.description());
        resets++;
        metrics.reset(topic);
    }

    final void reportMissedChanges(Version from, Version to, ResetCause cause) {
        LogEvent.LISTENER_MISSED_CHANGES
                .on(log)
                .log(
                        "Topic '{}': listener {} has missed the changes after {} up to {} because {}. Implement "
                                + "MapListener.onReset, or follow Scope.entries() to receive the current entries",
                        topic,
                        name,
                        from,
                        to,
                        cause.description());
    }

    final SyncStatus.ListenerStatus status() {
        return new SyncStatus.ListenerStatus(name, delivery(), lag(), delivered, failed, resets);
    }
}
