package io.distsync.cache;

import static io.distsync.testsupport.prerequisite.Prerequisite.SHARED_CACHE_LEVEL;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.ServiceFixture;
import io.distsync.SyncService;
import io.distsync.backend.CacheStore;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.prerequisite.Prerequisite;
import io.distsync.testsupport.prerequisite.Prerequisites;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The nodes of one cache test. They all open the same cache, which no other test uses. */
final class CacheNodes implements AutoCloseable {

    final String cacheName = "test-" + UUID.randomUUID();
    private final ServiceFixture fixture;
    private final List<Node> nodes = new ArrayList<>();

    CacheNodes(ServiceFixture fixture) {
        this.fixture = fixture;
    }

    Node start(CacheOptions options) {
        Node node = new Node(options);
        nodes.add(node);
        node.awaitMode(CacheMode.NORMAL);
        return node;
    }

    boolean hasSharedLevel() {
        return fixture instanceof CacheFixture;
    }

    /** Skips a case whose prerequisites the fixture lacks. */
    void require(Set<Prerequisite> needed) {
        assumeTrue(hasSharedLevel() || !needed.contains(SHARED_CACHE_LEVEL), "the backend has no shared cache level");
        Prerequisites.assumeMet(needed, fixture::missing);
    }

    /** Returns the fixture of a case that needs the shared level. */
    CacheFixture sharedLevel() {
        return (CacheFixture) fixture;
    }

    @Override
    public void close() {
        for (Node node : nodes) {
            node.caches.close();
            node.scheduler.close();
            node.service.close();
        }
        fixture.close();
    }

    /** One process, with a clock that can jump ahead. */
    final class Node implements TimeSource {

        final SyncBackend backend = fixture.connect();
        final SyncService service = fixture.configure(SyncService.builder(backend))
                .timeout(CacheTestCase.CALL_TIMEOUT)
                .build();
        final SyncCaches caches;
        final SyncCache<Object, String> cache;
        private final Scheduler scheduler = Scheduler.threaded("distsync-caches");
        private final AtomicLong offsetNanos = new AtomicLong();

        private Node(CacheOptions options) {
            caches = SyncCaches.builder(service).time(this).scheduler(scheduler).build();
            cache = caches.cache(cacheName, String.class, options);
        }

        /** Moves the clock, and waits for a task that is due after the next tick. */
        void advance(Duration time) {
            CompletableFuture<Void> ticked = new CompletableFuture<>();
            offsetNanos.addAndGet(time.toNanos());
            scheduler.schedule(
                    () -> scheduler.schedule(() -> ticked.complete(null), Duration.ofMillis(11)), Duration.ZERO);
            ticked.join();
        }

        void cut() {
            fixture.cut(backend);
            awaitMode(CacheMode.LOCAL_ONLY);
            awaitAllStripes(CacheStore.State.UNREACHABLE);
        }

        void cutFeed() {
            sharedLevel().cutFeed(backend);
            awaitMode(CacheMode.L2_ONLY);
            awaitAllStripes(CacheStore.State.FEED_DOWN);
        }

        void heal() {
            fixture.heal(backend);
            awaitMode(CacheMode.NORMAL);
        }

        void awaitMode(CacheMode mode) {
            eventually().untilAsserted(() -> assertThat(cache.mode()).isEqualTo(mode));
        }

        /** The mode changes with the first stripe, but a test may use any key. */
        private void awaitAllStripes(CacheStore.State state) {
            MemoryLevel<?> memory = ((CopyingCache<?, ?>) cache).delegate().levels().memory;
            eventually()
                    .until(() -> IntStream.range(0, memory.context.store().stripes())
                            .allMatch(stripe -> memory.state(stripe) == state));
        }

        @Override
        public long nanos() {
            return System.nanoTime() + offsetNanos.get();
        }

        @Override
        public long epochMillis() {
            return nanos() / 1_000_000;
        }
    }
}
