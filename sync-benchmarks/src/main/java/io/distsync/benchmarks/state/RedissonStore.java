package io.distsync.benchmarks.state;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.redis.RedisServer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.redisson.api.RBucket;
import org.redisson.api.RLock;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;

/** The Redisson contenders. They keep the state as JSON in an {@code RBucket}. */
final class RedissonStore {

    private RedissonStore() {}

    /** Reads and writes under an {@code RLock}. */
    static Store locking(Fixture fixture) {
        RedisServer redis = fixture.startRedis();
        return () -> {
            RedissonClient client = fixture.redisson(redis);
            return topic -> new Locking(client.getBucket(topic), client.getLock(topic + ":lock"));
        };
    }

    /** Runs a compare-and-set against the last written state, and then publishes. Supports one writer. */
    static Store publishing(Fixture fixture) {
        RedisServer redis = fixture.startRedis();
        return () -> {
            RedissonClient client = fixture.redisson(redis);
            return topic -> new Publishing(client.getBucket(topic), client.getTopic(topic), new AtomicReference<>());
        };
    }

    private record Locking(RBucket<String> bucket, RLock lock) implements SharedState {

        @Override
        public void increment() {
            lock.lock();
            try {
                bucket.set(AppState.parse(bucket.get()).incremented().toJson());
            } finally {
                lock.unlock();
            }
        }

        @Override
        public long fetch() {
            return AppState.parse(bucket.get()).counter();
        }
    }

    private record Publishing(RBucket<String> bucket, RTopic topic, AtomicReference<String> lastWritten)
            implements SharedState {

        @Override
        public void increment() {
            String next = AppState.parse(lastWritten.get()).incremented().toJson();
            Checks.require(
                    "the only writer replaces its own state", bucket.compareAndSet(lastWritten.getAndSet(next), next));
            topic.publish(next);
        }

        @Override
        public long fetch() {
            return AppState.parse(bucket.get()).counter();
        }

        @Override
        public void listen(List<LongConsumer> listeners) {
            topic.addListener(String.class, (channel, json) -> SharedState.deliver(AppState.parse(json), listeners));
        }
    }
}
