package io.distsync.backend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.CommitResult.TooOld;
import io.distsync.backend.Entry;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the same random requests to the fast and the general scripts, and compares their replies and stored data. */
@Timeout(120)
@ServerTest
@FullBuildTest
class RedisCommonScriptsTest extends RedisTestCase {

    private static final String TOPIC = "queue";
    private static final String FAST = "fast:";
    private static final String GENERAL = "general:";
    private static final String DECIDED = "test:decided";
    private static final int STEPS = 2_000;

    /** The fast script cannot select the empty key. The general script reads it and expires ended leases. */
    private static final Selection EVERYTHING = Selection.first("", 1_000);

    private final List<Version> heads = new ArrayList<>(List.of(Version.ABSENT));
    private final List<Entry> seen = new ArrayList<>();
    private final List<Commit> sent = new ArrayList<>();
    private SyncBackend fast;
    private SyncBackend general;

    @BeforeEach
    void open() {
        server.call("SET", RedisFixture.NOW, "1700000000000");
        server.call("SET", DECIDED, "0");
        fast = open(FAST, RedisCommonScriptsTest::counting);
        general = open(GENERAL, RedisFixture::alwaysFallingBack);
    }

    /** Opens a backend without sweeps, because their timing would differ between the two backends. */
    private static SyncBackend open(String prefix, Function<String, String> rewriteScripts) {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", server.port()))
                .prefix(prefix)
                .sweep(Duration.ofHours(1))
                .rewriteScripts(
                        script -> RedisFixture.onTestClock(RedisFixture.withoutSweeps(rewriteScripts.apply(script))))
                .build();
    }

    private static String counting(String script) {
        return script.contains("{'G'}")
                ? script.replaceAll(
                        "(?m)^(return \\{'[CP]'| +return 'C '|return reply$)",
                        "redis.call('INCR', '" + DECIDED + "')\n$1")
                : script;
    }

