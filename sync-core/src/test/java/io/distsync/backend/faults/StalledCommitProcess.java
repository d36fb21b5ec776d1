package io.distsync.backend.faults;

import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * A process that commits and then blocks between the Redis reply and its first Kafka record, until the test kills it.
 */
public final class StalledCommitProcess {

    static final String TOPIC = "victim";

    /** Static because Kafka instantiates the interceptor by class name. */
    private static final CountDownLatch SENDING = new CountDownLatch(1);

    /** The line that the process prints when it blocks. */
    static final String READY_TO_BE_KILLED = "committed, and nothing sent";

    private StalledCommitProcess() {}

    /**
     * Commits two changes atomically.
     *
     * @param arguments the Redis port and the Kafka bootstrap servers
     */
    public static void main(String[] arguments) throws Exception {
        RedisSyncBackend.Builder redis =
                RedisSyncBackend.builder(RedisURI.create("127.0.0.1", Integer.parseInt(arguments[0])));
        KafkaSyncBackend backend = KafkaSyncBackend.builder(redis, Map.of("bootstrap.servers", arguments[1]))
                .producer(Map.of(
                        "bootstrap.servers", arguments[1], "interceptor.classes", BlockingInterceptor.class.getName()))
                .build();
        int number = 0;
        do { // the producer sends nothing until it has the topic's metadata
            number++;
            commit(backend, "warm-up", number);
        } while (!SENDING.await(50, TimeUnit.MILLISECONDS));
        commit(backend, TOPIC, 0);
        new CountDownLatch(1).await(60, TimeUnit.SECONDS); // the test kills the process during this wait
    }

    private static void commit(SyncBackend backend, String topic, int number) throws Exception {
        Commit commit = Commit.of(
                topic,
                new RequestId(1, number),
                Version.ABSENT,
                List.of(),
                List.of(
                        Mutation.put("a", Payload.ofBytes("1".getBytes(StandardCharsets.US_ASCII))),
                        Mutation.put("b", Payload.ofBytes("2".getBytes(StandardCharsets.US_ASCII)))));
        backend.commit(commit).toCompletableFuture().get();
    }

    /** Prints {@link #READY_TO_BE_KILLED} and blocks forever before the first record of the test topic is sent. */
    public static final class BlockingInterceptor implements ProducerInterceptor<byte[], byte[]> {

        @Override
        public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
            SENDING.countDown();
            if (!new String(record.key(), StandardCharsets.US_ASCII).equals(TOPIC)) {
                return record;
            }
            System.out.println(READY_TO_BE_KILLED);
            while (true) {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        @Override
        public void onAcknowledgement(RecordMetadata metadata, Exception exception) {}

        @Override
        public void close() {}

        @Override
        public void configure(Map<String, ?> configs) {}
    }
}
