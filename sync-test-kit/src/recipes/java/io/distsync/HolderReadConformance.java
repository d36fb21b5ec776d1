package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The conformance suite for the local reads of the holder of a lock, a permit, a job's run, a term or a shard. A backend that does not
 * extend {@code AbstractSyncBackend} must implement {@code SyncBackend.catchUp} to pass it.
 */
@Tag("holder-reads")
public abstract class HolderReadConformance extends RecipeConformance {

    private static final int NODES = 3;
    private static final int ROUNDS = 10;
    private static final String KEY = "key";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final CompletableFuture<Integer> seen = new CompletableFuture<>();

    /** A row of the application's database. */
    private final AtomicInteger row = new AtomicInteger();

    private String name;
    private Topic<Integer> topic;

    enum Copy {
        STATE,
        ENTRY,
        REPLICA,
        CACHE
    }

    /** The way in which a node knows an entry. */
    enum Memory {
        STATE,
        REPLICA,
        OWN_WRITE
    }

    @BeforeEach
    void chooseNames() {
        name = nodes.unique("held");
        topic = Topic.of(name, Integer.class).withInitial(() -> 0);
    }

    @AfterEach
    void closeRecipes() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("L22: nodes that read their copy and write under a lock lose no update")
    void lockOrdersReads(Copy copy) {
        List<Supplier<Integer>> increments = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            LateFeed feed = lateFeed(i == 0 ? Set.of(name, "sync-cache-invalidations") : Set.of());
            SyncService node = serviceOn(feed);
            SyncLocks locks = closing(SyncLocks.using(node));
            Supplier<Integer> increment = increment(node, copy);
            increments.add(() -> locks.withLock(name, BOUND, grant -> increment.get()));
            feed.start();
        }
        Queue<Integer> results = new ConcurrentLinkedQueue<>();

        increments.forEach(increment -> results.add(increment.get()));
        Together.run(2 * NODES, thread -> {
            for (int i = 0; i < ROUNDS; i++) {
                results.add(increments.get(thread % NODES).get());
            }
        });

