package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.value;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.raft.internal.state.Topics;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Transfers of a snapshot with more chunks than fit into the sender's window. */
@FullBuildTest
class RaftTransferTest {

    private static final String CHUNK_ARRIVES = "Installing snapshot";

    private final TestCluster cluster = new TestCluster("a", "b", "c")
            .with(builder -> builder.snapshotThresholdBytes(1 << 20).electionTimeout(Duration.ofSeconds(3)))
            .proxied()
            .startAll();
    private final String leader = cluster.leader();
    private final String lagging = cluster.others(leader).get(0);

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    @DisplayName("A13: the leader replaces a snapshot that it finds damaged")
    void damagedSnapshotIsRewritten() throws IOException {
        fallBehind();
        cluster.damage(leader, TestCluster.SNAPSHOT);

        try (LogHook report = LogHook.on("replaces its damaged snapshot", () -> {})) {
            catchUp();
            assertThat(report.calls()).isOne();
        }
        cluster.stop(leader);
        assertThat(value(cluster.start(leader), "last")).isEqualTo("1");
    }

    @Test
    @DisplayName("A13: the leader repeats a failed transfer without waiting for a timeout")
    void failedTransferIsRepeated() {
        fallBehind();
        AtomicInteger chunks = new AtomicInteger();

        // The timeout of a reply is five request timeouts, which exceeds the time that catchUp() waits.
        try (LogHook hook = LogHook.on(CHUNK_ARRIVES, () -> {
            if (chunks.incrementAndGet() == 3) {
                cluster.proxy(lagging).cut();
            }
        })) {
            catchUp();
            assertThat(hook.calls()).isGreaterThan(3);
        }
        eventually().until(() -> cluster.member(leader).statistics().snapshotsSent() == 1);
        assertThat(cluster.member(leader).statistics().failedTransfers()).isOne();
        assertThat(cluster.member(lagging).statistics().snapshotsReceived()).isOne();
    }

    /** A leader holds that lock while it steps down, and waits for its senders. */
    @Test
    void senderDoesNotNeedTheLockOfTheServer() throws IOException {
        fallBehind();
        TopicStateMachine machine = cluster.group(leader).machine();
        long snapshot = cluster.member(leader).status().snapshotIndex();

        synchronized (machine.getServer().join().getDivision(machine.getGroupId())) {
            cluster.proxy(lagging).refuse(false);
            eventually().until(() -> cluster.member(lagging).status().snapshotIndex() >= snapshot);
        }
    }

    @Test
    void logKeepsTheEntriesAfterASnapshotInTransit() {
        fallBehind();
        CompletableFuture<Void> compacted = new CompletableFuture<>();

        try (LogHook hook = LogHook.on(CHUNK_ARRIVES, compacted::join)) {
            cluster.proxy(lagging).refuse(false);
            eventually().until(() -> hook.calls() > 0);
            long sent = cluster.member(leader).status().snapshotIndex();
            IntStream.range(0, 40).forEach(i -> put(cluster.member(leader), "small", "1"));
            fill(leader, 1);
            assertThat(cluster.member(leader).status().snapshotIndex()).isGreaterThan(sent);
        } finally {
            compacted.complete(null);
        }
        cluster.awaitConvergence();
        assertThat(cluster.member(lagging).statistics().snapshotsReceived()).isOne();
    }

    @Test
    @DisplayName("A13: a member releases its old state before it loads a received one")
    void receiverHoldsOneStateAtATime() {
        WeakReference<Topics> old = new WeakReference<>(cluster.group(lagging).topics());
        fallBehind();
        CompletableFuture<Void> checked = new CompletableFuture<>();

        try (LogHook hook = LogHook.on("Latest snapshot is", checked::join)) {
            cluster.proxy(lagging).refuse(false);
            eventually().until(() -> hook.calls() > 0);
            eventually().until(() -> {
                System.gc();
                return old.get() == null;
            });
        } finally {
            checked.complete(null);
        }
        cluster.awaitConvergence();
    }

    /** Cuts one member off until the leader has purged the entries that it lacks. */
    private void fallBehind() {
        cluster.proxy(lagging).refuse(true);
        cluster.proxy(lagging).cut();
        IntStream.range(0, 20).forEach(i -> put(cluster.member(leader), "small", "1"));
        fill(leader, 16);
        put(cluster.member(leader), "last", "1");
    }

    /** Writes at least the given size, and ends with a finished snapshot that contains it. */
    private void fill(String name, int megabytes) {
        RaftSyncBackend member = cluster.member(name);
        String large = "x".repeat(1 << 19);
        IntStream.range(0, 2 * megabytes).forEach(i -> put(member, "large", large));
        long written = member.status().appliedIndex();
        eventually().until(() -> {
            put(member, "large", large);
            cluster.group(name).machine().compaction().awaitIdle();
            return member.status().snapshotIndex() > written;
        });
    }

    private void catchUp() {
        cluster.proxy(lagging).refuse(false);
        assertThat(value(cluster.member(lagging), "last")).isEqualTo("1");
        cluster.awaitConvergence();
    }
}
