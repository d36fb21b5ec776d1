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
import io.distsync.error.RejectedException;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backends whose user has restricted permissions. */
@ServerTest
class RedisAclTest extends DurableRedisTestCase {

    @ParameterizedTest
    @ValueSource(strings = {"xadd", "hset", "unlink", "rename", "zadd", "set", "xtrim", "publish", "pubsub"})
    void userWithoutAPermissionIsRejected(String command) {
        assertThatThrownBy(() -> commitAs("~*", "&*", "+@all", "-" + command))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining(command.toUpperCase(Locale.ROOT))
                .hasMessageNotContaining("secret");
        assertThat(server.call("DBSIZE")).isEqualTo(0L);
    }

    @Test
    void userOfAnotherPrefixIsRejected() {
        assertThatThrownBy(() -> commitAs("~other:*", "&shop:*", "+@all")).isInstanceOf(RejectedException.class);
        assertThatThrownBy(() -> commitAs("~shop:*", "&other:*", "+@all")).isInstanceOf(RejectedException.class);
        assertThat(server.call("DBSIZE")).isEqualTo(0L);
    }

    /** Uses the ACL rule from the manual. */
    @Test
    void userWithPermissionsForThePrefixIsServed() {
        assertThat(commitAs("~shop:*", "&shop:*", "+@all", "-@admin", "-@dangerous", "+info"))
                .isInstanceOf(Committed.class);
    }

    /** Uses the ACL rule from the manual. */
    @Test
    @DisplayName("B61: a user with permissions for the prefix reads the server's clock and creates no key")
    void userWithPermissionsForThePrefixReadsTheClock() {
        Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);

        Optional<Instant> reading = as(
                other -> answer(other.readClock()), "~shop:*", "&shop:*", "+@all", "-@admin", "-@dangerous", "+info");

        assertThat(reading.orElseThrow()).isBetween(before, Instant.now());
        assertThat(server.call("DBSIZE")).isEqualTo(0L);
    }

    /** Some managed servers permit TIME only in scripts. An ACL rule cannot express that, so this test counts commands. */
    @Test
    void clockIsReadInAScript() {
        backend.close();
        backend = builder().withoutSweeps().build();
        awaitReconnect();
        server.call("CONFIG", "RESETSTAT");

        assertThat(answer(backend.readClock())).isPresent();

        assertThat(String.valueOf(server.call("INFO", "commandstats")))
                .contains("cmdstat_eval:calls=1,", "cmdstat_time:calls=1,");
    }

    @Test
    void fsyncSettingIsUnknownWithoutConfigPermission() {
        Map<String, String> details = as(
                other -> {
                    assertThat(answer(other.read("t", Selection.none())).entries())
                            .isEmpty();
                    return other.info().details();
                },
                "~shop:*",
                "&shop:*",
                "+@all",
                "-@admin",
                "-@dangerous",
                "+info");

        assertThat(details)
                .containsEntry(
                        "durability",
                        "append-only file, appendfsync unknown: this user may not read the configuration");
    }

    @Test
    void detailsNameTheReasonForARejection() {
        Map<String, String> details = as(
                other -> {
                    assertThatThrownBy(() -> answer(other.read("t", Selection.none())))
                            .isInstanceOf(RejectedException.class);
                    return other.info().details();
                },
                "~*",
                "&*",
                "+@all",
                "-info");

        assertThat(details.get("problem")).contains("refuses this client", "NOPERM");
    }

    @Test
    void clusterRefusesAnUnknownUser() {
        try (RedisCluster cluster = RedisCluster.start(1, RedisServer.Durability.NONE)) {
            RedisURI uri = RedisURI.Builder.redis(
                            "127.0.0.1", cluster.masters().get(0).port())
                    .withAuthentication("shop", "wrong")
                    .build();
            try (RedisClusterClient client = RedisClusterClient.create(uri);
                    SyncBackend other = RedisSyncBackend.builder(client, uri).build()) {
                eventually()
                        .untilAsserted(
                                () -> assertThat(other.info().details()).containsEntry(BackendInfo.REFUSED, "true"));
            }
        }
    }

    private static CommitResult commitAs(String... permissions) {
        Commit commit = Commit.of("t", new RequestId(9, 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)));
        return as(other -> answer(other.commit(commit)), permissions);
    }

    /** Applies the action to a backend with the prefix {@code shop:} whose user has the given permissions. */
    private static <R> R as(Function<SyncBackend, R> action, String... permissions) {
        List<String> user = new ArrayList<>(List.of("ACL", "SETUSER", "shop", "on", ">secret", "resetchannels"));
        user.addAll(List.of(permissions));
        server.call(user.toArray(String[]::new));
        RedisURI uri = RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(server.port())
                .withAuthentication("shop", "secret".toCharArray())
                .build();
        try (SyncBackend other =
                RedisSyncBackend.builder(driver, uri).prefix("shop:").build()) {
            return action.apply(other);
        } finally {
            server.call("ACL", "DELUSER", "shop");
        }
    }
}
