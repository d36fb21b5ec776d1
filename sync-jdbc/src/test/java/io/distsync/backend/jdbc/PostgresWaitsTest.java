package io.distsync.backend.jdbc;

import static io.distsync.backend.jdbc.Contention.inThread;
import static io.distsync.backend.jdbc.Contention.join;
import static io.distsync.backend.jdbc.Contention.place;
import static io.distsync.backend.jdbc.Contention.put;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.backend.Page;
import io.distsync.backend.Turns;
import io.distsync.backend.jdbc.PostgresNodes.Node;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.net.Traffic;
import io.distsync.testsupport.postgres.PgBouncer;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the nodes that wait in the server. Their heartbeats and renewals are too rare to repair a missing notice. A wait ends by itself
 * on a slow machine, so a test that needs one in progress repeats its scenario.
 */
@ServerTest
@FullBuildTest
class PostgresWaitsTest {

    private static final Duration BEFORE_HEARTBEAT = Duration.ofSeconds(30);
    private static final Duration LEASE = Duration.ofHours(1);
    private static final LockOptions EXCLUSIVE = LockOptions.defaults().withLease(LEASE);

    private static final String QUEUE = " FROM sync_entry WHERE substr(key, 1, 4) = '\\x0071002f'"; // "q/"
    private static final String WAITS = " FROM pg_stat_activity WHERE datname = current_database()"
            + " AND query LIKE '%.sync_await_%' AND pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory')";

    @AutoClose
    private static PostgresServer server;

    @AutoClose
    private PostgresNodes nodes;

    @BeforeAll
    static void startServer() {
        server = PostgresServer.builder().setting("max_connections", "100").start();
    }

    @BeforeEach
    void createDatabase() {
        nodes = new PostgresNodes(server);
    }

    /** A grant needs a join, a wait and a release. The first one needs no wait, and only an exclusive waiter saves the notice. */
    @ParameterizedTest
    @CsvSource({"exclusive, 0", "shared, 1", "semaphore, 2"})
    void contendedGrantNeedsThreeRoundTripsAndAtMostOneNotice(String kind, int notices) {
        var contenders = IntStream.range(0, 3)
                .mapToObj(i -> contender(kind.equals("shared") && i != 1 ? "exclusive" : kind))
                .toList();

        eventually().untilAsserted(() -> {
            grantInOrder(List.of(contenders.get(2), contenders.get(0))); // the first node also learns of the queue
            nodes.proxy.reset();

            grantInOrder(contenders);

            Traffic traffic = nodes.proxy.traffic();
            assertThat(traffic.calls("sync_await_removals(")).isEqualTo(2);
            // The join of the last waiter does not reach the capacity, which needs a further commit.
            assertThat(traffic.calls("sync_commit(")).isEqualTo(kind.equals("semaphore") ? 7 : 6);
            assertThat(traffic.calls() - traffic.calls("sync_commit(")).isEqualTo(2 + notices);
        });
    }

