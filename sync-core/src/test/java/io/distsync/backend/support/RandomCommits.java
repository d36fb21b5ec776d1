package io.distsync.backend.support;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Draws commits and selections on a few keys, so that their checks and mutations often meet. */
public final class RandomCommits {

    public static final List<String> LEASE_IDS = List.of("first", "sec\u0000ond");

    /** One key is the sequential key of an early revision. */
    private static final List<String> KEYS =
            List.of("", "a", "a\u0000", "ab", "b", "\ud800", "\uffff", "\uffff\uffff", "q0000000000000000007");

    private static final List<String> VALUES = List.of(
            "", "text", "0", "7", "-3", "+4", "007", " 1", "1\n", "9007199254740991", "9223372036854775808", "\\061");

    private final RandomValues random;
    private final String topic;
    private final long sender;
    private final boolean leases;
    private final TopicOptions options;
    private final Map<String, Version> seen = new HashMap<>();
    private Version head = Version.ABSENT;
    private Version formerState = Version.ABSENT;
    private long sequence;

    public RandomCommits(RandomValues random, String topic, long sender, boolean leases, boolean logPayloads) {
        this.random = random;
        this.topic = topic;
        this.sender = sender;
        this.leases = leases;
        this.options = TopicOptions.defaults()
                .withRetention(TopicOptions.Retention.everything())
                .withLogPayloads(logPayloads);
    }

    public Commit commit() {
        String updated = key();
        if (seen.containsKey(updated) && random.below(2) == 0) { // the shape of the fast path
            return new Commit(
                    topic,
                    new RequestId(sender, ++sequence),
                    head,
                    List.of(Check.versionIs(updated, seen.get(updated))),
                    List.of(Mutation.put(updated, payload(), lease())),
                    Selection.none(),
                    options,
                    List.of(random.map(1, () -> "h", () -> random.text(5))));
        }
        List<Mutation> mutations = random.below(5) == 0
                ? random.list(2, 5, () -> Mutation.put(updated, payload(), lease()))
                : random.list(0, 5, this::mutation);
        List<Map<String, String>> headers = headers(mutations);
        Selection selection = random.below(2) == 0 ? Selection.none() : selection();
        return new Commit(
                topic,
                new RequestId(sender, ++sequence),
                Version.ABSENT,
                random.list(0, 2, this::check),
                mutations,
                selection,
                options,
                headers);
    }

    /** Returns a single put whose sender knows the head. */
    public Commit put() {
        String key = key();
        List<Check> checks = random.list(
                0,
                1,
                () -> random.oneOf(() -> Check.versionIs(key, version(key)), () -> Check.absent(key), this::check));
        return new Commit(
                topic,
                new RequestId(sender, ++sequence),
                head,
                checks,
                List.of(Mutation.put(key, payload(), lease())),
                Selection.none(),
                options,
                random.list(0, 1, () -> random.map(1, () -> "h", () -> random.text(5))));
    }

    /** Returns updates of the single state whose sender takes that state for the latest change. Some senders are behind. */
    public Commit update() {
        Version assumed = random.below(5) == 0 ? formerState : version("");
        formerState = version("");
        return next(assumed, List.of(Check.versionIs("", assumed)), plainPuts(() -> ""), Selection.none());
    }

    /** Returns updates of one entry of a map. Some senders do not know the head. */
    public Commit updateEntry() {
        String key = random.of("a", "\ud800");
        return next(
                random.of(head, version(key)),
                List.of(Check.versionIs(key, version(key))),
                plainPuts(() -> key),
                Selection.none());
    }

    /** Returns puts with version checks, as a map sends them. */
    public Commit puts() {
        Supplier<String> keys = () -> random.of("", "a", "\ud800");
        return next(head, versionChecks(keys), plainPuts(keys), Selection.none());
    }

    /** Returns a commit that leaves or joins a queue, as a lock sends it. */
    public Commit queue() {
        List<String> leaving = seen.keySet().stream()
                .filter(key -> key.startsWith("q"))
                .sorted(Comparator.reverseOrder())
                .limit(random.below(3))
                .toList();
        List<Mutation> mutations = new ArrayList<>();
        leaving.forEach(key -> mutations.add(Mutation.delete(key)));
        mutations.addAll(
                random.list(0, 2, () -> Mutation.putSequential("q", payload(), new LeaseRule.Set("first", 30))));
        return next(
                head,
                leaving.stream()
                        .<Check>map(key -> Check.versionIs(key, version(key)))
                        .toList(),
                mutations,
                random.of(Selection.none(), new Selection.Range("q", null, 3, Selection.Order.DESCENDING)));
    }

