package io.distsync.benchmarks.state;

import io.distsync.SyncService;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.state.ScriptStore.Style;
import io.distsync.testsupport.kafka.KafkaProcess;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The contenders that store a state in Redis and broadcast it through a Kafka topic with one partition. */
public final class KafkaStore {

    /** The short session timeout of test brokers can expire while the broker waits for a processor. */
    private static final String SESSION_TIMEOUT = "broker.session.timeout.ms=9000";

    private static final Duration POLL = Duration.ofMillis(100);

    private static final int DEFAULT_TOPICS = 8;

    private static final int DEFAULT_LINGER_MILLIS = 5;

    private KafkaStore() {}

    /** Runs distsync in Kafka mode. An update returns before the broker acknowledges its record. */
    public static Store service(Fixture fixture) {
        return service(fixture, DEFAULT_TOPICS);
    }

    /** Runs distsync in Kafka mode for a workload with the given number of topics. */
    public static Store service(Fixture fixture, int topics) {
        return verifiedInKafka(fixture, new ServiceStore(services(fixture, topics)));
    }

    /** Runs distsync in Kafka mode with states that are mutable beans. */
    static Store serviceWithBeans(Fixture fixture) {
        return verifiedInKafka(fixture, new ServiceStore(services(fixture)).withBeans());
    }

    private static Store verifiedInKafka(Fixture fixture, Store store) {
        String broker = broker(fixture);
        return () -> {
            Store.Node node = store.connect();
            return topic -> {
                SharedState state = node.state(topic);
                return new Broadcast(state, state::listen, broker, "stream_" + topic);
            };
        };
    }

    /** Starts the servers, and returns a service in Kafka mode for each new node. */
    public static Supplier<SyncService> services(Fixture fixture) {
        return services(fixture, DEFAULT_TOPICS);
    }

    /** Each topic has a Kafka topic of its own, which the verification reads. */
    private static Supplier<SyncService> services(Fixture fixture, int topics) {
        Set<String> names = Stream.concat(
                        Stream.of(StateWorkloads.TOPIC),
                        IntStream.range(0, topics).mapToObj(StateWorkloads::topic))
                .collect(Collectors.toSet());
        RedisServer redis = fixture.startRedis();
        String broker = broker(fixture);
        return () -> {
            KafkaSyncBackend backend =
                    fixture.own(KafkaSyncBackend.builder(fixture.builder(redis), Map.of("bootstrap.servers", broker))
                            .topics(names)
                            .build());
            Checks.require(
                    "the Kafka topics are usable", Checks.unchecked(() -> backend.awaitTopics(Checks.TIMEOUT) == null));
            return fixture.service(backend);
        };
    }

    /** Takes two round trips to Redis, and does not wait for the broker. The producer has Kafka's default linger time. */
    public static Store reading(Fixture fixture) {
        return sending(fixture, Style.READING, DEFAULT_LINGER_MILLIS);
    }

    /** Returns the counterpart of {@link #reading} that remembers the state, and takes one round trip. */
    public static Store remembering(Fixture fixture) {
        return sending(fixture, Style.REMEMBERING, DEFAULT_LINGER_MILLIS).queued();
    }

    /** Does not wait for the broker. */
    static Store sending(Fixture fixture, Style style, int lingerMillis) {

        RedisServer redis = fixture.startRedis();
        String broker = broker(fixture);
        return () -> {
            Producer<String, String> producer = fixture.own(new KafkaProducer<>(
                    Map.of("bootstrap.servers", broker, "linger.ms", lingerMillis),
                    new StringSerializer(),
                    new StringSerializer()));
            RedisCommands<String, String> commands =
                    fixture.lettuce(redis).connect().sync();
            return name -> {
                String topic = style + "-" + name; // The contenders share the broker.
                createTopic(broker, topic);
                SharedState state = ScriptStore.broadcasting(commands, name, style, json -> {
                    var unused = producer.send(new ProducerRecord<>(topic, name, json));
                });
                return new Broadcast(
                        state,
                        listeners -> follow(
                                fixture, consumer(broker, topic, ConsumerConfig.DEFAULT_FETCH_MAX_WAIT_MS), listeners),
                        broker,
                        topic);
            };
        };
    }

    /** Returns the address of the broker that all contenders of the fixture share. */
    public static String broker(Fixture fixture) {
        return fixture.shared(KafkaProcess.class, () -> fixture.own(KafkaProcess.launchToMeasure(SESSION_TIMEOUT)))
                .bootstrapServers();
    }

    /** Creates a Kafka topic with one partition, unless it exists. */
    public static void createTopic(String broker, String topic) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker))) {
            if (!Checks.unchecked(admin.listTopics().names()::get).contains(topic)) {
                Checks.unchecked(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                        .all()::get);
            }
        }
    }

    /** Returns a consumer that starts at the first record. Closing it may wait for a pending fetch. */
    private static KafkaConsumer<String, String> consumer(String broker, String topic, int fetchWaitMillis) {
        KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        broker,
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        fetchWaitMillis),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        return consumer;
    }

    private static void follow(Fixture fixture, KafkaConsumer<String, String> consumer, List<LongConsumer> listeners) {
        AtomicBoolean closed = new AtomicBoolean();
        Thread thread = new Thread(
                () -> {
                    try (consumer) {
                        while (!closed.get()) {
                            consumer.poll(POLL)
                                    .forEach(record -> SharedState.deliver(AppState.parse(record.value()), listeners));
                        }
                    }
                },
                "kafka-listener");
        thread.start();
        fixture.onClose(() -> {
            closed.set(true);
            thread.join();
        });
    }

    /** A state whose verification also requires every update in the Kafka topic. Duplicates are allowed. */
    private record Broadcast(
            SharedState stored, Consumer<List<LongConsumer>> subscribe, String broker, String kafkaTopic)
            implements SharedState {

        @Override
        public void increment() {
            stored.increment();
        }

        @Override
        public long fetch() {
            return stored.fetch();
        }

        @Override
        public void listen(List<LongConsumer> listeners) {
            subscribe.accept(listeners);
        }

        @Override
        public void verify(long updates) {
            stored.verify(updates);
            BitSet counters = new BitSet();
            try (KafkaConsumer<String, String> consumer = consumer(broker, kafkaTopic, 1)) {
                Checks.eventually("Kafka has every update", () -> {
                    consumer.poll(POLL)
                            .forEach(record -> counters.set(Math.toIntExact(
                                    AppState.parse(record.value()).counter())));
                    return counters.nextClearBit(1) > updates;
                });
            }
            Checks.requireEqual("number of states in Kafka", counters.cardinality(), updates);
        }
    }
}
