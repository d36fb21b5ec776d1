package io.distsync.backend.faults;

import static io.distsync.backend.faults.StoreReader.get;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two topics that contain every kind of data that a member stores. The first keeps its whole log. The second has a
 * trimmed log without payloads. The sample describes its data as text, which is the same on every release.
 *
 * @param name the name of the first topic
 */
record StoredSample(SyncBackend backend, String name) {

    /** The lease of the entries {@link #RENEWED} and {@link #EXPIRING}. */
    static final Duration LEASE = Duration.ofHours(1);

    static final String RENEWED = "renewed";
    static final String EXPIRING = "expiring";

    /** The revision of the stored fencing token. */
    static final long FENCE = 2;

    private static final long SENDER = -7;
    private static final TopicOptions WHOLE = TopicOptions.defaults().withRetention(Retention.everything());
    private static final TopicOptions TRIMMED = TopicOptions.defaults()
            .withRetention(Retention.changes(Limits.MAX_MUTATIONS))
            .withLogPayloads(false)
            .withIdleMillis(Duration.ofDays(365).toMillis());

    /** The entries and the retained changes of both topics. */
    record Contents(List<String> entries, List<String> changes) {}

    /** Describes the entries of a sample, given a function that returns the entries of a topic. */
    static List<String> entries(String name, Function<String, Page> reader) {
        return topics(name)
                .flatMap(topic -> reader.apply(topic).entries().stream())
                .map(StoredSample::describe)
                .toList();
    }

    /** Returns the outcomes of the first topic's commits. The request ids are fixed, so a second call is a retry. */
    List<String> write() {
        writeTrimmed();
        List<Mutation> values = List.of(
                Mutation.put("", text("empty key")),
                Mutation.put("Zoë, 漢字, \uD83D\uDE00", Payload.ofBytes(new byte[] {0, -1, -128, 10})),
                Mutation.put("empty", text("")),
                Mutation.put("deleted", text("old")),
                Mutation.add("sum", -5));
        List<Mutation> changes = List.of(
                Mutation.delete("deleted"),
                Mutation.delete("never written"),
                Mutation.putSequential("queue/", text("first"), LeaseRule.none()),
                Mutation.add("sum", 47));
        List<Mutation> leases = Stream.of(RENEWED, EXPIRING)
                .map(key -> Mutation.put(key, text("held"), LeaseRule.set(leaseId(key), LEASE)))
                .toList();
        return Stream.of(
                        commit(1, List.of(Check.absent("sum")), values),
                        commit(2, List.of(fence(FENCE)), changes),
                        commit(3, List.of(), leases))
                .flatMap(commit -> ((CommitResult.Committed) get(backend.commit(commit))).outcomes().stream())
                .map(StoredSample::describe)
                .toList();
    }

    private Commit commit(long sequence, List<Check> checks, List<Mutation> mutations) {
        List<Map<String, String>> headers = Collections.nCopies(mutations.size(), Map.of("trace", "t" + sequence));
        RequestId request = new RequestId(SENDER, sequence);
        return new Commit(name, request, Version.ABSENT, checks, mutations, Selection.none(), WHOLE, headers);
    }

    /** Writes an entry, and then enough changes to push that entry out of the log. */
    private void writeTrimmed() {
        String topic = trimmed(name);
        for (int round = 0; round < 4; round++) {
            String key = "round " + round;
            List<Mutation> mutations = new ArrayList<>(List.of(Mutation.put(key, text(key))));
            IntStream.range(1, Limits.MAX_MUTATIONS / 2).forEach(i -> mutations.add(Mutation.put("k" + i, text(""))));
            Version head = get(backend.read(topic, Selection.none())).head();
            get(backend.commit(new Commit(
                    topic, newRequest(), head, List.of(Check.absent(key)), mutations, Selection.none(), TRIMMED)));
        }
    }

    Contents read() {
        return new Contents(
                entries(name, topic -> get(backend.read(topic, Selection.first("", Limits.MAX_PAGE)))),
                topics(name)
                        .flatMap(topic -> StoreReader.changes(backend, topic).stream())
                        .map(StoredSample::describe)
                        .toList());
    }

    boolean writeFenced(long revision) {
        Version head = get(backend.read(name, Selection.none())).head();
        List<Mutation> mutations = List.of(Mutation.add("sum", 1));
        Commit commit =
                new Commit(name, newRequest(), head, List.of(fence(revision)), mutations, Selection.none(), WHOLE);
        return get(backend.commit(commit)) instanceof CommitResult.Committed;
    }

    boolean renew(String key) {
        return get(backend.keepAlive(List.of(new Lease(name, key, leaseId(key)))))
                .isEmpty();
    }

    private static Stream<String> topics(String name) {
        return Stream.of(name, trimmed(name));
    }

    private static String trimmed(String name) {
        return name + ":trimmed";
    }

    private static String leaseId(String key) {
        return "holder of " + key;
    }

    private static Check fence(long revision) {
        return Check.fence("lock", new Version(1, revision, 0));
    }

    private static RequestId newRequest() {
        return new RequestId(ThreadLocalRandom.current().nextLong(), 1);
    }

    private static Payload text(String value) {
        return Payload.ofBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    private static String describe(Entry entry) {
        return join(entry.key(), hex(entry.payload()), entry.version(), entry.leaseId());
    }

    private static String describe(@Nullable Change change) {
        return change == null
                ? "no change"
                : join(
                        change.key(),
                        hex(change.payload()),
                        change.version(),
                        change.previousLink(),
                        change.previous(),
                        change.cause(),
                        change.request(),
                        change.index(),
                        change.count(),
                        change.headers());
    }

    private static @Nullable String hex(@Nullable Payload payload) {
        return payload == null ? null : HexFormat.of().formatHex(payload.bytes());
    }

    private static String join(@Nullable Object... fields) {
        return Stream.of(fields).map(String::valueOf).collect(Collectors.joining(" | "));
    }
}
