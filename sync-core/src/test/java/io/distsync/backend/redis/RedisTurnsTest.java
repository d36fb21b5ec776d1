package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.redis.internal.script.FastPath;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what the conformance suite cannot see of turns: scripts, messages, costs and damage. The nodes use the ACL rule from
 * the manual. The clock of the scripts stands still and no wait times out, so only a message can end a wait.
 */
@ServerTest
class RedisTurnsTest extends RedisTestCase {

    private static final String QUEUE = "shop:turns:{t}";
    private static final Payload ONE = Payload.ofInteger(1);
    private static final TopicOptions OPTIONS = TopicOptions.defaults();

    private final Scheduler scheduler = new EndlessWaits();
    private SyncBackend backend;
    private Turns turns;
    private Version head = Version.ABSENT;
    private long requests;

    @BeforeEach
    void open() {
        server.call("SET", RedisFixture.NOW, "1700000000000");
        server.call(
                "ACL SETUSER shop reset on >secret ~shop:* ~test:* resetchannels &shop:* +@all -@admin -@dangerous +info"
                        .split(" ", -1));
        backend = RedisSyncBackend.builder(driver, RedisURI.create("redis://shop:secret@127.0.0.1:" + server.port()))
                .prefix("shop:")
                .scheduler(scheduler)
                .heartbeat(Duration.ofMinutes(1))
                .withoutSweeps()
                .rewriteScripts(RedisFixture::onTestClock)
                .build();
        turns = backend.turns().orElseThrow();
        // With credentials, Lettuce can announce a connection before it accepts commands. The backend then connects
        // again.
        eventually().ignoreException(BackendUnavailableException.class).untilAsserted(() -> read("a"));
        commit(9, Mutation.put("a", ONE), Mutation.put("b", ONE), Mutation.put("c", ONE), Mutation.put("", ONE));
        Place first = place(9, "first");
        answer(turns.request(first)); // subscribes to the channel of the node
        turns.leave(first);
        try (RecordingSubscription later = RecordingSubscription.follow(backend, "t", Scope.log())) {
            eventually().until(later::isCurrent); // the server confirms subscriptions in order
        }
    }

    @AfterEach
    void close() {
        backend.close();
        scheduler.close();
    }

    @ParameterizedTest
    @EnumSource
    void eachCommitScriptHandsOverAllItsKeysInOneCall(FastPath script) {
        Commit commit = commitFor(script);
        assertThat(FastPath.of(commit)).isEqualTo(script);
        commit.keys().forEach(key -> answer(turns.request(place(1, key))));
        Map<String, CompletableFuture<Optional<Page>>> next = new HashMap<>();
        commit.keys().forEach(key -> next.put(key, enqueue(place(2, key))));
        server.call("CONFIG", "RESETSTAT");

        assertThat(answer(backend.commit(commit))).isInstanceOf(Committed.class);

        next.values().forEach(turn -> assertThat(answer(turn)).isPresent());
        assertThat(calls("evalsha")).isEqualTo(1);
        next.forEach((key, turn) -> {
            assertThat(answer(turn)).contains(read(key));
            assertThat(turns.isContended("t", key)).isTrue();
        });
    }

    private Commit commitFor(FastPath script) {
        List<Check> checks =
                List.of(Check.versionIs("a", read("a").entries().get(0).version()));
        Mutation sequential = Mutation.putSequential("q/", ONE, LeaseRule.none());
        Mutation leased = Mutation.put("b", ONE, LeaseRule.set("a lease", Duration.ofMinutes(1)));
        return switch (script) {
            case PUTS -> commitOf(1, OPTIONS, checks, Mutation.put("b", ONE), Mutation.put("c", ONE));
            case QUEUE -> commitOf(1, OPTIONS, checks, Mutation.delete("a"));
            case APPEND ->
                commitOf(
                        1,
                        OPTIONS.withLogPayloads(false),
                        checks,
                        Mutation.put("b", ONE),
                        sequential,
                        Mutation.add("c", 1));
            case NONE ->
                commitOf(1, OPTIONS, checks, leased, Mutation.delete("c"), sequential, Mutation.add("1:\u00ff \0", 1));
        };
    }

    @Test
    void conflictReportsContentionAndKeepsThePlace() {
        answer(turns.request(place(1, "a")));

        assertThat(answer(backend.commit(commitOf(1, OPTIONS, List.of(Check.absent("a")), Mutation.put("b", ONE)))))
                .isInstanceOf(Conflict.class);

        assertThat(turns.isContended("t", "a")).isTrue();
        assertThat(turns.isContended("t", "b")).isFalse();
    }

