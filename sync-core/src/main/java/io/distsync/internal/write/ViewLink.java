package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.internal.backend.feed.UnchangedEntries;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.Dispatcher;
import io.distsync.internal.context.LocalView;
import io.distsync.version.Version;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Connects the writes of a topic with its views. A view supplies guesses, and shows each reply before its callers return. Both may run a
 * codec, so only {@link #add} belongs into a step. Thread-safe.
 */
final class ViewLink {

    private final Queue<Runnable> unshown = new ConcurrentLinkedQueue<>();
    volatile @Nullable LocalView view;

    /** Returns an entry that is newer than the version, or {@code null}. */
    LocalView.@Nullable Shown entry(String key, Version after) {
        LocalView current = view;
        if (current == null || !key.isEmpty()) {
            return current == null ? null : current.entry(key, after);
        }
        CachedEntry state = current.version().isNewerThan(after) ? current.known() : null;
        return state == null || state.payload() == null ? null : new LocalView.Shown(state, state.version());
    }

    /** Queues what a reply has changed or found. Returns {@code false} if the views need nothing. */
    boolean add(Flight flight, CommitResult reply) {
        LocalView current = view;
        return current != null
                && !current.shows(reply.head())
                && unshown.add(() -> current.acknowledged(
                        reply instanceof Committed committed ? committed.outcomes() : List.of(),
                        UnchangedEntries.of(flight.commit(), reply, flight.checkedPayloads()::get)));
    }

    /** Shows the queued replies in their order, each once. */
    synchronized void showAll() {
        for (Runnable reply = unshown.poll(); reply != null; reply = unshown.poll()) {
            Dispatcher.guard(reply);
        }
    }

    /** Shows what a committed transaction has changed or found. */
    void showJoined(List<@Nullable Change> outcomes, UnchangedEntries found) {
        LocalView current = view;
        if (current != null) {
            current.acknowledged(outcomes, found);
        }
    }
}
