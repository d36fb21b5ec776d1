package io.distsync.boot.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.internal.backend.SimulatedConnection;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;

/** Tests the reads of annotated methods on nodes whose feeds are later than their replies. */
@SlowTest
class AnnotatedHolderReadsTest {

    private static final Topic<Integer> TOPIC = Topic.of("count", Integer.class).withInitial(() -> 0);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final AtomicInteger row = new AtomicInteger();
    private final AtomicInteger checks = new AtomicInteger();

    private final ApplicationContextRunner nodes = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncElectionAutoConfiguration.class,
                    SyncLockAutoConfiguration.class,
                    SyncCacheAutoConfiguration.class))
            .withPropertyValues("sync.cache.enabled=true")
            .withBean(SyncBackend.class, this::connect)
            .withBean(Rows.class, () -> new Rows(row))
            .withUserConfiguration(Caching.class, Counting.class);

    private SyncBackend connect() {
        return new ForwardingSyncBackend(new SimulatedConnection(store, Duration.ofMillis(10))) {
            @Override
            public CompletionStage<CommitResult> commit(Commit commit) {
                return store.commit(commit);
            }

            @Override
            public CompletionStage<Void> catchUp(String topic) {
                checks.incrementAndGet();
                return super.catchUp(topic);
            }
        };
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    @DisplayName("L22: a @SyncLocked method that reads through @Cacheable and saves with @CacheEvict loses no update")
    void lockedMethodReadsThroughTheCache() {
        nodes.run(one -> nodes.run(two -> {
            for (int i = 0; i < 20; i++) {
                (i % 2 == 0 ? one : two).getBean(Counting.class).increment();
            }

            assertThat(row).hasValue(20);
        }));
    }

    @Test
    @DisplayName("L30: the @LeaderOnly calls of a term share one check")
    void leaderChecksOnceInATerm() {
        nodes.run(node -> {
            for (int i = 0; i < 3; i++) {
                assertThat(node.getBean(Counting.class).readAsLeader()).contains(0);
            }

            assertThat(checks).hasValue(1);
        });
    }

    @Test
    void propertyTurnsTheChecksOff() {
        nodes.withPropertyValues("sync.lock.confirm-reads=false").run(node -> {
            node.getBean(Counting.class).increment();

            assertThat(node.getBean(Counting.class).readAsLeader()).contains(0);
            assertThat(checks).hasValue(0);
        });
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Caching {}

    static class Rows {

        private final AtomicInteger row;

        Rows(AtomicInteger row) {
            this.row = row;
        }

        @Cacheable(cacheNames = "rows", key = "1")
        public int read() {
            return row.get();
        }

        @CacheEvict(cacheNames = "rows", key = "1")
        public void save(int value) {
            row.set(value);
        }
    }

    static class Counting {

        private final Rows rows;
        private final DistributedSync<Integer> handle;

        Counting(Rows rows, SyncService sync) {
            this.rows = rows;
            this.handle = sync.sync(TOPIC);
        }

        @SyncLocked("row")
        public int increment() {
            rows.save(rows.read() + 1);
            return rows.read();
        }

        @LeaderOnly("counting")
        public Optional<Integer> readAsLeader() {
            return Optional.of(handle.get());
        }
    }
}
