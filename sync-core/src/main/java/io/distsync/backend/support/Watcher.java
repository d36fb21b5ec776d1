package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.backend.feed.FeedObserver;
import io.distsync.internal.backend.feed.MergingListener.Phase;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One subscription. It reads on its own only until it has joined the {@link SharedFeed}: first its snapshot, and then the part of the
 * log that lies before the recent commits of the feed. The division into joined and other watchers follows etcd's watchable store.
 *
 * <p>The class exceeds 400 lines because the snapshot, the log and the feed move one position.
 */
final class Watcher {

    /*
     * Threads. Only steps of the follower call this class.
     *
     * Joining. A read returns a position, and the feed has recorded its commits since that read was sent. The watcher delivers those
     * that link to its position. It then stands at the position of the feed and joins, or is ahead of it and waits, or reads the log.
     *
     * Rewinds. Equal links prove equal histories, so a watcher never joins a feed with another history. The pages of a snapshot are read
     * at different times, so the watcher must also pass through the head of each later page (`pageHeads`). Otherwise a page shows
     * entries of a rewound history, which no change would ever correct. A position ahead of the feed may be lost too. If the feed
     * reads the log to its end and still has not arrived, the watcher asks the log itself.
     */

    /** Writers can trim the oldest change before each read. A subscription to the log then continues at the feed. */
    private static final int ATTEMPTS_AT_OLDEST = 3;

    private final SharedFeed feed;
    private final Sequencer sequencer;
    private final ScopeFilter scope;
    private final GuardedListener listener;
    private final RetryingReader reader;
    private final Consumer<Watcher> onProgress;
    private final Deque<Version> pageHeads = new ArrayDeque<>(0);

    private Phase phase = Phase.READING;

    /** The version up to which the listener has all changes in scope. The feed does not move it for the changes of other keys. */
    private Version position;

    private SharedQueue<SharedFeed.Segment>.@Nullable Cursor recorded;

    /** The last key of the latest page, while the snapshot has further pages. */
    private @Nullable String lastKey;

    private long interruptionsBeforeRead;
    private long interruptionsBeforeRecording;
    private long logReadsBeforeReply;
    private int fruitlessAttempts;
    private FeedState reportedState = FeedState.RESYNCING;

    /**
     * @param events runs each reply as an event of its own, so that the commits of the feed do not wait for a whole snapshot
     * @param onProgress receives this watcher after each change of its phase
     */
    Watcher(
            SharedFeed feed,
            Version after,
            Scope scope,
            GuardedListener listener,
            Executor events,
            Scheduler scheduler,
            Consumer<Watcher> onProgress) {
        this.feed = feed;
        this.sequencer = feed.sequencer();
        this.position = after;
        this.scope = new ScopeFilter(scope, listener.prefix());
        this.listener = listener;
        this.reader = new RetryingReader(events, scheduler, feed::logReadFailure);
        this.onProgress = onProgress;
    }

    Phase phase() {
        return phase;
    }

    Set<String> keys() {
        return scope.keys();
    }

    @Nullable
    FeedObserver observer() {
        return listener.observer();
    }

    void start() {
        listener.onPhase(phase);
        if (!scope.hasSnapshots() || !position.isAbsent()) {
            readLog();
        } else {
            readFirstPage(this::onFirstPage);
        }
    }

    void close() {
        reader.cancel();
        enter(Phase.CLOSED);
    }

    void retryNow() {
        reader.retryNow();
    }

    /** Notifies the listener if its state has changed. */
    void reportState(FeedState ofFeed) {
        boolean caughtUp = phase == Phase.WAITING ? !isInDoubt() : phase != Phase.READING;
        FeedState state = ofFeed == FeedState.CURRENT && !caughtUp ? FeedState.RESYNCING : ofFeed;
        if (state != reportedState) {
            reportedState = state;
            listener.call(ChangeListener::onState, state);
        }
    }

    /** Delivers the changes in scope of the next commit that has any. */
    void deliver(List<Change> commit) {
        position = Commits.end(commit);
        List<Change> changes = scope.pass(commit);
        if (!changes.isEmpty()) {
            listener.call(ChangeListener::onChanges, changes);
        }
    }

