package io.distsync.internal.recipe.queue;

import io.distsync.CommitOutcome;
import io.distsync.MapEntry;
import io.distsync.backend.Selection;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the entries that joins with an unknown outcome have left in a queue. Such an orphan would block the queue for a whole
 * lease. The cleaner finds orphans by their lease id as soon as the store replies again.
 */
final class OrphanCleaner {

    /*
     * Threads. The mailbox of the batcher guards all state.
     */

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private record Suspect(QueueEntry entry, long expiryNanos) {}

    private final LocalQueue queue;
    private final Mailbox mailbox;

    /** The joins that wait for the next search. */
    private final List<Suspect> suspects = new ArrayList<>();

    private boolean searching;

    OrphanCleaner(LocalQueue queue, Mailbox mailbox) {
        this.queue = queue;
        this.mailbox = mailbox;
    }

    void add(List<QueueEntry> entries) {
        long now = queue.now();
        entries.forEach(entry ->
                suspects.add(new Suspect(entry, now + entry.leased().ttl().toNanos())));
        if (!searching) {
            search();
        }
    }

    private void search() {
        searching = !suspects.isEmpty();
        if (!searching) {
            return;
        }
        List<Suspect> sought = List.copyOf(suspects);
        suspects.clear();
        var unused = readQueue()
                .whenComplete((outcome, failure) -> mailbox.post(() -> {
                    if (failure == null) {
                        onRead(sought, outcome.selected().entries());
                    } else {
                        onFailure(sought, failure);
                    }
                }));
    }

    /** Reads with an empty commit, because a plain read could overtake the commit of the join. */
    private CompletableFuture<CommitOutcome<Contender>> readQueue() {
        try {
            return queue.map()
                    .commitAsync(commit -> commit.select(Selection.last(QueueEntry.KEY_PREFIX, Limits.MAX_PAGE)));
        } catch (ServiceClosedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void onRead(List<Suspect> sought, List<MapEntry<Contender>> stored) {
        Map<String, MapEntry<Contender>> byLeaseId = new HashMap<>();
        stored.stream()
                .filter(entry -> entry.leaseId() != null)
                .forEach(entry -> byLeaseId.put(entry.leaseId(), entry));
        for (Suspect suspect : sought) {
            MapEntry<Contender> orphan = byLeaseId.get(suspect.entry().leased().leaseId());
            if (orphan == null) {
                suspect.entry().discard();
            } else {
                suspect.entry().withdrawOrphan(orphan);
            }
        }
        search();
    }

    /** Retries until the service is closed or the lease has expired. The store removes an expired entry itself. */
    private void onFailure(List<Suspect> sought, Throwable failure) {
        long now = queue.now();
        for (Suspect suspect : sought) {
            if (failure instanceof ServiceClosedException || suspect.expiryNanos() - now <= 0) {
                suspect.entry().discard();
            } else {
                suspects.add(suspect);
            }
        }
        searching = !suspects.isEmpty();
        if (searching) {
            var unused = queue.runtime().scheduler().schedule(() -> mailbox.post(this::search), RETRY_DELAY);
        }
    }
}
