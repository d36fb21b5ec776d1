package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Selection;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.lettuce.core.RedisURI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Nodes on servers of their own, a paced load, and the comparison of Kafka's records with the heads in Redis. */
final class OutboxLoad implements AutoCloseable {

    final KafkaStore store = new KafkaStore(Durability.NONE);
    final List<SyncService> nodes = new ArrayList<>();
    private final ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();

    /** What Kafka has of the changes in Redis. */
    record Counts(long changes, long records, long missing) {}

    SyncService addNode() {
        return addNode(UnaryOperator.identity(), UnaryOperator.identity());
    }

    SyncService addNode(UnaryOperator<RedisSyncBackend.Builder> redis, UnaryOperator<KafkaSyncBackend.Builder> kafka) {
        SyncService node = startNode(redis, kafka);
        eventually().until(((KafkaSyncBackend) node.backend()).broadcaster()::isAble);
        return node;
    }

    /** Adds a node without waiting for Kafka. */
    SyncService startNode(
            UnaryOperator<RedisSyncBackend.Builder> redis, UnaryOperator<KafkaSyncBackend.Builder> kafka) {
        RedisURI address = RedisURI.create("127.0.0.1", store.redis().port());
        KafkaSyncBackend backend = kafka.apply(store.on(redis.apply(RedisSyncBackend.builder(store.driver(), address))))
                .build();
        SyncService node = SyncService.builder(backend).timeout(BOUND).build();
        nodes.add(node);
        return node;
    }

    /** Returns a map of the node with this number, in rotation. */
    SyncMap<String> map(int node, String topic) {
        return nodes.get(node % nodes.size()).map(Topic.of(topic, String.class));
    }

    /** Limits all producers together. */
    void setQuota(int bytesPerSecond) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", store.bootstrapServers()))) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ANONYMOUS")),
                            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", (double) bytesPerSecond)))))
                    .all()
                    .get();
        }
    }

    /**
     * Starts the writes at a fixed rate. The result completes after the last one, or fails with the first failure. An unknown outcome
     * is no failure, because the heads show what Kafka must have.
     */
    CompletableFuture<Void> paced(int count, Duration interval, IntFunction<CompletableFuture<?>> write) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        AtomicInteger started = new AtomicInteger();
        AtomicInteger missing = new AtomicInteger(count);
        Runnable next = () -> {
            if (started.get() < count) {
                var unused = write.apply(started.getAndIncrement()).whenComplete((result, failure) -> {
                    if (failure != null
                            && !(failure instanceof OutcomeUnknownException
                                    || failure.getCause() instanceof OutcomeUnknownException)) {
                        done.completeExceptionally(failure);
                    } else if (missing.decrementAndGet() == 0) {
                        done.complete(null);
                    }
                });
            }
        };
        var schedule = pacer.scheduleAtFixedRate(next, 0, interval.toNanos(), TimeUnit.NANOSECONDS);
        return done.whenComplete((result, failure) -> schedule.cancel(false));
    }

    /** Waits until no lease is left and the outbox is empty. */
    void awaitDrained() {
        eventually()
                .untilAsserted(() -> assertThat(
                                store.redis().call("EXISTS", "expiring", "outbox", "outbox:saved", "outbox:records"))
                        .as("keys with leases or unsent commits")
                        .isEqualTo(0L));
    }

    /** Returns the number of commits that the nodes have counted as lost. */
    long lost() {
        return nodes.stream()
                .mapToLong(node ->
                        Long.parseLong(node.backend().info().details().getOrDefault(BackendInfo.LOST_BROADCASTS, "0")))
                .sum();
    }

    Counts count(List<String> topics) {
        Map<String, BitSet> revisions = new HashMap<>();
        long records = 0;
        Map<String, Object> config = Map.of("bootstrap.servers", store.bootstrapServers(), "fetch.max.wait.ms", 20);
        try (Consumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor("stream_shared").stream()
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    records++;
                    revisions
                            .computeIfAbsent(new String(record.key(), StandardCharsets.UTF_8), absent -> new BitSet())
                            .set(Math.toIntExact(
                                    RecordFormat.change(record).version().revision()));
                }
            }
        }
        long changes = topics.stream()
                .mapToLong(topic -> map(0, topic).read(Selection.none()).head().revision())
                .sum();
        long distinct =
                revisions.values().stream().mapToLong(BitSet::cardinality).sum();
        return new Counts(changes, records, changes - distinct);
    }

    @Override
    public void close() {
        pacer.shutdownNow();
        for (SyncService node : nodes) {
            node.close();
            node.backend().close();
        }
        store.close();
    }
}
