package io.distsync.benchmarks.postgres;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.benchmarks.fleet.Counters;
import io.distsync.benchmarks.fleet.EventStream;
import io.distsync.benchmarks.fleet.Fleet;
import io.distsync.benchmarks.fleet.Mode;
import io.distsync.benchmarks.fleet.Workload;
import io.distsync.benchmarks.lock.ServiceLock;
import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.state.AppState;
import io.distsync.benchmarks.state.ServiceStore;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.benchmarks.state.Store;
import io.distsync.transaction.jdbc.JdbcTransactions;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/** The fleets of PostgreSQL mode. */
public final class PostgresFleets {

    private PostgresFleets() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all(Mode mode) {
        Function<Fleet, Supplier<SyncService>> services = nodes(Database::service);
        Function<Fleet, Store> states = services.andThen(ServiceStore::new);
        Function<Fleet, Store> rows = store(LockedRow::store);
        Function<Fleet, Store> optimistic = store(OptimisticRow::store);
        Function<Fleet, Store> notifying = store(NotifyingRow::store);
        Function<Fleet, Supplier<Function<String, SharedLock>>> locks = nodes(database -> lock(database)::withName);
        List<Mode.Peer<Supplier<SharedLock>>> otherLocks = List.of(
                new Mode.Peer<>("advisory lock", nodes(AdvisoryLock::open)),
                new Mode.Peer<>("ShedLock", nodes(ShedLockRow::open)),
                new Mode.Peer<>("Spring Integration", nodes(RegistryLock::open)));
        return List.of(
                mode.compare(Workload.singleThread(), 1, states, "SELECT and UPDATE", optimistic),
                mode.compare(Workload.topics(), 1, states, "SELECT and UPDATE", optimistic),
                mode.compare(Workload.quiet(), 3, states, "FOR UPDATE", rows),
                mode.compare(
                        Workload.quiet("joined", "Beside transactions", 2),
                        2,
                        PostgresFleets::firstJoins,
                        "FOR UPDATE",
                        rows),
                mode.compare(Workload.state(), 30, states, "FOR UPDATE", rows),
                mode.compare(
                        Workload.updates("state-threads", "One state, 10 threads", 10), 30, states, "FOR UPDATE", rows),
                mode.compare(
                        Workload.counter(),
                        1,
                        fleet -> Counters.of(fleet, services.apply(fleet)),
                        "UPDATE",
                        nodes(PostgresFleets::counter).andThen(Counters::new)),
                mode.compare(
                        Workload.event(),
                        30,
                        fleet -> EventStream.store(fleet, services.apply(fleet)),
                        "UPDATE with NOTIFY",
                        notifying),
                mode.compare(Workload.lock(), 30, nodes(PostgresFleets::lock), otherLocks),
                mode.compare(Workload.freeLock(), 1, nodes(PostgresFleets::lock), otherLocks),
                mode.compare(
                        Workload.newLocks("new-lock", "New lock names", 1),
                        1,
                        locks,
                        "INSERT and DELETE",
                        nodes(InsertedLock::open)),
                mode.compare(
                        Workload.newLocks("burst", "Burst", 4),
                        30,
                        locks,
                        "INSERT and DELETE",
                        nodes(InsertedLock::open)),
                mode.compare(Workload.idle(), 30, states, "LISTEN", notifying));
    }

    private static <T> Function<Fleet, Supplier<T>> nodes(Function<Database, T> connect) {
        return fleet -> {
            Supplier<Database> database = Database.startFor(fleet);
            return () -> connect.apply(database.get());
        };
    }

    private static Function<Fleet, Store> store(Function<Database, Store> open) {
        return nodes(open).andThen(stores -> () -> stores.get().connect());
    }

    private static ServiceLock lock(Database database) {
        return ServiceLock.on(database.fixture(), database.backend());
    }

    private static LongUnaryOperator counter(Database database) {
        Pool pool = database.pool("CREATE TABLE IF NOT EXISTS visits AS SELECT 0::bigint AS total");
        return delta -> Long.parseLong(
                pool.query("UPDATE visits SET total = total + ?::bigint RETURNING total", String.valueOf(delta)));
    }

    /** The updates of the first node join transactions of the application. */
    private static Store firstJoins(Fleet fleet) {
        Supplier<Database> database = Database.startFor(fleet);
        AtomicBoolean first = new AtomicBoolean(true);
        return () -> first.getAndSet(false)
                ? joiningNode(database.get())
                : new ServiceStore(database.get()::service).connect();
    }

    private static Store.Node joiningNode(Database database) {
        Pool pool = database.pool();
        JdbcSyncBackend backend = database.backend();
        SyncService service = database.fixture().service(backend);
        JdbcTransactions transactions = JdbcTransactions.of(service, backend);
        return name -> new SharedState() {
            private final Topic<AppState> topic = Topic.of(AppState.class).withName(name);

            @Override
            public void increment() {
                pool.run(connection -> {
                    connection.setAutoCommit(false);
                    transactions.execute(connection, transaction -> transaction.update(topic, AppState::incremented));
                });
            }

            @Override
            public long fetch() {
                return service.fetchLatest(topic).orElseThrow().value().counter();
            }
        };
    }
}
