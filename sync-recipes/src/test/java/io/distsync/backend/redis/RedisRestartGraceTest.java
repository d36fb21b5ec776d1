package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Lease;
import io.distsync.backend.SyncBackend;
import io.distsync.election.Candidacy;
import io.distsync.election.CandidateOptions;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.TimeSource;
import io.distsync.time.VirtualTime;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Verifies when leases end after a restart of Redis. The clock of the store moves only by hand. A node whose recipes
 * have a clock that never moves renews nothing, like a paused process.
 */
@ServerTest
class RedisRestartGraceTest {

    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration MILLI = Duration.ofMillis(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private static RedisServer server;
    private static RedisClient driver;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Deque<VirtualTime> clocks = new ArrayDeque<>();
    private RedisFixture store;
    private List<SyncBackend> backends;
    private SyncService first;
    private SyncService second;
    private SyncMap<String> map;

    private enum Recipe {
        LOCK,
        SEMAPHORE,
        ELECTION,
        SHARD
    }

    @BeforeAll
    static void start() {
        server = RedisServer.start(Durability.ALWAYS);
        driver = RedisFixture.driver();
    }

    @AfterAll
    static void stop() {
        driver.shutdown();
        server.close();
    }

    @BeforeEach
    void open() {
        server.call("FLUSHALL");
        store = closing(new RedisFixture(server, driver));
        backends = List.of(closing(store.open()), closing(store.open()));
        first = closing(SyncService.using(backends.get(0)));
        second = closing(SyncService.using(backends.get(1)));
        map = first.map(Topic.of("t", String.class));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        // A recipe on a stopped clock cannot finish closing, and its threads would outlive the test.
        eventually().until(() -> {
            clocks.forEach(clock -> clock.advance(LEASE));
            return Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().matches("distsync-.*-callback"));
        });
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("S11: a holder that pauses at a restart is replaced after one lease")
    void pausedHolderIsReplacedAfterOneLease(Recipe recipe) {
        eventually().until(contend(recipe, first, new VirtualTime()));
        restartAfter(Duration.ZERO);
        store.cut(backends.get(0)); // otherwise the holder sees its expiry and joins again
        closing(() -> store.heal(backends.get(0)));

        store.advance(LEASE);

        VirtualTime running = new VirtualTime();
        Callable<Boolean> holds = contend(recipe, second, running);
        eventually().until(() -> {
            running.advance(MILLI);
            return holds.call();
        });
    }

    @Test
    @DisplayName("S11: a paused holder and the waiters of its process expire together")
    void waitersOfAPausedProcessAddNoLease() {
        VirtualTime paused = new VirtualTime();
        eventually().until(contend(Recipe.LOCK, first, paused));
        var unused = contend(Recipe.LOCK, first, paused);
        eventually().until(() -> Objects.equals(server.call("ZCARD", "lease:{lock:x}"), 2L));
        store.advance(LEASE.minus(MILLI));
        Callable<Boolean> holds = contend(Recipe.LOCK, second, new VirtualTime());
        eventually().until(() -> Objects.equals(server.call("ZCARD", "lease:{lock:x}"), 3L));

        store.advance(MILLI);

        eventually().until(holds);
    }

    @Test
    @DisplayName("S11: after a restart, each holder has exactly its time to live to renew")
    void eachHolderHasItsTimeToLive() {
        map.put("renewed", "", LeaseOptions.lease("id", LEASE));
        map.put("short", "", LeaseOptions.lease("id", LEASE));
        map.put("long", "", LeaseOptions.lease("id", HOUR));
        restartAfter(HOUR.multipliedBy(2));

        store.advance(LEASE.minus(MILLI));
        assertThat(map.keepAlive(List.of(new Lease("t", "renewed", "id")))).isEmpty();
        assertThat(leasedKeys()).containsExactly("short", "renewed", "long");
        store.advance(MILLI);
        assertThat(leasedKeys()).containsExactly("renewed", "long");
        store.advance(HOUR.minus(LEASE).minus(MILLI));
        assertThat(leasedKeys()).containsExactly("long");
        store.advance(MILLI);
        assertThat(leasedKeys()).isEmpty();
    }

    @Test
    @DisplayName("S11: a second restart gives each holder its time to live again")
    void secondRestartStartsAnotherGrace() {
        map.put("held", "", LeaseOptions.lease("id", HOUR));
        restartAfter(HOUR);
        restartAfter(HOUR.multipliedBy(2));

        store.advance(HOUR.minus(MILLI));
        assertThat(map.get("held")).isPresent();
        store.advance(MILLI);
        assertThat(map.get("held")).isEmpty();
    }

    @Test
    @DisplayName("S11: a fixed lease expires behind more than a page of leases that have a grace period")
    void fixedLeaseExpiresBehindHeldLeases() {
        map.commit(commit -> {
            for (int i = 0; i < 150; i++) {
                commit.put("held" + i, "", LeaseOptions.lease("id", LEASE));
            }
            commit.put("fixed", "", LeaseOptions.ttl(HOUR));
        });

        restartAfter(HOUR);

        assertThat(leasedKeys()).hasSize(150).doesNotContain("fixed");
    }

    @Test
    @DisplayName("L20: a restart of Redis does not move the end of a minimum hold")
    void minimumHoldKeepsItsEnd() {
        MinimumHoldMarkers markers = new MinimumHoldMarkers(first, TimeSource.system());
        Duration period = Duration.ofHours(23);
        assertThat(markers.begin("report", period)).isTrue();
        store.advance(period.minus(HOUR));
        restartAfter(Duration.ZERO);

        store.advance(HOUR.minus(MILLI));
        assertThat(markers.begin("report", period)).isFalse();
        store.advance(MILLI);
        assertThat(markers.begin("report", period)).isTrue();
    }

    @Test
    @DisplayName("L20: the clock of a node does not end a minimum hold on Redis")
    void wrongClockEndsNoMinimumHold() {
        VirtualTime time = new VirtualTime();
        MinimumHoldMarkers markers = new MinimumHoldMarkers(first, time);
        assertThat(markers.begin("report", HOUR)).isTrue();
        restartAfter(Duration.ZERO);

        time.advance(Duration.ofDays(400));

        assertThat(markers.begin("report", HOUR)).isFalse();
        assertThat(markers.begin("report", Duration.ZERO)).isFalse();
    }

    /** Starts to compete for the resource "x", and returns a test of whether this contender holds it. */
    private Callable<Boolean> contend(Recipe recipe, SyncService service, VirtualTime time) {
        clocks.add(time);
        return switch (recipe) {
            case LOCK -> {
                SyncLocks locks = closing(
                        SyncLocks.builder(service).time(time).scheduler(time).build());
                yield granted(
                        locks.tryLockAsync("x", HOUR, LockOptions.defaults().withLease(LEASE)));
            }
            case SEMAPHORE -> {
                SyncSemaphore semaphore = closing(SyncSemaphores.builder(service)
                                .lease(LEASE)
                                .time(time)
                                .scheduler(time)
                                .build())
                        .semaphore("x", 1);
                yield granted(semaphore.tryAcquireAsync(1, HOUR));
            }
            case ELECTION -> {
                Candidacy candidacy = closing(SyncElections.builder(service)
                                .time(time)
                                .scheduler(time)
                                .build())
                        .join("x", CandidateOptions.defaults().withLease(LEASE), new SilentListener());
                yield candidacy::isLeader;
            }
            case SHARD -> {
                ShardOptions options = ShardOptions.defaults().withLease(LEASE).withSettleTime(Duration.ZERO);
                ShardGroup group = closing(SyncShards.builder(service)
                                .time(time)
                                .scheduler(time)
                                .build())
                        .join("x", 1, options, new ShardListener() {});
                yield () -> group.owns("key");
            }
        };
    }

    private Callable<Boolean> granted(CompletableFuture<? extends Optional<? extends AutoCloseable>> request) {
        closing(() -> {
            if (request.isDone()) {
                request.join().orElseThrow().close();
            }
        });
        return () -> request.isDone() && request.join().isPresent();
    }

    /** Kills Redis, and lets the nodes reach it again after the outage. */
    private void restartAfter(Duration outage) {
        backends.forEach(store::cut);
        server.kill();
        server.start();
        server.call("INCRBY", RedisFixture.NOW, String.valueOf(outage.toMillis()));
        backends.forEach(store::heal);
        awaitSweep();
    }

    /** Waits for a whole round of the sweep. Nothing accesses the topics of the test meanwhile. */
    private void awaitSweep() {
        server.call("ZADD", "due", "1", "unused");
        store.advance(Duration.ZERO);
    }

    /** Returns the leased keys in the order of their ends. Unlike a read, this method expires nothing. */
    private static List<String> leasedKeys() {
        return ((List<?>) Objects.requireNonNull(server.call("ZRANGE", "lease:{t}", "0", "-1")))
                .stream().map(String::valueOf).toList();
    }

    private <C extends AutoCloseable> C closing(C resource) {
        opened.push(resource);
        return resource;
    }

    private static final class SilentListener implements LeadershipListener {

        @Override
        public void elected(LeaderTerm term) {}

        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {}
    }
}
