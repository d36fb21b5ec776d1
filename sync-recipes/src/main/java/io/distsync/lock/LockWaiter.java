package io.distsync.lock;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapPage;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.backend.Subscription;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.LockRequest;
import io.distsync.internal.recipe.queue.QueueEntry;
import io.distsync.internal.recipe.queue.QueueRule;
import io.distsync.internal.recipe.queue.Waiter;
import io.distsync.version.Version;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A waiter for a lock. It watches only the nearest conflicting entry, so a release does not wake the whole queue. If that
 * entry belongs to this node, the watch needs no subscription to the store.
 */
final class LockWaiter extends Waiter {

    /*
     * Threads. This class has no mutable state. The watches run on any thread and post to the mailbox of the request.
     */

    /** The page size of a shared waiter, which must skip the shared entries before it. */
    private static final int SHARED_PAGE_SIZE = 32;

    private final boolean shared;

    LockWaiter(LockRequest request) {
        super(request);
        this.shared = request.contender().shared();
    }

    @Override
    protected Range selectionOfJoin() {
        return new Range(QueueEntry.KEY_PREFIX, null, shared ? SHARED_PAGE_SIZE : 2, Order.DESCENDING);
    }

    @Override
    protected Range selectionBefore(String key) {
        return new Range(QueueEntry.KEY_PREFIX, key, shared ? SHARED_PAGE_SIZE : 1, Order.DESCENDING);
    }

    @Override
    protected void onJoined(MapPage<Contender> tail) {
        proceed(tail, QueueRule.forLockAfterJoin(position(), tail, queue()::isHandedOff));
    }

    @Override
    protected void onRead(String before, MapPage<Contender> page) {
        proceed(page, QueueRule.forLock(position(), before, page, queue()::isHandedOff));
    }

    @Override
    protected Subscription watch(List<MapEntry<Contender>> blockers) {
        MapEntry<Contender> blocker = blockers.get(0);
        QueueEntry local = queue().find(blocker);
        return local != null
                ? local.addSuccessor(new LocalWatch())
                : queue().map().follow(Scope.keys(Set.of(blocker.key())), Version.ABSENT, new RemoteWatch());
    }

    @Override
    protected Optional<Range> blockingRange(List<MapEntry<Contender>> blockers) {
        String prefix = shared ? blockers.get(0).key() : QueueEntry.KEY_PREFIX;
        return Optional.of(new Range(prefix, position().key(), 1, Order.DESCENDING));
    }

    @Override
    protected boolean isExclusive() {
        return !shared;
    }

    @Override
    protected boolean watchesWholeQueue() {
        return false;
    }

    private final class LocalWatch implements QueueEntry.Successor {

        @Override
        public void onHandOff(Runnable accepted) {
            acceptHandOff(accepted);
        }

        @Override
        public void onRemoved() {
            wake();
        }
    }

    private final class RemoteWatch implements MapListener<Contender> {

        @Override
        public void onSnapshot(List<MapEntry<Contender>> entries, Version head) {
            if (entries.isEmpty()) {
                wake();
            }
        }

        @Override
        public void onChanges(List<MapChange<Contender>> changes) {
            if (changes.stream().anyMatch(change -> !change.versioned().present())) {
                wake();
            }
        }
    }
}
