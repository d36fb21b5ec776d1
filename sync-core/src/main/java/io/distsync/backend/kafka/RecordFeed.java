package io.distsync.backend.kafka;

import io.distsync.backend.Change;
import io.distsync.backend.kafka.KafkaTopics.KafkaTopic;
import io.distsync.backend.redis.Outbox;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.Scheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the partitions of the subscribed topics from their end, and delivers complete commits. The feed assigns
 * partitions manually, without a consumer group, so a node leaves no state on the brokers.
 *
 * <p>This is only the fast path. Subscriptions read earlier and missing commits from the store's log. They do not use
 * offsets, so offset gaps and foreign records are harmless.
 */
final class RecordFeed {

    /*
     * Threads. One dedicated thread polls, and only it writes "assigned" and uses the consumer and the assemblers' contents. The monitor
     * guards the subscriptions and the wanted partitions. The thread applies them before each poll, and waits on the
     * monitor while there are none. The admin client looks up offsets asynchronously, so an unreachable broker blocks
     * no caller. Any thread may read "assigned" and "assemblers".
     */

    private static final Logger log = LoggerFactory.getLogger(RecordFeed.class);

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration AUTHORIZATION_RETRY = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(5);

    /** The buffer for the incomplete commits of one topic, in records of maximum size. */
    private static final long LARGEST_RECORDS = 4;

    private final Supplier<Consumer<byte[], byte[]>> consumers;
    private final Admin admin;
    private final KafkaTopics kafkaTopics;
    private final Outbox outbox;
    private final Scheduler scheduler;
    private final long maxIncompleteBytes;
    private final Thread thread;

    private final Map<String, CommitAssembler> assemblers = new ConcurrentHashMap<>();
    private final Map<String, TopicPartition> partitionByTopic = new ConcurrentHashMap<>();
    private volatile Set<TopicPartition> assigned = Set.of();
    private volatile @Nullable String problem;
    private volatile long malformed;
    private volatile long delivered;

    // Guarded by the monitor.
    private final Map<TopicPartition, Long> located = new HashMap<>();
    private final Set<TopicPartition> locating = new HashSet<>();
    private boolean changed;
    private boolean closed;
    private @Nullable Consumer<byte[], byte[]> polling;

