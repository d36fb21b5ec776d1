package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the recovery from a flushed script cache, and that the scripts of other clients cause no eviction. */
@ServerTest
class RedisScriptReloadTest extends RedisTestCase {

    /** Matches the statistics of commands that send a script text. */
    private static final Pattern LOADS = Pattern.compile("cmdstat_(?:eval|script(?:\\|load)?):calls=(\\d+)");

    private SyncBackend backend;

    @BeforeEach
    void open() {
        backend = open(RedisURI.create("127.0.0.1", server.port()));
    }

    /** Opens a backend with rare sweeps and heartbeats, so that a test can count scripts and pause the server. */
    private static SyncBackend open(RedisURI uri) {
        SyncBackend opened = RedisSyncBackend.builder(driver, uri)
                .heartbeat(Duration.ofMinutes(1))
                .sweep(Duration.ofHours(1))
                .build();
        assertThat(answer(opened.read("connected", Selection.none())).head()).isEqualTo(Version.ABSENT);
        return opened;
    }

    @AfterEach
    void close() {
        backend.close();
    }

    @Test
    void callsInFlightShareOneReload() {
        server.call("SCRIPT", "FLUSH");
        server.call("CONFIG", "RESETSTAT");

        List<CompletableFuture<CommitResult>> commits;
        server.pause(); // keeps all commits in flight
        try {
            commits = IntStream.range(0, 500)
                    .mapToObj(i -> backend.commit(firstCommit(i)).toCompletableFuture())
                    .toList();
        } finally {
            server.resume();
        }

        assertThat(commits).allSatisfy(commit -> assertThat(answer(commit)).isInstanceOf(Committed.class));
        assertThat(loads()).isLessThanOrEqualTo(Kind.values().length + 1);
    }

    @Test
    void scriptsOfOtherClientsCauseNoEviction() {
        for (int i = 0; i < 600; i++) {
            server.call("EVAL", "return " + i, "0");
        }
        server.call("CONFIG", "RESETSTAT");

        assertThat(answer(backend.commit(firstCommit(0)))).isInstanceOf(Committed.class);
        assertThat(loads()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"+script", "-script"})
    void connectingToAServerThatHasTheScriptsTransfersAtMost30Kilobytes(String permission) {
        server.call("ACL", "SETUSER", "caller", "on", ">secret", "~*", "&*", "+@all", permission);
        try (CountingProxy proxy = CountingProxy.to(server.port(), Protocol.REDIS);
                SyncBackend other = open(RedisURI.create("redis://caller:secret@127.0.0.1:" + proxy.port()))) {
            assertThat(answer(other.commit(firstCommit(0)))).isInstanceOf(Committed.class);

            assertThat(proxy.traffic().bytes()).isLessThanOrEqualTo(30_000);
        } finally {
            server.call("ACL", "DELUSER", "caller");
        }
    }

    @Test
    void userWhoMayNotUseScriptLoadIsServed() {
        server.call("ACL", "SETUSER", "caller", "on", ">secret", "~*", "&*", "+@all", "-script");
        RedisURI uri = RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(server.port())
                .withAuthentication("caller", "secret".toCharArray())
                .build();
        try (SyncBackend other = open(uri)) {
            assertThat(answer(other.commit(firstCommit(0)))).isInstanceOf(Committed.class);
            server.call("SCRIPT", "FLUSH");
            assertThat(answer(other.commit(firstCommit(1)))).isInstanceOf(Committed.class);
        } finally {
            server.call("ACL", "DELUSER", "caller");
        }
    }

    private static Commit firstCommit(int topic) {
        return Commit.of(
                "t" + topic, new RequestId(7, topic + 1), Version.ABSENT, List.of(), List.of(Mutation.add("n", 1)));
    }

    private static int loads() {
        return LOADS.matcher(String.valueOf(server.call("INFO", "commandstats")))
                .results()
                .mapToInt(calls -> Integer.parseInt(calls.group(1)))
                .sum();
    }
}