    @Test
    void waiterBehindALongHoldLeavesTheServerAndReceivesANotice() {
        Queued queued = queueInServer(locks(nodes.startQuiet()), locks(nodes.startQuiet()));
        String recentWaits = "SELECT count(*) FROM pg_stat_activity WHERE pid <> pg_backend_pid()"
                + " AND query LIKE '%.sync_await_%' AND state_change > now() - interval '1 s'";
        eventually().until(() -> number(recentWaits) == 0);

        queued.holder().close();

        assertThat(queued.waiter()).succeedsWithin(BEFORE_HEARTBEAT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg_cancel_backend", "pg_terminate_backend"})
    void waiterKeepsItsPositionIfItsWaitFails(String signal) {
        SyncLocks one = locks(nodes.startQuiet());
        SyncLocks other = locks(nodes.startQuiet());

        eventually().until(() -> {
            Queued queued = queueInServer(one, other);
            long signalled = number("SELECT count(" + signal + "(pid))" + WAITS);
            eventually().until(() -> waits() == 0);
            assertThat(queued.waiter()).isNotDone();
            queued.holder().close();
            assertThat(queued.waiter()).succeedsWithin(BEFORE_HEARTBEAT);
            try (LockGrant next = join(queued.waiter())) {
                assertThat(revision(next)).isEqualTo(queued.revision());
            }
            return signalled > 0;
        });
    }

    @Test
    void waiterWhoseEntryIsGoneJoinsAgainInsteadOfAcquiring() {
        Queued queued = queueInServer(locks(nodes.startQuiet()), locks(nodes.startListening(Duration.ofSeconds(1))));

        server.execute(
                nodes.database,
                "UPDATE sync_entry SET deadline = 0 WHERE lease IS NOT NULL;"
                        + "SELECT sync_expire_and_read('lock:lock', NULL, '', NULL, 10, false, 0)");

        assertThat(revision(join(queued.waiter()))).isGreaterThan(queued.revision());
    }

    @Test
    void deadWaiterBlocksTheNextOneOnlyUntilItsLeaseEnds() {
        SyncLocks survivor = locks(nodes.startListening(Duration.ofMillis(500)));
        Node dead = nodes.startQuiet();
        Queued queued = queueInServer(survivor, locks(dead));
        var next = lock(survivor, EXCLUSIVE);
        eventually().until(() -> queueLength() == 3);

        dead.backend().close();
        queued.holder().close();
        eventually().until(() -> waits() == 0);
        assertThat(next).isNotDone();
        server.execute(nodes.database, "UPDATE sync_entry SET deadline = 0 WHERE revision = " + queued.revision());

        assertThat(next).succeedsWithin(BOUND);
    }

    /** Each node has one wait in the server, so the other threads depend on notices. */
    @Test
    void mixedWaitersExcludeEachOtherAndMissNoRelease() {
        List<SyncLocks> fleet =
                Stream.generate(() -> locks(nodes.startQuiet())).limit(3).toList();
        AtomicInteger weight = new AtomicInteger();

        eventually().until(() -> {
            IntStream.range(0, 6)
                    .mapToObj(i -> inThread(() -> holdAtRandom(fleet.get(i % 3), new Random(i), weight)))
                    .toList()
                    .forEach(Contention::join);
            return nodes.proxy.traffic().calls("sync_await_removals(") >= 200;
        });
    }

    private static boolean holdAtRandom(SyncLocks locks, Random random, AtomicInteger weight) {
        int exclusiveWeight = 100;
        for (int i = 0; i < 40; i++) {
            boolean shared = random.nextInt(3) == 0;
            boolean patient = random.nextInt(4) > 0;
            Duration wait = patient ? BEFORE_HEARTBEAT : Duration.ofMillis(random.nextInt(10));
            Optional<LockGrant> grant = locks.tryLock("lock", wait, shared ? EXCLUSIVE.shared() : EXCLUSIVE);
            if (patient || grant.isPresent()) {
                int own = shared ? 1 : exclusiveWeight;
                assertThat(grant).isPresent();
                assertThat(weight.addAndGet(own)).isLessThanOrEqualTo(exclusiveWeight);
                locks.tryLock("work", Duration.ZERO).ifPresent(LockGrant::close);
                weight.addAndGet(-own);
                grant.orElseThrow().close();
            }
        }
        return true;
    }

    @Test
    void turnNeedsOneRequestAndNoRoundTripForItsNotices() {
        JdbcSyncBackend holder = nodes.startQuiet().backend();
        Turns waiter = nodes.startQuiet().backend().turns().orElseThrow();

        eventually().untilAsserted(() -> {
            server.execute(nodes.database, "DELETE FROM sync_place");
            join(holder.turns().orElseThrow().request(place(1, "")));
            nodes.proxy.reset();
            CompletionStage<Optional<Page>> next = waiter.request(place(2, ""));
            eventually().until(() -> waits() == 1 || next.toCompletableFuture().isDone());

            join(holder.commit(put(3, 7))); // another sender keeps the turn
            var last = join(holder.commit(put(1, 8)));

            assertThat(join(next).map(Page::head)).contains(last.head());
            assertThat(nodes.proxy.traffic().calls()).isEqualTo(3);
        });
    }

    @Test
    void commitReachesListenersAlthoughItsTurnNeverEnds() {
        JdbcSyncBackend holder = nodes.startQuiet().backend();
        DistributedSync<Long> view = nodes.startQuiet().service().sync(Contention.COUNT);
        eventually().until(() -> view.status().isCurrent());
        join(holder.turns().orElseThrow().request(place(1, "")));

        join(holder.commit(put(3, 7)));

        eventually().atMost(BEFORE_HEARTBEAT).until(() -> view.get() == 7);
    }

    @Test
    void nodeWaitsOnlyWhileItsShareCoversTheConnection() {
        String user = "user_" + nodes.database;
        server.execute(nodes.database, "CREATE USER " + user + "; GRANT ALL ON ALL TABLES IN SCHEMA public TO " + user);
        nodes.source.setUser(user);
        List<SyncLocks> fleet = startFleet(2);
        contendUntilTheyWait(fleet);

        server.execute(nodes.database, "ALTER USER " + user + " CONNECTION LIMIT 7");

        eventually().untilAsserted(() -> {
            nodes.proxy.reset();
            contend(fleet, 20);
            assertThat(nodes.proxy.traffic().calls(".sync_await_")).isZero();
            assertThat(nodes.proxy.traffic().calls(".sync_release_entries")).isZero();
            assertThat(nodes.proxy.connections()).isEqualTo(4);
        });
    }

    @Test
    void thirtyNodesContendWithinAHundredConnections() {
        List<SyncLocks> fleet = startFleet(30);

        contend(fleet, 10);

        assertThat(nodes.proxy.traffic().calls(".sync_await_")).isZero();
        assertThat(server.log()).doesNotContain("too many clients");
    }

    @ParameterizedTest
    @ValueSource(strings = {"default_pool_size = 1", "pool_mode = session"})
    void noNodeWaitsInTheServerBehindAPooler(String option) {
        PgBouncer bouncer = nodes.closing(PgBouncer.start(server, option));
        nodes.source.setUrl(bouncer.url(nodes.database));
        server.execute(nodes.database, "DROP FUNCTION sync_await_removals");

        contend(startFleet(3), 30);

        assertThat(server.log()).doesNotContainPattern("sync_await_removals.* does not exist");
    }

    /** @param revision the revision of the waiter's entry */
    private record Queued(LockGrant holder, CompletableFuture<LockGrant> waiter, long revision) {}

    /** Returns once the second node has started a wait in the server. Each node has then waited for the lock. */
    private Queued queueInServer(SyncLocks holder, SyncLocks waiter) {
        return eventually()
                .until(
                        () -> {
                            grantInOrder(List.of(() -> lock(waiter, EXCLUSIVE), () -> lock(holder, EXCLUSIVE)));
                            Queued queued = new Queued(
                                    join(lock(holder, EXCLUSIVE)),
                                    enqueue(() -> lock(waiter, EXCLUSIVE)),
                                    number("SELECT max(revision)" + QUEUE));
                            if (waits() == 1) {
                                return Optional.of(queued);
                            }
                            queued.holder().close();
                            join(queued.waiter()).close();
                            return Optional.<Queued>empty();
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    private void grantInOrder(List<Supplier<CompletableFuture<? extends AutoCloseable>>> contenders) throws Exception {
        List<CompletableFuture<? extends AutoCloseable>> requests = new ArrayList<>();
        contenders.forEach(contender -> requests.add(enqueue(contender)));
        while (!requests.isEmpty()) {
            AutoCloseable grant = join(requests.remove(0));
            if (requests.stream().anyMatch(CompletableFuture::isDone)) {
                throw new IllegalStateException("a later request has also been granted");
            }
            grant.close();
        }
    }

    /** Starts a request, and returns when it has been granted, waits in the server or has subscribed. */
    private <F extends CompletableFuture<?>> F enqueue(Supplier<F> contender) {
        long waits = waits();
        long length = queueLength();
        long reads = nodes.proxy.traffic().calls("sync_read(");
        F request = contender.get();
        eventually()
                .until(() -> queueLength() > length
                        && (request.isDone()
                                || waits() > waits
                                || nodes.proxy.traffic().calls("sync_read(") > reads));
        return request;
    }

    private Supplier<CompletableFuture<? extends AutoCloseable>> contender(String kind) {
        Node node = nodes.startQuiet();
        if (kind.equals("semaphore")) {
            SyncSemaphore semaphore = nodes.closing(
                            SyncSemaphores.builder(node.service()).lease(LEASE).build())
                    .semaphore("semaphore", 1);
            return () -> semaphore.tryAcquireAsync(BOUND).thenApply(Optional::orElseThrow);
        }
        SyncLocks locks = locks(node);
        return () -> lock(locks, kind.equals("shared") ? EXCLUSIVE.shared() : EXCLUSIVE);
    }

    private List<SyncLocks> startFleet(int size) {
        return Stream.generate(() -> {
                    Node node = nodes.start(builder -> builder.createSchema(false));
                    eventually().until(() -> node.backend().info().details().containsKey("feed"));
                    return locks(node);
                })
                .limit(size)
                .toList();
    }

    private long contendUntilTheyWait(List<SyncLocks> fleet) {
        return eventually()
                .until(
                        () -> {
                            contend(fleet, 20);
                            return nodes.proxy.traffic().calls("sync_await_removals(");
                        },
                        waits -> waits >= 20);
    }

    /** Lets each node take the lock repeatedly, and checks the order of the grants. */
    private static void contend(List<SyncLocks> fleet, int times) {
        List<Long> tokens = new CopyOnWriteArrayList<>();
        fleet.stream()
                .map(locks -> inThread(() -> Stream.generate(
                                () -> locks.withLock("lock", BOUND, grant -> tokens.add(revision(grant))))
                        .limit(times)
                        .toList()))
                .toList()
                .forEach(Contention::join);
        assertThat(tokens).hasSize(fleet.size() * times).isSorted();
    }

    private SyncLocks locks(Node node) {
        return nodes.closing(SyncLocks.using(node.service()));
    }

    private static CompletableFuture<LockGrant> lock(SyncLocks locks, LockOptions options) {
        return locks.tryLockAsync("lock", BOUND, options).thenApply(Optional::orElseThrow);
    }

    private static long revision(LockGrant grant) {
        return grant.token().version().revision();
    }

    private long waits() {
        return number("SELECT count(*)" + WAITS);
    }

    private long queueLength() {
        return number("SELECT count(*)" + QUEUE);
    }

    private long number(String query) {
        return Long.parseLong(String.valueOf(server.query(nodes.database, query)));
    }
}