    /** Reads the log if the feed has passed a commit in scope without delivering it. */
    void recoverIfMissed(Version commit) {
        if (commit.isNewerThan(position)) {
            readLog();
        }
    }

    /** Continues after the feed has moved or has read the log. Requires the phase {@code WAITING}. */
    void stopWaiting() {
        if (!deliverRecorded()) {
            return;
        }
        if (isAtFeed() && pageHeads.isEmpty()) {
            enter(Phase.JOINED);
        } else if (isBehindFeed() || sequencer.hasReadLogSince(logReadsBeforeReply)) {
            readLog();
        }
    }

    /** Starts again, because the log does not continue the given position of this watcher. */
    void reset(Version from, History.Gone gone) {
        pageHeads.clear();
        lastKey = null;
        retry(() -> {
            if (!scope.hasSnapshots()) {
                position = fruitlessAttempts > ATTEMPTS_AT_OLDEST
                                && sequencer.isCurrent()
                                && sequencer.position().isNewerThan(gone.oldest())
                        ? sequencer.position()
                        : gone.oldest();
                notifyReset(from, position);
                readLog();
            } else {
                readFirstPage(page -> reload(from, page));
            }
        });
    }

    private void retry(Runnable attempt) {
        enter(Phase.READING);
        if (fruitlessAttempts++ == 0) {
            attempt.run();
        } else {
            reader.backOff(fruitlessAttempts - 2, attempt);
        }
    }

    // --- the snapshot -----------------------------------------------------------------------------------------------

    private void readFirstPage(Consumer<Page> handler) {
        read(() -> fromNow(() -> requestPage(null)), Watcher::headOf, handler);
    }

    private void readNextPage(String afterKey) {
        read(() -> requestPage(afterKey), Watcher::headOf, page -> {
            if (!HashChain.samePosition(page.head(), pageHeads.isEmpty() ? position : pageHeads.getLast())) {
                pageHeads.add(page.head());
            }
            onPage(page);
        });
    }

    private CompletionStage<Page> requestPage(@Nullable String afterKey) {
        return feed.source().state().read(scope.page(afterKey, feed.source().pageSize()));
    }

    private static Version headOf(Page page) {
        if (page.more() && page.entries().isEmpty()) {
            throw new IllegalStateException("the store returned an empty snapshot page that announces more entries");
        }
        return page.head();
    }

    /** Spares the listener a reset if it has missed nothing, and if the versions that it sees do not decrease. */
    private void reload(Version from, Page page) {
        if (scope.isUnchangedIn(page) && !position.isNewerThan(page.head())) {
            position = page.head();
            proceed();
        } else {
            notifyReset(from, page.head());
            onFirstPage(page);
        }
    }

    private void onFirstPage(Page page) {
        position = page.head();
        scope.pass(page);
        onPage(page);
    }

    private void onPage(Page page) {
        List<Entry> entries = page.entries();
        lastKey = page.more() ? entries.get(entries.size() - 1).key() : null;
        if (lastKey != null) {
            readNextPage(lastKey); // The store works on it while the listener decodes this page.
        }
        listener.call(ChangeListener::onSnapshot, page);
        if (!page.more()) {
            proceed();
        } else if (listener.mergesChanges() && deliverRecorded() && isBehindFeed()) {
            readLog();
        }
    }

    // --- the log ----------------------------------------------------------------------------------------------------

    private void readLog() {
        read(
                () -> fromNow(() ->
                        feed.source().log().history(position, feed.source().pageSize())),
                Watcher::headOf,
                this::onLogPage);
    }

    private static Version headOf(History page) {
        return page instanceof History.Gone gone ? gone.head() : ((History.Changes) page).head();
    }

    private void onLogPage(History page) {
        if (page instanceof History.Gone gone) {
            feed.logGone(position, gone.head());
            reset(position, gone);
            return;
        }
        Version before = position;
        for (List<Change> commit : Commits.split(((History.Changes) page).changes())) {
            // A subscription may start inside a commit. The log then begins with the rest of that commit.
            if (!Sequencer.isCommitAfter(position, commit, commit.get(0).index())) {
                throw SharedFeed.brokenLog(position);
            }
            if (!advance(Commits.end(commit), commit)) {
                return;
            }
        }
        Version head = headOf(page);
        if (!HashChain.hasReached(position, head)) {
            if (position.equals(before)) {
                throw SharedFeed.brokenLog(position);
            }
            readLog();
        } else if (pageHeads.isEmpty()) {
            proceed();
        } else {
            resetAfterRewind(head);
        }
    }

