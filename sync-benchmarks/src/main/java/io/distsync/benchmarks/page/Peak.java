package io.distsync.benchmarks.page;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.benchmarks.raft.RaftCluster;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Spread;
import io.distsync.benchmarks.state.KafkaStore;
import io.distsync.error.NotAppliedException;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** Offers three nodes a multiple of the calls that their store can take. Four of five calls read an entry of a map, and the fifth updates one. */
final class Peak {

    static final String HEADER = """
            | Contender | Capacity | Offered | Successful | Unknown writes | Lost locks | Later failures |
            |---|---|---|---|---|---|---|""";

    private static final int NODES = 3;
    private static final int KEYS = 50_000;
    private static final int CALLERS = 60;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String TEXT = "x".repeat(100);
    private static final Topic<Tally> MAP = Topic.of("peak", Tally.class).withInitial(() -> new Tally(0, TEXT));

    enum Client {
        REDIS("Redis mode"),
        LETTUCE("plain Lettuce"),
        KAFKA("Kafka mode"),
        POSTGRES("PostgreSQL mode"),
        RAFT("Raft mode");

        final String title;

        Client(String title) {
            this.title = title;
        }
    }

    record Tally(long count, String text) {}

    /**
     * The figures of one peak.
     *
     * @param share the successful calls as a share of the capacity
     * @param laterFailures the failures among the calls at half the capacity that start one timeout after the peak
     */
    record Result(
            Client client,
            double factor,
            double capacity,
            double share,
            double unknownShare,
            long lostLocks,
            long laterFailures) {

        String markdown() {
            return String.format(
                    Locale.ROOT,
                    "| %s | %s/s | %.0f × | **%.2f** | %.1f %% | %s | %,d |",
                    client.title,
                    Spread.format(capacity),
                    factor,
                    share,
                    100 * unknownShare,
                    client == Client.LETTUCE ? "" : lostLocks,
                    laterFailures);
        }
    }

    private record Caller(Function<String, CompletableFuture<?>> read, Function<String, CompletableFuture<?>> update) {}

    private final List<Caller> nodes = new ArrayList<>();
    private final List<SyncMap<Tally>> maps = new ArrayList<>();
    private final List<LockGrant> grants = new ArrayList<>();
    private final AtomicLong succeeded = new AtomicLong();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong unknown = new AtomicLong();

    private final Client client;

    private Peak(Client client) {
        this.client = client;
    }

    static Result measure(Client client, double factor, Duration length) {
        try (SlowLinks links = new SlowLinks()) {
            Peak peak = new Peak(client);
            peak.connect(links);
            return peak.run(links, factor, length);
        }
    }

    private void connect(SlowLinks links) {
        switch (client) {
            case REDIS -> {
                RedisServer redis = links.startRedis();
                addServices(links, () -> links.service(links.backend(redis)));
            }
            case LETTUCE -> addLettuce(links, links.startRedis());
            case KAFKA -> addServices(links, KafkaStore.services(links));
            case POSTGRES -> {
                int port = links.route(
                        links.own(PostgresServer.builder().durable().start()).port(), Protocol.POSTGRES);
                addServices(
                        links,
                        () -> links.service(
                                links.own(JdbcSyncBackend.builder(PostgresServer.dataSource(port, "postgres"))
                                        .build())));
            }
            case RAFT -> addServices(links, new RaftCluster(links)::service);
        }
    }

    private void addServices(SlowLinks links, Supplier<SyncService> services) {
        for (int i = 0; i < NODES; i++) {
            SyncService service = services.get();
            SyncMap<Tally> map = service.map(MAP);
            maps.add(map);
            grants.add(links.own(SyncLocks.using(service))
                    .tryLock("node" + i, Checks.TIMEOUT)
                    .orElseThrow());
            nodes.add(new Caller(
                    map::getAsync, key -> map.updateAsync(key, tally -> new Tally(tally.count() + 1, TEXT))));
        }
    }

