package io.distsync.queue;

import io.distsync.CommitOutcome;
import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.error.ServiceClosedException;
import io.distsync.queue.QueueCommitBatcher.Join;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Joins of one queue whose answer never came. The store may have given them places that no claim knows of. As soon as the store
 * answers again, such places are given up: a lock would otherwise stay taken for a whole lease, though nobody has it.
 */
final class OrphanCleaner {

    /*
     * Threads. Whichever brings an answer, and the scheduler. The monitor guards the joins and whether a search is under way; the
     * store is not called under it.
     */

    private static final Duration RETRY = Duration.ofMillis(500);

    private final LeaseQueues queues;
    private final SyncMap<Contender> map;
    private final QueueCommitBatcher commits;

    /** By the id of the lease that their places would have. */
    private final Map<String, Lost> joins = new HashMap<>();

    private boolean searching;

    private record Lost(LockRequest claim, long leaseUntil) {}

    OrphanCleaner(LeaseQueues queues, SyncMap<Contender> map, QueueCommitBatcher commits) {
        this.queues = queues;
        this.map = map;
        this.commits = commits;
    }

    /** Gives up the places of these joins. Each claim is gone when the store has no place of it. */
    void add(List<Join> lost) {
        long now = queues.now();
        synchronized (this) {
            for (Join join : lost) {
                LockRequest claim = join.claim();
                joins.put(join.leaseId(), new Lost(claim, now + claim.lease().toNanos()));
            }
            if (searching) {
                return;
            }
            searching = true;
        }
        search();
    }

    private void search() {
        List<String> sought;
        synchronized (this) {
            sought = List.copyOf(joins.keySet());
        }
        CompletableFuture<CommitOutcome<Contender>> read;
        try {
            // not a read, which might overtake the lost commit
            read = map.commitAsync(commit -> commit.select(Selection.last(LockRequest.QUEUE, Limits.MAX_PAGE)));
        } catch (ServiceClosedException e) {
            read = CompletableFuture.failedFuture(e);
        }
        var unused = read.whenComplete((outcome, failure) -> {
            if (failure == null) {
                found(sought, outcome.selected().entries());
                goOn(Duration.ZERO);
            } else {
                forget(failure instanceof ServiceClosedException);
                goOn(RETRY);
            }
        });
    }

    private void found(List<String> sought, List<MapEntry<Contender>> entries) {
        Map<String, QueueEntry> places = new HashMap<>();
        for (MapEntry<Contender> entry : entries) {
            if (entry.leaseId() != null) {
                places.put(
                        entry.leaseId(),
                        new QueueEntry(entry.key(), entry.versioned().version()));
            }
        }
        for (String leaseId : sought) {
            LockRequest claim = remove(leaseId).claim();
            QueueEntry place = places.get(leaseId);
            if (place == null) {
                claim.goneForGood();
            } else {
                commits.leave(place, null, there -> claim.goneForGood());
            }
        }
    }

    private synchronized Lost remove(String leaseId) {
        return Objects.requireNonNull(joins.remove(leaseId));
    }

    /** The store expires what is over by itself. */
    private void forget(boolean all) {
        long now = queues.now();
        List<Lost> forgotten;
        synchronized (this) {
            forgotten = joins.values().stream()
                    .filter(lost -> all || lost.leaseUntil() - now <= 0)
                    .toList();
            joins.values().removeAll(forgotten);
        }
        forgotten.forEach(lost -> lost.claim().goneForGood());
    }

    private void goOn(Duration pause) {
        synchronized (this) {
            searching = !joins.isEmpty();
            if (!searching) {
                return;
            }
        }
        var unused = queues.later(pause, this::search);
    }
}
