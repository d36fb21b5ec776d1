package io.distsync.benchmarks.postgres;

import io.distsync.SyncService;
import io.distsync.benchmarks.fleet.Fleet;
import io.distsync.benchmarks.fleet.MapWorkloads;
import io.distsync.benchmarks.fleet.Mode;
import io.distsync.benchmarks.fleet.Workload;
import io.distsync.benchmarks.keys.ServiceMap;
import io.distsync.benchmarks.keys.SharedMap;
import io.distsync.benchmarks.lock.ServiceLock;
import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.state.ServiceStore;
import io.distsync.benchmarks.state.Store;
import java.util.List;
import java.util.function.Function;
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

        List<Mode.Peer<Store>> optimistic =
                List.of(new Mode.Peer<>("SELECT and UPDATE", store(OptimisticRow::store)), remembering());

        return Stream.of(
                mode.compare(Workload.singleThread(), 1, states, optimistic),
                mode.compare(Workload.topics(), 1, states, optimistic),
                onMaps(MapWorkloads.randomKeys(), "SELECT and UPDATE"),
                onMaps(MapWorkloads.transfers(true), "FOR UPDATE"),
                onMaps(MapWorkloads.transfers(false), "FOR UPDATE"),
                oneState(Workload.state()),
                oneLock(Workload.lock(), 30),
                oneLock(Workload.freeLock(), 1));
    }

    private Comparison onMaps(Workload<Supplier<SharedMap>> workload, String peer) {
        return mode.compare(
                workload,
                3,
                nodes(Database::service).andThen(ServiceMap::of),
                List.of(
                        new Mode.Peer<>(
                                ServiceMap.COLD,
                                fleet -> ServiceMap.cold(
                                        fleet, nodes(Database::backend).apply(fleet))),
                        new Mode.Peer<>(peer, nodes(OptimisticTable::open))));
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
}
