package io.distsync.semaphore;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapPage;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.LockRequest;
import io.distsync.internal.recipe.queue.QueueEntry;
import io.distsync.internal.recipe.queue.QueueRule;
import io.distsync.internal.recipe.queue.Waiter;
import io.distsync.version.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A waiter for permits. Any holder may release next, so the waiters of a node share one {@link QueueView} of the whole queue.
 * A waiter behind other waiters first watches only the nearest entries, which block it whatever happens before them. A release
 * therefore does not reach every node with a waiter.
 */
final class PermitWaiter extends Waiter {

    /*
     * Threads. The methods run in the mailbox of the request, which guards the fields. A watch only sets `near`.
     */

    /** With more entries, the snapshots of all waiters would cost more than the shared view. */
    private static final int MAX_WATCHED = 32;

    private final SyncSemaphore semaphore;

    private int capacity;
    private boolean usesView;

    /** Whether the waiter has seen the start of the queue, or one of the nearest entries has left. */
    private volatile boolean near;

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
                capacity = semaphore.declareOver(entry.versioned());
                near = true;
                proceed(page, QueueRule.forPermits(position(), page, capacity));
                return;
            }
        }
        // Either the store has no capacity yet, or the page ends before the start of the queue.
        whenReplied(semaphore.loadCapacity(), loaded -> {
            capacity = loaded;
            proceed(page, QueueRule.forPermitsOnPartialPage(position(), page, loaded));
        });
    }

    @Override
    protected Subscription watch(List<MapEntry<Contender>> blockers) {
        Set<String> keys = new HashSet<>(Set.of(SyncSemaphore.CAPACITY));
        long needed = position().contender().permits();
        for (int i = 0; i < blockers.size() && needed <= capacity && keys.size() <= MAX_WATCHED; i++) {
            keys.add(blockers.get(i).key());
            needed += blockers.get(i).value().permits();
        }
        usesView = near || needed <= capacity || blockers.stream().allMatch(entry -> queue().find(entry) != null);
        return usesView
                ? semaphore.view().watch(position().key(), this)
                : queue().map().follow(Scope.keys(keys), Version.ABSENT, new NearestWatch(keys.size(), capacity));
    }

    /** Each earlier entry has at least one permit. If the blockers are all earlier entries, one of them must also leave. */
    @Override
    protected Optional<Selection.Range> blockingRange(List<MapEntry<Contender>> blockers) {
        int filling = capacity - position().contender().permits() + 1;
        int blocking = near ? Math.min(filling, blockers.size()) : filling;
        return blocking < 1
                ? Optional.empty()
                : Optional.of(new Selection.Range(
                        QueueEntry.KEY_PREFIX, position().key(), blocking, Selection.Order.DESCENDING));
    }

    @Override
    protected boolean isExclusive() {
        return false;
    }

    @Override
    protected boolean watchesWholeQueue() {
        return usesView;
    }

    private final class NearestWatch implements MapListener<Contender> {
        private final int keys;
        private final int expectedCapacity;

        NearestWatch(int keys, int expectedCapacity) {
            this.keys = keys;
            this.expectedCapacity = expectedCapacity;
        }

        @Override
        public void onSnapshot(List<MapEntry<Contender>> entries, Version head) {
            if (entries.size() < keys || entries.stream().anyMatch(this::isOtherCapacity)) {
                advance();
            }
        }

        @Override
        public void onChanges(List<MapChange<Contender>> changes) {
            advance();
        }

        private boolean isOtherCapacity(MapEntry<Contender> entry) {
            return entry.key().equals(SyncSemaphore.CAPACITY) && semaphore.permitsOf(entry.value()) != expectedCapacity;
        }

        private void advance() {
            near = true;
            wake();
        }
    }
}