        assertThat(results).hasSize(NODES + 2 * NODES * ROUNDS).doesNotHaveDuplicates();
    }

    private Supplier<Integer> increment(SyncService node, Copy copy) {
        SyncMap<Integer> map = node.map(topic);
        return switch (copy) {
            case STATE, ENTRY -> {
                DistributedSync<Integer> handle =
                        Nodes.join(copy == Copy.STATE ? node.syncAsync(topic) : map.syncAsync(KEY));
                yield () -> handle.put(handle.get() + 1).value();
            }
            case REPLICA -> {
                MapReplica<Integer> replica = Nodes.join(map.replicaAsync());
                yield () -> map.put(KEY, replica.get(KEY).map(Versioned::value).orElse(0) + 1)
                        .value();
            }
            case CACHE -> {
                SyncCache<String, Integer> cache = closing(SyncCaches.using(node))
                        .cache(name, Integer.class, CacheOptions.defaults().withSettlingTime(Duration.ZERO));
                eventually().until(() -> cache.mode() == CacheMode.NORMAL);
                Supplier<Integer> read = () -> Objects.requireNonNull(cache.get(KEY, key -> row.get()));
                yield () -> {
                    row.set(read.get() + 1);
                    cache.evict(KEY);
                    return read.get();
                };
            }
        };
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("L22: the first run of a holder's function sees the write of the previous holder")
    void lockOrdersFunctions(Memory memory) {
        LateFeed feed = lateFeed(Set.of(name));
        SyncService lagging = serviceOn(feed);
        SyncService first = new Node().service();
        List<String> vouchers = memory == Memory.STATE ? List.of("") : List.of("a", "b", "c");
        vouchers.forEach(voucher ->
                (memory == Memory.OWN_WRITE ? lagging : first).map(topic).put(voucher, 1));
        if (memory == Memory.STATE) {
            Nodes.join(lagging.syncAsync(topic));
        } else if (memory == Memory.REPLICA) {
            Nodes.join(lagging.map(topic).replicaAsync());
        }
        feed.start();
        List<String> redeemed = new ArrayList<>();

        for (SyncService node : List.of(first, lagging)) {
            SyncLocks locks = closing(SyncLocks.using(node));
            for (String voucher : vouchers) {
                locks.runWithLock(
                        name,
                        BOUND,
                        grant -> node.map(topic).compute(voucher, stored -> {
                            stored.ifPresent(present -> redeemed.add(voucher));
                            return Optional.empty();
                        }));
            }
        }

        assertThat(redeemed).isEqualTo(vouchers);
    }

    @Test
    @DisplayName("L28: the holder of a permit reads an earlier write")
    void permit() {
        assertReadsEarlierWrite((node, read) ->
                closing(SyncSemaphores.using(node)).semaphore(name, 2).runWithPermit(BOUND, permit -> read.run()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("L28: the callback of an asynchronous acquisition reads an earlier write")
    void callback(boolean isAddedLate) {
        assertReadsEarlierWrite((node, read) -> {
            SyncLocks locks = closing(SyncLocks.using(node));
            LockGrant earlier = locks.tryLock(name, BOUND).orElseThrow();
            var acquisition = locks.tryLockAsync(name, BOUND);
            if (isAddedLate) {
                earlier.close();
                eventually().until(acquisition::isDone);
            }
            var unused = acquisition.thenAccept(grant -> {
                read.run();
                grant.orElseThrow().close();
            });
            earlier.close();
        });
    }

    @Test
    @DisplayName("L28: the run of a job reads an earlier write")
    void job() {
        assertReadsEarlierWrite((node, read) -> {
            SyncJobs jobs = closing(SyncJobs.builder(node).namespace(name).build());
            jobs.schedule("job", JobSchedule.fixedDelay(Duration.ofHours(1)), run -> read.run());
            jobs.start();
        });
    }

    @Test
    @DisplayName("L28: a new leader reads an earlier write")
    void leader() {
        assertReadsEarlierWrite((node, read) -> closing(SyncElections.using(node))
                .join(name, new LeadershipListener() {
                    @Override
                    public void elected(LeaderTerm term) {
                        read.run();
                    }

                    @Override
                    public void revoked(LeaderTerm term, RevocationReason reason) {}
                }));
    }

    @Test
    @DisplayName("L28: the listener of a shard's new owner reads an earlier write")
    void shardListener() {
        assertReadsEarlierWrite((node, read) -> closing(SyncShards.using(node))
                .join(name, 1, ShardOptions.defaults(), new ShardListener() {
                    @Override
                    public void started(Shard shard) {
                        read.run();
                    }
                }));
    }

    @Test
    @DisplayName("L28: a task on a shard reads an earlier write")
    void shardTask() {
        assertReadsEarlierWrite((node, read) -> {
            ShardGroup group = closing(SyncShards.using(node)).join(name, 1);
            eventually().until(() -> group.runIfOwned(KEY, shard -> read.run()));
        });
    }

    private void assertReadsEarlierWrite(BiConsumer<SyncService, Runnable> runAsHolder) {
        LateFeed feed = lateFeed(Set.of(name));
        SyncService node = serviceOn(feed);
        DistributedSync<Integer> handle = Nodes.join(node.syncAsync(topic));
        feed.start();
        new Node().service().send(topic, 1);
        assertThat(handle.get()).as("without a grant").isZero();

        runAsHolder.accept(node, () -> seen.complete(handle.get()));

        assertThat(seen).succeedsWithin(BOUND).isEqualTo(1);
    }

    /** Takes the backend of a node whose own service is closed, because threads share their checks only on a backend with one service. */
    private LateFeed lateFeed(Set<String> topics) {
        try (SyncService own = new Node().service()) {
            return new LateFeed(own.backend(), topics);
        }
    }

    private SyncService serviceOn(SyncBackend backend) {
        return closing(SyncService.builder(backend).timeout(CALL_TIMEOUT).build());
    }

    private <C extends AutoCloseable> C closing(C recipe) {
        opened.push(recipe);
        return recipe;
    }

    private final class Node extends RecipeNodes.Node {

        Node() {
            super(nodes);
        }

        @Override
        protected void closeRecipe() {}
    }
}
