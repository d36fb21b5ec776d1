package io.distsync.internal.read;

import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncStatus;
import io.distsync.SyncTracing;
import io.distsync.internal.context.CallWatch;
import io.distsync.internal.context.ListenerActivity;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.log.LogEvent;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class of tasks that call an application's listener. It catches exceptions, counts calls, and logs resets.
 * {@link SyncListenerCallbacks} lists the reasons why a listener can receive the same state twice.
 */
abstract class ListenerTask<T> extends SerialTask implements ListenerActivity.Listener {

    /** Applications configure this logger by the name that {@link SyncListenerCallbacks} documents. */
    private static final Logger log = LoggerFactory.getLogger("io.distsync.ListenerTask");

    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    final ViewCursor<T> cursor;

    private final String topic;
    private final String name;

    private final ServiceContext context;
    private final CallWatch watch;

    // Written only by step(). status() may read outdated values, which is harmless.
    private long delivered;
    private long failed;
    private long resets;
    private volatile boolean loaded;

    ListenerTask(String name, View<T> view, Range range, StepMode stepMode, RetainedPart keep) {
        super(view.context);
        this.cursor = new ViewCursor<>(view, range, stepMode, keep, this::wake);
        this.topic = view.format.givenName();
        this.name = name;

        this.context = view.context;
        this.watch = new CallWatch(view.format, view.context, name, cursor::lag);
    }

    void start() {
        ListenerActivity.add(cursor.view.format, context, this);
        cursor.view.group.listeners.add(this);
        if (isClosed()) {
            cursor.view.group.listeners.remove(this);
        }
        cursor.open();
        wake();
    }

    @Override
    final void onHandleClosed() {
        close();
    }

    @Override
    public final void close() {
        super.close(); // first, because a running step still uses its cursor
        cursor.close();
        cursor.view.group.listeners.remove(this);
    }

    /** Passes an error to the listener. An exception from this method is only logged. */
    abstract void onError(Throwable error);

    /** Reports that the listener has received the contents of the first load. */
    final void markLoaded() {
        loaded = true;
    }

    @Override
    public final boolean isDone() {
        return loaded || isClosed();
    }

    @Override
    public final boolean isOpen() {
        return !isClosed();
    }

    @Override
    public final long steps() {
        return cursor.view.firstLoad.steps() + delivered + failed;
    }

    /** Calls the listener in the tracing context of the change's headers; see {@link SyncTracing#deliver}. */
    final void deliver(Map<String, String> headers, SyncTracing.Call call) {
        if (isClosed()) {
            return;
        }
        watch.enter();
        try {
            context.tracing().deliver(topic, name, headers, call);
            delivered++;
            context.metrics().delivered(topic, false);
        } catch (Throwable e) {
            failed++;
            context.metrics().delivered(topic, true);
            LogEvent.LISTENER_FAILED
                    .on(log)
                    .setCause(e)
                    .log("Topic '{}': listener {} failed; delivery continues with the next change", topic, name);
            report(e);
        } finally {
            watch.exit();
        }
    }

    @Override
    public final Optional<ListenerActivity.Blocked> blocked() {
        return watch.blocked();
    }

    final void reportFailures(Step.Commit<T> commit) {
        for (int i = 0; i < commit.failures().size(); i++) {
            report(commit.failures().get(i).error());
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
        String reason = cause.description();
        log.debug("Topic '{}': listener {} is reset from {} to {} because {}", topic, name, from, to, reason);
        resets++;
        context.metrics().reset(topic);
    }

    /** Warns of a gap. A listener that is too slow for its topic has one after the other, so the warning pauses. */
    final void reportGap(Version from, Version to, ResetCause cause, String consequence) {
        long now = context.time().nanos();
        if (cursor.stepMode != StepMode.LATEST_STATE
                && context.logLimiter()
                        .isDue(LogEvent.LISTENER_MISSED_CHANGES, List.of(topic, name), now, WARNING_INTERVAL)) {
            reportMissedChanges(from, to, cause.description(), consequence);
        }
    }

    final void reportMissedChanges(Version from, Version to, String reason, String advice) {
        LogEvent.LISTENER_MISSED_CHANGES
                .on(log)
                .log(
                        "Topic '{}': listener {} has missed the changes{} up to version {} because {}. {}",
                        topic,
                        name,
                        from.equals(Version.ABSENT) ? "" : " after version " + from,
                        to,
                        reason,
                        advice);
    }

    final SyncStatus.ListenerStatus status() {
        Delivery delivery = cursor.stepMode == StepMode.LATEST_STATE ? Delivery.LATEST : Delivery.EVERY;
        return new SyncStatus.ListenerStatus(name, delivery, cursor.lag(), delivered, failed, resets);
    }
}
