package io.distsync.lock;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.LoggedEvents;
import io.distsync.MapReplica;
import io.distsync.RemoteBackend;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendTransaction;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.GrantScope;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.deployment.NodeState;
import io.distsync.internal.recipe.queue.QueueEntry;
import io.distsync.time.VirtualTime;
import io.distsync.transaction.TransactionParticipant;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checks that the holders of one node make, while the feed of that node delivers nothing. */
@Timeout(60)
class HolderReadsTest {

    private static final String UNCONFIRMED = "sync.lock.read_unconfirmed";
    private static final Topic<Integer> TOPIC = Topic.of("stock", Integer.class).withInitial(() -> 0);
    private static final String LOCK = "lock";

    private static final BackendTransaction UNUSED_TRANSACTION = (BackendTransaction) Proxy.newProxyInstance(
            BackendTransaction.class.getClassLoader(),
            new Class<?>[] {BackendTransaction.class},
            (proxy, method, arguments) -> null);

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final RemoteBackend remote = new RemoteBackend(store);
    private final List<String> checks = new CopyOnWriteArrayList<>();
    private final List<String> committed = new CopyOnWriteArrayList<>();
    private final AtomicLong waitedNanos = new AtomicLong();
    private volatile CompletableFuture<Void> outage = CompletableFuture.completedFuture(null);
    private volatile boolean losesReplies;

    private final SyncBackend backend = new ForwardingSyncBackend(remote) {
        @Override
        public CompletionStage<Void> catchUp(String topic) {
            checks.add(topic);
            return outage.thenCompose(over -> super.catchUp(topic));
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            committed.add(commit.topic());
            CompletionStage<CommitResult> reply = super.commit(commit);
            return losesReplies ? CompletableFuture.failedFuture(new IllegalStateException("lost")) : reply;
        }
    };

    private SyncService node;
    private SyncLocks locks;
    private DistributedSync<Integer> handle;

    @BeforeEach
    void start() {
        NodeState.of(backend)
                .part(
                        GrantScopes.class,
                        () -> new GrantScopes(new GrantScope.Clock() {
                            @Override
                            public long nanos() {
                                return waitedNanos.get();
                            }

                            @Override
                            public void await(CompletableFuture<?> future, long nanos) throws InterruptedException {
                                GrantScope.Clock.super.await(future, 1);
                                waitedNanos.addAndGet(nanos);
                            }
                        }));
        node = SyncService.builder(backend).timeout(BOUND).build();
        locks = SyncLocks.using(node);
        handle = node.sync(TOPIC);
        remote.holdFeed();
        remote.write(TOPIC, List.of("", "key"), "1");
    }

    @AfterEach
    void close() {
        locks.close();
        node.close();
        remote.close();
        store.close();
    }

    @Test
    @DisplayName("L24: a section makes one check for each topic that it reads, and other code makes none")
    void checksOfASection() {
        MapReplica<Integer> replica = node.map(TOPIC).replica();
        DistributedSync<Integer> entry = node.map(TOPIC).sync("key");
        remote.write(TOPIC, List.of("", "key"), "2");

        locks.runWithLock(LOCK, BOUND, grant -> {
            assertThat(CompletableFuture.supplyAsync(handle::get, task -> new Thread(task).start())
                            .join())
                    .isLessThan(2);
            assertThat(node.status().topics()).isNotEmpty();
            assertThat(node.sync(Topic.of("opened-under-the-lock", String.class))
                            .get())
                    .isNull();
        });
        assertThat(handle.get()).isLessThan(2);
        assertThat(checks).isEmpty();

        locks.runWithLock(
                "other",
                BOUND,
                grant -> assertThat(List.of(handle.get(), entry.get(), replica.size(), handle.get()))
                        .containsOnly(2));
        assertThat(checks).containsExactly("stock");
        assertThat(logged.of(UNCONFIRMED)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "entries", "keys", "size", "state"})
    @DisplayName("F36: a read fails if its view outgrows the limit during the check")
    void viewThatIsRefusedDuringTheCheck(String read) {
        NodeState.of(backend).memoryBudget().setViewLimit(10_000);
        Topic<Integer> topic = Topic.of("growing", Integer.class);
        MapReplica<Integer> replica = node.map(topic).replica();
        DistributedSync<Integer> state = node.sync(topic);
        remote.write(topic, IntStream.range(0, 200).mapToObj(i -> "key" + i).toList(), "1");
        remote.write(topic, List.of(""), "1");
        assertThat(replica.size()).isZero();
        Map<String, ThrowingCallable> reads = Map.of(
                "get", () -> replica.get("key0"),
                "entries", replica::entries,
                "keys", replica::keys,
                "size", replica::size,
                "state", state::get);

        locks.runWithLock(
                LOCK,
                BOUND,
                grant -> assertThatThrownBy(reads.get(read))
                        .isInstanceOf(RejectedException.class)
                        .hasMessageContaining("too large"));
    }