    /** Returns a new entry, a sequential entry and an addition, as an event store sends them. */
    public Commit append() {
        List<Mutation> mutations = List.of(
                Mutation.put("event" + sequence, payload()),
                Mutation.putSequential("s", payload(), LeaseRule.none()),
                Mutation.add("total", random.below(9)));
        return next(head, versionChecks(() -> "total"), mutations, Selection.none());
    }

    /** Divides a commit without a selection into up to three parts. */
    public Commit inParts(Commit commit) {
        int size = commit.selection() == Selection.none()
                ? commit.checks().size() + commit.mutations().size()
                : 0;
        return new Commit(
                topic,
                commit.request(),
                commit.known(),
                commit.checks(),
                commit.mutations(),
                commit.selection(),
                options,
                commit.headers(),
                random.list(size, size, () -> random.of(0, 1, 255)));
    }

    private Commit next(Version known, List<Check> checks, List<Mutation> mutations, Selection selection) {
        return new Commit(
                topic,
                new RequestId(sender, ++sequence),
                known,
                checks,
                mutations,
                selection,
                options,
                headers(mutations));
    }

    private List<Map<String, String>> headers(List<Mutation> mutations) {
        return random.below(4) > 0
                ? List.of()
                : mutations.stream()
                        .map(unused -> random.map(2, () -> "h" + random.text(3), () -> random.text(5)))
                        .toList();
    }

    private List<Mutation> plainPuts(Supplier<String> keys) {
        return random.list(
                1, 3, () -> Mutation.put(keys.get(), payload(), random.of(LeaseRule.none(), LeaseRule.keep())));
    }

    private List<Check> versionChecks(Supplier<String> keys) {
        return random.list(0, 2, () -> {
            String key = keys.get();
            return Check.versionIs(key, random.below(5) == 0 ? head : version(key));
        });
    }

    private Version version(String key) {
        return seen.getOrDefault(key, Version.ABSENT);
    }

    /** Returns a commit that only reads. */
    public Commit reading(Selection selection) {
        return new Commit(
                topic, new RequestId(sender, ++sequence), Version.ABSENT, List.of(), List.of(), selection, options);
    }

    public Selection selection() {
        return random.below(2) == 0
                ? Selection.keys(random.list(1, 4, this::key))
                : new Selection.Range(
                        random.of("", "", "a", "q", "\uffff"),
                        random.orNull(this::key),
                        random.between(1, 4),
                        random.of(Selection.Order.class));
    }

    public String key() {
        return KEYS.get(random.below(KEYS.size()));
    }

    /** Remembers the versions in a result for later checks. */
    public void learn(CommitResult result) {
        head = result.head().isNewerThan(head) ? result.head() : head;
        if (result instanceof CommitResult.Partial partial) {
            learn(partial.applied());
        } else if (result instanceof CommitResult.Committed committed) {
            committed.outcomes().stream()
                    .filter(Objects::nonNull)
                    .forEach(change -> seen.put(change.key(), change.version()));
        }
    }

    private Check check() {
        String key = key();
        return random.oneOf(
                () -> Check.versionIs(key, version(key)),
                () -> Check.absent(key),
                () -> Check.exists(key),
                () -> Check.fence(key, new Version(random.between(1, 2), random.between(0, 20), random.between(1, 2))));
    }

    private Mutation mutation() {
        return random.oneOf(
                () -> Mutation.put(key(), payload(), lease()),
                () -> Mutation.put(key(), payload(), lease()),
                () -> Mutation.putSequential("q", payload(), lease()),
                () -> Mutation.add(key(), random.of(1L, 1L, -5L, 0L, Long.MIN_VALUE), lease()),
                () -> Mutation.delete(key()),
                () -> Mutation.delete(key()));
    }

    private Payload payload() {
        return Payload.ofBytes(
                random.below(8) == 0
                        ? random.bytes(6)
                        : VALUES.get(random.below(VALUES.size())).getBytes(StandardCharsets.UTF_8));
    }

    private LeaseRule lease() {
        int kind = random.below(leases ? 4 : 2);
        return switch (kind) {
            case 0 -> LeaseRule.none();
            case 1 -> LeaseRule.keep();
            default ->
                new LeaseRule.Set(kind == 2 ? LEASE_IDS.get(random.below(2)) : "sync.fixed:1", random.between(1, 30));
        };
    }
}
