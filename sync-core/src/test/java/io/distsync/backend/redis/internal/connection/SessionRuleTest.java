package io.distsync.backend.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.redis.internal.connection.SessionRule.HeartbeatStep;
import io.distsync.backend.redis.internal.connection.SessionRule.RefreshStep;
import io.distsync.error.BackendUnavailableException;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SessionRuleTest {

    private static final ServerInfo SESSION = info("master", "1");

    @ParameterizedTest
    @CsvSource({"master, 1, CONFIRM", "master, 2, REFRESH", "slave, 1, DROP", "slave, 2, DROP"})
    void heartbeatComparesRoleAndReplicationId(String role, String replicationId, HeartbeatStep expected) {
        assertThat(SessionRule.afterHeartbeat(SESSION, info(role, replicationId)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"1, true, CONTINUE", "1, false, CONTINUE", "2, true, CONTINUE", "2, false, RESYNC"})
    void refreshResyncsOnlyIfDataMayBeLost(String replicationId, boolean recentlyConfirmed, RefreshStep expected) {
        ServerInfo refreshed = info("master", replicationId).asSuccessorOf(SESSION, recentlyConfirmed);

        assertThat(SessionRule.afterRefresh(SESSION, refreshed)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"LOADING dataset", "READONLY replica", "ERR Error running script: -READONLY You can't write"})
    void serverThatCannotServeEndsTheSession(String reply) {
        Throwable failure = new RedisCommandExecutionException(reply);

        assertThat(SessionRule.dropsAfterCommand(failure)).isTrue();
        assertThat(SessionRule.dropsAfterPing(failure)).isTrue();
        assertThat(Failures.ofCommit("t", failure)).isInstanceOf(BackendUnavailableException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"MISCONF disk", "OOM memory", "BUSY script", "NOPERM user", "MOVED 1 127.0.0.1:1"})
    void otherErrorRepliesKeepTheSession(String reply) {
        Throwable failure = new RedisCommandExecutionException(reply);

        assertThat(SessionRule.dropsAfterCommand(failure)).isFalse();
        assertThat(SessionRule.dropsAfterPing(failure)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"NOPERM channel, true", "MOVED 1 127.0.0.1:1, false", "CLUSTERDOWN slot, false", "OOM memory, false"})
    void rejectedSubscriptionEndsTheSessionUnlessItIsRepeated(String reply, boolean drops) {
        assertThat(SessionRule.dropsAfterSubscribe(new RedisCommandExecutionException(reply)))
                .isEqualTo(drops);
    }

    @ParameterizedTest
    @CsvSource({"NOPERM channel, true", "LOADING data, false", "READONLY replica, false"})
    void temporaryConditionsDoNotDelayLaterReconnects(String reply, boolean increases) {
        assertThat(SessionRule.increasesBackoff(new RedisCommandExecutionException(reply)))
                .isEqualTo(increases);
    }

    @Test
    void driverFailureEndsTheSessionOnlyInAHeartbeat() {
        Throwable failure = new RedisException("Connection closed");

        assertThat(SessionRule.dropsAfterPing(failure)).isTrue();
        assertThat(SessionRule.dropsAfterCommand(failure)).isFalse();
        assertThat(SessionRule.dropsAfterSubscribe(failure)).isFalse();
    }

    private static ServerInfo info(String role, String replicationId) {
        return ServerInfo.parse("run_id:a\nmaster_replid2:0\nrole:" + role + "\nmaster_replid:" + replicationId);
    }
}
