package io.distsync.backend.faults;

import static io.distsync.backend.faults.RaftDeployment.FOUNDERS;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.backend.faults.NodeSettings.Setting;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.testsupport.net.Certificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The steps of the procedures in {@code docs/operations/raft.md}. The method of each row starts its own cluster. */
final class RaftProcedures {

    /** Enough values for a snapshot of several chunks. */
    private static final int LARGE_VALUES = 12;

    private static final int PAGE_BYTES = 4_096;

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

    /** The survivor has led, so it holds every acknowledged commit, and the history permits no loss. */
    static void recoverFromLostMajority(RaftDeployment cluster) throws IOException {
        cluster.form();
        compact(cluster);
        cluster.awaitWork();
        String survivor = cluster.leader();
        for (String name : FOUNDERS) {
            if (!name.equals(survivor)) {
                cluster.kill(name);
                cluster.discard(cluster.directory(name));
            }
        }
        cluster.kill(survivor);
        Path file = cluster.path("survivor.backup");
        RaftSyncBackend.exportOffline(cluster.directory(survivor), file);
        cluster.discard(cluster.directory(survivor));
        FOUNDERS.forEach(name -> cluster.configure(name, Setting.RESTORE_FILE, file));
        cluster.form();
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
        cluster.configure("d", Setting.LISTENER_ADDRESS, RaftDeployment.newAddress());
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

    /** The power fails during a write, and only the second page of that write reaches the disk. */
    static void repairLog(RaftDeployment cluster) throws IOException {
        cluster.list("a");
        cluster.start(List.of("a"));
        cluster.stopAll();
        byte[] torn = new byte[2 * PAGE_BYTES];
        Arrays.fill(torn, PAGE_BYTES, torn.length, (byte) 'x');
        try (Stream<Path> files = Files.walk(cluster.directory("a"))) {
            Path segment = files.filter(file -> file.toString().contains("log_inprogress_"))
                    .findAny()
                    .orElseThrow();
            Files.write(segment, torn, StandardOpenOption.APPEND);
        }

        Throwable refusal =
                catchThrowable(() -> cluster.settings("a").openBackend().close());
        Matcher remedy = Pattern.compile("sync.raft.discard-log-from=(\\d+)").matcher(String.valueOf(refusal));
        assertThat(remedy.find()).as("the remedy in %s", refusal).isTrue();
        cluster.configure("a", Setting.DISCARD_LOG_FROM, remedy.group(1));
        cluster.start(List.of("a"));
    }

    static void raiseQuota(RaftDeployment cluster) {
        int valueBytes = 900_000;
        FOUNDERS.forEach(name -> cluster.configure(name, Setting.QUOTA_BYTES, 24 * valueBytes));
        cluster.form();
        IntStream.range(0, 20).forEach(i -> cluster.node("a").store("first:" + i, valueBytes));
        eventually("a warns")
                .atMost(Deployment.PROCEDURE_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .until(() -> String.valueOf(cluster.status("a").problem()).contains("quota"));

        FOUNDERS.forEach(name -> cluster.configure(name, Setting.QUOTA_BYTES, 48 * valueBytes));
        restartLeaderFirst(cluster);
        IntStream.range(0, 5).forEach(i -> cluster.node("a").store("second:" + i, valueBytes));
        eventually("a has no problem")
                .atMost(Deployment.PROCEDURE_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .until(() -> cluster.status("a").problem() == null);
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
                cluster.configure(name, Setting.TLS, bundle(cluster, name).directory());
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
            writer.store("large:" + i, RaftNodeStore.SNAPSHOT_THRESHOLD_BYTES);
        }
        long index = RaftDeployment.status(writer).appliedIndex();
        for (int i = LARGE_VALUES / 2; i < LARGE_VALUES; i++) {
            writer.store("large:" + i, RaftNodeStore.SNAPSHOT_THRESHOLD_BYTES);
        }
        for (String name : cluster.names()) {
            eventually(name + " has a snapshot")
                    .atMost(Deployment.PROCEDURE_TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .pollInSameThread()
                    .until(() -> cluster.status(name).snapshotIndex() > index);
        }
    }
}
