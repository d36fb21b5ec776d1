package io.distsync.simulation;

import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/** An observer whose view answers reads: a handle or a replica. */
abstract class ViewObserver extends Observer {

    private boolean wasCurrent;

    ViewObserver(TopicWorkload workload, SimulatedNode node, String kind) {
        super(workload, node, kind);
    }

    /** Returns false also while the view is opening. */
    abstract boolean isCurrent();

    /** Returns the version that a read of the key finds, or {@code null} if the view is opening or has other keys. */
    abstract @Nullable Version read(String key);

    /** Checks that the view shows a state that the store has had at this moment or later. */
    abstract void checkContents(int since);

    /** Signals that the view has ceased to be current. */
    void onInterrupted() {}

    /** Compares the view with the journal if it has become current. It must then have every change from before its feed connected. */
    final void checkIfNewlyCurrent() {
        if (wasCurrent == isCurrent()) {
            return;
        }
        wasCurrent = !wasCurrent;
        if (wasCurrent) {
            note("is current");
            checkContents(node.link.feed(workload.topic.name()).connectedAt());
        } else {
            onInterrupted();
        }
    }

    /** Checks that the view shows an acknowledged write or removal of its node, or a later change of that key. */
    final void checkShowsOwnWrite(String key, int moment) {
        Version shown = read(key);
        if (shown != null && !world.store.hasLostCommitsSince(journal.headAt(moment))) {
            checkIsNotBehind(key, shown, moment, "read-your-writes");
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
