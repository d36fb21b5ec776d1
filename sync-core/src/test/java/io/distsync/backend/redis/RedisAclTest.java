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
import io.distsync.backend.kafka.UnavailableBroadcaster;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.Machine;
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
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backends whose user has restricted permissions. */
@ServerTest
class RedisAclTest extends DurableRedisTestCase {

    /** The keys and the commands that release 0.4.0 needs for topics. This list must not grow. */
    static final String RELEASED_PERMISSIONS = """
            ~shop:kv:{*} ~shop:kv:{*}:wait ~shop:stream:{*} ~shop:req:{*} ~shop:old:{*} ~shop:lease:{*} ~shop:keys:{*}
            ~shop:turns:{*} ~shop:due ~shop:expiring ~shop:floor ~shop:slots ~shop:outbox ~shop:outbox:saved
            ~shop:outbox:records &shop:* +ping +info +time +eval +evalsha +subscribe +unsubscribe +publish +pubsub
            +exists +type +unlink +rename +pexpire +get +set +strlen +hget +hmget +hset +hdel +xadd +xlen
            +xrange +xrevrange +xtrim +zadd +zcard +zscore +zrem +zrange +zrangebylex +zrevrangebylex +zrangebyscore
            +zremrangebyrank""";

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

    @ParameterizedTest(name = "with an outbox: {0}")
    @ValueSource(booleans = {false, true})
    void userWithExactlyTheReleasedPermissionsKeepsAndTrimsASurplus(boolean hasOutbox) {
        assumeRedis7();

        String saved = as(
                builder -> hasOutbox ? builder.broadcaster(new UnavailableBroadcaster()) : builder,
                other -> {
                    BulkWriter writer = new BulkWriter(other, "t");
                    writer.write(8, 250, 300, 250);
                    assertThat(writer.logged()).isEqualTo(2_000);

                    server.call("HSET", "shop:kv:{t}", "large", "1:1 ");
                    server.call("ZADD", "shop:keys:{#surplus}", "1", "t");

                    eventually().untilAsserted(() -> assertThat(writer.logged()).isEqualTo(1_000));
                    return String.valueOf(server.call("ZCARD", "shop:outbox:saved"));
                },
                RELEASED_PERMISSIONS.split("\\s+"));

        assertThat(saved).isEqualTo(hasOutbox ? "4" : "0");
    }

    @Test
    void userWithExactlyTheReleasedPermissionsFreesSavedCommits() {
        assumeRedis7();
        as(
                builder -> builder.broadcaster(new UnavailableBroadcaster()),
                other -> new BulkWriter(other, "t").retaining(256, 0).write(80, 64, 500, 64),
                RELEASED_PERMISSIONS.split("\\s+"));
        assertThat(savedBytes()).isGreaterThan(2 << 20);

        long remaining = as(
                builder -> builder.broadcaster(new UnavailableBroadcaster()).outboxLimit(1 << 20),
                other -> eventually().until(RedisAclTest::savedBytes, bytes -> bytes <= 1 << 20),
                RELEASED_PERMISSIONS.split("\\s+"));

        assertThat(remaining).isGreaterThan(1_000_000);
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

    /** On older servers, each release checks its permissions on further keys. */
    private static void assumeRedis7() {
        Machine.assume(
                !String.valueOf(server.call("INFO", "server")).contains("redis_version:6."), "Redis is older than 7.0");
    }

    private static long savedBytes() {
        return Long.parseLong(String.valueOf(server.call("HGET", "shop:outbox:records", "bytes")));
    }

    private static CommitResult commitAs(String... permissions) {
        Commit commit = Commit.of("t", new RequestId(9, 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)));
        return as(other -> answer(other.commit(commit)), permissions);
    }

    /** Applies the action to a backend with the prefix {@code shop:} whose user has the given permissions. */
    private static <R> R as(Function<SyncBackend, R> action, String... permissions) {
        return as(UnaryOperator.identity(), action, permissions);
    }

    private static <R> R as(
            UnaryOperator<RedisSyncBackend.Builder> settings, Function<SyncBackend, R> action, String... permissions) {
        List<String> user = new ArrayList<>(List.of("ACL", "SETUSER", "shop", "on", ">secret", "resetchannels"));
        user.addAll(List.of(permissions));
        server.call(user.toArray(String[]::new));
        RedisURI uri = RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(server.port())
                .withAuthentication("shop", "secret".toCharArray())
                .build();
        try (SyncBackend other = settings.apply(
                        RedisSyncBackend.builder(driver, uri).prefix("shop:"))
                .build()) {
            return action.apply(other);
        } finally {
            server.call("ACL", "DELUSER", "shop");
        }
    }
}
