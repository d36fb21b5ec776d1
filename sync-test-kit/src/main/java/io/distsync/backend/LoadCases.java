package io.distsync.backend;

import static io.distsync.backend.SourceTopic.EVERYTHING;
import static io.distsync.backend.SourceTopic.ODD_KEYS;
import static io.distsync.backend.TopicUnderTest.payload;
import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.backend.TopicUnderTest.putText;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.RESTART;
import static io.distsync.testsupport.prerequisite.Prerequisite.SECOND_CLIENT;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@link StoreAdmin#load} stores parts. */
@Needs(ADMIN)
abstract class LoadCases {

    private static final Duration IDLE = Duration.ofMinutes(10);
    private static final Version TOKEN = new Version(100, 7, -1);

    @Test
    @DisplayName("B78: odd keys, headers, expiries, large commits and several epochs are loaded unchanged")
    void everyKindOfChangeIsLoaded(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = new SourceTopic(topic);
        ODD_KEYS.forEach(key -> source.apply(putText(key, "1")).fence(key, TOKEN));
        source.apply(
                        List.of(put("a"), Mutation.delete("missing"), Mutation.delete("\u0000"), Mutation.add("n", 5)),
                        List.of(Map.of("trace", "1", "\u0000", "\ud800"), Map.of(), Map.of("h", ""), Map.of()))
                .raiseEpoch(2_000)
                .expire("held")
                .apply(putText("empty", ""), Mutation.put("bytes", Payload.ofBytes(new byte[] {0, -1, 10, 32})))
                .raiseEpoch(3_000)
                .apply(puts(Limits.MAX_MUTATIONS));

        assertThat(admin.load(source.whole())).isTrue();

        source.assertLoaded(admin, 0);
        assertThat(admin.lists(topic)).isTrue();
    }

    @Test
    @DisplayName("B78: links of all 64 bits are loaded, and the next change continues each of them")
    void foreignLinksAreLoaded(StoreUnderTest store, AdminUnderTest admin) {
        for (long link : new long[] {Long.MIN_VALUE, Long.MAX_VALUE, -1, 1, (1L << 53) + 1}) {
            TopicUnderTest topic = store.topic("link" + link);
            Version position = new Version(1_000, 5_000_000_000L, ~link | 2);
            Version head = new Version(1_000, position.revision() + 1, link);
            RequestId request = new RequestId(link, link);
            Change change =
                    new Change(head, position.link(), "a", position, payload("1"), Change.Cause.WRITE, request, 0, 1);
            Entry entry = new Entry("a", payload("1"), head, null);

            admin.loadAll(List.of(new TopicPart(
                    topic.name(),
                    0,
                    true,
                    EVERYTHING,
                    position,
                    List.of(change),
                    List.of(entry),
                    List.of(),
                    Map.of())));

            assertThat(topic.entry("a")).isEqualTo(entry);
            assertThat(topic.oldest()).isEqualTo(position);
            Change next = topic.committed(List.of(Check.versionIs("a", head)), put("a"))
                    .outcome(0);
            assertThat(topic.log(position)).containsExactly(change, next);
        }
    }

    @Test
    @DisplayName("B78: a keys-only log is loaded without payloads, and its entries with them")
    void keysOnlyLogIsLoaded(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = new SourceTopic(topic, EVERYTHING.withLogPayloads(false))
                .apply(put("a"), put("b"))
                .apply(Mutation.delete("b"));

        admin.loadAll(List.of(source.whole()));

        source.assertLoaded(admin, 0);
    }

    @Test
    @DisplayName("B78: a topic that has only a fence is loaded")
    void fenceOnlyTopicIsLoaded(StoreUnderTest store, AdminUnderTest admin) {
        for (Version position : List.of(Version.ABSENT, new Version(1_000, 0, 0))) {
            TopicUnderTest topic = store.topic("epoch" + position.epoch());
            Map<String, Version> fences = Map.of("lock", TOKEN);
            TopicPart part =
                    new TopicPart(topic.name(), 0, true, EVERYTHING, position, List.of(), List.of(), List.of(), fences);

            assertThat(admin.load(part)).isTrue();

            assertThat(admin.load(part)).isFalse();
            assertThat(admin.lists(topic)).isTrue();
            assertThat(admin.fences(topic, 10)).isEqualTo(fences);
            assertThat(topic.head().revision()).isZero();
            topic.conflict(List.of(Check.fence("lock", new Version(100, 6, 1))), put("a"));
            assertThat(topic.put("a", "1").revision()).isEqualTo(1);
            assertThat(topic.log(Version.ABSENT)).hasSize(1);
        }
    }

