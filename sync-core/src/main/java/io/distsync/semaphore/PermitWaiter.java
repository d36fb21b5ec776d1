package io.distsync.semaphore;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.internal.queue.Contender;
import io.distsync.internal.queue.LockRequest;
import io.distsync.internal.queue.QueueRule;
import io.distsync.internal.queue.Waiter;
import java.util.List;

/** A waiter for permits. Any holder may release next, so the waiters of a node share one {@link QueueView} of the whole queue. */
final class PermitWaiter extends Waiter {

    /*
     * Threads. This class has no mutable state. Its methods run in the mailbox of the request.
     */

    private final SyncSemaphore semaphore;

    PermitWaiter(LockRequest request, SyncSemaphore semaphore) {
        super(request);
        this.semaphore = semaphore;
    }

    @Override
    protected Selection.Range selectionOfJoin() {
        return semaphore.selectionOfJoin();
    }

    @Override
    protected Selection selectionBefore(String key) {
        return semaphore.selectionBefore(key);
    }

    @Override
    protected void onJoined(MapPage<Contender> tail) {
        evaluate(tail);
    }

    @Override
    protected void onRead(String before, MapPage<Contender> page) {
        evaluate(page);
    }

    private void evaluate(MapPage<Contender> page) {
        for (MapEntry<Contender> entry : page.entries()) {
            if (entry.key().equals(SyncSemaphore.CAPACITY)) {
                int capacity = semaphore.onCapacity(entry.value());
                proceed(QueueRule.forPermits(position(), page, capacity));
                return;
            }
        }
        // Either the store has no capacity yet, or the page ends before the start of the queue.
        whenReplied(
                semaphore.loadCapacity(),
                capacity -> proceed(QueueRule.forPermitsOnPartialPage(position(), page, capacity)));
    }

    @Override
    protected Subscription watch(List<MapEntry<Contender>> blockers) {
        return semaphore.view().watch(position().key(), this);
    }

    @Override
    protected boolean watchesWholeQueue() {
        return true;
    }
}
