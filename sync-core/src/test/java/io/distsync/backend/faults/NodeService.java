package io.distsync.backend.faults;

import io.distsync.CasResult;
import io.distsync.CommitOutcome;
import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.version.Version;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The calls of a {@link Node} to its {@link SyncService}, as an interface that a {@link ReleaseLoader} can forward. */
interface NodeService {

    Versioned<Ledger> optimisticUpdate(String topic, UnaryOperator<Ledger> update);

    Versioned<Ledger> send(String topic, Ledger state);

    CasResult<Ledger> compareAndSet(String topic, Version expected, Ledger state);

    boolean delete(String topic);

    Optional<Versioned<Ledger>> fetchLatest(String topic);

    DistributedSync<Ledger> sync(String topic);

    Versioned<Long> incrementSum(String key);

    MapReplica<Long> sumsReplica();

    SyncBackend backend();

    /** Returns the classes of the service and the backend. */
    List<Class<?>> classes();

    /** Closes the service, but not its backend. */
    void close();

    /** Calls the release that has loaded this class. */
    final class DirectCalls implements NodeService {

        private final SyncBackend backend;
        private final SyncService service;
        private final SyncMap<Long> sums;

        DirectCalls(
                String name,
                NodeBackend store,
                Settings settings,
                Consumer<String> onTurn,
                UnaryOperator<SyncBackend> watch) {
            backend = store.open();
            service = SyncService.builder(watch.apply(ObservedTurns.of(backend, onTurn)))
                    .name(name)
                    .timeout(settings.timeout())
                    .defaultRetention(settings.retention())
                    .listenerBuffer(settings.listenerBuffer())
                    .build();
            sums = service.map(Topic.of(FaultRun.SUMS, Long.class));
        }

        private static Topic<Ledger> ledger(String topic) {
            return Topic.of(topic, Ledger.class).withInitial(() -> Ledger.EMPTY);
        }

        @Override
        public Versioned<Ledger> optimisticUpdate(String topic, UnaryOperator<Ledger> update) {
            return service.optimisticUpdate(ledger(topic), update);
        }

        @Override
        public Versioned<Ledger> send(String topic, Ledger state) {
            return service.send(ledger(topic), state);
        }

        @Override
        public CasResult<Ledger> compareAndSet(String topic, Version expected, Ledger state) {
            return service.compareAndSet(ledger(topic), expected, state);
        }

        @Override
        public boolean delete(String topic) {
            return service.delete(ledger(topic));
        }

        @Override
        public Optional<Versioned<Ledger>> fetchLatest(String topic) {
            return service.fetchLatest(ledger(topic));
        }

        @Override
        public DistributedSync<Ledger> sync(String topic) {
            return service.sync(ledger(topic));
        }

        @Override
        public Versioned<Long> incrementSum(String key) {
            CommitOutcome<Long> outcome = sums.commit(commit -> commit.add(key, 1));
            return ((CommitOutcome.Committed<Long>) outcome).written().get(0).versioned();
        }

        @Override
        public MapReplica<Long> sumsReplica() {
            return sums.replica();
        }

        @Override
        public SyncBackend backend() {
            return backend;
        }

        @Override
        public List<Class<?>> classes() {
            return List.of(service.getClass(), backend.getClass());
        }

        @Override
        public void close() {
            service.close();
        }
    }
}
