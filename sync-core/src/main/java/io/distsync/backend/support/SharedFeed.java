package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The repaired feed of one topic, which all subscriptions of a node share. It reads the log when its {@link Sequencer} requests that,
 * so the node reads each missed change once. It also keeps the recent commits for the subscriptions that are waiting for a read.
 */
final class SharedFeed implements Sequencer.Output {

    /* Threads. Only steps of the follower call this class. The sequencer is not reentrant, so its requests run as separate steps. */

    // Operators configure the logger of the public class.
    private static final Logger log = LoggerFactory.getLogger(Follower.class);

    /** A lost connection causes one or two failures before the backend reports it. */
    private static final int FAILURES_BEFORE_WARNING = 3;

    /** The read access to a topic. The name is for log lines. */
    record Source(String topic, Follower.StateReader state, Follower.LogReader log, int pageSize) {}

    /** A commit, or a range of commits without its changes if no subscription needs them. */
    record Segment(long previousLink, Version end, List<Change> changes) {}

    /** Receives the repaired feed. */
    interface Listener {

        void onCommit(List<Change> commit);

        /** Reports that the log no longer continues the position of the feed. */
        void onGone(Version from, History.Gone gone);
    }

    private enum Connection {
        NOT_YET_CONNECTED,
        CONNECTED,
        DISCONNECTED
    }

    private final Source source;
    private final Listener listener;
    private final Executor steps;
    private final RetryingReader reader;
    private final Sequencer sequencer;
    private final SharedQueue<Segment> recent;
    private Connection connection = Connection.NOT_YET_CONNECTED;

    SharedFeed(Source source, Listener listener, Executor steps, Scheduler scheduler, MemoryBudget budget) {
        this.source = source;
        this.listener = listener;
        this.steps = steps;
        this.sequencer = new Sequencer(this, budget);
        this.recent = SharedQueue.within(budget);
        this.reader = new RetryingReader(steps, scheduler, this::onOwnReadFailure);
    }

    Source source() {
        return source;
    }

    Sequencer sequencer() {
        return sequencer;
    }

    /** Returns a cursor that receives the commits from now on. The caller closes it. */
    SharedQueue<Segment>.Cursor record() {
        return recent.cursor();
    }

    FeedState state() {
        if (connection == Connection.DISCONNECTED) {
            return FeedState.STALE;
        }
        return connection == Connection.CONNECTED && sequencer.isCurrent() ? FeedState.CURRENT : FeedState.RESYNCING;
    }

    void connected() {
        connection = Connection.CONNECTED;
        sequencer.interrupted();
        reader.retryNow();
    }

    void disconnected() {
        connection = Connection.DISCONNECTED;
        sequencer.dropBuffered(); // A failover can lose these changes, and they would still link to the log.
    }

    /** Implements {@link Follower#skip}. */
    void skip(long previousLink, Version head) {
        if (sequencer.skip(previousLink, head)) {
            recent.append(new Segment(previousLink, head, List.of()), Long.SIZE);
            recent.publish();
        } else if (sequencer.hasPosition() && head.isNewerThan(sequencer.position())) {
            sequencer.readLog();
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
        steps.execute(sequencer::interrupted);
    }

    void close() {
        reader.cancel();
        sequencer.dropBuffered();
    }

    @Override
    public void deliver(List<Change> commit) {
        if (recent.hasReaders()) {
            recent.append(
                    new Segment(commit.get(0).previousLink(), Commits.end(commit), commit), Commits.bytes(commit));
            recent.publish();
        }
        listener.onCommit(commit);
    }

    @Override
    public void requestLog(Version after) {
        steps.execute(() -> reader.read(() -> source.log().history(after, source.pageSize()), page -> {
            if (!sequencer.page(page)) {
                throw brokenLog(after);
            }
        }));
    }

    @Override
    public void reset(Version from, History.Gone gone) {
        logGone(from, gone.head());
        steps.execute(() -> listener.onGone(from, gone));
    }

    static IllegalStateException brokenLog(Version after) {
        return new IllegalStateException("the store returned a log page that does not continue " + after);
    }

    void logGone(Version position, Version head) {
        LogEvent.FOLLOWER_RESET
                .on(log)
                .log("Topic '{}': position {} is no longer in the log; the head is {}", source.topic(), position, head);
    }

    private void onOwnReadFailure(@Nullable Throwable cause, int consecutiveFailures) {
        sequencer.readFailed();
        logReadFailure(cause, consecutiveFailures);
    }

    void logReadFailure(@Nullable Throwable cause, int consecutiveFailures) {
        // The backend logs an outage once, instead of once for each subscription.
        if (consecutiveFailures == FAILURES_BEFORE_WARNING && connection == Connection.CONNECTED) {
            LogEvent.FOLLOWER_READ_FAILED
                    .on(log)
                    .log("Topic '{}' cannot be read; retrying: {}", source.topic(), String.valueOf(cause));
        }
        log.debug("Topic '{}': read failed {} times in a row", source.topic(), consecutiveFailures, cause);
    }
}
