package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The protocol of one subscription: reads the snapshot, reads the log when the {@link Sequencer} requests it, restarts after
 * a reset, and reports the {@link FeedState}.
 */
final class SubscriptionProtocol implements Sequencer.Output, RetryingReader.FailureListener {

    /*
     * Threads. The follower calls one method at a time, except for mute(), which any thread may call. The sequencer is not
     * reentrant, so its requests run as separate steps.
     */

    // Operators configure the logger of the public class.
    private static final Logger log = LoggerFactory.getLogger(Follower.class);

    /** A lost connection causes one or two failures before the backend reports it. */
    private static final int FAILURES_BEFORE_WARNING = 3;

    /** The read access to a topic. The name is for log lines. */
    record Source(String topic, Follower.StateReader state, Follower.LogReader log, int pageSize) {}

    private enum Connection {
        NOT_YET_CONNECTED,
        CONNECTED,
        DISCONNECTED
    }

    private final Source source;
    private final Scope scope;
    private final ChangeListener listener;
    private final Executor steps;
    private final RetryingReader reader;
    private final Sequencer sequencer;

    private volatile boolean muted;
    private boolean started;
    private Connection connection = Connection.NOT_YET_CONNECTED;
    private FeedState reportedState = FeedState.RESYNCING;
    private int consecutiveResets;

    SubscriptionProtocol(Source source, Scope scope, ChangeListener listener, Executor steps, Scheduler scheduler) {
        this.source = source;
        this.scope = Objects.requireNonNull(scope, "scope");
        this.listener = Objects.requireNonNull(listener, "listener");
        this.steps = steps;
        this.reader = new RetryingReader(steps, scheduler, this);
        this.sequencer =
                scope instanceof Scope.Keys keys ? new KeySequencer(keys.keys(), this) : new ChainSequencer(this);
    }

    Sequencer sequencer() {
        return sequencer;
    }

    void start(Version after) {
        if (started) {
            return;
        }
        started = true;
        if (scope instanceof Scope.Log || !after.isAbsent()) {
            sequencer.resume(after);
        } else {
            readSnapshot(this::onSnapshotPage);
        }
    }

    void connected() {
        connection = Connection.CONNECTED;
        if (reportedState == FeedState.STALE) {
            report(FeedState.RESYNCING); // announces the missed changes, even if they can be read at once
        }
        sequencer.verify();
        reader.retryNow();
    }

    void disconnected() {
        connection = Connection.DISCONNECTED;
    }

    /** Notifies the listener if the feed state has changed. */
    void reportState() {
        boolean caughtUp = sequencer.isCaughtUp();
        if (caughtUp) {
            consecutiveResets = 0;
        }
        if (connection == Connection.DISCONNECTED) {
            report(FeedState.STALE);
        } else {
            report(connection == Connection.CONNECTED && caughtUp ? FeedState.CURRENT : FeedState.RESYNCING);
        }
    }

    /** Handles an unexpected exception of a step by verifying the position against the log. */
    void recover(Throwable cause) {
        LogEvent.FOLLOWER_FAILED
                .on(log)
                .setCause(cause)
                .log(
                        "Subscription to topic '{}' failed at {}; reading missed changes from the log",
                        source.topic(),
                        sequencer.position());
        steps.execute(sequencer::verify);
    }

    /** Suppresses all further callbacks, including those of the running step. */
    void mute() {
        muted = true;
    }

    void cancelReads() {
        reader.cancel();
    }

    @Override
    public void deliver(List<Change> commit) {
        notifyListener(ChangeListener::onChanges, commit);
    }

    @Override
    public void requestLog(Version after) {
        steps.execute(() -> reader.read(() -> source.log().history(after, source.pageSize()), page -> {
            if (!sequencer.page(page)) {
                throw new IllegalStateException("the store returned a log page that does not continue " + after);
            }
        }));
    }

    @Override
    public void reset(Version from, History.Gone gone) {
        LogEvent.FOLLOWER_RESET
                .on(log)
                .log(
                        "Topic '{}': position {} is no longer in the log; the head is {}",
                        source.topic(),
                        from,
                        gone.head());
        steps.execute(() -> {
            int earlierResets = consecutiveResets++;
            if (earlierResets == 0) {
                restart(from, gone.oldest());
            } else {
                reader.backOff(earlierResets - 1, () -> restart(from, gone.oldest()));
            }
        });
    }

    @Override
    public void onReadFailure(@Nullable Throwable cause, int consecutiveFailures) {
        // The backend logs an outage once, instead of once for each subscription.
        if (consecutiveFailures == FAILURES_BEFORE_WARNING && connection == Connection.CONNECTED) {
            LogEvent.FOLLOWER_READ_FAILED
                    .on(log)
                    .log("Topic '{}' cannot be read; retrying: {}", source.topic(), String.valueOf(cause));
        }
        log.debug("Topic '{}': read failed {} times in a row", source.topic(), consecutiveFailures, cause);
    }

    private void restart(Version from, Version oldest) {
        if (scope instanceof Scope.Log) {
            notifyReset(from, oldest);
            sequencer.resume(oldest);
            return;
        }
        readSnapshot(firstPage -> {
            if (sequencer.isUnchangedIn(firstPage)) {
                sequencer.snapshot(firstPage);
            } else {
                notifyReset(from, firstPage.head());
                onSnapshotPage(firstPage);
            }
        });
    }

    private void readSnapshot(Consumer<Page> firstPageHandler) {
        reader.read(
                () -> {
                    sequencer.awaitSnapshot(connection == Connection.CONNECTED);
                    return requestPage(null);
                },
                page -> firstPageHandler.accept(requireProgress(page)));
    }

    private void onSnapshotPage(Page page) {
        notifyListener(ChangeListener::onSnapshot, page);
        sequencer.snapshot(page);
        if (page.more()) {
            String lastKey = page.entries().get(page.entries().size() - 1).key();
            reader.read(() -> requestPage(lastKey), next -> onSnapshotPage(requireProgress(next)));
        }
    }

    private CompletionStage<Page> requestPage(@Nullable String afterKey) {
        Selection selection = scope instanceof Scope.Keys keys
                ? Selection.keys(List.copyOf(keys.keys()))
                : new Selection.Range("", afterKey, source.pageSize(), Selection.Order.ASCENDING);
        return source.state().read(selection);
    }

    private static Page requireProgress(Page page) {
        if (page.more() && page.entries().isEmpty()) {
            throw new IllegalStateException("the store returned an empty snapshot page that announces more entries");
        }
        return page;
    }

    private void report(FeedState state) {
        if (state != reportedState) {
            reportedState = state;
            notifyListener(ChangeListener::onState, state);
        }
    }

    private void notifyReset(Version from, Version to) {
        notifyListener((target, version) -> target.onReset(from, version), to);
    }

    /** Takes the argument separately, so that delivering a commit allocates no lambda. */
    private <A> void notifyListener(BiConsumer<ChangeListener, A> callback, A argument) {
        if (muted) {
            return;
        }
        try {
            callback.accept(listener, argument);
        } catch (Throwable e) {
            LogEvent.FOLLOWER_LISTENER_FAILED
                    .on(log)
                    .setCause(e)
                    .log("Listener of topic '{}' failed; delivery continues", source.topic());
        }
    }
}