    @Test
    void settingTurnsTheChecksOff() {
        try (RemoteBackend late = new RemoteBackend(store);
                SyncService other =
                        SyncService.builder(late).confirmReads(false).build();
                SyncLocks own = SyncLocks.using(other)) {
            DistributedSync<Integer> copy = other.sync(TOPIC);
            late.holdFeed();
            late.write(TOPIC, List.of(""), "2");

            own.runWithLock(LOCK, BOUND, grant -> assertThat(copy.get()).isEqualTo(1));
        }
    }

    @Test
    void onlyBlockingReadsOfACacheMakeACheck() {
        try (SyncCaches caches = SyncCaches.using(node)) {
            SyncCache<String, String> cache = caches.cache("names", String.class, CacheOptions.defaults());
            cache.put("key", "value");

            locks.runWithLock(LOCK, BOUND, grant -> {
                assertThat(cache.getAsync("key", key -> new CompletableFuture<>()))
                        .isCompletedWithValue("value");
                assertThat(cache.lookupAsync("key")).isCompleted();
                assertThat(checks).isEmpty();
                assertThat(cache.get("key", key -> "loaded")).isEqualTo(cache.getIfPresent("key"));
                assertThat(checks).hasSize(1);
            });
        }
    }

    @Test
    @DisplayName(
            "L29: a cache without a feed has no hit for a holder, who is warned of an eviction that it cannot send")
    void degradedCache() {
        try (SyncCaches caches = SyncCaches.using(node)) {
            SyncCache<String, String> cache =
                    caches.cache("names", String.class, CacheOptions.defaults().withMaxStale(BOUND));
            cache.put("key", "value");

            remote.miss(() -> {
                cache.evict("outside the lock");
                assertThat(logged.of(UNCONFIRMED)).isEmpty();
                locks.runWithLock(LOCK, BOUND, grant -> {
                    assertThat(cache.getIfPresent("key")).isNull();
                    cache.evict("key");
                });
            });

            assertThat(Duration.ofNanos(waitedNanos.get()))
                    .as("the wait for the feed")
                    .hasSeconds(2);
            assertThat(logged.of(UNCONFIRMED))
                    .satisfiesExactly(write -> assertThat(write).contains("cache 'names'", "could not send"));
        }
    }

    @Test
    void threadThatWaitsForAnAsynchronousAcquisitionIsAHolder() {
        LockGrant grant = locks.tryLockAsync(LOCK, BOUND).join().orElseThrow();
        try (grant) {
            assertThat(handle.get()).isEqualTo(1);
        }
    }

    @Test
    void holderReceivesNoOlderValueOfAnEntryThatCannotBeDecoded() {
        Topic<Integer> second = Topic.of("second", Integer.class);
        MapReplica<Integer> replica = node.map(second).replica();
        remote.write(TOPIC, List.of(""), "{");
        remote.write(second, List.of("broken"), "{");

        locks.runWithLock(LOCK, BOUND, grant -> {
            assertThat(replica.get("other")).isEmpty();
            assertThatThrownBy(() -> replica.get("broken")).isInstanceOf(UndecodableStateException.class);
            assertThatThrownBy(handle::get).isInstanceOf(UndecodableStateException.class);
        });

        assertThat(handle.get()).as("without a grant").isEqualTo(1);
    }

