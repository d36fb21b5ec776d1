package io.distsync.admin;

import static io.distsync.admin.KindUnderTest.column;
import static io.distsync.admin.KindUnderTest.verbs;
import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.PURGE;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.DistributedSync;
import io.distsync.LeaseOptions;
import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.admin.internal.TopicInventory;
import io.distsync.backend.Check;
import io.distsync.backend.History;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicOptions;
import io.distsync.error.RejectedException;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.node.NodeEntry;
import io.distsync.internal.recipe.node.NodeInventory;
import io.distsync.internal.recipe.node.StoredNode;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The conformance suite of the kinds {@code topics} and {@code nodes}. It is long because it has the cases of each action. */
@Tag("topic-inventory")
@Needs(ADMIN)
public abstract class TopicInventoryConformance extends RecipeConformance {

    record Limit(int requests, String note) {}

    private static final Limit SECRET = new Limit(1, "secret");
    private static final String SEVEN = "{\"requests\":7,\"note\":\"\"}";

    private final class Node extends RecipeNodes.Node {

        final KindUnderTest topics = KindUnderTest.of(service(), TopicInventory.of(service()));
        final StoreAccess store = new StoreAccess(service());

        Node() {
            super(nodes);
        }

        void edit(Topic<?> topic, String value) {
            topics.kind().perform(topics.offered(topic.name(), "edit").withArgument("value", value));
        }

        /** Writes as another release or another codec would. */
        void putRaw(String topic, String key, byte[] value) {
            Version head = store.peek(topic, Selection.none()).head();
            store.commit(
                    topic,
                    head,
                    TopicOptions.defaults(),
                    List.of(),
                    List.of(Mutation.put(key, Payload.ofBytes(value))));
        }

        @Override
        protected void closeRecipe() {}
    }

    private Topic<Limit> limits() {
        return Topic.of(nodes.unique("limits"), Limit.class);
    }

    private static void fill(SyncMap<Limit> map, int from, int count) {
        for (int start = from; start < from + count; start += 250) {
            IntStream batch = IntStream.range(start, Math.min(from + count, start + 250));
            List<String> keys = batch.mapToObj(i -> "k" + (10_000 + i)).toList();
            map.commit(commit -> keys.forEach(key -> commit.put(key, SECRET)));
        }
    }

    @Test
    @DisplayName("O30: any node lists a topic and pages through its entries, and shows values only on request")
    void listsTopicsAndEntries() {
        SyncMap<Limit> map = new Node().service().map(limits());
        List<String> keys = List.of("", "a\0b", "b.~", "b\ud800", "c");
        keys.forEach(key -> map.put(key, SECRET));
        Node operator = new Node();
        String id = limits().name();

        assertThat(operator.topics.all(ResourceQuery.defaults().withFilter(id)))
                .singleElement()
                .satisfies(topic -> assertThat(topic.details())
                        .containsEntry("entries", 5L)
                        .containsEntry("retainedChanges", 5L)
                        .containsEntry("head", map.read(Selection.none()).head().toString()));
        List<Object> paged = new ArrayList<>();
        String cursor = null;
        do {
            Resource page = operator.topics
                    .kind()
                    .find(id, ResourceQuery.defaults().withLimit(1).withCursor(cursor))
                    .orElseThrow();
            paged.addAll(column(page, "items", "key"));
            cursor = (String) page.details().get("next");
        } while (cursor != null);
        assertThat(paged).isEqualTo(keys);
        Resource filtered = operator.topics
                .kind()
                .find(id, ResourceQuery.defaults().withFilter("b"))
                .orElseThrow();
        assertThat(column(filtered, "items", "key")).isEqualTo(keys.subList(1, 4));
        assertThat(operator.topics.get(id).toString()).doesNotContain("secret");
        assertThat(column(operator.topics.withValues(id), "items", "value"))
                .contains("{\"requests\":1,\"note\":\"secret\"}");
        assertThat(operator.service().findTopic(id)).isEmpty();
    }

