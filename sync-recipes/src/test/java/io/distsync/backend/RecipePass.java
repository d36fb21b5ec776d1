package io.distsync.backend;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.distsync.LeaseOptions;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backup.BackupSummary;
import io.distsync.backup.SyncBackups;
import io.distsync.cache.CacheMode;
import io.distsync.cache.CacheOptions;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.SyncConfig;
import io.distsync.counter.SyncCounters;
import io.distsync.election.SyncElections;
import io.distsync.error.StaleTokenException;
import io.distsync.event.Accounts;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.MapReadModel;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A short pass through every recipe. One node acts, and the other one observes the result. It shows that a store with
 * unusual settings or few permissions serves every kind of request.
 */
public final class RecipePass implements AutoCloseable {

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final SyncService one;
    private final SyncService other;

    private RecipePass(SyncBackend first, SyncBackend second) {
        one = own(SyncService.builder(first).timeout(BOUND).build());
        other = own(SyncService.builder(second).timeout(BOUND).build());
    }

    /** Runs the pass on two backends of one empty store, and closes them. */
    public static void run(Supplier<? extends SyncBackend> backends) {
        try (SyncBackend first = backends.get();
                SyncBackend second = backends.get();
                RecipePass pass = new RecipePass(first, second)) {
            pass.state();
            pass.leases();
            pass.locks();
            pass.semaphoresAndCounters();
            pass.registry();
            pass.configuration();
            pass.caches();
            pass.shards();
            pass.jobs();
            pass.eventsAndElections();
            pass.operations(second);
        }
    }

    private void state() {
        Topic<Long> visits = Topic.of("visits", Long.class).withInitial(() -> 0L);
        var view = own(other.sync(visits));
        assertThat(view.get()).isZero();
        IntStream.range(0, 20)
                .mapToObj(i -> (i % 2 == 0 ? one : other).optimisticUpdateAsync(visits, count -> count + 1))
                .toList()
                .forEach(CompletableFuture::join);
        one.optimisticUpdate(visits, count -> count + 1);
        eventually("the view has every update").until(() -> view.get() == 21);
    }

    private void leases() {
        Topic<String> sessions = Topic.of("sessions", String.class);
        MapReplica<String> replica = own(other.map(sessions).replica());
        SyncMap<String> map = one.map(sessions);
        map.put("short", "a", LeaseOptions.lease("short", Duration.ofMillis(200)));
        map.put("long", "b", LeaseOptions.lease("long", Duration.ofMinutes(10)));
        assertThat(map.keepAlive(List.of(new Lease("sessions", "long", "long"))))
                .isEmpty();
        eventually("only the short lease expires")
                .until(() ->
                        replica.get("long").isPresent() && replica.get("short").isEmpty());
    }

    private void locks() {
        SyncLocks waiter = own(SyncLocks.using(other));
        LockGrant held = own(SyncLocks.using(one)).tryLock("ledger", BOUND).orElseThrow();
        assertThat(waiter.tryLock("ledger", Duration.ZERO)).isEmpty();
        var waiting = waiter.tryLockAsync("ledger", BOUND, LockOptions.defaults());
        held.close();
        try (LockGrant next = waiting.join().orElseThrow()) {
            Topic<Long> ledger = Topic.of("ledger", Long.class).withInitial(() -> 0L);
            other.fencedUpdate(ledger, next.fence(), total -> total + 1);
            assertThatThrownBy(() -> one.fencedUpdate(ledger, held.fence(), total -> total + 1))
                    .isInstanceOf(StaleTokenException.class);
        }
    }

    private void semaphoresAndCounters() {
        own(own(SyncSemaphores.using(one))
                .semaphore("doors", 1)
                .tryAcquire(BOUND)
                .orElseThrow());
        assertThat(own(SyncSemaphores.using(other)).semaphore("doors", 1).tryAcquire(Duration.ZERO))
                .isEmpty();
        own(SyncCounters.using(one)).counter("orders").add(41);
        assertThat(own(SyncCounters.using(other)).counter("orders").increment()).isEqualTo(42);
    }

    private void registry() {
        SyncRegistry client = own(SyncRegistry.using(other));
        own(SyncRegistry.using(one)).register(ServiceInstance.of("shop", "127.0.0.1", 1));
        eventually("the instance is listed")
                .until(() -> client.instances("shop").all().size() == 1);
    }

