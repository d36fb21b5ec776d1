package io.distsync.backend.jdbc;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Draws commits and selections on a few keys, so that their checks and mutations often meet. */
final class RandomCommits {

    static final List<String> LEASE_IDS = List.of("first", "sec\u0000ond");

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
    private long sequence;

    RandomCommits(RandomValues random, String topic, long sender, boolean leases, boolean logPayloads) {
        this.random = random;
        this.topic = topic;
        this.sender = sender;
        this.leases = leases;
        this.options = TopicOptions.defaults()
                .withRetention(TopicOptions.Retention.everything())
                .withLogPayloads(logPayloads);
    }

    Commit commit() {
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
        List<Map<String, String>> headers = random.below(4) > 0
                ? List.of()
                : mutations.stream()
                        .map(unused -> random.map(2, () -> "h" + random.text(3), () -> random.text(5)))
                        .toList();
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
    Commit put() {
        String key = key();
        List<Check> checks = random.list(
                0,
                1,
                () -> random.oneOf(
                        () -> Check.versionIs(key, seen.getOrDefault(key, Version.ABSENT)),
                        () -> Check.absent(key),
                        this::check));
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

    /** Returns a commit that only reads. */
    Commit reading(Selection selection) {
        return new Commit(
                topic, new RequestId(sender, ++sequence), Version.ABSENT, List.of(), List.of(), selection, options);
    }

    Selection selection() {
        return random.below(2) == 0
                ? Selection.keys(random.list(1, 4, this::key))
                : new Selection.Range(
                        random.of("", "", "a", "q", "\uffff"),
                        random.orNull(this::key),
                        random.between(1, 4),
                        random.of(Selection.Order.class));
    }

    String key() {
        return KEYS.get(random.below(KEYS.size()));
    }

    /** Remembers the versions in a result for later checks. */
    void learn(CommitResult result) {
        head = result.head().isNewerThan(head) ? result.head() : head;
        if (result instanceof CommitResult.Committed committed) {
            LogRecord.changes(committed.outcomes(), true).forEach(change -> seen.put(change.key(), change.version()));
        }
    }

    private Check check() {
        String key = key();
        return random.oneOf(
                () -> Check.versionIs(key, seen.getOrDefault(key, Version.ABSENT)),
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
