package io.distsync.backend.faults;

import static io.distsync.backend.faults.Deployment.eventually;
import static io.distsync.backend.faults.RaftDeployment.FOUNDERS;

import io.distsync.backend.faults.NodeSettings.Key;
import io.distsync.testsupport.net.Certificate;
import java.io.IOException;
import java.util.List;

/** The steps of the procedures in {@code docs/raft.md}. The method of each row starts its own cluster. */
final class RaftProcedures {

    /** Enough values for a snapshot of several chunks. */
    private static final int LARGE_VALUES = 12;

    private RaftProcedures() {}

    static void restart(RaftDeployment cluster) {
        cluster.form();
        restartLeaderFirst(cluster);
    }

    static void upgrade(RaftDeployment cluster) {
        cluster.install(Release.previous());
        cluster.form();
        compact(cluster);
        cluster.install(Release.current());
        restartLeaderFirst(cluster);
    }

    static void backUpAndRestore(RaftDeployment cluster) throws IOException {
        cluster.form();
        cluster.stopAll();
        long backedUp = System.nanoTime();
        for (String name : FOUNDERS) {
            Deployment.copy(cluster.directory(name), cluster.path("backup").resolve(name));
        }
        cluster.start(FOUNDERS);

        cluster.stopAll();
        for (String name : FOUNDERS) {
            cluster.discard(cluster.directory(name));
            Deployment.copy(cluster.path("backup").resolve(name), cluster.directory(name));
        }
        cluster.history().permitLoss(backedUp, System.nanoTime());
        cluster.start(FOUNDERS);
    }

    /** Afterwards the founder returns with a log that the others have compacted, as after any longer maintenance. */
    static void grow(RaftDeployment cluster) {
        cluster.start(List.of("a"));
        cluster.list("a");
        cluster.restart("a");
        addVoter(cluster, "b");
        addVoter(cluster, "c");

        cluster.stop(List.of("a"));
        compact(cluster);
        cluster.start(List.of("a"));
    }

    /** Afterwards a founder restarts, so that the majority needs the new voter. */
    static void addVoter(RaftDeployment cluster) {
        cluster.form();
        compact(cluster);
        addVoter(cluster, "d");
        cluster.restart("a");
    }

    static void addAndRemoveListener(RaftDeployment cluster) {
        cluster.form();
        compact(cluster);
        cluster.configure("d", Key.LISTENER_ADDRESS, RaftDeployment.newAddress());
        cluster.start(List.of("d"));
        cluster.awaitMembers();

        cluster.stop(List.of("d"));
        cluster.remove("d");
    }

    /** Removes the leader and then a follower. The last member restarts, and the cluster grows again. */
    static void shrink(RaftDeployment cluster) {
        cluster.form();
        removeVoter(cluster, cluster.leader());
        removeVoter(cluster, cluster.follower());
        cluster.restartOneByOne();
        addVoter(cluster, "d");
    }

    /** A disk seldom fails at a convenient time, so the leader is killed. */
    static void replaceDisk(RaftDeployment cluster) throws IOException {
        cluster.form();
        compact(cluster);
        String name = cluster.leader();
        cluster.kill(name);
        cluster.discard(cluster.directory(name));
        cluster.start(List.of(name));
        cluster.restart(cluster.other(name));
    }

    static void changeAddress(RaftDeployment cluster) {
        cluster.form();
        String name = cluster.leader();
        cluster.stop(List.of(name));
        cluster.list(name);
        cluster.start(List.of(name));
        cluster.restart(cluster.other(name));
    }

    /** The restarts force new handshakes with members that have reloaded their files. */
    static void rotateCertificates(RaftDeployment cluster) throws IOException {
        try (Certificate old = Certificate.create();
                Certificate renewed = Certificate.create()) {
            for (String name : FOUNDERS) {
                cluster.configure(name, Key.TLS, bundle(cluster, name).directory());
                bundle(cluster, name).identifyAs(old);
                bundle(cluster, name).trustOnly(old);
            }
            cluster.form();

            for (String name : FOUNDERS) {
                bundle(cluster, name).trustOnly(old, renewed);
            }
            bundle(cluster, "a").identifyAs(renewed);
            cluster.restart("a");
            bundle(cluster, "b").identifyAs(renewed);
            bundle(cluster, "c").identifyAs(renewed);
            for (String name : FOUNDERS) {
                bundle(cluster, name).trustOnly(renewed);
            }
            cluster.restart("b");
        }
    }

    private static PemBundle bundle(RaftDeployment cluster, String name) {
        return new PemBundle(cluster.path("tls").resolve(name));
    }

    private static void restartLeaderFirst(RaftDeployment cluster) {
        String leader = cluster.leader();
        cluster.restart(leader);
        FOUNDERS.stream().filter(name -> !name.equals(leader)).forEach(cluster::restart);
    }

    private static void addVoter(RaftDeployment cluster, String name) {
        cluster.list(name);
        cluster.launch(List.of(name));
        cluster.add(name);
        cluster.awaitWork();
    }

    private static void removeVoter(RaftDeployment cluster, String name) {
        cluster.node(name).drain();
        cluster.remove(name);
        cluster.stop(List.of(name));
        cluster.unlist(name);
        cluster.awaitWork();
    }

    /** Makes each running member write a snapshot, so that a member which is absent now needs one. */
    private static void compact(RaftDeployment cluster) {
        LoadedNode writer = cluster.node(cluster.leader());
        for (int i = 0; i < LARGE_VALUES / 2; i++) {
            writer.store("large:" + i, NodeSettings.SNAPSHOT_THRESHOLD_BYTES);
        }
        long index = writer.status().appliedIndex();
        for (int i = LARGE_VALUES / 2; i < LARGE_VALUES; i++) {
            writer.store("large:" + i, NodeSettings.SNAPSHOT_THRESHOLD_BYTES);
        }
        for (String name : cluster.names()) {
            eventually(name + " has a snapshot")
                    .until(() -> cluster.node(name).status().snapshotIndex() > index);
        }
    }
}