    private void configuration() {
        var live = own(SyncConfig.builder(other, "shop").build())
                .watch(ConfigSnapshot.empty(List.of()), ConfigSnapshot::values);
        own(SyncConfig.builder(one, "shop").build())
                .write(ConfigChange.of("default", 0).set("banner", "open"));
        eventually("the configuration arrives").until(() -> live.get().equals(Map.of("banner", "open")));
    }

    private void caches() {
        CacheOptions options = CacheOptions.defaults().withSettlingTime(Duration.ZERO);
        SyncCache<String, String> writer = own(SyncCaches.using(one)).cache("prices", String.class, options);
        SyncCache<String, String> reader = own(SyncCaches.using(other)).cache("prices", String.class, options);
        eventually("the caches connect")
                .until(() -> writer.mode() == CacheMode.NORMAL && reader.mode() == CacheMode.NORMAL);
        for (Runnable invalidation :
                List.<Runnable>of(() -> writer.evict("tea"), writer::clear, () -> writer.put("tea", "new"))) {
            eventually("the value is cached")
                    .until(() -> "old".equals(reader.get("tea", key -> "old")) && reader.getIfPresent("tea") != null);
            invalidation.run();
            eventually("the value is invalidated").until(() -> !"old".equals(reader.getIfPresent("tea")));
        }
    }

    private void shards() {
        ShardOptions options = ShardOptions.defaults().withSettleTime(Duration.ZERO);
        List<ShardGroup> members = Stream.of(one, other)
                .map(node ->
                        own(SyncShards.builder(node).defaults(options).build()).join("aisles", 2))
                .toList();
        eventually("each member owns a shard")
                .until(() -> members.stream().allMatch(member -> member.owned().size() == 1));
    }

    private void jobs() {
        AtomicInteger runs = new AtomicInteger();
        SyncJobs observer = own(SyncJobs.using(other));
        own(SyncJobs.using(one))
                .schedule(
                        "report",
                        JobSchedule.fixedDelay(Duration.ofDays(1)).withInitialDelay(Duration.ofMillis(1)),
                        run -> runs.incrementAndGet());
        eventually("the job has run")
                .until(() -> runs.get() > 0 && !observer.history("report").isEmpty());
    }

    private void eventsAndElections() {
        SyncElections elections = own(SyncElections.using(other));
        EventStore<Accounts.Event> writer = own(EventStore.open(one, "accounts", Accounts.TYPES));
        EventStore<Accounts.Event> reader = own(EventStore.open(other, "accounts", Accounts.TYPES));
        MapReadModel<Accounts.Event, Long> sum = Accounts.sum(other, "sum", Accounts.Event::amount);
        Set<Long> handled = ConcurrentHashMap.newKeySet();
        own(reader.projection("sum", sum).start(elections));
        own(reader.blockingHandler("mail", EventHandlerOptions.fromBeginning(), (event, run) -> {
                    handled.add(event.data().amount());
                })
                .start(elections));

        writer.append("alice", Expected.absent(), Accounts.booked(1, 2));
        writer.aggregates(Accounts.BALANCE).handle("alice", 4L);

        assertThat(Accounts.amounts(reader.read("alice", 0, 10))).containsExactly(1L, 2L, 4L);
        eventually("the projection has every event")
                .until(() -> sum.get(Accounts.SUM).equals(Optional.of(7L)));
        eventually("the handler has every event").until(() -> handled.size() == 3);
    }

    private void operations(SyncBackend backend) {
        Topic<String> room = Topic.of("room", String.class);
        one.send(room, "open");
        assertThat(backend.admin()
                        .orElseThrow()
                        .describe("room")
                        .toCompletableFuture()
                        .join())
                .isPresent();
        // One attempt of a request has a quarter of the timeout.
        BackupSummary backup = assertDoesNotThrow(() ->
                SyncBackups.of(backend).withTimeout(BOUND.multipliedBy(4)).backUp(OutputStream.nullOutputStream()));
        assertThat(backup.fences()).isPositive();
        assertThat(other.removeTopic(room)).isTrue();
        assertThat(one.fetchLatest(room)).isEmpty();
    }

    private <T extends AutoCloseable> T own(T resource) {
        opened.push(resource);
        return resource;
    }

    @Override
    public void close() {
        assertAll(opened.stream().map(resource -> resource::close));
    }
}