    @Test
    @DisplayName("L29: a release follows the eviction that a brief outage has delayed")
    void releaseWaitsForAnEviction() {
        VirtualTime time = new VirtualTime();
        try (SyncCaches caches =
                SyncCaches.builder(node).time(time).scheduler(time).build()) {
            SyncCache<String, String> cache = caches.cache("names", String.class, CacheOptions.defaults());
            LockGrant grant = locks.tryLock(LOCK, BOUND).orElseThrow();
            remote.miss(() -> cache.evict("key"));
            committed.clear();

            var released = grant.releaseAsync();
            time.advance(Duration.ofSeconds(3));

            assertThat(released).succeedsWithin(BOUND);
            assertThat(committed).startsWith("sync-cache-invalidations").endsWith("lock:" + LOCK);
        }
    }

    // --- hand-overs -------------------------------------------------------------------------------------------------

    @Test
    @DisplayName("L30: a local successor inherits the checks of its predecessor, and reads its write")
    void successorInherits() {
        assertThat(afterPredecessor(() -> handle.put(handle.get() + 1), this::readUnderLock))
                .isEqualTo(2);
        assertThat(checks).hasSize(1);
    }

    @Test
    void successorMakesTheCheckThatItsPredecessorDidNotNeed() {
        assertThat(afterPredecessor(() -> {}, this::readUnderLock)).isEqualTo(1);
    }

    @Test
    void successorKeepsTheHigherGrantOfAnotherLock() {
        LockGrant first = locks.tryLock(LOCK, BOUND).orElseThrow();
        assertThat(handle.get()).isEqualTo(1);
        remote.write(TOPIC, List.of(""), "2");
        var successor = startWaiting(() -> locks.withLock("outer", BOUND, outer -> readUnderLock()), 2);

        first.close();

        assertThat(successor).succeedsWithin(BOUND).isEqualTo(2);
    }

    @Test
    void successorInheritsNothingAfterAnUnknownOutcome() {
        Runnable unknownWrite = () -> {
            int next = handle.get() + 1;
            losesReplies = true;
            assertThatThrownBy(() -> handle.put(next)).isInstanceOf(OutcomeUnknownException.class);
            losesReplies = false;
        };

        assertThat(afterPredecessor(unknownWrite, this::readUnderLock)).isEqualTo(2);
    }

    @Test
    void successorInheritsNothingAfterAJoinedCommit() {
        Runnable commitBeforeItsCallback = () -> {
            int next = handle.get() + 1;
            TransactionParticipant.join(node, UNUSED_TRANSACTION).beforeCommit();
            remote.write(TOPIC, List.of(""), String.valueOf(next));
        };

        assertThat(afterPredecessor(commitBeforeItsCallback, this::readUnderLock))
                .isEqualTo(2);
    }

    @Test
    void successorReadsAWriteThroughAnotherServiceOfTheNode() {
        try (SyncService second = SyncService.builder(backend).build()) {
            assertThat(afterPredecessor(() -> second.send(TOPIC, handle.get() + 1), this::readUnderLock))
                    .isEqualTo(2);
        }
    }

    @Test
    void successorInheritsNothingFromAnAsynchronousHolder() {
        assertThat(afterHolderInBetween(locks)).isEqualTo(2);
    }

    @Test
    void successorInheritsNothingAcrossAHolderOnAnotherNode() {
        try (SyncService other = SyncService.builder(store).build();
                SyncLocks theirs = SyncLocks.using(other)) {
            assertThat(afterHolderInBetween(theirs)).isEqualTo(2);
        }
    }

    private int afterHolderInBetween(SyncLocks between) {
        LockGrant first = locks.tryLock(LOCK, BOUND).orElseThrow();
        assertThat(handle.get()).isEqualTo(1);
        var second = between.tryLockAsync(LOCK, BOUND);
        awaitQueue(2);
        var third = startWaiting(this::readUnderLock, 3);
        first.close();
        eventually().until(second::isDone); // The thread that adds a callback then runs it.
        LockGrant grant = second.copy().join().orElseThrow();
        remote.write(TOPIC, List.of(""), "2");
        grant.close();
        remote.catchUp("lock:" + LOCK); // The release passes the held feed.
        return third.join();
    }

    private int afterPredecessor(Runnable predecessor, Supplier<Integer> successor) {
        LockGrant first = locks.tryLock(LOCK, BOUND).orElseThrow();
        var next = startWaiting(successor, 2);
        predecessor.run();
        first.close();
        return next.join();
    }

