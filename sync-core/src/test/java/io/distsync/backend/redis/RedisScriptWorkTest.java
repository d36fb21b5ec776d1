package io.distsync.backend.redis;

import static io.distsync.backend.Answers.answer;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.Turns;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the bytes that each script reads from a topic with 20 MB of entries and of log. */
@ServerTest
class RedisScriptWorkTest extends RedisTestCase {

    private static final int VALUE = 100_000;
    private static final List<String> KEYS =
            IntStream.range(0, 200).mapToObj(i -> String.valueOf(199 - i)).toList();

    /** After each read of keys, this script also rewrites the first {@code test:changing} entries, as a fast writer would. */
    static final String COUNTING = """
            local real, bytes = redis, 0
            local function count(reply)
              if type(reply) == 'string' then bytes = bytes + #reply end
              for _, part in ipairs(type(reply) == 'table' and reply or {}) do count(part) end
              return reply
            end
            local redis = {sha1hex = real.sha1hex, error_reply = real.error_reply,
              call = function(...) return count(real.call(...)) end, pcall = function(...) return count(real.pcall(...)) end}
            local reply = (function()
            %s
            end)()
            if bytes > tonumber(real.call('GET', 'test:most') or 0) then real.call('SET', 'test:most', bytes) end
            local changing = ARGV[2] == 'k' and real.call('GET', 'test:changing')
            if changing then
              local round = real.call('INCR', 'test:round')
              for i = 0, changing - 1 do
                real.call('HSET', KEYS[1], 'v' .. i, '1-' .. round .. '-0000000000000001', 'p' .. i, string.rep('x', 100000 + round))
              end
            end
            return reply""";

    @AutoClose
    private final RedisSyncBackend backend = RedisSyncBackend.builder(
                    driver, RedisURI.create("127.0.0.1", server.port()))
            .sweep(Duration.ofMillis(50))
            .rewriteScripts(script -> COUNTING.formatted(RedisFixture.onTestClock(script)))
            .build();

    private final BulkWriter writer = new BulkWriter(backend, "t").retaining(256, 60_000);
    private Version beforeLargeValues = Version.ABSENT;

    @BeforeEach
    void fillTheTopic() {
        server.call("SET", RedisFixture.NOW, "1700000000000");
        beforeLargeValues = writer.write(61, 1, 10, 1);
        writer.write(200, 1, VALUE, 200);
        server.call("DEL", "test:most");
    }

    @Test
    @DisplayName("F64: a retention by age reads only what it removes, in steps")
    void retentionByAge() {
        writer.write(1, 256, 10, 1);
        assertThat(mostBytes()).isLessThan(VALUE);
        assertThat(writer.logged()).isEqualTo(517);

        server.call("INCRBY", RedisFixture.NOW, "60000");
        writer.write(1, 256, 10, 1);

        eventually().untilAsserted(() -> assertThat(writer.logged()).isEqualTo(256));
        assertThat(mostBytes()).isLessThan(2 << 20);
    }

    @Test
    @DisplayName("F64: a page of the log reads little ahead")
    void pageOfTheLog() {
        assertThat(((History.Changes) answer(backend.history("t", Version.ABSENT, 1_000))).changes())
                .hasSize(66);
        assertThat(mostBytes()).isLessThan(2 << 20);
    }

    @Test
    @DisplayName("F64: the search for a position skips the later commits")
    void position() {
        assertThat(answer(backend.admin().orElseThrow().positionBefore("t", 200)))
                .isEqualTo(beforeLargeValues);
        assertThat(mostBytes()).isLessThan(3 * VALUE);
    }

    @Test
    @DisplayName("F64: reads, snapshots and turns fetch many large keys in several calls")
    void keys() {
        for (List<String> keys : List.of(KEYS, KEYS.subList(0, 64), Collections.nCopies(100, "7"))) {
            assertThat(answer(backend.read("t", Selection.keys(keys))).entries())
                    .map(Entry::key)
                    .isEqualTo(keys);
        }
        Page snapshot = answer(backend.readSnapshotPage("t", Selection.keys(KEYS)));
        Page turn = answer(backend.turns().orElseThrow().request(new Turns.Place("t", new RequestId(1, 1), KEYS)))
                .orElseThrow();

        for (Page page : List.of(snapshot, turn)) {
            assertThat(page.entries())
                    .map(entry -> entry.payload().bytes().length)
                    .hasSize(200)
                    .containsOnly(VALUE);
        }
        assertThat(mostBytes()).isLessThan(5 << 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 200})
    @DisplayName("F64: a read in several calls returns the state at its last call, however many keys change")
    void changingKeys(int changing) {
        server.call("SET", "test:changing", String.valueOf(changing));
        List<String> keys =
                IntStream.rangeClosed(0, 200).mapToObj(String::valueOf).toList();

        List<Entry> entries = answer(backend.read("t", Selection.keys(keys))).entries();

        int calls = Integer.parseInt(String.valueOf(server.call("GET", "test:round")));
        assertThat(calls).isBetween(2, 10);
        assertThat(entries).map(Entry::key).isEqualTo(keys.subList(0, 200));
        assertThat(entries.subList(0, changing))
                .map(entry -> entry.payload().bytes().length)
                .containsOnly(VALUE + calls - 1);
    }

    @Test
    @DisplayName("F64: a commit to a queue stops reading its selection after a page")
    void selectionOfAQueueCommit() {
        LeaseRule lease = LeaseRule.fixed(Duration.ofHours(1));
        BulkWriter queue = new BulkWriter(backend, "queue");
        for (int i = 0; i < 63; i++) {
            queue.commit(List.of(new Mutation.PutSequential("q/", Payload.ofBytes(new byte[2 * VALUE]), lease)));
        }

        CommitResult result = answer(backend.commit(new Commit(
                "queue",
                new RequestId(1, 1),
                answer(backend.read("queue", Selection.none())).head(),
                List.of(),
                List.of(new Mutation.PutSequential("q/", Payload.ofInteger(1), lease)),
                Selection.last("q/", 64),
                TopicOptions.defaults())));

        assertThat(((CommitResult.Committed) result).selected().entries()).hasSize(22);
        assertThat(mostBytes()).isLessThan(7 << 20);
    }

    static long mostBytes() {
        return Long.parseLong(String.valueOf(server.call("GET", "test:most")));
    }
}
