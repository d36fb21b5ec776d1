package io.distsync.backend;

import static io.distsync.backend.Answers.answer;
import static io.distsync.backend.TopicUnderTest.leased;
import static io.distsync.backend.TopicUnderTest.put;
import static io.distsync.backend.TopicUnderTest.putText;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.SECOND_CLIENT;
import static io.distsync.testsupport.prerequisite.Prerequisite.TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The reads of {@link StoreAdmin}. */
@Needs(ADMIN)
abstract class InventoryCases {

    private static final Duration IDLE = Duration.ofMinutes(10);
    private static final Version TOKEN = new Version(100, 7, -1);

    @Test
    @DisplayName("B70: a topic is listed and described once it has a change or a fence")
    void topicsWithAChangeOrFenceExist(StoreUnderTest store, AdminUnderTest admin) {
        TopicUnderTest written = store.topic("written");
        TopicUnderTest emptied = store.topic("emptied");
        TopicUnderTest fenced = store.topic("fenced");
        written.put("a", "1");
        emptied.put("a", "1");
        Version deletion = emptied.delete("a");
        fenced.committed(List.of(Check.fence("lock", TOKEN)));

        assertThat(admin.topics(TopicFilter.prefix(store.prefix())))
                .containsExactlyInAnyOrder(written.name(), emptied.name(), fenced.name());
        assertThat(admin.topics(TopicFilter.ALL))
                .contains(written.name(), emptied.name(), fenced.name())
                .allMatch(Limits::isTopic);
        assertThat(admin.describe(emptied).head()).isEqualTo(deletion);
        assertThat(admin.describe(emptied).entries()).isZero();
        assertThat(admin.describe(fenced).head().revision()).isZero();
        assertThat(admin.describe(fenced).entries()).isZero();
    }

    @Test
    @DisplayName("B70: reads, subscriptions, conflicts and commits without effect create no topic")
    void otherOperationsCreateNoTopic(TopicUnderTest topic, AdminUnderTest admin) {
        assertThat(admin.find(topic)).isEmpty();
        assertThat(admin.peek(topic, Selection.first("", 10), 100)).isEqualTo(Page.NOTHING);
        assertThat(admin.fences(topic, 10)).isEmpty();
        assertThat(topic.head()).isEqualTo(Version.ABSENT);
        topic.followEntries().awaitState(FeedState.CURRENT);
        topic.commit(List.of(Check.exists("a")), put("a"));
        topic.commit(List.of(), Mutation.delete("a"));

        assertThat(admin.find(topic)).isEmpty();
        assertThat(admin.lists(topic)).isFalse();
    }

    @Test
    @DisplayName("B71: a filter is literal and case-sensitive, and looks for its text behind the prefix")
    void filterIsLiteral(StoreUnderTest store, AdminUnderTest admin) {
        String base = store.prefix();
        List<String> names = List.of("a_b", "axb", "A_b", "a.b", "a", "ab", "aab", "b/a_b:c", "a-z");
        names.forEach(name -> store.topic(name).put("a", "1"));
        List<TopicFilter> filters = List.of(
                new TopicFilter(base + "a", ""),
                new TopicFilter(base + "a_", ""),
                new TopicFilter(base + "A", ""),
                new TopicFilter(base + "a", "a"),
                new TopicFilter(base + "a_b", "b"),
                new TopicFilter(base, "_"),
                new TopicFilter(base, "."),
                new TopicFilter(base, "A_"),
                new TopicFilter(base, "conformance"),
                new TopicFilter("", base + "a_"));

        for (TopicFilter filter : filters) {
            assertThat(admin.topics(filter))
                    .as("%s", filter)
                    .containsExactlyInAnyOrderElementsOf(names.stream()
                            .map(name -> base + name)
                            .filter(filter::matches)
                            .toList());
        }
        for (String text : List.of("%", "*", "?", "[a-z]", "\\a", "}", "'", "\u0000", "\ud800", "\u00e4")) {
            assertThat(admin.topics(new TopicFilter(base + text, ""))).as(text).isEmpty();
            assertThat(admin.topics(new TopicFilter(base, text))).as(text).isEmpty();
        }
    }