    private CompletableFuture<Integer> startWaiting(Supplier<Integer> section, int place) {
        var result = CompletableFuture.supplyAsync(section, task -> new Thread(task).start());
        awaitQueue(place);
        return result;
    }

    private void awaitQueue(int length) {
        Selection queue = Selection.first(QueueEntry.KEY_PREFIX, 10);
        eventually()
                .until(() -> store.read("lock:" + LOCK, queue)
                                .toCompletableFuture()
                                .join()
                                .entries()
                                .size()
                        == length);
    }

    private int readUnderLock() {
        return locks.withLock(LOCK, BOUND, grant -> handle.get());
    }

    // --- outages ----------------------------------------------------------------------------------------------------

    @Test
    @DisplayName("L23: a read waits for the store as long as the lease, and then fails")
    void outageIsBounded() {
        outage = new CompletableFuture<>();

        locks.runWithLock(LOCK, BOUND, grant -> {
            assertThatThrownBy(handle::get)
                    .isInstanceOfSatisfying(
                            NotAppliedException.class,
                            e -> assertThat(e.isTransient()).isTrue())
                    .hasMessageContaining("topic 'stock'");
            outage.complete(null);
            assertThat(handle.get()).isEqualTo(1);
        });

        assertThat(Duration.ofNanos(waitedNanos.get())).hasSeconds(30);
    }

    @Test
    @DisplayName("L23: a thread that has lost its lock waits briefly, and does not receive the copy")
    void readAfterALoss() {
        outage = new CompletableFuture<>();

        locks.runWithLock(LOCK, BOUND, grant -> {
            grant.limitHold(Duration.ofMillis(1));
            eventually().until(() -> !grant.isValid());
            assertThatThrownBy(handle::get).isInstanceOf(NotAppliedException.class);
        });

        assertThat(Duration.ofNanos(waitedNanos.get())).hasSeconds(2);
        assertThat(handle.get()).as("after the release").isZero();
    }

    @Test
    void refusedCheckIsRepeatedWithPauses() {
        locks.runWithLock(LOCK, BOUND, grant -> {
            outage = CompletableFuture.failedFuture(new RejectedException("refused"));
            assertThatThrownBy(handle::get).isInstanceOf(NotAppliedException.class);
            assertThat(checks).hasSizeBetween(2, 301);
            outage = CompletableFuture.completedFuture(null);
            assertThat(handle.get()).isEqualTo(1);
        });
    }

    @Test
    void interruptedThreadWaitsBriefly() {
        outage = new CompletableFuture<>();

        locks.runWithLock(LOCK, BOUND, grant -> {
            Thread.currentThread().interrupt();
            assertThatThrownBy(handle::get).isInstanceOf(NotAppliedException.class);
            assertThat(Thread.interrupted()).isTrue();
        });

        assertThat(Duration.ofNanos(waitedNanos.get())).hasSeconds(2);
    }

    @Test
    @DisplayName("L23: an event loop waits as any holder does")
    void eventLoopWaits() {
        outage = new CompletableFuture<>();

        assertThatThrownBy(CompletableFuture.supplyAsync(
                        this::readUnderLock, task -> new FastThreadLocalThread(task).start())::join)
                .hasCauseInstanceOf(NotAppliedException.class);
        assertThat(Duration.ofNanos(waitedNanos.get())).hasSeconds(30);

        outage.complete(null);
        assertThat(CompletableFuture.supplyAsync(this::readUnderLock, task -> new FastThreadLocalThread(task).start())
                        .join())
                .isOne();
    }

    @Test
    @DisplayName("L23: a thread that delivers the replies of the store fails without a wait")
    void threadOfTheBackendFails() {
        outage = new CompletableFuture<>();

        assertThatThrownBy(CompletableFuture.supplyAsync(
                        this::readUnderLock, task -> new Thread(task, "distsync-redis").start())::join)
                .hasCauseInstanceOf(NotAppliedException.class);
        assertThat(waitedNanos).hasValue(0);
    }

    @Test
    void initialValueThatReadsAHandleUnderTheLockOfItsViewMakesNoCheck() {
        Topic<Integer> derived = Topic.of("derived", Integer.class).withInitial(handle::get);

        locks.runWithLock(LOCK, BOUND, grant -> node.sync(derived).close());

        assertThat(checks).isEmpty();
    }
}
