package io.distsync.backend.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerInfoTest {

    /** A primary that never was a replica. */
    private static final String BEFORE = infoText("a", "1", "0", "0");

    @ParameterizedTest
    @ValueSource(strings = {"2.8.24", "5.0.14", "6.0.20"})
    void serverBelow62IsRejected(String version) {
        ServerInfo info = of("redis_version:" + version);

        assertThatThrownBy(() -> info.requireUsable(false))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining(version)
                .hasMessageContaining("6.2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"6.0.20", "6.2.16", "6.9.9"})
    void clusterBelow70IsRejected(String version) {
        ServerInfo info = of("redis_version:" + version);

        assertThatThrownBy(() -> info.requireUsable(true))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining(version)
                .hasMessageContaining("7.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"6.2.0", "6.2.16", "7.0.15", "7.4.1", "8.0.0", "255.255.255"})
    void newEnoughServerIsUsable(String version) {
        assertThatCode(() -> of("redis_version:" + version).requireUsable(false))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis_version:7.0.0", "redis_version:10.0.1", "redis_version:unheard-of", "other:1"})
    void clusterWithARecentOrUnknownVersionIsUsable(String line) {
        assertThatCode(() -> of(line).requireUsable(true)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"role:slave", "loading:1"})
    void replicaOrLoadingServerIsUnavailable(String line) {
        ServerInfo info = of("redis_version:7.4.1\r\n" + line);

        assertThatThrownBy(() -> info.requireUsable(false)).isInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void serverWithoutAReplicationIdIsRejected() {
        ServerInfo info = ServerInfo.parse("redis_version:7.4.1\r\nrun_id:a\r\nrole:master");

        assertThatThrownBy(() -> info.requireUsable(false))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("master_replid");
    }

    @Test
    void replicationIdAloneIdentifiesAServer() {
        ServerInfo info = ServerInfo.parse("redis_version:7.4.1\r\nmaster_replid:c");

        assertThatCode(() -> info.requireUsable(false)).doesNotThrowAnyException();
        assertThat(info.incarnation()).isEqualTo("-c");
    }

    // --- a new id with the same data --------------------------------------------------------------------------------

    @Test
    void newIdWithoutAPromotionKeepsTheData() {
        ServerInfo second = asSuccessorOf(BEFORE, infoText("a", "2", "0", "0"), true);
        ServerInfo third = of(infoText("a", "3", "0", "0")).asSuccessorOf(second, true);

        assertThat(second.former()).containsExactly("a-1");
        assertThat(third.former()).containsExactly("a-1", "a-2");
        assertThat(third.asSuccessorOf(third, false).former()).isEqualTo(third.former());
    }

    /** The cases are a restart, a promotion, data from another primary, and two servers that omit a field. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "run_id:b\r\nmaster_replid:2\r\nmaster_replid2:0\r\ntotal_net_repl_input_bytes:0",
                "run_id:a\r\nmaster_replid:2\r\nmaster_replid2:1\r\ntotal_net_repl_input_bytes:0",
                "run_id:a\r\nmaster_replid:2\r\nmaster_replid2:0\r\ntotal_net_repl_input_bytes:9",
                "run_id:a\r\nmaster_replid:2\r\ntotal_net_repl_input_bytes:0",
                "master_replid:2\r\nmaster_replid2:0\r\ntotal_net_repl_input_bytes:0"
            })
    void newIdCountsAsARestartInCaseOfDoubt(String now) {
        assertThat(asSuccessorOf(BEFORE, now, true).former()).isEmpty();
    }

    @Test
    void newIdCountsAsARestartWithoutARecentHeartbeat() {
        assertThat(asSuccessorOf(BEFORE, infoText("a", "2", "0", "0"), false).former())
                .isEmpty();
    }

    @Test
    void newIdAfterAPromotionCountsAsARestart() {
        assertThat(asSuccessorOf(infoText("a", "1", "9", "0"), infoText("a", "2", "0", "0"), true)
                        .former())
                .isEmpty();
    }

    private static ServerInfo asSuccessorOf(String before, String now, boolean recentlyConfirmed) {
        return of(now).asSuccessorOf(of(before), recentlyConfirmed);
    }

    private static String infoText(String run, String id, String former, String received) {
        return "run_id:" + run + "\r\nmaster_replid:" + id + "\r\nmaster_replid2:" + former
                + "\r\ntotal_net_repl_input_bytes:" + received;
    }

    private static ServerInfo of(String lines) {
        return ServerInfo.parse("master_replid:c\r\n" + lines);
    }
}
