package io.distsync.simulation;

import io.distsync.backend.Change;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/** An observer whose view answers reads: a handle or a replica. */
abstract class ViewObserver extends Observer {

    private boolean wasCurrent;
    private int currentSince;

    // The feed's gaps and the store's losses that the view has overcome.
    private int settledGaps;
    private long settledEpoch = -1;

    /** The last time at which a listener did not have to wait for this view. */
    private long excusedNanos = Long.MAX_VALUE;

    ViewObserver(TopicWorkload workload, SimulatedNode node, String kind) {
        super(workload, node, kind);
    }

    /** Returns false also while the view is opening. */
    abstract boolean isCurrent();

    /** Returns the version that a read of the key finds, or {@code null} if the view is opening or has other keys. */
    abstract @Nullable Version read(String key);

    /** Checks that the view shows a state that the store has had at this moment or later. */
    abstract void checkContents(int since);

    /** Returns the newest change that the view shows, unless it may stem from a load or an own result. */
    abstract @Nullable Change lastChangeFromFeed();

    /** Checks that the view shows the whole commit of a change, or a later state. */
    abstract void checkShowsCommit(Change change, String guarantee);

    /** Returns whether listeners wait for this view even while it reloads. */
    abstract boolean isAwaitedDuringReload();

    final boolean isAwaitedSince(long nanos) {
        return excusedNanos < nanos && !isExcused();
    }

    private boolean isExcused() {
        return !peers.feed.isConnected()
                || settledEpoch != world.store.epochAfterLoss()
                || (settledGaps != peers.feed.gaps() && !isAwaitedDuringReload());
    }

    /** Returns whether the view has joined the feed or waits for it, in the present history of the store. */
    final boolean isSteady() {
        return wasCurrent && isCurrent() && !isExcused();
    }

    /** Returns the change with this version if the store has made it after the last read of the view. */
    final @Nullable Change madeWhileCurrent(Version version) {
        return journal.momentOf(version) > currentSince ? journal.find(version) : null;
    }

    /** Signals that the view has ceased to be current. */
    void onInterrupted() {}

    /** Compares the view with the journal if it has become current. It must then have every change from before its feed connected. */
    final void trackStatus() {
        if (!isOpen()) {
            return;
        }
        boolean isCurrent = isCurrent();
        if (isExcused()) {
            excusedNanos = world.time.nanos();
            if (isCurrent && peers.feed.isConnected()) {
                settledGaps = peers.feed.gaps();
                settledEpoch = world.store.epochAfterLoss();
            }
        }
        if (wasCurrent == isCurrent) {
            return;
        }
        wasCurrent = !wasCurrent;
        if (wasCurrent) {
            note("is current");
            currentSince = journal.now();
            checkContents(peers.feed.connectedAt());
        } else {
            onInterrupted();
        }
    }

    /** Checks that the view shows a result of its node, or a later change of that key. */
    final void checkShowsOwnResult(String key, int moment) {
        Version shown = read(key);
        Version result = journal.entryAt(key, moment);
        // Until the view has noticed a loss, it prefers a lost version to an older one that a call has found.
        boolean mayPreferLost = settledEpoch != world.store.epochAfterLoss()
                && !result.isAbsent()
                && world.store.hasLostCommitsSince(result);
        if (shown != null && !mayPreferLost && !world.store.hasLostCommitsSince(journal.headAt(moment))) {
            checkIsNotBehind(key, shown, moment, "F54");
        }
    }

    @Override
    final void checkHasReached(int moment) {
        check(isCurrent(), "F17", "is not current on a healthy store");
        if (isCurrent()) {
            checkContents(moment);
        }
    }
}