    @Test
    @DisplayName("B78: a part with the largest collections and payloads is loaded")
    void largestPartIsLoaded(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = new SourceTopic(topic);
        String value = "x".repeat(topic.client().info().maxPayloadBytes() / 2 / Limits.MAX_PAGE);
        for (int i = 0; i < Limits.MAX_PAGE; i++) {
            source.apply(putText("key-" + i, value)).fence("fence-" + i, TOKEN);
        }

        admin.loadAll(List.of(source.whole()));

        source.assertLoaded(admin, 0);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @DisplayName("B78: a random topic that is loaded in random parts reads back equal")
    void randomTopicReadsBackEqual(long seed, TopicUnderTest topic, AdminUnderTest admin) {
        Random random = new Random(seed);
        TopicOptions options = EVERYTHING.withLogPayloads(seed % 3 != 0);
        SourceTopic source = new SourceTopic(topic, options).apply(put("a"));
        int skippedParts = seed % 2 == 0 ? 0 : 3;
        Map<String, Entry> sent = new HashMap<>();
        int logStart = 0;
        int logEnd = 0;

        // Like a backup under load, each part has some of the entries of its time. The last part corrects them.
        for (int index = 0; index < 8; index++) {
            boolean last = index == 7;
            IntStream.range(0, random.nextInt(12)).forEach(i -> changeAtRandom(source, random));
            if (index < skippedParts) {
                logStart = source.commitCount();
                logEnd = logStart;
            }
            int from = logEnd;
            logEnd = last ? source.commitCount() : random.nextInt(from, source.commitCount() + 1);
            List<Entry> entries = source.entries().stream()
                    .filter(entry -> !entry.equals(sent.get(entry.key())) && (last || random.nextBoolean()))
                    .toList();
            List<String> removed = new ArrayList<>(sent.keySet());
            source.entries().forEach(entry -> removed.remove(entry.key()));
            entries.forEach(entry -> sent.put(entry.key(), entry));
            removed.forEach(sent::remove);
            List<Change> log = source.log(from, logEnd);
            TopicPart part = new TopicPart(
                    topic.name(), index, last, options, source.before(from), log, entries, removed, source.fences());

            assertThat(admin.load(part)).isTrue();
            assertThat(admin.load(part)).isFalse();
        }

        source.assertLoaded(admin, logStart);
    }

    @Test
    @Needs(SECOND_CLIENT)
    @DisplayName("B79: the store applies the next part from any client, ignores earlier ones and rejects later ones")
    void partsAreCounted(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        AdminUnderTest other = AdminUnderTest.of(store.open());
        SourceTopic source = threeCommits(topic, EVERYTHING);
        List<TopicPart> parts = List.of(source.logPart(0, 0, 1), source.logPart(1, 1, 2), source.last(2, 2));

        assertThatThrownBy(() -> admin.load(parts.get(1))).isInstanceOf(RejectedException.class);
        assertThat(admin.find(topic)).isEmpty();
        assertThat(admin.load(parts.get(0))).isTrue();
        assertThatThrownBy(() -> other.load(parts.get(2))).isInstanceOf(RejectedException.class);
        assertThat(other.load(parts.get(0))).isFalse();
        assertThat(other.load(parts.get(1))).isTrue();
        assertThat(admin.load(parts.get(0))).isFalse();
        assertThat(admin.load(parts.get(2))).isTrue();

        assertThat(parts).noneMatch(other::load);
        source.assertLoaded(admin, 0);
    }

    @Test
    @DisplayName("B79: a first part without content counts")
    void emptyFirstPartCounts(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = threeCommits(topic, EVERYTHING);

        assertThat(admin.load(source.logPart(0, 0, 0))).isTrue();
        assertThat(admin.load(source.logPart(0, 0, 0))).isFalse();
        assertThat(admin.load(source.last(1, 0))).isTrue();

        source.assertLoaded(admin, 0);
    }

    @Test
    @DisplayName("B79: a part that does not continue the loaded log is rejected and changes nothing")
    void gapInTheLogIsRejected(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = threeCommits(topic, EVERYTHING);
        admin.loadAll(List.of(source.logPart(0, 0, 1)));

        assertThatThrownBy(() -> admin.load(source.last(1, 2))).isInstanceOf(RejectedException.class);

        admin.loadAll(List.of(source.last(1, 1)));
        source.assertLoaded(admin, 0);
    }

    @Test
    @DisplayName("B79: a delayed part does not overwrite a commit after the load")
    void delayedPartIsIgnored(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = threeCommits(topic, EVERYTHING);
        List<TopicPart> parts = List.of(source.logPart(0, 0, 1), source.last(1, 1));
        admin.loadAll(parts);
        topic.head();
        Version later = topic.put("a", "later");

        assertThat(parts).noneMatch(admin::load);
        assertThat(admin.load(source.last(2, 3))).isFalse();

        assertThat(topic.head()).isEqualTo(later);
        assertThat(topic.text("a")).isEqualTo("later");
    }

    @Test
    @DisplayName("B79: every part is ignored for a topic that commits have created")
    void existingTopicIsNotLoaded(StoreUnderTest store, AdminUnderTest admin) {
        store.topic("written").put("own", "1");
        store.topic("fenced").committed(List.of(Check.fence("own", TOKEN)));

        for (TopicUnderTest topic : List.of(store.topic("written"), store.topic("fenced"))) {
            SourceTopic source = threeCommits(topic, EVERYTHING).fence("loaded", TOKEN);

            assertThat(List.of(source.whole(), source.last(1, 0), source.last(5, 0)))
                    .noneMatch(admin::load);
            assertThat(topic.entry("a")).isNull();
            assertThat(admin.fences(topic, 10)).doesNotContainKey("loaded");
        }
    }

    @Test
    @DisplayName("B79: a topic that has seen only reads and a conflict can be loaded")
    void unusedTopicIsLoaded(TopicUnderTest topic, AdminUnderTest admin) {
        topic.head();
        topic.commit(List.of(Check.exists("a")), put("a"));
        topic.commit(List.of(), Mutation.delete("a"));
        SourceTopic source = threeCommits(topic, EVERYTHING);

        assertThat(admin.load(source.whole())).isTrue();

        assertThat(topic.log(Version.ABSENT)).isEqualTo(source.log(0, 3));
        assertThat(admin.describe(topic).head()).isEqualTo(source.head());
    }

    @Test
    @Needs(RESTART)
    @DisplayName("B79: a load continues after a restart of the store")
    void loadSurvivesARestart(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = threeCommits(topic, EVERYTHING);
        admin.loadAll(List.of(source.logPart(0, 0, 1)));

        store.fixture().restart();

        assertThat(admin.load(source.logPart(0, 0, 1))).isFalse();
        admin.loadAll(List.of(source.last(1, 1)));
        source.assertLoaded(admin, 0);
    }

    @Test
    @DisplayName("B80: a commit is rejected while its topic is being loaded")
    void commitDuringALoadIsRejected(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = threeCommits(topic, EVERYTHING);
        admin.loadAll(List.of(source.logPart(0, 0, 1)));
        topic.head();

        assertThatThrownBy(() -> topic.put("own", "1")).isInstanceOf(RejectedException.class);

        admin.loadAll(List.of(source.last(1, 1)));
        source.assertLoaded(admin, 0);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B80: the idle time of a loaded topic starts with its last part")
    void idleTimeStartsWithTheLastPart(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic source = threeCommits(topic, EVERYTHING.withIdleMillis(IDLE.toMillis()));
        admin.loadAll(List.of(source.logPart(0, 0, 1)));
        store.advancePastIdle(IDLE);

        admin.loadAll(List.of(source.last(1, 1)));
        store.advance(IDLE.minusMinutes(1));
        assertThat(admin.describe(topic).head()).isEqualTo(source.head());

        store.advancePastIdle(Duration.ofMinutes(1));
        assertThat(admin.find(topic)).isEmpty();
    }

    @Test
    @DisplayName("B80: the log is not trimmed during a load, and obeys the retention afterwards")
    void retentionStartsWithTheLastPart(TopicUnderTest topic, AdminUnderTest admin) {
        TopicOptions options = TopicOptions.defaults().withRetention(Retention.changes(Limits.MAX_MUTATIONS));
        SourceTopic source = new SourceTopic(topic, options);
        IntStream.range(0, 12).forEach(i -> source.apply(puts(100)));

        admin.loadAll(List.of(source.logPart(0, 0, 6), source.logPart(1, 6, 12)));
        assertThat(admin.describe(topic).oldest().revision()).isZero();

        admin.loadAll(List.of(source.last(2, 12)));
        assertThat(topic.log(source.before(9))).isEqualTo(source.log(9, 12));
        topic.withOptions(options).fillPastRetention();
        assertThat(topic.history(source.before(6), 10)).isInstanceOf(History.Gone.class);
    }

    @Test
    @Needs(TIME)
    @DisplayName("B80: loaded leases keep their time, and no entry expires before the last part")
    void leasesEndAfterTheLastPart(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        Version head = new Version(1_000, 9, 1);
        Duration brief = Duration.ofSeconds(10);
        long hour = Duration.ofHours(1).toMillis();
        String fixed = ((LeaseRule.Set) LeaseRule.fixed(brief)).id();
        Entry receipt = new Entry("", payload("1"), head, "odd \u00e4 \u0000");
        Entry freed = new Entry("freed", payload("2"), head, null);
        List<Entry> first = List.of(
                receipt,
                new Entry("brief", payload("1"), head, fixed),
                new Entry("freed", payload("1"), head, fixed),
                new Entry("removed", payload("1"), head, fixed));
        Map<String, Long> times = new HashMap<>();
        first.forEach(entry -> times.put(entry.key(), entry.equals(receipt) ? hour : brief.toMillis()));

        admin.loadAll(List.of(
                new TopicPart(topic.name(), 0, false, EVERYTHING, head, List.of(), first, List.of(), Map.of(), times)));
        store.advancePast(brief);
        admin.peek(topic, Selection.first("", 10), 100);
        admin.loadAll(List.of(new TopicPart(
                topic.name(), 1, true, EVERYTHING, head, List.of(), List.of(freed), List.of("removed"), Map.of())));
        store.advancePast(brief);

        assertThat(topic.entry("brief")).isNull();
        assertThat(topic.log(head))
                .extracting(change -> change.cause() + " " + change.key())
                .containsExactly("EXPIRED brief");
        TimedPage left = admin.peekTimed(topic, Selection.first("", 10));
        assertThat(left.page().entries()).containsExactly(receipt, freed);
        assertThat(left.remainingMillis()).containsOnlyKeys("");
        assertThat(left.remainingMillis().get("")).isBetween(hour - 600_000, hour - 2 * brief.toMillis());
        store.advancePast(Duration.ofHours(1));
        assertThat(topic.entry("")).isNull();
        assertThat(admin.describe(topic).longestLeaseMillis()).isZero();
    }

    private static SourceTopic threeCommits(TopicUnderTest topic, TopicOptions options) {
        return new SourceTopic(topic, options)
                .apply(put("a"), put("b"))
                .apply(Mutation.delete("b"))
                .apply(put("c"));
    }

    private static Mutation[] puts(int count) {
        return IntStream.range(0, count).mapToObj(i -> put("key-" + i)).toArray(Mutation[]::new);
    }

    private static void changeAtRandom(SourceTopic source, Random random) {
        switch (random.nextInt(8)) {
            case 0 -> source.expire(randomKey(random));
            case 1 -> source.fence(randomKey(random), new Version(random.nextInt(1, 9), 1, random.nextLong()));
            case 2 -> source.raiseEpoch(source.head().epoch() + 1).apply(put(randomKey(random)));
            default -> {
                List<Mutation> mutations = IntStream.range(0, random.nextInt(1, 6))
                        .mapToObj(i -> randomMutation(random))
                        .toList();
                List<Map<String, String>> headers = mutations.stream()
                        .map(mutation ->
                                random.nextBoolean() ? Map.<String, String>of() : Map.of("h", "" + random.nextInt()))
                        .toList();
                source.apply(mutations, random.nextBoolean() ? List.of() : headers);
            }
        }
    }

    private static Mutation randomMutation(Random random) {
        byte[] bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        return switch (random.nextInt(6)) {
            case 0, 1 -> Mutation.delete(randomKey(random));
            case 2 -> Mutation.add("counter", random.nextInt());
            case 3 -> Mutation.putSequential("queue", Payload.ofBytes(bytes), LeaseRule.none());
            default -> Mutation.put(randomKey(random), Payload.ofBytes(bytes));
        };
    }

    private static String randomKey(Random random) {
        return ODD_KEYS.get(random.nextInt(ODD_KEYS.size()));
    }
}
