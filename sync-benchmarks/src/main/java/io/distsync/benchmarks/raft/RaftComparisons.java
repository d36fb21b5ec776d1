package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Metric;
import java.util.ArrayList;
import java.util.List;

/** Compares updates of one state in Raft mode, etcd and Hazelcast. etcd takes part only if it is on the PATH. */
public final class RaftComparisons {

    private RaftComparisons() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        return List.of(
                new Comparison("raft-single-thread", "1 thread on the Raft leader", Metric.RATE, contenders(1)),
                new Comparison("raft-hot-key", "50 threads on the Raft leader", Metric.RATE, contenders(50)));
    }

    private static List<Contender> contenders(int threads) {
        List<Contender> contenders = new ArrayList<>();
        contenders.add(new Contender(
                "distsync", fixture -> RaftMember.startCluster(fixture).updates(threads)));
        if (EtcdCluster.isInstalled()) {
            contenders.add(new Contender("etcd", fixture -> new EtcdCluster(fixture).updates(threads)));
        }
        contenders.add(new Contender(
                "Hazelcast", fixture -> HazelcastMember.startCluster(fixture).updates(threads)));
        return contenders;
    }
}