    @Test
    @DisplayName("O30: a topic shows its latest changes, newest first, also across epochs")
    void latestChanges() {
        Node node = new Node();
        SyncMap<Limit> map = node.service().map(limits().withRetention(TopicOptions.Retention.everything()));
        fill(map, 0, 500);
        for (int i = 500; i < 520; i++) {
            fill(map, i, 1);
            node.store.await(node.store
                    .admin()
                    .raiseEpoch(i == 500 ? map.read(Selection.none()).head().epoch() + 1 : 0));
        }
        map.remove("k10000");

        Resource topic = node.topics.get(limits().name());

        assertThat(column(topic, "changes", "key"))
                .hasSize(20)
                .startsWith("k10000", "k10519")
                .endsWith("k10501");
        assertThat(column(topic, "changes", "cause")).startsWith("DELETE", "WRITE");
        assertThat(node.store
                        .await(node.store.admin().positionBefore(limits().name(), 20))
                        .revision())
                .isLessThanOrEqualTo(501);
    }

    @Test
    @DisplayName("O31: a huge or binary value is shown as an excerpt, and is not offered for editing")
    void excerpts() {
        Node node = new Node();
        String id = limits().name();
        node.putRaw(id, "binary", new byte[] {0, -1});
        node.putRaw(id, "huge", ('"' + "x".repeat(300_000) + '"').getBytes(UTF_8));

        Resource topic = node.topics.withValues(id);

        assertThat(column(topic, "items", "value")).containsOnlyNulls();
        assertThat(column(topic, "items", "excerpt")).containsExactly("00ff", '"' + "x".repeat(255));
        assertThat(verbs(topic)).containsExactly("delete", "delete", "create", "remove");
    }

    @Test
    @DisplayName(
            "O32: an edit and a deletion reach the views of all nodes, and apply only to the version that was seen")
    void editAndDelete() {
        Node owner = new Node();
        Node operator = new Node();
        Topic<Limit> topic = limits().withInitial(() -> new Limit(0, ""));
        owner.service().send(topic, SECRET);
        try (DistributedSync<Limit> view = owner.service().sync(topic)) {
            Action deletion = operator.topics.offered(topic.name(), "delete");
            Action edit = operator.topics
                    .offered(topic.name(), "edit")
                    .withArgument("value", " {\"requests\": 7, \"note\": \"\"}\n");

            operator.topics.kind().perform(edit);

            eventually().until(() -> view.get().requests() == 7);
            operator.topics.assertStale(edit);
            operator.topics.assertStale(deletion);
            assertThat(owner.service()
                            .optimisticUpdate(topic, limit -> new Limit(limit.requests() + 1, ""))
                            .value()
                            .requests())
                    .isEqualTo(8);
            operator.topics.perform(topic.name(), "delete");
            eventually().until(() -> view.get().requests() == 0);
        }
    }

    @Test
    @DisplayName("O33, O49: an edit must match a known type, and must otherwise be well-formed; no message has a value")
    void validation() {
        Node owner = new Node();
        Node stranger = new Node();
        owner.service().send(limits(), SECRET);
        Map<String, String> faults = Map.of(
                "{\"requests\":2,\"note\":\"secret\",\"reqests\":3}",
                "does not declare: [reqests]",
                "{\"note\":\"secret\"}",
                "lacks properties",
                "{\"requests\":null,\"note\":\"secret\"}",
                "would not keep [requests]",
                "{\"requests\":\"secret\",\"note\":\"\"}",
                "in property 'requests'",
                "{\"requests\":2.5,\"note\":\"\"}",
                "in property 'requests'",
                "{\"requests\":2,\"requests\":3,\"note\":\"\"}",
                "repeats a name");

        faults.forEach((value, problem) -> assertThatIllegalArgumentException()
                .isThrownBy(() -> owner.edit(limits(), value))
                .withMessageContaining(problem)
                .withMessageNotContaining("secret")
                .withNoCause());
        for (String malformed : List.of("", "null", "{\"note\":secret}", "{} {}", "\"secret", "[1,")) {
            assertThatIllegalArgumentException()
                    .as(malformed)
                    .isThrownBy(() -> stranger.edit(limits(), malformed))
                    .withMessageNotContaining("secret");
        }

        assertThat(owner.service().fetchLatest(limits()).orElseThrow().value()).isEqualTo(SECRET);
        assertThat(stranger.topics.get(limits().name()).actions().get(0).warning())
                .contains("unchecked");
        assertThat(owner.topics.get(limits().name()).actions().get(0).warning()).doesNotContain("unchecked");
    }