    @Test
    void largeEntriesAreLeftToARepeatedRequest() {
        answer(turns.request(place(1, "a")));
        Place second = place(2, "a");
        CompletableFuture<Optional<Page>> next = enqueue(second);

        commit(1, Mutation.put("a", Payload.ofBytes(new byte[100_000])));

        assertThat(answer(next)).isEmpty();
        assertThat(answer(turns.request(second))).contains(read("a"));
    }

    @Test
    void turnOmitsAnEntryWhoseLeaseHasEnded() {
        commit(1, Mutation.put("a", ONE, LeaseRule.set("lease", Duration.ofSeconds(1))));
        server.call("INCRBY", RedisFixture.NOW, "1000");

        assertThat(answer(turns.request(place(1, "a"))).orElseThrow().entries()).isEmpty();
    }

    @Test
    void commandsOfARequestAndAHandoverDoNotDependOnTheNumberOfPlaces() {
        assertThat(commandsWith(200, "a")).isEqualTo(commandsWith(2, "b"));
    }

    private long commandsWith(int places, String key) {
        for (int sender = 1; sender <= places; sender++) {
            var unused = enqueue(place(sender, key));
        }
        server.call("CONFIG", "RESETSTAT");
        commit(1, Mutation.put(key, ONE));
        var unused = enqueue(place(1, key));
        assertThat(calls("publish")).as("the commit and one hand-over").isEqualTo(2);
        return calls("[hz]\\w+");
    }

    @Test
    void placesOfDeadNodesLeaveNothingBehind() {
        Object state = server.call("HGETALL", "shop:kv:{t}");
        Object keys = server.call("DBSIZE");
        answer(turns.request(place(1, "a")));
        assertThat(server.call("HGETALL", "shop:kv:{t}")).isEqualTo(state);
        assertThat((Long) server.call("PTTL", QUEUE)).isPositive();

        server.call("INCRBY", RedisFixture.NOW, String.valueOf(Turns.PLACE_LIFETIME.toMillis()));
        commit(2, Mutation.put("b", ONE));

        assertThat(server.call("DBSIZE")).isEqualTo(keys);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET " + QUEUE + " foreign",
                "ZADD " + QUEUE + " 0 t0",
                "ZREMRANGEBYLEX " + QUEUE + " [p (q",
                "ACL SETUSER shop -zrem -unlink",
                "ACL SETUSER shop -exists",
                "ACL SETUSER shop -publish"
            })
    void failedHandoverDoesNotFailTheCommit(String damage) {
        answer(turns.request(place(1, "a")));
        var unused = enqueue(place(2, "a"));
        server.call(damage.split(" ", -1));

        commit(1, Mutation.put("a", ONE));

        assertThat(read("a").head()).isEqualTo(head);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ZREMRANGEBYLEX " + QUEUE + " [p (q",
                "ZREMRANGEBYLEX " + QUEUE + " [t +",
                "DECRBY " + RedisFixture.NOW + " 60000"
            })
    void placeThatWouldNotExpireFailsOneRequestAndIsDropped(String damage) {
        answer(turns.request(place(1, "a")));
        server.call(damage.split(" ", -1));

        assertThatThrownBy(() -> answer(turns.request(place(2, "a")))).isInstanceOf(NotAppliedException.class);

        assertThat(answer(turns.request(place(2, "a")))).isPresent();
    }

    @Test
    void fullServerHandsOverAfterADeletionAndRefusesNewPlaces() {
        answer(turns.request(place(1, "a")));
        CompletableFuture<Optional<Page>> next = enqueue(place(2, "a"));
        server.call("CONFIG", "SET", "maxmemory", "1");
        try {
            commit(1, Mutation.delete("a"));

            assertThat(answer(next)).contains(read("a"));
            assertThatThrownBy(() -> answer(turns.request(place(3, "a")))).isInstanceOf(NotAppliedException.class);
        } finally {
            server.call("CONFIG", "SET", "maxmemory", "0");
        }
    }

    private Place place(long sender, String key) {
        return new Place("t", new RequestId(sender, ++requests), List.of(key));
    }

    /** Returns when the server has the place. */
    private CompletableFuture<Optional<Page>> enqueue(Place place) {
        CompletableFuture<Optional<Page>> turn = turns.request(place).toCompletableFuture();
        read("");
        return turn;
    }

    private Page read(String key) {
        return answer(backend.read("t", Selection.keys(key)));
    }

    private void commit(long sender, Mutation... mutations) {
        head = ((Committed) answer(backend.commit(commitOf(sender, OPTIONS, List.of(), mutations)))).head();
    }

    private Commit commitOf(long sender, TopicOptions options, List<Check> checks, Mutation... mutations) {
        return new Commit(
                "t", new RequestId(sender, ++requests), head, checks, List.of(mutations), Selection.none(), options);
    }

    private static long calls(String commands) {
        return Pattern.compile("cmdstat_" + commands + ":calls=(\\d+)")
                .matcher(String.valueOf(server.call("INFO", "commandstats")))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }
}
