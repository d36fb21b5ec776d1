package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.fleet.Counters;
import io.distsync.benchmarks.fleet.EventStream;
import io.distsync.benchmarks.fleet.Fleet;
import io.distsync.benchmarks.fleet.Mode;
import io.distsync.benchmarks.fleet.Workload;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.state.Store;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The fleets of Raft mode. The delay is between the three members, and each node uses its member without a delay. */
public final class RaftFleets {

    private RaftFleets() {}

    /** Returns the comparisons in the order of the table. etcd takes part only if it is on the PATH. */
    public static List<Comparison> all(Mode mode) {
        Function<Fleet, Store> raft = fleet -> new RaftCluster(fleet).store();
        Function<Fleet, Store> etcd = fleet -> new EtcdCluster(fleet).store();
        return Stream.of(
                        mode.compare(Workload.quiet(), 3, raft, "etcd", etcd),
                        mode.compare(Workload.state(), 3, raft, "etcd", etcd),
                        mode.compare(
                                Workload.counter(),
                                1,
                                fleet -> Counters.of(fleet, new RaftCluster(fleet)::service),
                                "etcd",
                                etcd),
                        mode.compare(
                                Workload.event(),
                                3,
                                fleet -> EventStream.store(fleet, new RaftCluster(fleet)::service),
                                "etcd",
                                etcd),
                        mode.compare(
                                Workload.lock(),
                                3,
                                fleet -> new RaftCluster(fleet)::lock,
                                "etcd",
                                fleet -> new EtcdCluster(fleet)::lock))
                .map(comparison -> comparison.withFirstPeers(EtcdCluster.isInstalled() ? 1 : 0))
                .toList();
    }
}