    /** An update is a plain write, which is cheaper than distsync's. */
    private void addLettuce(SlowLinks links, RedisServer redis) {
        RedisClient lettuce = links.lettuce(redis);
        lettuce.setOptions(ClientOptions.builder()
                .timeoutOptions(TimeoutOptions.enabled(TIMEOUT))
                .build());
        for (int i = 0; i < NODES; i++) {
            RedisAsyncCommands<String, String> commands =
                    lettuce.connect(links.route(redis)).async();
            nodes.add(new Caller(
                    key -> commands.hget(MAP.name(), key).toCompletableFuture(),
                    key -> commands.hset(MAP.name(), key, TEXT).toCompletableFuture()));
        }
    }

    private Result run(SlowLinks links, double factor, Duration length) {
        var unused = closedLoop(); // warms up
        links.slowDown();
        double capacity = closedLoop();
        long writtenBefore = written.get();
        succeeded.set(0);
        offer(factor * capacity, length, () -> {});
        double share = succeeded.get() / capacity / (length.toMillis() / 1e3);
        offer(capacity / 2, TIMEOUT, () -> {});
        double unknownShare = (double) unknown.get() / (written.get() - writtenBefore + unknown.get());
        AtomicLong laterFailures = new AtomicLong();
        offer(capacity / 2, TIMEOUT, laterFailures::incrementAndGet);
        Checks.pause(TIMEOUT.plusSeconds(1));
        long lostLocks = grants.stream().filter(grant -> !grant.isValid()).count();
        links.speedUp();
        maps.stream().findFirst().ifPresent(this::verify);
        return new Result(client, factor, capacity, share, unknownShare, lostLocks, laterFailures.get());
    }

    private void verify(SyncMap<Tally> map) {
        long stored = map.readAllAsync("").join().entries().stream()
                .mapToLong(entry -> entry.value().count())
                .sum();
        Checks.require(
                "the store has each acknowledged update, and none that has failed as not applied",
                stored >= written.get() && stored <= written.get() + unknown.get());
    }

    /** Returns the calls a second of callers that await each outcome. */
    private double closedLoop() {
        Semaphore callers = new Semaphore(CALLERS);
        succeeded.set(0);
        long start = System.nanoTime();
        for (int i = 0; System.nanoTime() - start < TIMEOUT.toNanos(); i++) {
            callers.acquireUninterruptibly();
            var unused = call(i, () -> {}).thenRun(callers::release);
        }
        callers.acquireUninterruptibly(CALLERS);
        return succeeded.get() * 1e9 / (System.nanoTime() - start);
    }

    private void offer(double callsPerSecond, Duration length, Runnable onFailure) {
        long start = System.nanoTime();
        int calls = 0;
        for (long elapsed = 0; elapsed < length.toNanos(); elapsed = System.nanoTime() - start) {
            if (calls < callsPerSecond * elapsed / 1e9) {
                var unused = call(calls++, onFailure);
            } else {
                Checks.pause(Duration.ofMillis(2));
            }
        }
        Checks.require("the machine can offer the load", calls > 0.9 * callsPerSecond * length.toMillis() / 1e3);
    }

    private CompletableFuture<?> call(int number, Runnable onFailure) {
        Caller node = nodes.get(number % NODES);
        boolean writes = number % 5 == 0 || client == Client.RAFT; // A member reads from its own memory.

        return (writes ? node.update() : node.read())
                .apply("k" + ThreadLocalRandom.current().nextInt(KEYS))
                .handle((result, failure) -> {
                    if (failure == null) {
                        succeeded.incrementAndGet();
                        written.addAndGet(writes ? 1 : 0);
                    } else {
                        unknown.addAndGet(writes && !(failure instanceof NotAppliedException) ? 1 : 0);
                        onFailure.run();
                    }
                    return writes;
                });
    }
}
