package io.distsync.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.support.TopicStore;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

/** A topic of another store, from which a case makes the parts that it loads. Its epochs lie in the past. */
final class SourceTopic {

    static final List<String> ODD_KEYS = List.of(
            "", "a", "a\u0000", "\u0000", "\ud800", "\udc00x", "\ud83d\ude00", "\uffff", "head", "k".repeat(1_024));

    static final TopicOptions EVERYTHING = TopicOptions.defaults().withRetention(Retention.everything());

    static final long SENDER = -42;

    private final TopicUnderTest target;
    private final TopicOptions options;
    private final TopicStore store;
    private final List<List<Change>> commits = new ArrayList<>();
    private final Map<String, Version> fences = new HashMap<>();
    private long sequence;
    private long now;

    SourceTopic(TopicUnderTest target) {
        this(target, EVERYTHING);
    }

    SourceTopic(TopicUnderTest target, TopicOptions options) {
        this.target = target;
        this.options = options;
        this.store = new TopicStore(
                target.name(),
                1_000,
                Version.ABSENT,
                changes -> commits.add(changes.stream()
                        .map(change -> options.logPayloads() ? change : change.withoutPayload())
                        .toList()));
    }

    SourceTopic apply(Mutation... mutations) {
        return apply(List.of(mutations), List.of());
    }

    SourceTopic apply(List<Mutation> mutations, List<Map<String, String>> headers) {
        RequestId request = new RequestId(SENDER, ++sequence);
        store.commit(
                new Commit(target.name(), request, head(), List.of(), mutations, Selection.none(), options, headers),
                now);
        return this;
    }

    /** Writes a leased entry and lets it expire. */
    SourceTopic expire(String key) {
        apply(TopicUnderTest.leased(key, "leased", "id", Limits.MIN_LEASE));
        now += 10;
        store.read(Selection.keys(key), now);
        return this;
    }

    SourceTopic fence(String name, Version token) {
        fences.merge(name, token, BinaryOperator.maxBy(Version::compareTo));
        return this;
    }

    /** Continues in at least this epoch. */
    SourceTopic raiseEpoch(long minimum) {
        store.raiseEpoch(minimum);
        return this;
    }

    Version head() {
        return store.head();
    }

    int commitCount() {
        return commits.size();
    }

    /** Returns the position before a commit. */
    Version before(int commit) {
        if (commit == 0) {
            return Version.ABSENT;
        }
        List<Change> changes = commits.get(commit - 1);
        return changes.get(changes.size() - 1).version();
    }

    /** Returns the changes of the commits {@code from} (inclusive) to {@code to} (exclusive). */
    List<Change> log(int from, int to) {
        return commits.subList(from, to).stream().flatMap(List::stream).toList();
    }

    List<Entry> entries() {
        return store.read(Selection.first("", Limits.MAX_PAGE), now).entries();
    }

    Map<String, Version> fences() {
        return fences;
    }

    /** Returns one part with the whole topic. */
    TopicPart whole() {
        return last(0, 0);
    }

    /** Returns a part that has only the log of these commits, and is not the last one. */
    TopicPart logPart(long index, int from, int to) {
        return new TopicPart(
                target.name(), index, false, options, before(from), log(from, to), List.of(), List.of(), Map.of());
    }

    /** Returns a last part with the log from a commit onwards, all entries and all fences. */
    TopicPart last(long index, int from) {
        List<Change> log = log(from, commits.size());
        return new TopicPart(target.name(), index, true, options, before(from), log, entries(), List.of(), fences);
    }

    /** Verifies that the loaded topic equals this one, with the log from a commit onwards. */
    void assertLoaded(AdminUnderTest admin, int from) {
        assertThat(target.head()).as("head").isEqualTo(head());
        assertThat(target.entries().values()).containsExactlyElementsOf(entries());
        assertThat(target.oldest()).as("oldest position").isEqualTo(before(from));
        assertThat(target.log(before(from))).containsExactlyElementsOf(log(from, commits.size()));
        assertThat(admin.fences(target, Limits.MAX_PAGE)).isEqualTo(fences);
        TopicDetails details = admin.describe(target);
        assertThat(details.head()).isEqualTo(head());
        assertThat(details.oldest().revision()).isEqualTo(before(from).revision());
        assertThat(details.entries()).isEqualTo(entries().size());
    }
}
