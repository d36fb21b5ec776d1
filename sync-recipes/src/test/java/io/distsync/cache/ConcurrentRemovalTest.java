package io.distsync.cache;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.cache.MemoryEntry.Content;
import io.distsync.cache.MemoryEntry.Generation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A put removes the previous entry first from Caffeine and then from the index. The test stops it between the two steps. */
class ConcurrentRemovalTest {

    private static final String KEY = "key";

    private final CompletableFuture<Void> indexLocked = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @Test
    void evictionDoesNotReturnWhileTheEntryIsHalfRemoved() {
        try (LocalSyncBackend backend = LocalSyncBackend.create();
                SyncService service = SyncService.builder(backend).build();
                SyncCaches caches = SyncCaches.builder(service).build()) {
            SyncCache<String, String> cache = caches.cache("a", String.class);
            cache.put(KEY, "old");
            FutureTask<@Nullable String> readAfterEviction = new FutureTask<>(() -> {
                cache.evict(KEY);
                return cache.getIfPresent(KEY);
            });

            try {
                lockIndex(((CopyingCache<String, String>) cache).delegate().levels().memory.table);
                runUntilBlockedOrDone(() -> cache.put(KEY, "new"));
                runUntilBlockedOrDone(readAfterEviction);
            } finally {
                released.complete(null);
            }

            assertThat(readAfterEviction).succeedsWithin(BOUND).isIn("new", null);
        }
    }

    /** Adds a colliding key, whose comparison blocks while the index holds its monitor. */
    private void lockIndex(EntryTable<Object> table) {
        Object colliding = new Object() {
            @Override
            public int hashCode() {
                return KEY.hashCode();
            }

            @Override
            public boolean equals(@Nullable Object other) {
                indexLocked.complete(null);
                released.join();
                return this == other;
            }
        };
        CacheKey key = new CacheKey(colliding, new Address("a", 0, "colliding"));
        new Thread(() -> table.put(new MemoryEntry<>(key, new Content<>("", 0, 0, 0), new Generation(), 0))).start();
        assertThat(indexLocked).succeedsWithin(BOUND);
    }

    private static void runUntilBlockedOrDone(Runnable work) {
        Thread thread = new Thread(work);
        thread.start();
        eventually().until(() -> thread.getState() == Thread.State.BLOCKED || !thread.isAlive());
    }
}
