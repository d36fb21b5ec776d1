package io.distsync.benchmarks.lock;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;

/** The comparisons of locks. One operation is an acquisition and its release. */
public final class LockComparisons {

    private LockComparisons() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        Product distsync = new Product("distsync", (fixture, redis) -> ServiceLock.on(fixture, fixture.backend(redis)));
        Product redisson = new Product(
                "RLock", (fixture, redis) -> RedissonLock.of(fixture.redisson(redis), RedissonClient::getLock));

        Product script = new Product("SET NX", ScriptLock::connect);
        return List.of(
                comparison("lock", "1 thread locks and unlocks", 1, 1, distsync, redisson, script),
                comparison("lock-contended", "50 threads, one lock", 1, 50, distsync, redisson));
    }

    private static Comparison comparison(
            String name, String workload, int nodes, int threadsPerNode, Product... products) {
        return new Comparison(
                name,
                workload,
                Metric.RATE,
                Stream.of(products)
                        .map(product -> new Contender(product.name(), fixture -> {
                            RedisServer redis = fixture.startRedis();
                            return trial(
                                    Stream.generate(() -> product.connect().apply(fixture, redis))
                                            .limit(nodes)
                                            .toList(),
                                    threadsPerNode);
                        }))
                        .toList());
    }

    /** Each holder increments a counter in two steps, so a second holder eventually causes a lost increment. */
    public static Trial trial(List<SharedLock> nodes, int threadsPerNode) {
        AtomicLong counter = new AtomicLong();
        Runnable increment = () -> {
            long before = counter.get();
            Thread.onSpinWait();
            counter.set(before + 1);
        };
        List<Runnable> threads = nodes.stream()
                .flatMap(
                        lock -> Collections.<Runnable>nCopies(threadsPerNode, () -> lock.runLocked(increment)).stream())
                .toList();
        return Trial.ofRate(threads, acquisitions -> {
            Checks.requireEqual("counter", counter.get(), acquisitions);
            Checks.require("the lock is free after the run", nodes.get(0).isFree());
        });
    }

    private record Product(String name, BiFunction<Fixture, RedisServer, SharedLock> connect) {}

    private record RedissonLock(RedissonClient client, RLock lock) implements SharedLock {

        static SharedLock of(RedissonClient client, BiFunction<RedissonClient, String, RLock> kind) {
            return new RedissonLock(client, kind.apply(client, NAME));
        }

        @Override
        public void runLocked(Runnable action) {
            lock.lock();
            try {
                action.run();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public boolean isFree() {
            return client.getKeys().countExists(NAME, "redisson_lock_queue:{" + NAME + "}") == 0;
        }
    }

    /** The minimal Redis lock. It neither renews its lease nor waits. */
    private record ScriptLock(RedisCommands<String, String> commands, String release) implements SharedLock {

        static SharedLock connect(Fixture fixture, RedisServer redis) {
            RedisCommands<String, String> commands =
                    fixture.lettuce(redis).connect().sync();
            return new ScriptLock(
                    commands,
                    commands.scriptLoad(
                            "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"));
        }

        @Override
        public void runLocked(Runnable action) {
            String token = UUID.randomUUID().toString();
            Checks.require(
                    "the lock is uncontended",
                    "OK".equals(commands.set(NAME, token, SetArgs.Builder.nx().ex(30))));
            action.run();
            Long deleted = commands.evalsha(release, ScriptOutputType.INTEGER, new String[] {NAME}, token);
            Checks.requireEqual("number of deleted keys", deleted, 1);
        }

        @Override
        public boolean isFree() {
            return commands.exists(NAME) == 0;
        }
    }
}
