package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.message.Text;
import io.distsync.internal.text.TopicName;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Drives one subscription. A follower combines an unreliable feed with reads of the state and the log, and calls a {@link
 * ChangeListener} as its contract requires, for every scope and start position. It reads the snapshot, drops duplicates,
 * fills gaps from the log, and resets the listener if the log was trimmed or rewound.
 *
 * <p>{@link AbstractSyncBackend} creates and closes the followers. A backend attaches each one to its feed:
 *
 * <pre>{@code
 * protected Runnable attach(String topic, Scope scope, Follower follower) {
 *     subscribers.add(follower, scope); // the SubscriberIndex of the topic
 *     follower.connected();             // or later, once the feed is attached
 *     follower.start();
 *     return () -> subscribers.remove(follower, scope);
 * }
 * }</pre>
 *
 * <p>From then on, the backend reports these events:
 *
 * <ul>
 *   <li>The feed receives a commit: {@link SubscriberIndex#deliver}, which calls {@link #live}.
 *   <li>A poll, a heartbeat or a notification reveals the head of the topic: {@link #head}. This event alone is enough for a
 *       feed that carries no changes.
 *   <li>The feed loses or regains its connection: {@link #disconnected()} and {@link #connected()}.
 * </ul>
 *
 * <p>The listener assumes {@link FeedState#RESYNCING} until it receives another state. The state is {@code CURRENT} while
 * the feed is attached, the snapshot has been delivered and no read is pending. A read that fails or takes more than 30
 * seconds is retried with back-off until the subscription is closed.
 *
 * <p>Any thread may call any method at any time, also from a callback. Only {@link #close()} blocks. A follower has no
 * thread: it calls the listener on the thread that reports an event or completes a read, unless another thread is already
 * doing so. If reads complete immediately, the listener is therefore current when {@code connected()} and {@code start()}
 * have returned.
 */
public final class Follower implements Subscription {

    /*
     * Threads. Each public method posts an event to the mailbox, and only events access the protocol. No lock is held during
     * a callback.
     *
     * An event consists of steps. A step can cause further steps, such as a read or its immediate reply. These run after
     * that step but within the same event. Nothing recurses, and the feed state is reported once per event, so a gap that is
     * filled immediately never shows as RESYNCING.
     */

    private static final int PAGE_SIZE = 256;

    /** Beyond this number of queued events, commits are dropped and later read from the log. */
    private static final int MAX_QUEUED_EVENTS = 1_024;

    /** Reads a page of the topic's state, like {@link io.distsync.backend.SyncBackend#read}. */
    @FunctionalInterface
    public interface StateReader {

        /** Starts one attempt to read the selected entries. */
        CompletionStage<Page> read(Selection selection);
    }

    /** Reads a page of the topic's log, like {@link io.distsync.backend.SyncBackend#history}. */
    @FunctionalInterface
    public interface LogReader {

        /** Starts one attempt to read the changes after a position. */
        CompletionStage<History> history(Version after, int limit);
    }

    private final Version startPosition;
    private final ChangeListener listener;
    private final SubscriptionProtocol protocol;
    private final Mailbox mailbox;
    private final Queue<Runnable> steps = new ArrayDeque<>(2);
    private volatile boolean closed;
    private volatile boolean overflowed;

    /** The thread that handles the current event. Not volatile, because a thread only compares it with itself. */
    private @Nullable Thread eventThread;

    /**
     * Creates a follower that reads nothing before {@link #start()}.
     *
     * @param topic the topic name for log lines
     * @param after the start position, as passed to {@link io.distsync.backend.SyncBackend#follow}
     * @param scheduler runs back-offs and timeouts; the follower does not close it
     */
    public Follower(
            String topic,
            Version after,
            Scope scope,
            ChangeListener listener,
            StateReader state,
            LogReader history,
            Scheduler scheduler) {
        this(topic, after, scope, listener, state, history, scheduler, PAGE_SIZE);
    }

    Follower(
            String topic,
            Version after,
            Scope scope,
            ChangeListener listener,
            StateReader state,
            LogReader history,
            Scheduler scheduler,
            int pageSize) {
        var source = new SubscriptionProtocol.Source(Text.printable(TopicName.given(topic)), state, history, pageSize);
        this.startPosition = Objects.requireNonNull(after, "after");
        this.listener = listener;
        this.protocol = new SubscriptionProtocol(source, scope, listener, this::addStep, scheduler);
        this.mailbox = Mailbox.direct(protocol::recover);
    }

    /** Reads the snapshot or the log, as the scope and the start position require. Further calls have no effect. */
    public void start() {
        post(() -> protocol.start(startPosition));
    }

    /**
     * Reports that the feed is attached and receives all future commits. The follower reads missed changes from the log. A
     * call before {@link #start()} saves that read for a snapshot of one page.
     */
    public void connected() {
        post(protocol::connected);
    }

    /** Reports that the feed is detached. The listener receives {@link FeedState#STALE}. */
    public void disconnected() {
        post(protocol::disconnected);
    }

    /** Reports a head that the topic had before this call. The follower reads the log if its position differs. */
    public void head(Version head) {
        post(() -> protocol.sequencer().head(head));
    }

    /**
     * Accepts changes from the feed: a commit, part of a commit or several commits, in any order and any number of times.
     * The caller must not modify the list afterwards.
     *
     * <p>{@link Scope.Keys} is stricter. The changes of one commit that are in scope must arrive in one call, and a commit
     * that arrives out of order must go to {@link SubscriberIndex#deliverAfterGap} instead.
     */
    public void live(List<Change> changes) {
        if (closed) {
            return;
        }
        if (mailbox.tryEnter()) {
            try {
                handleLive(changes);
            } finally {
                mailbox.exit();
            }
        } else if (mailbox.size() <= MAX_QUEUED_EVENTS) {
            post(() -> protocol.sequencer().live(changes));
        } else if (!overflowed) {
            overflowed = true;
            post(() -> {
                overflowed = false; // before the read, which must cover every commit dropped under this flag
                protocol.sequencer().verify();
            });
        }
    }

    /**
     * Returns the listener's answer to {@link ChangeListener#wantsPayloads()}.
     *
     * @since 0.3.0
     */
    public boolean wantsPayloads() {
        return listener.wantsPayloads();
    }

    /** Accepts a whole commit that does not link to the previous commit of the feed. */
    void liveAfterGap(List<Change> commit) {
        post(() -> protocol.sequencer().liveAfterGap(commit));
    }

    /**
     * Ends the subscription and waits for a callback that is running on another thread. The caller must not hold a lock
     * that a callback or a read needs.
     */
    @Override
    public void close() {
        closed = true;
        protocol.mute();
        CompletableFuture<Void> idle = new CompletableFuture<>();
        mailbox.post(() -> {
            steps.clear();
            protocol.cancelReads();
        });
        mailbox.post(() -> idle.complete(null));
        if (eventThread != Thread.currentThread()) {
            idle.join();
        }
    }

    private void post(Runnable firstStep) {
        if (!closed) {
            mailbox.post(() -> {
                eventThread = Thread.currentThread();
                steps.add(firstStep);
                finishEvent();
            });
        }
    }

    /** Adds a step to the event of the calling thread, or else posts the step as a new event. */
    private void addStep(Runnable step) {
        if (eventThread == Thread.currentThread()) {
            steps.add(step);
        } else {
            post(step);
        }
    }

    /** Handles the most frequent event without allocating a step. */
    private void handleLive(List<Change> changes) {
        eventThread = Thread.currentThread();
        try {
            protocol.sequencer().live(changes);
        } catch (Throwable e) {
            protocol.recover(e);
        }
        finishEvent();
    }

    private void finishEvent() {
        do {
            runSteps();
            protocol.reportState(); // the callback may complete a read and so add a step
        } while (hasSteps());
        eventThread = null;
    }

    private void runSteps() {
        while (hasSteps()) {
            try {
                steps.remove().run();
            } catch (Throwable e) {
                protocol.recover(e);
            }
        }
    }

    private boolean hasSteps() {
        return !steps.isEmpty() && !closed;
    }
}
