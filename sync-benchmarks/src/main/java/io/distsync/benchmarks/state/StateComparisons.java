package io.distsync.benchmarks.state;

import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.benchmarks.state.ScriptStore.Style;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The comparisons of updates and listeners. */
public final class StateComparisons {

    private static final Product REDIS = new Product("distsync", ServiceStore::onRedis);
    private static final Product LOCAL = new Product("distsync", ServiceStore::local);
    private static final Product KAFKA = new Product("distsync", KafkaStore::service);
    private static final Product GET_AND_SCRIPT = new Product("GET and script", ScriptStore::reading);
    private static final Product SCRIPT = new Product("script", ScriptStore::publishing);
    private static final Product SCRIPT_AND_SEND = new Product("script and send", KafkaStore::remembering);
    private static final Product GET_AND_SEND = new Product("GET, script and send", KafkaStore::reading);
    private static final Product ATOMIC = new Product("AtomicReference", fixture -> new AtomicStore());
    private static final Product MONITOR = new Product("synchronized", fixture -> new MonitorStore());
    private static final Product LOCAL_BEANS =
            new Product("distsync", fixture -> ServiceStore.local(fixture).withBeans());

    private record Product(String name, Function<Fixture, Store> start) {}

    private StateComparisons() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        Function<Store, Trial> singleThread = store -> StateWorkloads.updates(store, 1, 1);
        Function<Store, Trial> hotKey = store -> StateWorkloads.updates(store, 1, 50);
        Function<Store, Trial> topics = store -> StateWorkloads.separateUpdates(store, 8);
        Function<Store, Trial> listener = store -> StateWorkloads.propagation(store, 1, 1);
        Function<Store, Trial> manyTopics = store -> StateWorkloads.separateUpdates(store, 64);
        Function<Store, Trial> tasks = store -> StateWorkloads.tasks(store, 50, 50);
        return List.of(
                new Comparison(
                        "single-thread",
                        "1 thread updates a state",
                        Metric.RATE,
                        run(singleThread, REDIS, GET_AND_SCRIPT, SCRIPT)),
                new Comparison(
                        "hot-key",
                        "50 threads update a state",
                        Metric.RATE,
                        run(hotKey, REDIS, GET_AND_SCRIPT, SCRIPT)),
                new Comparison(
                        "topics-8",
                        "8 threads update 8 states",
                        Metric.RATE,
                        run(topics, REDIS, GET_AND_SCRIPT, SCRIPT)),
                new Comparison(
                        "topics-64",
                        "64 threads update 64 states",
                        Metric.RATE,
                        run(manyTopics, REDIS, GET_AND_SCRIPT, SCRIPT)),
                new Comparison(
                        "maps-64",
                        "64 threads update 64 maps",
                        Metric.RATE,
                        run(
                                manyTopics,
                                new Product(
                                        "distsync",
                                        fixture -> ServiceStore.onRedis(fixture).withMaps()),
                                new Product(GET_AND_SCRIPT.name(), ScriptStore::readingFields),
                                new Product(SCRIPT.name(), ScriptStore::publishingFields))),
                new Comparison(
                        "tasks",
                        "50 tasks update a bean 50 times each",
                        Metric.TIME,
                        run(
                                tasks,
                                new Product(
                                        "distsync",
                                        fixture -> ServiceStore.onRedis(fixture).withBeans()),
                                GET_AND_SCRIPT,
                                SCRIPT)),
                new Comparison(
                        "listener",
                        "Update to a listener on another node",
                        Metric.TIME,
                        run(
                                listener,
                                REDIS,
                                SCRIPT,
                                new Product(GET_AND_SCRIPT.name(), ScriptStore::readingAndPublishing))),
                new Comparison(
                        "kafka-hot-key",
                        "50 threads, Kafka mode",
                        Metric.RATE,
                        run(hotKey, KAFKA, GET_AND_SEND, SCRIPT_AND_SEND)),
                new Comparison(
                        "kafka-single-thread",
                        "1 thread, Kafka mode",
                        Metric.RATE,
                        run(singleThread, KAFKA, GET_AND_SEND, SCRIPT_AND_SEND)),
                new Comparison(
                        "kafka-topics",
                        "8 threads update 8 states, Kafka mode",
                        Metric.RATE,
                        run(topics, KAFKA, GET_AND_SEND, SCRIPT_AND_SEND)),
                new Comparison(
                        "kafka-listener",
                        "Update to a listener, Kafka mode",
                        Metric.TIME,
                        run(
                                listener,
                                KAFKA,
                                new Product(
                                        GET_AND_SEND.name(), fixture -> KafkaStore.sending(fixture, Style.READING, 0)),
                                new Product(
                                        SCRIPT_AND_SEND.name(),
                                        fixture -> KafkaStore.sending(fixture, Style.REMEMBERING, 0)))),
                new Comparison(
                        "kafka-tasks",
                        "50 tasks with 50 updates, Kafka mode",
                        Metric.TIME,
                        run(
                                tasks,
                                new Product("distsync", KafkaStore::serviceWithBeans),
                                GET_AND_SEND,
                                SCRIPT_AND_SEND)),
                new Comparison(
                        "local-single-thread",
                        "1 thread, local mode",
                        Metric.RATE,
                        run(singleThread, LOCAL, ATOMIC, MONITOR)),
                new Comparison(
                        "local-hot-key", "50 threads, local mode", Metric.RATE, run(hotKey, LOCAL, ATOMIC, MONITOR)),
                new Comparison(
                        "local-bean",
                        "1 thread updates a bean, local mode",
                        Metric.RATE,
                        run(singleThread, LOCAL_BEANS, ATOMIC, MONITOR)),
                new Comparison(
                        "local-tasks",
                        "50 tasks with 50 updates, local mode",
                        Metric.TIME,
                        run(tasks, LOCAL_BEANS, ATOMIC, MONITOR)));
    }

    private static List<Contender> run(Function<Store, Trial> workload, Product... products) {
        return Stream.of(products)
                .map(product -> new Contender(product.name(), product.start().andThen(workload)))
                .toList();
    }
}