    @Test
    @Needs(SECOND_CLIENT)
    @DisplayName("B72: pages from any client list every topic, although topics are created in between")
    void pagesListEveryTopic(StoreUnderTest store, AdminUnderTest admin) {
        List<StoreAdmin> clients =
                List.of(admin.async(), AdminUnderTest.of(store.open()).async());
        List<TopicUnderTest> topics =
                IntStream.range(0, 20).mapToObj(i -> store.topic("m" + i)).toList();
        topics.forEach(topic -> topic.put("a", "1"));
        TopicFilter filter = TopicFilter.prefix(store.prefix());

        Set<String> listed = new HashSet<>();
        String cursor = null;
        int pages = 0;
        do {
            TopicListing page = answer(clients.get(pages % 2).listTopics(filter, cursor, 7));
            listed.addAll(page.topics());
            cursor = page.next();
            if (pages++ < 2) {
                store.topic("a" + pages).put("a", "1");
                store.topic("z" + pages).put("a", "1");
            }
        } while (cursor != null);

        assertThat(listed)
                .containsAll(topics.stream().map(TopicUnderTest::name).toList())
                .allMatch(filter::matches);
    }

    @Test
    @Needs(SECOND_CLIENT)
    @DisplayName("B73: each read reflects the latest commit of another client")
    void readsReflectOtherClients(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        TopicUnderTest other = topic.through(store.open());
        for (int i = 1; i <= 5; i++) {
            Version token = new Version(100, i, i);
            Version head = other.committed(List.of(Check.fence("lock", token)), put("key-" + i))
                    .head();

            assertThat(admin.describe(topic).head()).isEqualTo(head);
            assertThat(admin.peek(topic, Selection.none(), 1).head()).isEqualTo(head);
            assertThat(admin.fences(topic, 10)).isEqualTo(Map.of("lock", token));
            assertThat(admin.lists(topic)).isTrue();
        }
    }

    @Test
    @Needs(TIME)
    @DisplayName("B73: reads do not restart the idle time, and a dropped topic is neither listed nor described")
    void readsDoNotKeepATopic(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        topic.withOptions(TopicOptions.defaults().withIdleMillis(IDLE.toMillis()))
                .put("a", "1");
        store.advance(IDLE.minusMinutes(1));

        assertThat(admin.find(topic)).isPresent();
        assertThat(admin.peek(topic, Selection.keys("a"), 100).entries()).hasSize(1);
        assertThat(admin.fences(topic, 10)).isEmpty();
        assertThat(admin.lists(topic)).isTrue();
        store.advancePastIdle(Duration.ofMinutes(1));

        assertThat(admin.find(topic)).isEmpty();
        assertThat(admin.lists(topic)).isFalse();
    }

    @Test
    @DisplayName("B74: describe reports the head, the number of entries and a size that follows the payloads")
    void describeReportsTheSize(TopicUnderTest topic, AdminUnderTest admin) {
        topic.committed(List.of(Check.fence("lock", TOKEN)), put("a"), put("b"), put(""), put("a"));
        Version head = topic.delete("b");
        TopicDetails small = admin.describe(topic);
        topic.put("large", "x".repeat(100_000));
        TopicDetails large = admin.describe(topic);

        assertThat(small.head()).isEqualTo(head);
        assertThat(small.oldest().revision()).isZero();
        assertThat(small.entries()).isEqualTo(2);
        assertThat(large.entries()).isEqualTo(3);
        if (large.bytes() != -1) {
            assertThat(small.bytes()).isPositive();
            assertThat(large.bytes()).isGreaterThan(small.bytes());
        }
    }

    @Test
    @DisplayName("B74: describe reports the oldest position of a trimmed log")
    void describeReportsTheOldestPosition(TopicUnderTest topic, AdminUnderTest admin) {
        topic.withMinimalRetention().fillPastRetention();

        Version oldest = admin.describe(topic).oldest();

        assertThat(oldest.revision()).isPositive();
        assertThat(oldest).isEqualTo(topic.oldest());
    }