    @Test
    @DisplayName("O33: an edit repairs an undecodable state, and keeps the properties of a newer release")
    void repair() {
        Node node = new Node();
        String id = limits().name();
        node.putRaw(id, "", "{\"requests\":\"secret\"".getBytes(UTF_8));
        try (DistributedSync<Limit> view = node.service().sync(limits().withInitial(() -> new Limit(0, "")))) {
            assertThat(node.topics.get(id).problems())
                    .singleElement()
                    .asString()
                    .contains("cannot decode the state")
                    .doesNotContain("secret");

            node.edit(limits(), "{\"requests\":3,\"note\":\"\"}");

            eventually().until(() -> view.get().requests() == 3);
            assertThat(node.topics.get(id).problems()).isEmpty();
        }
        node.putRaw(id, "", "{\"requests\":3,\"note\":\"\",\"burst\":9}".getBytes(UTF_8));
        node.edit(limits(), "{\"requests\":4,\"note\":\"\",\"burst\":9}");
        assertThat(column(node.topics.withValues(id), "items", "value"))
                .containsExactly("{\"requests\":4,\"note\":\"\",\"burst\":9}");
    }

    @Test
    @DisplayName("O34: an edit keeps the lease of its entry, and a counter stays a counter")
    void leaseAndCounter() {
        Node owner = new Node();
        Node stranger = new Node();
        Topic<Long> topic = Topic.of(nodes.unique("count"), Long.class);
        SyncMap<Long> counts = owner.service().map(topic);
        counts.commit(commit -> commit.put("a", 5L, LeaseOptions.lease("holder", Duration.ofMinutes(5))));

        for (String value : List.of("1.5", "\"7\"", "{}", "9007199254740992")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> stranger.edit(topic, value))
                    .withMessageContaining("whole number");
        }
        stranger.edit(topic, " 40\n");

