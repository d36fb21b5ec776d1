package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.event.EventComparisons;
import io.distsync.benchmarks.event.Journal;
import io.distsync.benchmarks.lock.LockComparisons;
import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.benchmarks.state.StateWorkloads;
import io.distsync.benchmarks.state.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Compares Raft mode with etcd, which takes part only if it is on the PATH. The writers use the leader. */
public final class RaftComparisons {

    private RaftComparisons() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        Function<Journal, Trial> appends = journal -> EventComparisons.appends(journal, 50);
        return List.of(
                states(
                        "single-thread",
                        "1 thread updates a state",
                        Metric.RATE,
                        store -> StateWorkloads.updates(store, 1, 1)),
                states(
                        "hot-key",
                        "50 threads update a state",
                        Metric.RATE,
                        store -> StateWorkloads.updates(store, 1, 50)),
                states(
                        "topics",
                        "8 threads update 8 states",
                        Metric.RATE,
                        store -> StateWorkloads.separateUpdates(store, 8)),
                states(
                        "listener",
                        "Update to a listener on a follower",
                        Metric.TIME,
                        store -> StateWorkloads.propagation(store, 1, 1)),
                lock("lock", "1 thread locks and unlocks", 1),
                lock("lock-contended", "50 threads, one lock", 50),
                comparison(
                        "events",
                        "50 threads append to 50 streams",
                        Metric.RATE,
                        appends.compose(RaftCluster::journal),
                        etcd("etcd", appends.compose(EtcdCluster::journal))));
    }

    private static Comparison states(String name, String description, Metric metric, Function<Store, Trial> workload) {
        return comparison(
                name,
                description,
                metric,
                workload.compose(RaftCluster::store),
                etcd("etcd", cluster -> workload.apply(cluster.store().queued())),
                etcd("etcd with a read", workload.compose(EtcdCluster::readingStore)));
    }

    private static Comparison lock(String name, String description, int threads) {
        Function<SharedLock, Trial> workload = lock -> LockComparisons.trial(List.of(lock), threads);
        return comparison(
                name,
                description,
                Metric.RATE,
                workload.compose(RaftCluster::lock),
                etcd("etcd", workload.compose(EtcdCluster::lock)));
    }

    private static Contender etcd(String name, Function<EtcdCluster, Trial> setUp) {
        return new Contender(name, setUp.compose(EtcdCluster::new));
    }

    private static Comparison comparison(
            String name, String description, Metric metric, Function<RaftCluster, Trial> distsync, Contender... peers) {
        List<Contender> contenders = new ArrayList<>();
        contenders.add(new Contender("distsync", distsync.compose(RaftCluster::new)));
        if (EtcdCluster.isInstalled()) {
            contenders.addAll(List.of(peers));
        }
        return new Comparison("raft-" + name, description + ", Raft mode", metric, contenders);
    }
}
