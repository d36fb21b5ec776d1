package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests commits that wait for Redis replicas. */
@ServerTest
@FullBuildTest
class RedisConfirmationsTest extends DurableRedisTestCase {

    @Test
    void backendDeclaresLossesIfItNeverWaitsForReplicas() {
        try (SyncBackend plain =
                        builder().waitForReplicas(0, Duration.ofMillis(300)).build();
                SyncBackend replicated =
                        builder().waitForReplicas(1, Duration.ofMillis(300)).build()) {
            assertThat(plain.info().details()).containsKey(BackendInfo.FAILOVER_LOSES);
            assertThat(replicated.info().details()).doesNotContainKey(BackendInfo.FAILOVER_LOSES);
        }
    }

    @Test
    void commitWaitsForReplicas() {
        try (SyncBackend replicated =
                        builder().waitForReplicas(1, Duration.ofMillis(300)).build();
                RedisServer replica = RedisServer.start(Durability.NONE)) {
            Commit commit =
                    Commit.of("t", new RequestId(9, 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)));
            assertThatThrownBy(() -> answer(replicated.commit(commit)))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("0 of 1 replicas");
            assertThatThrownBy(() -> answer(replicated.commit(commit)))
                    .as("retry of an applied commit")
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("0 of 1 replicas");

            replica.call("REPLICAOF", "127.0.0.1", String.valueOf(server.port()));
            eventually()
                    .until(() ->
                            String.valueOf(replica.call("INFO", "replication")).contains("master_link_status:up"));

            eventually().ignoreExceptions().until(() -> answer(replicated.commit(commit)) instanceof Committed);
            assertThat(replica.call("HGET", "kv:{t}", "pn")).isEqualTo("1");
        }
    }

    @Test
    void concurrentCommitsShareOneWaitAndDoNotBlockReads() {
        try (SyncBackend replicated = withLongReplicaTimeout().build();
                RedisServer replica = RedisServer.start(Durability.NONE)) {
            assertThat(answer(replicated.read("t0", Selection.none())).head()).isEqualTo(Version.ABSENT); // connects
            server.call("CONFIG", "RESETSTAT");
            List<CompletableFuture<CommitResult>> commits = IntStream.range(0, 20)
                    .mapToObj(i -> replicated.commit(addition(i)).toCompletableFuture())
                    .toList();

            eventually("a read shows the first commit before its confirmation")
                    .until(() -> !answer(replicated.read("t0", Selection.keys("n")))
                            .entries()
                            .isEmpty());
            assertThat(commits).noneMatch(CompletableFuture::isDone);
            replica.call("REPLICAOF", "127.0.0.1", String.valueOf(server.port()));

            commits.forEach(commit -> assertThat(answer(commit)).isInstanceOf(Committed.class));
            assertThat(replica.call("HGET", "kv:{t19}", "pn")).isEqualTo("1");
            assertThat(String.valueOf(server.call("INFO", "commandstats")))
                    .as("one WAIT for each of the first two commits, and one for all later commits")
                    .contains("cmdstat_wait:calls=3,");
        }
    }

    @Test
    void brokenConnectionLeavesTheCommitUnknownAndIsReplaced() {
        try (SyncBackend replicated = withLongReplicaTimeout().build()) {
            CompletionStage<CommitResult> commit = replicated.commit(addition(0));
            eventually().until(() -> blockedClientId() != null);
            server.call("CLIENT", "KILL", "ID", Objects.requireNonNull(blockedClientId()));

            assertThatThrownBy(() -> answer(commit))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("replicas");
            CompletionStage<CommitResult> repeat =
                    eventually().until(() -> replicated.commit(addition(0)), it -> blockedClientId() != null);
            assertThat(repeat.toCompletableFuture()).isNotDone();
        }
    }

    /** Returns a builder with the longest replica timeout. The server has no replica unless a test starts one. */
    private static RedisSyncBackend.Builder withLongReplicaTimeout() {
        return builder().heartbeat(Duration.ofMinutes(1)).waitForReplicas(1, Duration.ofMinutes(1));
    }

    /** Returns the first commit to the topic with the given number. */
    private static Commit addition(int topic) {
        return Commit.of(
                "t" + topic, new RequestId(9, topic + 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)));
    }

    /** Returns the id of a connection that is blocked in WAIT, or {@code null}. */
    private static @Nullable String blockedClientId() {
        return String.valueOf(server.call("CLIENT", "LIST"))
                .lines()
                .filter(line -> line.contains("cmd=wait") && line.contains("flags=b"))
                .map(line -> line.substring("id=".length(), line.indexOf(' ')))
                .findFirst()
                .orElse(null);
    }
}