        counts.commit(commit -> commit.add("a", 2));
        assertThat(counts.read(Selection.keys("a")).entries()).singleElement().satisfies(entry -> {
            assertThat(entry.value()).isEqualTo(42);
            assertThat(entry.leaseId()).isEqualTo("holder");
        });
    }

    @Test
    @DisplayName("O34: an edit neither trims a permanent log nor adds values to a keys-only log")
    void optionsStay() {
        Topic<Limit> topic = limits().withRetention(TopicOptions.Retention.everything())
                .withKeysOnlyLog()
                .withIdleExpiry(Duration.ofDays(9));
        fill(new Node().service().map(topic), 0, 1_500);
        Node stranger = new Node();
        TopicDetails before = stranger.store.describe(topic.name()).orElseThrow();

        stranger.edit(topic, "{}");

        TopicDetails after = stranger.store.describe(topic.name()).orElseThrow();
        assertThat(after.options()).isEqualTo(topic.options());
        assertThat(after.oldest().revision()).isZero();
        assertThat(((History.Changes) stranger.store.history(topic.name(), before.head(), 10)).changes())
                .singleElement()
                .satisfies(change -> assertThat(change.payload()).isNull());
    }

    @Test
    @DisplayName("O35: the topics of recipes and of the library show no values, and refuse all actions")
    void ownedTopics() {
        Node node = new Node();
        for (String prefix : List.of("events:", "readmodel:", "projection:", "config:", "sync.")) {
            String id = prefix + nodes.unique("owned");
            node.putRaw(id, "key", "\"secret\"".getBytes(UTF_8));
            Resource topic = node.topics.withValues(id);
            String version = (String) column(topic, "items", "version").get(0);

            assertThat(topic.details()).containsEntry("owner", prefix);
            assertThat(topic.toString()).doesNotContain("secret");
            assertThat(verbs(topic)).isEmpty();
            for (String verb : List.of("edit", "create", "set", "revert", "force-revert", "delete", "remove")) {
                Action action = new Action("topics", id, verb, "key", version, Map.of("value", "1", "confirm", id));
                assertThatThrownBy(() -> node.topics.kind().perform(action)).isInstanceOf(RejectedException.class);
            }
        }
    }

    @Test
    @DisplayName(
            "O36: a removal needs the head that was seen, deletes all entries and logged values, and makes the store drop the topic")
    @Needs({PURGE, STORE_TIME})
    void removal() {
        Node node = new Node();
        assumePurge(node);
        String id = limits().name();
        SyncMap<Limit> map = node.service().map(limits().withRetention(TopicOptions.Retention.everything()));
        fill(map, 0, 300);
        Action outdated = node.topics.offered(id, "remove").withArgument("confirm", id);
        fill(map, 300, 1);
        node.topics.assertStale(outdated);
        Action removal = node.topics.offered(id, "remove");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.topics.kind().perform(removal.withArgument("confirm", "yes")));

        node.topics.kind().perform(removal.withArgument("confirm", id));

        assertThat(node.store.peek(id, Selection.first("", 1)).entries()).isEmpty();
        assertThat(node.topics
                        .kind()
                        .find(id, ResourceQuery.defaults().withValues().withFilter("k10300"))
                        .toString())
                .doesNotContain("secret");
        assertThat(node.store.describe(id).orElseThrow().options().idleMillis()).isEqualTo(600_000);
        shortenIdleTime(node, id);
        awaitDrop(node, id);
    }

    @Test
    @DisplayName("O36: a topic that is written after its removal keeps its new entries")
    @Needs({PURGE, STORE_TIME})
    void writeAfterRemoval() {
        Node node = new Node();
        assumePurge(node);
        Topic<Limit> edited = limits().withName(nodes.unique("edited"));
        Topic<Limit> sent = limits().withName(nodes.unique("sent"));
        Topic<Limit> updated = limits().withName(nodes.unique("updated")).withInitial(() -> new Limit(0, ""));
        for (Topic<Limit> topic : List.of(sent, updated, edited, limits())) {
            node.service().send(topic, SECRET);
            node.topics
                    .kind()
                    .perform(node.topics.offered(topic.name(), "remove").withArgument("confirm", topic.name()));
        }

        List.of(sent, updated, limits()).forEach(topic -> shortenIdleTime(node, topic.name()));
        node.service().send(sent, SECRET);
        KindUnderTest stranger = new Node().topics;
        stranger.kind().perform(stranger.offered(edited.name(), "set").withArgument("value", SEVEN));
        node.service().optimisticUpdate(updated, limit -> new Limit(2, ""));

        awaitDrop(node, limits().name());
        assertThat(node.service().fetchLatest(sent)).isPresent();
        assertThat(node.store.describe(edited.name()).orElseThrow().options().idleMillis())
                .isEqualTo(Long.MAX_VALUE);
        assertThat(node.service().fetchLatest(updated)).isPresent();
    }

    /** A fixture may be unable to move the clock of idle topics. */
    private static void shortenIdleTime(Node node, String topic) {
        node.store.await(node.store
                .admin()
                .purge(topic, node.store.peek(topic, Selection.none()).head(), 1_000));
    }

    private void assumePurge(Node node) {
        assumeTrue(
                catchThrowable(() -> node.store.await(node.store.admin().purge(limits().name(), Version.ABSENT, 1)))
                        == null,
                "the backend cannot purge");
    }

    @Test
    @DisplayName("O43: an operator sets a state that was never written and creates an entry, but replaces neither")
    void creation() {
        Node node = new Node();
        String id = limits().name();
        try (DistributedSync<Limit> view = node.service().sync(limits().withInitial(() -> SECRET))) {
            assertThat(node.topics.all(ResourceQuery.defaults().withFilter(id.substring(1))))
                    .extracting(Resource::id)
                    .containsExactly(id);
            assertThat(node.topics.get(id).toString()).doesNotContain("secret");
            assertThat(node.topics.withValues(id).details().get("initialValue"))
                    .asString()
                    .contains("secret");

            Action set = node.topics.offered(id, "set").withArgument("value", SEVEN);
            node.topics.kind().perform(set);

            eventually().until(() -> view.get().requests() == 7);
            node.topics.assertStale(set);
        }
        assertThat(verbs(node.topics.get(id))).doesNotContain("create", "set");
        Action withoutKey = new Action("topics", id, "create", "", Version.ABSENT.toString(), Map.of("value", SEVEN));
        assertThatIllegalArgumentException().isThrownBy(() -> node.topics.kind().perform(withoutKey));
        Action create = new Action("topics", id, "create", "a", withoutKey.expected(), withoutKey.arguments());
        node.topics.kind().perform(create);
        node.topics.assertStale(create);
        assertThat(column(node.topics.withValues(id), "items", "value")).containsExactly(SEVEN, SEVEN);
        node.topics.assertStale(
                new Action("topics", id + "-misspelt", "create", "a", create.expected(), create.arguments()));
    }

    @Test
    @DisplayName("O44: a deleted or replaced value returns from the log, unless the entry has changed again")
    void reversal() {
        SyncMap<Limit> map = new Node().service().map(limits());
        String first = map.put("a", SECRET).version().toString();
        map.remove("a");
        fill(map, 0, 100);
        KindUnderTest topics = new Node().topics;
        String id = limits().name();
        Resource found =
                topics.kind().find(id, ResourceQuery.defaults().withFilter("a")).orElseThrow();
        assertThat(column(found, "changes", "version")).hasSize(2).endsWith(first);
        assertThat(found.toString()).doesNotContain("secret");

        Action revert = Action.of("topics", found, found.actions().get(0)).withArgument("version", first);
        topics.assertStale(revert.withArgument(
                "version", map.get("k10000").orElseThrow().version().toString()));
        topics.kind().perform(revert);
        assertThat(map.get("a").orElseThrow().value()).isEqualTo(SECRET);

        map.put("a", new Limit(2, ""));
        topics.assertStale(revert);
        topics.kind().perform(topics.offered(id, "revert").withArgument("version", first));
        assertThat(map.get("a").orElseThrow().value()).isEqualTo(SECRET);
    }

    @Test
    @DisplayName("O47: the pages of a log have each change once beside a writer, and any of their values returns")
    void olderChanges() {
        SyncMap<Limit> map = new Node().service().map(limits().withRetention(TopicOptions.Retention.everything()));
        String first = map.put("a", SECRET).version().toString();
        fill(map, 0, 1_300);
        map.put("a", new Limit(2, ""));
        KindUnderTest topics = new Node().topics;
        ResourceQuery query = ResourceQuery.defaults().withLimit(ResourceQuery.MAX_LIMIT);

        List<Resource> all = pagesOfLog(topics, query, () -> fill(map, 0, 7));
        List<Resource> filtered = pagesOfLog(topics, query.withFilter("a"), () -> {});

        assertThat(all)
                .flatMap(page -> column(page, "changes", "version"))
                .map(version -> (int) Version.of((String) version).revision())
                .isEqualTo(IntStream.range(0, 1_302).mapToObj(i -> 1_302 - i).toList());
        assertThat(all.toString()).doesNotContain("secret");
        assertThat(filtered).flatMap(page -> column(page, "changes", "key")).containsExactly("a", "a");
        Resource last = filtered.get(filtered.size() - 1);
        assertThat(verbs(last)).containsExactly("revert", "force-revert");
        topics.kind().perform(Action.of("topics", last, last.actions().get(0)).withArgument("version", first));
        assertThat(map.get("a").orElseThrow().value()).isEqualTo(SECRET);
    }

    private List<Resource> pagesOfLog(KindUnderTest topics, ResourceQuery query, Runnable betweenPages) {
        List<Resource> pages = new ArrayList<>();
        String cursor = null;
        do {
            Resource page = topics.kind()
                    .find(limits().name(), query.withCursor(cursor))
                    .orElseThrow();
            pages.add(page);
            betweenPages.run();
            cursor = (String) page.details().get("olderChanges");
        } while (cursor != null);
        return pages;
    }

    @Test
    @DisplayName("O48: a forced reversal replaces a later value, keeps its lease, and lowers no fence")
    void forcedReversal() {
        Node node = new Node();
        String id = limits().name();
        SyncMap<Limit> map = node.service().map(limits());
        Version first = map.put("a", SECRET).version();
        map.remove("a");
        Action forced = node.topics.offered(id, "force-revert").withArgument("version", first.toString());
        map.commit(commit -> commit.put("a", new Limit(2, ""), LeaseOptions.lease("holder", Duration.ofMinutes(5))));
        LongPredicate passesFence = epoch -> node.store.commit(
                id, first, limits().options(), List.of(Check.fence("writer", new Version(epoch, 1, 0))), List.of());
        assertThat(passesFence.test(7)).isTrue();

        node.topics.kind().perform(forced);

        assertThat(map.read(Selection.keys("a")).entries()).singleElement().satisfies(entry -> {
            assertThat(entry.value()).isEqualTo(SECRET);
            assertThat(entry.leaseId()).isEqualTo("holder");
        });
        assertThat(passesFence.test(6)).isFalse();
    }

    /** A store may need several sweeps to find that a topic has no subscriber. */
    private void awaitDrop(Node node, String topic) {
        eventually().until(() -> {
            nodes.advance(Duration.ofSeconds(2));
            return node.store.describe(topic).isEmpty();
        });
    }

    @Test
    @DisplayName(
            "O37: a node is listed while it runs, returns after its lease has expired, and shows an outdated configuration")
    @Needs(STORE_TIME)
    void nodeEntries() {
        Node first = new Node();
        KindUnderTest listed = new KindUnderTest(new NodeInventory(new Node().service()));
        ResourceQuery ours = ResourceQuery.defaults().withFilter(nodes.unique(""));
        AtomicReference<StoredNode> changing = new AtomicReference<>(described("a", 4, Map.of()));
        VirtualTime timers = new VirtualTime();
        try (NodeEntry a = new NodeEntry(first.service(), changing::get, timers);
                NodeEntry b = new NodeEntry(first.service(), () -> described("b", 4, Map.of()), new VirtualTime())) {
            a.start();
            b.rewrite();
            timers.advance(Duration.ofMillis(1));
            assertThat(listed.all(ours)).hasSize(2).allSatisfy(node -> {
                assertThat(node.details())
                        .containsEntry("release", "1.2")
                        .containsEntry("configVersions", Map.of("default", 4L));
                assertThat(node.problems()).isEmpty();
            });

            changing.set(described("a", 5, Map.of("default", 6L)));
            timers.advance(Duration.ofSeconds(1));
            assertThat(listed.all(ours))
                    .flatExtracting(Resource::problems)
                    .satisfiesExactly(
                            problem -> assertThat(problem).contains("rejects version 6"),
                            problem -> assertThat(problem).contains("another node uses version 5"));

            nodes.advance(Duration.ofSeconds(31));
            assertThat(listed.all(ours)).isEmpty();
            timers.advance(Duration.ofSeconds(10));
            assertThat(listed.all(ours)).extracting(Resource::name).containsExactly(nodes.unique("a"));
        }
        assertThat(listed.all(ours)).isEmpty();
    }

    private StoredNode described(String name, long version, Map<String, Long> rejected) {
        StoredNode.ConfigUse config =
                new StoredNode.ConfigUse(nodes.unique("shop"), Map.of("default", version), rejected, true);
        return new StoredNode(nodes.unique(name), "host", "shop", "1.2", "test", 0, config, Map.of(), null);
    }
}