    // --- joining the feed -------------------------------------------------------------------------------------------

    /** Sends a request whose reply includes all commits so far, so that the watcher needs only later ones from the feed. */
    private <T> CompletionStage<T> fromNow(Supplier<CompletionStage<T>> request) {
        if (recorded == null) {
            recorded = feed.record();
        } else {
            recorded.skip();
        }
        interruptionsBeforeRecording = sequencer.interruptions();
        return request.get();
    }

    /** Any reply provides the position of a feed that has none. */
    private <T> void read(Supplier<CompletionStage<T>> request, Function<T, Version> head, Consumer<T> handler) {
        enter(Phase.READING);
        reader.read(
                () -> {
                    interruptionsBeforeRead = sequencer.interruptions();
                    return request.get();
                },
                reply -> {
                    Version stored = head.apply(reply);
                    logReadsBeforeReply = sequencer.logReads();
                    if (!sequencer.hasPosition()) {
                        sequencer.start(stored, interruptionsBeforeRead);
                    }
                    handler.accept(reply);
                });
    }

    /** Continues after a read that has reached the head of its time. */
    private void proceed() {
        if (!deliverRecorded()) {
            return;
        }
        if (isBehindFeed()) {
            if (fruitlessAttempts > 0) {
                sequencer.readLog(); // The feed may follow a lost history.
            }
            retry(this::readLog);
        } else if (lastKey != null) {
            readNextPage(lastKey);
        } else if (isAtFeed() && pageHeads.isEmpty()) {
            enter(Phase.JOINED);
        } else {
            enter(Phase.WAITING);
            if (isInDoubt()) {
                sequencer.readLog();
            }
        }
    }

    /** Delivers the recorded commits that continue the position. Returns false if they have revealed a rewind. */
    private boolean deliverRecorded() {
        SharedQueue<SharedFeed.Segment>.Cursor cursor = recorded;
        while (cursor != null && cursor.hasNext()) {
            SharedFeed.Segment segment = cursor.next();
            if (segment == null) {
                cursor.skip();
            } else if (segment.previousLink() == position.link()
                    && segment.end().isNewerThan(position)
                    && !advance(segment.end(), segment.changes())) {
                return false;
            }
        }
        return true;
    }

    /** A head is always the end of a commit, so the watcher either meets it exactly or has missed it. */
    private boolean advance(Version end, List<Change> commit) {
        Version pageHead = pageHeads.peekFirst();
        if (pageHead != null && HashChain.samePosition(pageHead, end)) {
            pageHeads.removeFirst();
        } else if (pageHead != null && !pageHead.isNewerThan(end)) {
            resetAfterRewind(end);
            return false;
        }
        position = end;
        if (!commit.isEmpty()) {
            deliver(commit);
        }
        return true;
    }

    private void resetAfterRewind(Version head) {
        feed.logGone(position, head);
        reset(position, new History.Gone(position, head));
    }

    /** Returns whether the store may have lost a position ahead of the feed, or one of its pages. */
    private boolean isInDoubt() {
        return !pageHeads.isEmpty() || interruptionsBeforeRecording != sequencer.interruptions();
    }

    private boolean isAtFeed() {
        return sequencer.hasPosition() && HashChain.samePosition(position, sequencer.position());
    }

    private boolean isBehindFeed() {
        return !isAtFeed() && !(sequencer.hasPosition() && position.isNewerThan(sequencer.position()));
    }

    private void enter(Phase next) {
        if (next != Phase.READING) {
            fruitlessAttempts = 0;
        }
        if ((next == Phase.JOINED || next == Phase.CLOSED) && recorded != null) {
            recorded.close();
            recorded = null;
        }
        if (next != phase) {
            phase = next;
            onProgress.accept(this);
            listener.onPhase(next);
        }
    }

    private void notifyReset(Version from, Version to) {
        listener.call((target, version) -> target.onReset(from, version), to);
    }
}
