package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.event.EventComparisons;
import io.distsync.benchmarks.event.Journal;
import io.distsync.benchmarks.event.KafkaOutbox;
import io.distsync.benchmarks.event.ServiceJournal;
import io.distsync.benchmarks.lock.LockComparisons;
import io.distsync.benchmarks.lock.ServiceLock;
import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.benchmarks.state.ServiceStore;
import io.distsync.benchmarks.state.StateWorkloads;
import io.distsync.benchmarks.state.Store;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The comparisons of PostgreSQL mode. Each runs on loopback as {@code postgres-0ms-NAME}. The handler that sends to Kafka also runs with 1 ms of delay.
 */
public final class PostgresComparisons {

    private final Duration delay;

    private PostgresComparisons(Duration delay) {
        this.delay = delay;
    }

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        return Stream.concat(
                        new PostgresComparisons(Duration.ZERO).comparisons(),
                        Stream.of(new PostgresComparisons(Duration.ofMillis(1)).eventsToKafka()))
                .toList();
    }

    private Stream<Comparison> comparisons() {
        return Stream.of(
                updates("hot-key", "50 threads update a state", store -> StateWorkloads.updates(store, 1, 50)),
                updates("single-thread", "1 thread updates a state", store -> StateWorkloads.updates(store, 1, 1)),
                updates("topics", "8 threads update 8 states", store -> StateWorkloads.separateUpdates(store, 8)),
                events(),
                lock("lock", "1 thread locks and unlocks", 1),
                lock("lock-contended", "50 threads, one lock", 50).withFirstPeers(1), // ShedLock cannot wait
                listener(),
                outbox(),
                eventsToKafka());
    }

    private Comparison updates(String name, String description, Function<Store, Trial> workload) {
        return comparison(
                name,
                description,
                Metric.RATE,
                distsync(workload.compose(PostgresComparisons::serviceStore)),
                contender("FOR UPDATE", workload.compose(LockedRow::store)),
                contender("UPDATE", workload.compose(RememberedRow::store)));
    }

    private Comparison events() {
        Function<Journal, Trial> workload = journal -> EventComparisons.appends(journal, 50);
        return comparison(
                "events",
                "50 threads append to 50 streams",
                Metric.RATE,
                distsync(database -> workload.apply(ServiceJournal.open(database.fixture(), database.service()))),
                contender("INSERT", workload.compose(InsertJournal::open)));
    }

    private Comparison lock(String name, String description, int threads) {
        Function<SharedLock, Trial> workload = lock -> LockComparisons.trial(List.of(lock), threads);
        return comparison(
                name,
                description,
                Metric.RATE,
                distsync(database -> workload.apply(ServiceLock.on(database.fixture(), database.backend()))),
                contender("advisory lock", workload.compose(AdvisoryLock::open)),
                contender("ShedLock", workload.compose(ShedLockRow::open)));
    }

    private Comparison listener() {
        Function<Store, Trial> workload = store -> StateWorkloads.propagation(store, 1, 1);
        return comparison(
                "listener",
                "Update to a listener on another node",
                Metric.TIME,
                distsync(workload.compose(PostgresComparisons::serviceStore)),
                contender("UPDATE with NOTIFY", workload.compose(NotifyingRow::store)));
    }

    private Comparison outbox() {
        return comparison(
                "outbox",
                "16 threads commit a row and an event after 5 ms of work",
                Metric.RATE,
                distsync(OutboxTransactions::staged),
                contender("INSERT", OutboxTransactions::byHand));
    }

    private Comparison eventsToKafka() {
        return comparison(
                "to-kafka",
                "A backlog of events goes to Kafka, 100 at a time",
                Metric.RATE,
                distsync(database -> KafkaOutbox.byHandler(database.fixture(), database.service())),
                contender("pages", database -> KafkaOutbox.byPages(database.fixture(), database.service())));
    }

    private Comparison comparison(String name, String description, Metric metric, Contender... contenders) {
        long millis = delay.toMillis();
        return new Comparison(
                "postgres-" + millis + "ms-" + name,
                delay.isZero() ? description : description + ", " + millis + " ms of delay",
                metric,
                List.of(contenders));
    }

    private Contender distsync(Function<Database, Trial> setUp) {
        return contender("distsync", setUp);
    }

    private Contender contender(String name, Function<Database, Trial> setUp) {
        return new Contender(name, fixture -> setUp.apply(Database.create(fixture, delay)));
    }

    private static Store serviceStore(Database database) {
        return new ServiceStore(database::service);
    }
}