    @Test
    @DisplayName("B74: describe reports a bound for the leases, and 0 without a lease")
    void describeBoundsTheLeases(TopicUnderTest topic, AdminUnderTest admin) {
        topic.put("a", "1");
        assertThat(admin.describe(topic).longestLeaseMillis()).isZero();

        topic.apply(leased("long", "1", "id", Duration.ofHours(2)));
        topic.apply(leased("short", "1", "id", Duration.ofHours(1)));
        assertThat(admin.describe(topic).longestLeaseMillis())
                .isGreaterThanOrEqualTo(Duration.ofHours(2).toMillis());
        assertThat(admin.describe(topic).entries()).isEqualTo(3);

        topic.apply(Mutation.delete("long"), put("short"));
        assertThat(admin.describe(topic).longestLeaseMillis()).isZero();
    }

    @Test
    @DisplayName("B74: describe reports options that lose nothing")
    void describeReportsSafeOptions(StoreUnderTest store, AdminUnderTest admin) {
        TopicUnderTest events = store.topic("events");
        events.put("a", "1");
        events.withOptions(TopicOptions.defaults().withRetention(Retention.everything()))
                .put("a", "2");
        TopicUnderTest keys = store.topic("keys");
        keys.withOptions(new TopicOptions(Retention.changes(5_000), false, IDLE.toMillis()))
                .put("a", "1");

        assertThat(admin.describe(events).options())
                .isEqualTo(TopicOptions.defaults().withRetention(Retention.everything()));
        TopicOptions described = admin.describe(keys).options();
        assertThat(described.retention().changes()).isGreaterThanOrEqualTo(5_000);
        assertThat(described.idleMillis()).isGreaterThanOrEqualTo(IDLE.toMillis());
    }

    @Test
    @DisplayName("B75: peek returns the same page as read if the payloads fit")
    void peekEqualsRead(TopicUnderTest topic, AdminUnderTest admin) {
        SourceTopic.ODD_KEYS.forEach(key -> topic.put(key, "1"));
        topic.apply(leased("held", "1", "id", Duration.ofHours(1)));

        for (Selection selection : List.of(
                Selection.none(),
                Selection.keys("held", "missing", "", "\ud800"),
                Selection.first("", 3),
                Selection.first("", 100),
                Selection.last("a", 100),
                new Selection.Range("", "a", 2, Selection.Order.DESCENDING))) {
            assertThat(admin.peek(topic, selection, Integer.MAX_VALUE))
                    .as("%s", selection)
                    .isEqualTo(topic.read(selection));
        }
    }

    @Test
    @DisplayName("B75: peek ends the page after the entry that reaches the size")
    void peekEndsAtTheSize(TopicUnderTest topic, AdminUnderTest admin) {
        String value = "x".repeat(100);
        topic.apply(putText("a", value), putText("b", value), putText("c", value));

        assertPage(admin.peek(topic, Selection.first("", 10), 1), true, "a");
        assertPage(admin.peek(topic, Selection.first("", 10), 100), true, "a");
        assertPage(admin.peek(topic, Selection.first("", 10), 101), true, "a", "b");
        assertPage(admin.peek(topic, Selection.last("", 10), 200), true, "c", "b");
        assertPage(admin.peek(topic, Selection.first("", 10), 201), false, "a", "b", "c");
        assertPage(admin.peek(topic, Selection.first("", 2), 1_000), true, "a", "b");
        assertPage(admin.peek(topic, Selection.keys("c", "missing", "a", "b"), 150), true, "c", "a");
        assertPage(admin.peek(topic, Selection.keys("c", "a"), 150), false, "c", "a");
    }

    @Test
    @Needs(TIME)
    @DisplayName("B75: peek returns no overdue entry")
    void peekOmitsOverdueEntries(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        topic.apply(leased("a", "1", "id", Duration.ofSeconds(10)), put("b"));

        store.advance(Duration.ofMillis(10_001));

        assertPage(admin.peek(topic, Selection.first("", 1), 1_000), false, "b");
    }