    @AfterEach
    void close() {
        fast.close();
        general.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void fastScriptsMatchTheGeneralScripts(long seed) {
        Random random = new Random(seed);
        TopicOptions options = TopicOptions.defaults()
                .withRetention(random.nextBoolean() ? Retention.changes(256) : Retention.everything())
                .withLogPayloads(random.nextBoolean())
                .withIdleMillis(seed % 2 == 0 ? Duration.ofMinutes(1).toMillis() : Long.MAX_VALUE);
        for (int step = 0; step < STEPS; step++) {
            String description = step(random, options, step);
            if (step % 50 == 0 || step == STEPS - 1) {
                assertThat(stored(FAST))
                        .as("seed %d, step %d: %s", seed, step, description)
                        .isEqualTo(stored(GENERAL));
            }
        }
        assertThat(Long.parseLong(String.valueOf(server.call("GET", DECIDED))))
                .as("requests that the fast scripts handled")
                .isGreaterThan(STEPS / 5);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void appendScriptMatchesTheGeneralScript(long seed) {
        Random random = new Random(seed);
        TopicOptions options =
                TopicOptions.defaults().withRetention(Retention.changes(256)).withLogPayloads(false);
        for (int step = 0; step < 300; step++) {
            commit(step % 7 == 6 ? sent.get(random.nextInt(step)) : nextAppend(random, options, step));
            server.call("INCRBY", RedisFixture.NOW, "100");
        }
        assertThat(stored(FAST)).isEqualTo(stored(GENERAL));
        assertThat(Long.parseLong(String.valueOf(server.call("GET", DECIDED)))).isGreaterThan(75);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void putScriptMatchesTheGeneralScript(long seed) {
        Random random = new Random(seed);
        TopicOptions options =
                TopicOptions.defaults().withRetention(seed == 1 ? Retention.everything() : Retention.changes(256));
        reopenCountingUpdates();
        for (int step = 0; step < 600; step++) {
            boolean hasLease = !String.valueOf(server.call("ZCARD", FAST + "lease:{" + TOPIC + "}"))
                    .equals("0");
            String description =
                    commit(step % 9 == 8 ? sent.get(random.nextInt(step)) : nextUpdate(random, options, step));
            if (hasLease) {
                reopenCountingUpdates(); // A backend that has met a lease skips the fast script for a while.
            }
            server.call("INCRBY", RedisFixture.NOW, String.valueOf(random.nextInt(100)));
            if (step % 100 == 99) {
                assertThat(stored(FAST)).as(description).isEqualTo(stored(GENERAL));
                String lost = List.of("req", "stream", "kv").get(step / 100 % 3) + ":{" + TOPIC + "}";
                server.call("DEL", FAST + lost, GENERAL + lost);
            }
        }
        assertThat(Long.parseLong(String.valueOf(server.call("GET", DECIDED)))).isGreaterThan(200);
    }

    private void reopenCountingUpdates() {
        fast.close();
        fast = open(
                FAST,
                script -> script.replaceAll(
                        "(?m)^ *(fields\\[2] = version|redis.call\\('HSET', kv, 'head', version, ARGV\\[11])",
                        "redis.call('INCR', '" + DECIDED + "') $1"));
    }

    /** Returns an update of the single state, or sometimes a write that invalidates the assumption of the next one. */
    private Commit nextUpdate(Random random, TopicOptions options, int step) {
        Page current = page(fast, Selection.keys(""));
        assertThat(described(current)).isEqualTo(described(page(general, Selection.keys(""))));
        Version stored = current.entries().isEmpty()
                ? Version.ABSENT
                : current.entries().get(0).version();
        Version assumed = random.nextInt(10) == 0 ? heads.get(random.nextInt(heads.size())) : stored;
        List<Mutation> mutations = switch (random.nextInt(40)) {
            case 0 -> List.of(Mutation.put("other", payload(step)));
            case 1 -> List.of(Mutation.delete(""));
            case 2 -> List.of(Mutation.put("", payload(step), LeaseRule.set("lease", Duration.ofMillis(200))));
            case 3 ->
                List.of(Mutation.put(
                        "",
                        Payload.ofBytes(
                                new byte[List.of(0, 255, 256, 65_535, 65_536).get(step % 5)])));
            default ->
                random.ints(step % 70 == 69 ? 256 : 1 + random.nextInt(9))
                        .<Mutation>mapToObj(value -> Mutation.put("", payload(value)))
                        .toList();
        };
        return new Commit(
                TOPIC,
                new RequestId(1, step + 1),
                random.nextBoolean() ? assumed : current.head(),
                List.of(Check.versionIs("", assumed)),
                mutations,
                Selection.none(),
                options,
                random.nextInt(3) == 0 ? headers(random, mutations.size()) : List.of());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void uncontendedLockMatchesTheGeneralScript(long seed) {
        Random random = new Random(seed);
        TopicOptions options =
                TopicOptions.defaults().withRetention(Retention.changes(256)).withIdleMillis(60_000);
        for (int step = 0; step < 700; step++) {
            commit(step % 23 == 22 ? sent.get(random.nextInt(step)) : nextOfLock(random, options, step));
            if (step < 40 || step % 25 == 24) {
                assertThat(stored(FAST)).as("step %d", step).isEqualTo(stored(GENERAL));
            }
            server.call("INCRBY", RedisFixture.NOW, random.nextInt(30) == 0 ? "2000" : "7");
        }
        assertThat(Long.parseLong(String.valueOf(server.call("GET", DECIDED)))).isGreaterThan(400);
    }

    /** Returns a commit that mostly enters an empty queue or deletes its only entry. */
    private Commit nextOfLock(Random random, TopicOptions options, int step) {
        List<Check> checks = new ArrayList<>();
        List<Mutation> mutations = new ArrayList<>();
        if (seen.isEmpty() || random.nextInt(20) == 0) {
            Duration ttl = Duration.ofSeconds(random.nextInt(10) == 0 ? 1 : 2);
            mutations.add(Mutation.putSequential("q/", payload(step), LeaseRule.set("lease" + step, ttl)));
        } else if (random.nextInt(20) == 0) {
            checks.add(Check.versionIs(seen.get(0).key(), heads.get(1)));
            mutations.add(Mutation.delete(seen.get(0).key()));
        } else {
            leave(random, 1, checks, mutations);
        }
        Version known = heads.get(random.nextInt(10) == 0 ? random.nextInt(heads.size()) : heads.size() - 1);
        Selection selection = checks.isEmpty() ? Selection.last("q/", 2) : Selection.none();
        return new Commit(TOPIC, new RequestId(1, step + 1), known, checks, mutations, selection, options, List.of());
    }

    /** Returns a commit of an event store. Some commits have failing checks, existing keys or leases. */
    private Commit nextAppend(Random random, TopicOptions options, int step) {
        Version head = heads.get(heads.size() - 1);
        List<Check> checks =
                new ArrayList<>(List.of(Check.versionIs(random.nextInt(20) == 0 ? "missing" : "sum", head)));
        List<Mutation> mutations = new ArrayList<>();
        if (random.nextBoolean()) {
            checks.clear();
        }
        int puts = step % 100 == 50 ? 254 : 1 + random.nextInt(3);
        for (int i = 0; i < puts; i++) {
            boolean unusual = puts < 254 && random.nextInt(6) == 0;
            String key = unusual ? "e" + random.nextInt(4) : "é" + step + "/" + i;
            if (random.nextBoolean()) {
                checks.add(Check.versionIs(key, Version.ABSENT));
            }
            LeaseRule lease = unusual && random.nextInt(3) == 0
                    ? LeaseRule.set("lease", Duration.ofSeconds(2))
                    : LeaseRule.none();
            mutations.add(Mutation.put(key, payload(step), lease));
        }
        mutations.add(Mutation.putSequential("i", payload(step), LeaseRule.none()));
        mutations.add(Mutation.add("sum", random.nextLong(1L << 44)));
        return new Commit(
                TOPIC, new RequestId(1, step + 1), head, checks, mutations, Selection.none(), options, List.of());
    }

    private String step(Random random, TopicOptions options, int step) {
        switch (random.nextInt(12)) {
            case 0 -> {
                server.call("INCRBY", RedisFixture.NOW, String.valueOf(random.nextInt(800)));
                return random.nextInt(5) == 0
                        ? "time"
                        : assertSameReply("all", backend -> described(page(backend, EVERYTHING)));
            }
            case 1 -> {
                Selection selection = selection(random);
                return assertSameReply(
                        "read " + selection,
                        backend -> described(backend.read(TOPIC, selection)
                                .toCompletableFuture()
                                .join()));
            }
            case 2 -> {
                Entry any = any(random, seen);
                Lease lease = new Lease(
                        TOPIC, any == null ? "none" : any.key(), any == null ? "none" : String.valueOf(any.leaseId()));
                return assertSameReply(
                        "keep alive " + lease,
                        backend -> String.valueOf(backend.keepAlive(List.of(lease))
                                .toCompletableFuture()
                                .join()));
            }
            default -> {
                Commit before = any(random, sent);
                return commit(before != null && random.nextInt(15) == 0 ? before : next(random, options, step));
            }
        }
    }

    private static Page page(SyncBackend backend, Selection selection) {
        return backend.read(TOPIC, selection).toCompletableFuture().join();
    }

    private Commit next(Random random, TopicOptions options, int step) {
        Version known = random.nextInt(10) == 0 ? any(random, heads) : heads.get(heads.size() - 1);
        List<Check> checks = new ArrayList<>();
        List<Mutation> mutations = new ArrayList<>();
        int kind = random.nextInt(20);
        int puts = 0;
        if (kind < 4) {
            mutations.add(Mutation.put(kind == 0 ? "q/~by hand" : kind == 1 ? "q" : "other", payload(step)));
        } else {
            leave(random, kind % 3, checks, mutations);
            puts = random.nextInt(4);
            for (int i = 0; i < puts; i++) {
                LeaseRule lease = random.nextInt(30) == 0
                        ? LeaseRule.none()
                        : LeaseRule.set(
                                (step % 3 == 0 ? "sync.fixed:" : "lease") + step + "." + i,
                                Duration.ofMillis(500 + 500 * random.nextInt(20)));
                mutations.add(Mutation.putSequential(random.nextInt(60) == 0 ? "r/" : "q/", payload(step), lease));
            }
        }
        return new Commit(
                TOPIC,
                new RequestId(1, step + 1),
                known == null ? Version.ABSENT : known,
                checks,
                mutations,
                puts == 0 && random.nextInt(4) > 0 ? Selection.none() : selection(random),
                options,
                random.nextInt(3) == 0 ? headers(random, mutations.size()) : List.of());
    }

    private static List<Map<String, String>> headers(Random random, int mutations) {
        return Stream.generate(() ->
                        random.nextBoolean() ? Map.<String, String>of() : Map.of("trace", "é, " + random.nextInt()))
                .limit(mutations)
                .toList();
    }

    private void leave(Random random, int most, List<Check> checks, List<Mutation> mutations) {
        for (int i = 0; i < most; i++) {
            Entry any = any(random, seen.subList(Math.max(0, seen.size() - 8), seen.size()));
            if (any != null) {
                Version version = random.nextInt(12) == 0 ? heads.get(heads.size() - 1) : any.version();
                checks.add(Check.versionIs(any.key(), version));
                mutations.add(Mutation.delete(any.key()));
            }
        }
    }

    private static Payload payload(int step) {
        return Payload.ofBytes(("payload " + step).getBytes(StandardCharsets.UTF_8));
    }

    private static Selection selection(Random random) {
        int limit = 1 + random.nextInt(6);
        return switch (random.nextInt(20)) {
            case 0 -> Selection.keys("other", "missing");
            case 1 -> new Range("q/", "q/" + "%019d".formatted(random.nextInt(300)), limit, Order.DESCENDING);
            case 2 ->
                new Range(
                        "",
                        limit > 4 ? null : "q".repeat(limit % 2),
                        limit == 4 ? 1_000 : limit,
                        random.nextBoolean() ? Order.ASCENDING : Order.DESCENDING);
            case 3 -> Selection.first("q/", limit);
            case 4, 5, 6 -> Selection.none();
            default -> Selection.last(random.nextBoolean() ? "q" : "q/", limit);
        };
    }

    private String commit(Commit commit) {
        sent.add(commit);
        return assertSameReply(commit.toString(), backend -> {
            CommitResult result = backend.commit(commit).toCompletableFuture().join();
            if (backend == fast) {
                heads.add(result.head());
                Page page = result instanceof Committed committed
                        ? committed.selected()
                        : result instanceof Conflict conflict ? conflict.selected() : Page.NOTHING;
                if (sent.size() % 8 != 0) { // otherwise a later commit may delete the entry again
                    commit.mutations()
                            .forEach(mutation -> seen.removeIf(entry -> mutation instanceof Mutation.Delete delete
                                    && delete.key().equals(entry.key())));
                }
                seen.addAll(page.entries());
            }
            return described(result);
        });
    }

    private String assertSameReply(String description, Function<SyncBackend, String> request) {
        assertThat(request.apply(fast)).as(description).isEqualTo(request.apply(general));
        return description;
    }

    private static <T> @Nullable T any(Random random, List<T> list) {
        return list.isEmpty() ? null : list.get(random.nextInt(list.size()));
    }

    // --- comparison -------------------------------------------------------------------------------------------------

    private static String described(CommitResult result) {
        if (result instanceof Committed committed) {
            return "committed " + committed.head() + " " + committed.outcomes() + described(committed.selected());
        }
        if (result instanceof Conflict conflict) {
            List<String> failed = conflict.failed().stream()
                    .map(each -> each.check() + " " + (each.entry() == null ? "nothing" : described(each.entry())))
                    .toList();
            return "conflict " + conflict.head() + " " + failed + described(conflict.selected());
        }
        return "too old " + ((TooOld) result).head();
    }

    private static String described(Page page) {
        return page.head() + " " + page.more() + " "
                + page.entries().stream().map(RedisCommonScriptsTest::described).toList();
    }

    private static String described(Entry entry) {
        return entry.key() + " " + entry.version() + " " + entry.leaseId() + " "
                + new String(entry.payload().bytes(), StandardCharsets.UTF_8);
    }

    /** Returns all stored data of the topic, with hash fields in sorted order. */
    private static String stored(String prefix) {
        String tag = "{" + TOPIC + "}";
        return hash(prefix + "kv:" + tag) + "\n" + hash(prefix + "req:" + tag) + "\n" + hash(prefix + "old:" + tag)
                + "\n"
                + server.call("XRANGE", prefix + "stream:" + tag, "-", "+") + "\n"
                + server.call("ZRANGE", prefix + "lease:" + tag, "0", "-1", "WITHSCORES") + "\n"
                + server.call("ZRANGE", prefix + "keys:" + tag, "0", "-1") + "\n"
                + server.call("ZRANGE", prefix + "due", "0", "-1", "WITHSCORES") + "\n"
                + server.call("ZRANGE", prefix + "expiring", "0", "-1", "WITHSCORES");
    }

    private static String hash(String key) {
        List<?> fields = (List<?>) Objects.requireNonNull(server.call("HGETALL", key));
        TreeMap<String, String> sorted = new TreeMap<>();
        for (int i = 0; i < fields.size(); i += 2) {
            sorted.put(String.valueOf(fields.get(i)), String.valueOf(fields.get(i + 1)));
        }
        sorted.remove("surplus"); // The general script measures the log of a topic with leases more often.
        return sorted.toString();
    }
}
