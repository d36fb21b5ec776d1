package io.distsync.semaphore;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.backend.Selection;
import io.distsync.queue.LockRequest;
import io.distsync.queue.Contender;
import io.distsync.queue.LocalQueue;
import io.distsync.queue.QueueEntry;
import io.distsync.queue.HoldOptions;
import java.time.Duration;

/** A contender for permits. While it waits, the view its node has of the queue tells it when to look. */
final class PermitWaiter extends LockRequest {

    /*
     * Threads. Nothing is kept here; see LockRequest.
     */

    private final SyncSemaphore semaphore;
    private final int permits;

    PermitWaiter(SyncSemaphore semaphore, LocalQueue line, String owner, int permits, HoldOptions terms, Duration patience) {
        super(line, new Contender(owner, permits, false), terms, patience);
        this.semaphore = semaphore;
        this.permits = permits;
    }

    @Override
    protected Selection.Range selectionOfJoin() {
        return semaphore.selectionOfJoin();
    }

    @Override
    protected void joined(QueueEntry mine, MapPage<Contender> page) {
        decide(mine, page);
    }

    /** Looks at those before this place and at the number of permits, as they are at one moment. */
    @Override
    protected void look(QueueEntry mine) {
        synchronized (line()) {
            if (!isWaitingAt(mine)) {
                return;
            }
        }
        lookAt(mine, semaphore.selectionBefore(mine), before -> decide(mine, before));
    }

    /** The page has the number of permits if it reaches down to the first place. */
    private void decide(QueueEntry mine, MapPage<Contender> page) {
        Integer capacity = null;
        long before = 0;
        for (MapEntry<Contender> entry : page.entries()) {
            int number = entry.value().permits();
            if (entry.key().equals(SyncSemaphore.CAPACITY)) {
                capacity = number;
            } else if (entry.key().startsWith(QUEUE) && entry.key().compareTo(mine.key()) < 0) {
                before += number;
            }
        }
        if (capacity == null) {
            loadCapacity(mine, before);
        } else {
            semaphore.rememberCapacity(capacity);
            if (before + permits <= capacity) {
                take(mine);
            } else {
                await(mine);
            }
        }
    }

    /** The store has no number yet, or there are more places before this one than the page has. */
    private void loadCapacity(QueueEntry mine, long before) {
        hear(mine, semaphore.loadCapacity(), capacity -> {
            if (before + permits > capacity) {
                await(mine);
            } else {
                look(mine);
            }
        });
    }

    private void await(QueueEntry mine) {
        if (!stays() || semaphore.view().awaits(mine)) {
            return;
        }
        int begun;
        synchronized (line()) {
            begun = looks();
        }
        try {
            watchBy(mine, semaphore.view().await(this, mine), begun);
        } catch (RuntimeException e) {
            end(e);
        }
    }
}