    @Test
    @Needs(TIME)
    @DisplayName("B86: neither a count nor a read of keys includes an overdue entry")
    void countOmitsOverdueEntries(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        assertThat(Answers.answer(admin.async().count(topic.name()))).hasValue(0);
        topic.apply(put(""), put("z"));
        assertThat(Answers.answer(admin.async().count(topic.name()))).hasValue(2);
        for (int i = 1; i <= 9; i++) {
            topic.apply(Mutation.put("k" + i, Payload.ofInteger(i), LeaseRule.fixed(Duration.ofMinutes(i))));
        }

        for (int left = 9; left > 0; left -= 3) {
            assertThat(Answers.answer(admin.async().count(topic.name())))
                    .isIn(OptionalLong.of(2 + left), OptionalLong.empty());
            assertThat(topic.readKeys(Selection.first("k", 100)).entries()).hasSize(left);
            store.advance(Duration.ofSeconds(181));
        }
        assertThat(topic.readKeys(Selection.keys("k9")).entries()).isEmpty();
    }

    @Test
    @DisplayName("B76: the pages of fences hold the highest token of every name")
    void fencesAreListed(TopicUnderTest topic, AdminUnderTest admin) {
        Map<String, Version> expected = new HashMap<>();
        for (String name : SourceTopic.ODD_KEYS) {
            Version highest = new Version(101, expected.size(), Long.MIN_VALUE + expected.size());
            topic.committed(List.of(Check.fence(name, TOKEN), Check.fence(name, highest)), put("entry"));
            expected.put(name, highest);
        }

        assertThat(admin.fences(topic, 1)).isEqualTo(expected);
        assertThat(admin.fences(topic, Limits.MAX_PAGE)).isEqualTo(expected);
    }

    @Test
    @DisplayName("B77: an invalid name, limit or cursor is rejected before any I/O")
    void invalidArgumentsAreRejected(TopicUnderTest topic, AdminUnderTest admin) {
        StoreAdmin async = admin.async();
        String malformed = "\u0000 no cursor";
        List<Supplier<CompletionStage<?>>> calls = List.of(
                () -> async.listTopics(TopicFilter.ALL, null, 0),
                () -> async.listTopics(TopicFilter.ALL, null, Limits.MAX_PAGE + 1),
                () -> async.listTopics(TopicFilter.ALL, malformed, 10),
                () -> async.listFences(topic.name(), null, 0),
                () -> async.listFences(topic.name(), null, Limits.MAX_PAGE + 1),
                () -> async.listFences("no topic", null, 10),
                () -> async.describe("no topic"),
                () -> async.peek("no topic", Selection.none(), 10));

        assertThat(calls)
                .allSatisfy(call -> assertThatIllegalArgumentException().isThrownBy(call::get));
    }

    @Test
    @Needs(CONNECTION)
    @DisplayName("B77: reads are not applied during an outage, and succeed afterwards")
    void readsFailDuringOutage(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        Version head = topic.put("a", "1");

        store.cut(store.client());
        assertThatThrownBy(() -> admin.find(topic)).isInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> admin.lists(topic)).isInstanceOf(NotAppliedException.class);
        store.heal(store.client());

        assertThat(admin.describe(topic).head()).isEqualTo(head);
    }

    @Test
    @DisplayName("B77: no operation is applied after the backend is closed")
    void operationsFailAfterClose(StoreUnderTest store, TopicUnderTest topic, AdminUnderTest admin) {
        StoreAdmin async = admin.async();
        store.skipTopicInvariants();

        store.client().close();

        List<CompletionStage<?>> stages = List.of(
                async.listTopics(TopicFilter.ALL, null, 10),
                async.describe(topic.name()),
                async.peek(topic.name(), Selection.none(), 10),
                async.listFences(topic.name(), null, 10),
                async.load(new SourceTopic(topic).apply(put("a")).whole()),
                async.raiseEpoch(1));
        assertThat(stages)
                .allSatisfy(stage -> assertThatThrownBy(() -> answer(stage)).isInstanceOf(NotAppliedException.class));
    }

    private static void assertPage(Page page, boolean more, String... keys) {
        assertThat(page.entries()).extracting(Entry::key).containsExactly(keys);
        assertThat(page.more()).as("more after %s", List.of(keys)).isEqualTo(more);
    }
}
