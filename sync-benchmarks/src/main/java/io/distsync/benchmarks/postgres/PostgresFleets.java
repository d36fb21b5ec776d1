package io.distsync.benchmarks.postgres;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.benchmarks.fleet.Counters;
import io.distsync.benchmarks.fleet.EventStream;
import io.distsync.benchmarks.fleet.Fleet;
import io.distsync.benchmarks.fleet.MapWorkloads;
import io.distsync.benchmarks.fleet.Mode;
import io.distsync.benchmarks.fleet.Workload;
import io.distsync.benchmarks.keys.ServiceMap;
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
import java.util.stream.Stream;

/** The fleets of PostgreSQL mode. */
public final class PostgresFleets {

    private final Mode mode;
    private final int maxConnections;

    private PostgresFleets(Mode mode, int maxConnections) {
        this.mode = mode;
        this.maxConnections = maxConnections;
    }

    /** Returns the comparisons in the order of the table. Most have PostgreSQL's default limit of 100 connections. */
    public static List<Comparison> all(Mode mode) {
        PostgresFleets roomy = new PostgresFleets(mode, 600);
        return Stream.concat(
                        new PostgresFleets(mode, 100).comparisons(),
                        Stream.of(
                                roomy.oneState(roomy.withLimit(Workload.state())),
                                roomy.oneLock(roomy.withLimit(Workload.lock()), 30)
                                        .withFirstPeers(2)))
                .toList();
    }

    private Stream<Comparison> comparisons() {
        Function<Fleet, Supplier<SyncService>> services = nodes(Database::service);
        Function<Fleet, Store> states = services.andThen(ServiceStore::new);
        Function<Fleet, Store> rows = store(LockedRow::store);
        List<Mode.Peer<Store>> optimistic =
                List.of(new Mode.Peer<>("SELECT and UPDATE", store(OptimisticRow::store)), remembering());
        Function<Fleet, Store> notifying = store(NotifyingRow::store);
        Function<Fleet, Supplier<Function<String, SharedLock>>> locks = nodes(database -> lock(database)::withName);
        return Stream.of(
                mode.compare(Workload.singleThread(), 1, states, optimistic),
                mode.compare(Workload.topics(), 1, states, optimistic),
                mode.compare(
                        MapWorkloads.randomKeys(),
                        3,
                        services.andThen(ServiceMap::of),
                        List.of(
                                new Mode.Peer<>(ServiceMap.WITH_REPLICA, services.andThen(ServiceMap::replicated)),
                                new Mode.Peer<>("SELECT and UPDATE", nodes(OptimisticTable::open)))),
                mode.compare(Workload.quiet(), 3, states, "FOR UPDATE", rows),
                mode.compare(
                        Workload.quiet("joined", "Beside transactions", 2), 2, this::firstJoins, "FOR UPDATE", rows),
                oneState(Workload.state()),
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
                oneLock(Workload.lock(), 30),
                oneLock(Workload.freeLock(), 1),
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

    private Comparison oneState(Workload<Store> workload) {
        return mode.compare(
                workload,
                30,
                nodes(Database::service).andThen(ServiceStore::new),
                List.of(new Mode.Peer<>("FOR UPDATE", store(LockedRow::store)), remembering()));
    }

    private Comparison oneLock(Workload<Supplier<SharedLock>> workload, int size) {
        return mode.compare(
                workload,
                size,
                nodes(PostgresFleets::lock),
                List.of(
                        new Mode.Peer<>("advisory lock", nodes(AdvisoryLock::open)),
                        new Mode.Peer<>("ShedLock", nodes(ShedLockRow::open)),
                        new Mode.Peer<>("Spring Integration", nodes(RegistryLock::open))));
    }

    private Mode.Peer<Store> remembering() {
        return new Mode.Peer<>("UPDATE", store(RememberedRow::store));
    }

    private <T> Workload<T> withLimit(Workload<T> workload) {
        return workload.named(
                workload.name() + "-" + maxConnections, workload.title() + " (" + maxConnections + " connections)");
    }

    private <T> Function<Fleet, Supplier<T>> nodes(Function<Database, T> connect) {
        return fleet -> {
            Supplier<Database> database = Database.startFor(fleet, maxConnections);
            return () -> connect.apply(database.get());
        };
    }

    private Function<Fleet, Store> store(Function<Database, Store> open) {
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
    private Store firstJoins(Fleet fleet) {
        Supplier<Database> database = Database.startFor(fleet, maxConnections);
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