    RecordFeed(
            Supplier<Consumer<byte[], byte[]>> consumers,
            Admin admin,
            KafkaTopics kafkaTopics,
            Outbox outbox,
            Scheduler scheduler,
            int maxRecordBytes) {
        this.consumers = consumers;
        this.admin = admin;
        this.kafkaTopics = kafkaTopics;
        this.outbox = outbox;
        this.scheduler = scheduler;
        maxIncompleteBytes = LARGEST_RECORDS * maxRecordBytes;
        thread = new Thread(this::run, "distsync-kafka-feed");
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Returns whether the feed currently reads the topic's partition. */
    boolean brings(String topic) {
        TopicPartition partition = partitionByTopic.get(topic);
        return partition != null
                && assigned.contains(partition)
                && kafkaTopics.of(topic).partitions() > 0;
    }

    /** Returns the reason why reading fails although a broker is reachable, or {@code null}. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Returns the number of malformed records. */
    long malformed() {
        return malformed;
    }

    /** Returns the number of delivered commits. */
    long delivered() {
        return delivered;
    }

    synchronized void follow(String topic) {
        assemblers.put(topic, new CommitAssembler(maxIncompleteBytes));
        choosePartition(topic);
    }

    synchronized void unfollow(String topic) {
        assemblers.remove(topic);
        TopicPartition partition = partitionByTopic.remove(topic);
        if (partition != null && !partitionByTopic.containsValue(partition)) {
            located.remove(partition);
            change();
        }
    }

    /** Updates the assignment after a Kafka topic became usable or changed its partition count. */
    synchronized void ready(KafkaTopic target) {
        for (String topic : assemblers.keySet()) {
            if (kafkaTopics.of(topic) == target) {
                choosePartition(topic);
            }
        }
    }

    private void choosePartition(String topic) {
        KafkaTopic target = kafkaTopics.of(topic);
        int partitions = target.partitions();
        if (partitions > 0) {
            TopicPartition partition =
                    new TopicPartition(target.name(), RecordFormat.partition(RecordFormat.key(topic), partitions));
            TopicPartition before = partitionByTopic.put(topic, partition);
            if (before != null && !partitionByTopic.containsValue(before)) {
                located.remove(before);
                change();
            }
            locate(partition);
        }
    }

    /** Looks up the end offset of a partition, where reading starts. */
    private synchronized void locate(TopicPartition partition) {
        if (closed
                || located.containsKey(partition)
                || !partitionByTopic.containsValue(partition)
                || !locating.add(partition)) {
            return;
        }
        admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .toCompletionStage()
                .whenComplete((end, failure) -> {
                    if (failure == null) {
                        located(partition, end.offset());
                    } else {
                        log.debug("Failed to look up the end offset of {}", partition, failure);
                        scheduler.schedule(() -> locateAgain(partition), RETRY_DELAY);
                    }
                });
    }

    private synchronized void locateAgain(TopicPartition partition) {
        locating.remove(partition);
        locate(partition);
    }

    private synchronized void located(TopicPartition partition, long end) {
        locating.remove(partition);
        if (partitionByTopic.containsValue(partition)) {
            located.put(partition, end);
            change();
        }
    }

    private void change() {
        changed = true;
        notifyAll();
        Consumer<byte[], byte[]> now = polling;
        if (now != null) {
            now.wakeup();
        }
    }

    /** Stops the polling thread and waits for it, unless the caller is that thread. */
    void close() {
        synchronized (this) {
            closed = true;
            change();
        }
        if (Thread.currentThread() != thread) {
            try {
                thread.join(JOIN_TIMEOUT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    // --- the thread -------------------------------------------------------------------------------------------------

    private void run() {
        while (awaitWork()) {
            Consumer<byte[], byte[]> consumer = null;
            try {
                consumer = consumers.get();
                begin(consumer);
                while (assign(consumer)) {
                    poll(consumer);
                }
            } catch (Throwable e) {
                KafkaLogEvent.BROADCAST_READ_FAILED
                        .on(log)
                        .log("Reading from Kafka failed; retrying: {}", e.toString());
                log.debug("Reading from Kafka failed", e);
            } finally {
                end();
                closeQuietly(consumer);
            }
        }
    }

    private static void closeQuietly(@Nullable Consumer<byte[], byte[]> consumer) {
        try {
            if (consumer != null) {
                consumer.close(CloseOptions.timeout(CLOSE_TIMEOUT));
            }
        } catch (KafkaException e) {
            log.debug("Failed to close a Kafka consumer", e);
        }
    }

    /** Waits for a partition to read. Returns false if the feed is closed. */
    private synchronized boolean awaitWork() {
        while (!closed && located.isEmpty()) {
            try {
                wait();
            } catch (InterruptedException e) {
                log.debug("Ignored an interrupt of the Kafka feed", e);
            }
        }
        boolean unused = Thread.interrupted(); // An interrupt left by a listener would abort the next poll.
        return !closed;
    }

    private synchronized void begin(Consumer<byte[], byte[]> consumer) {
        polling = consumer;
        changed = true;
    }

    /** The positions end with the consumer, so each partition restarts from its end after a delay. */
    private synchronized void end() {
        polling = null;
        if (!closed && !located.isEmpty()) {
            lost(Set.copyOf(located.keySet()), RETRY_DELAY);
        }
        assigned = Set.of();
    }

    private synchronized void lost(Collection<TopicPartition> partitions, Duration pause) {
        Set<TopicPartition> left = new HashSet<>(assigned);
        left.removeAll(partitions);
        assigned = Set.copyOf(left);
        for (TopicPartition partition : partitions) {
            if (located.remove(partition) != null && locating.add(partition)) {
                scheduler.schedule(() -> locateAgain(partition), pause);
            }
        }
        changed = true;
    }

    /** Assigns the wanted partitions to the consumer. Returns false if there are none. */
    private boolean assign(Consumer<byte[], byte[]> consumer) {
        Map<TopicPartition, Long> wanted;
        synchronized (this) {
            if (closed || located.isEmpty()) {
                return false;
            }
            if (!changed) {
                return true;
            }
            changed = false;
            wanted = new HashMap<>(located);
        }
        // The consumer logs. Before JDK 24, that could deadlock with virtual threads that await the monitor.
        consumer.assign(wanted.keySet());
        wanted.forEach((partition, end) -> {
            if (!assigned.contains(partition)) {
                consumer.seek(partition, end);
            }
        });
        assigned = Set.copyOf(wanted.keySet());
        return true;
    }

    private void poll(Consumer<byte[], byte[]> consumer) {
        try {
            deliver(consumer.poll(POLL));
            problem = null;
        } catch (WakeupException e) {
            log.trace("Poll woken up", e);
        } catch (InvalidOffsetException e) {
            KafkaLogEvent.BROADCAST_READ_MOVED
                    .on(log)
                    .log("Offsets of {} are out of range; continuing from the end", e.partitions());
            lost(e.partitions(), RETRY_DELAY);
        } catch (TopicAuthorizationException e) {
            problem = "Kafka topics " + e.unauthorizedTopics() + " may not be read";
            KafkaLogEvent.BROADCAST_READ_FORBIDDEN.on(log).log("{}; their changes are read from Redis", problem);
            lost(
                    assigned.stream()
                            .filter(partition -> e.unauthorizedTopics().contains(partition.topic()))
                            .toList(),
                    AUTHORIZATION_RETRY);
        }
    }

    private void deliver(ConsumerRecords<byte[], byte[]> records) {
        for (ConsumerRecord<byte[], byte[]> record : records) {
            byte[] key = record.key();
            if (key != null) {
                String topic = new String(key, StandardCharsets.US_ASCII);
                CommitAssembler assembler = assemblers.get(topic);
                if (assembler != null) {
                    deliver(topic, assembler, record);
                }
            }
        }
    }

    private void deliver(String topic, CommitAssembler assembler, ConsumerRecord<byte[], byte[]> record) {
        try {
            List<Change> commit = assembler.add(RecordFormat.change(record));
            if (commit != null) {
                count();
                outbox.deliver(topic, commit);
            }
        } catch (MalformedDataException e) {
            warn(record, e);
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the polling thread writes.
    private void count() {
        delivered++;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the polling thread writes.
    private void warn(ConsumerRecord<byte[], byte[]> record, MalformedDataException reason) {
        malformed++;
        if (LogEvent.shouldLogOccurrence(malformed)) {
            KafkaLogEvent.BROADCAST_RECORD_FOREIGN
                    .on(log)
                    .log(
                            "Skipped {} malformed Kafka records; the last is at {}-{}@{}: {}",
                            malformed,
                            record.topic(),
                            record.partition(),
                            record.offset(),
                            reason.getMessage());
        }
    }

    /** Returns the assigned partitions, for tests. */
    List<TopicPartition> partitions() {
        return new ArrayList<>(assigned);
    }
}
