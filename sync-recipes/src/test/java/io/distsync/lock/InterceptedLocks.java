package io.distsync.lock;

import io.distsync.MapEntry;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.internal.recipe.queue.QueueEntry;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A fixture with the locks of two nodes on one store. A test backend intercepts the store calls of the first node. */
abstract class InterceptedLocks<B extends SyncBackend> {

    /** Shorter than the default lease, so that an expiring lease cannot end a wait. */
    static final Duration WITHIN_LEASE = Duration.ofSeconds(20);

    static final Topic<Contender> QUEUE = Topic.of("lock:x", Contender.class).withIdleExpiry(SyncLocks.IDLE);

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    final B interceptor;
    private final SyncService service;
    final SyncService otherService = SyncService.using(store);
    final SyncLocks locks;
    final SyncLocks otherLocks = SyncLocks.using(otherService);

    InterceptedLocks(Function<SyncBackend, B> interceptor) {
        this(interceptor, Duration.ofSeconds(5));
    }

    /** @param timeout the service timeout of the first node */
    InterceptedLocks(Function<SyncBackend, B> interceptor, Duration timeout) {
        this.interceptor = interceptor.apply(store);
        service = SyncService.builder(this.interceptor).timeout(timeout).build();
        locks = SyncLocks.using(service);
    }

    @AfterEach
    void close() {
        locks.close();
        otherLocks.close();
        service.close();
        otherService.close();
        store.close();
    }

    /** Returns the keys of all entries, in queue order. */
    List<String> queue() {
        return otherService.map(QUEUE).read(Selection.first(QueueEntry.KEY_PREFIX, 100)).entries().stream()
                .map(MapEntry::key)
                .toList();
    }
}
