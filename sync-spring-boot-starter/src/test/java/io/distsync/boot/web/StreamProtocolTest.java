package io.distsync.boot.web;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import com.fasterxml.jackson.annotation.JsonValue;
import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.FeedState;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.deployment.NodeState;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Tests what a browser receives, without a web server. Each test is one short situation, which makes this class long. */
class StreamProtocolTest {

    private static final Topic<String> TOPIC = Topic.of("users", String.class).withRetention(Retention.changes(256));

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final Node one = new Node(store);
    private final Node other = new Node(store);
    private final SyncMap<String> map = one.service.map(TOPIC);
    private final SyncMap<String> otherMap = other.service.map(TOPIC);
    private final Tab tab = new Tab();

    @AfterEach
    void close() {
        one.close();
        other.close();
        store.close();
    }

    /** Connects the tab, and leaves the connection open. */
    private Wire connect(SyncStream<?> stream) {
        Wire wire = new Wire(stream, tab);
        wire.drain();
        return wire;
    }

    private static boolean isPublic(String key, String value) {
        return !value.equals("hidden");
    }

    private void fill(int entries) {
        for (int i = 0; i < entries; i++) {
            map.put("key" + i, "x".repeat(100));
        }
    }

    @Test
    void mapSendsItsContentsAndThenOneMessageForEachCommit() {
        Version version = map.put("a", "1").version();
        Wire wire = connect(SyncStream.of(map));
        map.commit(commit -> commit.put("b", "2").delete("a"));
        wire.drain();

        assertThat(tab.messages()).containsExactly("reset a=1", "b=2 -a");
        assertThat(tab.text())
                .contains("data:{\"reset\":true,\"changes\":[\n"
                        + "data:{\"key\":\"a\",\"present\":true,\"version\":\"" + version + "\",\"value\":\"1\"}\n"
                        + "data:]}\nid:" + version + "/");
        assertThat(tab.statuses()).containsExactly("CURRENT");
    }

    @Test
    void unwrittenStateSendsItsInitialValueAndResumesWithItsFirstWrite() {
        Topic<String> topic = Topic.of("motto", String.class).withInitial(() -> "none");
        connect(SyncStream.of(one.service.sync(topic)).map(String::length));
        one.service.send(topic, "a");
        one.service.map(topic).put("entry", "unrelated");
        connect(SyncStream.of(other.service.sync(topic)).map(String::length));
        one.service.delete(topic);
        connect(SyncStream.of(other.service.sync(topic)).map(String::length));

        assertThat(tab.messages()).containsExactly("reset -=4", "=1", "-=4");
    }

    @Test
    void entryHasOneMessageWithAllChangesOfACommit() {
        Wire wire = connect(SyncStream.ofEntry(map, "a"));
        map.commit(commit -> commit.put("a", "1").put("b", "no").put("a", "2").put("a", "3"));
        wire.drain();

        assertThat(tab.messages()).containsExactly("reset -", "=1 =2 =3");
        assertThat(tab.values()).containsExactly(entry("", "3"));
    }

    @Test
    @DisplayName("F46: a browser resumes on another node without a gap, and without a second load")
    void resumesOnAnotherNode() {
        map.put("a", "1");
        connect(SyncStream.of(map));
        map.put("a", "2");
        map.commit(commit -> commit.put("b", "3").delete("a"));
        otherMap.replica();
        connect(SyncStream.of(otherMap));

        assertThat(tab.messages()).containsExactly("reset a=1", "-a b=3");
        assertThat(other.follows).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("F46: a resume sends no earlier value, and nothing of an entry that has come and gone")
    void resumeSendsOnlyPresentValues(boolean isFiltered) {
        UnaryOperator<SyncStream<String>> rule = all -> isFiltered ? all.filter(StreamProtocolTest::isPublic) : all;
        map.put("same", "0");
        map.put("a", "1");
        connect(rule.apply(SyncStream.of(map)));
        map.put("a", "replaced");
        map.put("secret", "deleted");
        map.remove("secret");
        map.put("a", "2");
        connect(rule.apply(SyncStream.of(otherMap)));

        assertThat(tab.messages()).containsExactly("reset a=1 same=0", "a=2");
        assertThat(tab.text()).doesNotContain("replaced", "secret", "deleted");
    }

    @Test
    void entryThatWasUndecodableAndThenRemovedDisappearsAtAResume() {
        map.put("a", "1");
        connect(SyncStream.of(map));
        one.storeUndecodable(TOPIC, "a");
        map.remove("a");
        connect(SyncStream.of(otherMap));

        assertThat(tab.values()).isEmpty();
    }

    @Test
    void currentIdNeedsNeitherTheLogNorAMessage() {
        map.put("a", "1");
        connect(SyncStream.of(map).filter(StreamProtocolTest::isPublic));
        connect(SyncStream.of(otherMap).filter(StreamProtocolTest::isPublic));

        assertThat(tab.messages()).containsExactly("reset a=1");
        assertThat(other.reads).hasValue(0);
    }

    @Test
    void idBeyondTheLogGivesNewContents() {
        map.put("gone", "1");
        connect(SyncStream.of(map));
        map.remove("gone");
        for (int i = 0; i < 300; i++) {
            map.put("a", "" + i);
        }
        connect(SyncStream.of(otherMap));

        assertThat(tab.messages()).containsExactly("reset gone=1", "reset a=299");
    }

    @Test
    void keepAliveMovesTheIdPastOtherKeys() {
        Wire wire = connect(SyncStream.ofPrefix(map, "mine/"));
        for (int i = 0; i < 300; i++) {
            map.put("other", "" + i); // wakes no stream
        }
        wire.protocol.keepAlive();
        wire.drain();
        map.put("mine/a", "1");
        connect(SyncStream.ofPrefix(otherMap, "mine/"));

        assertThat(tab.comments()).isOne();
        assertThat(tab.messages()).containsExactly("reset", "mine/a=1");
    }

    @Test
    void nodeBehindTheIdSendsItsContentsAndThenTheChanges() {
        map.put("a", "1");
        otherMap.replica();
        other.hold();
        map.put("a", "2");
        connect(SyncStream.of(map));
        Wire wire = connect(SyncStream.of(otherMap));
        other.release();
        wire.drain();

        assertThat(tab.messages()).containsExactly("reset a=2", "reset a=1", "a=2");
    }

    @Test
    void nodeBehindTheIdWaitsWhileItsStoreIsDown() {
        map.put("a", "1");
        otherMap.replica();
        other.hold();
        other.report(FeedState.STALE);
        map.put("a", "2");
        connect(SyncStream.of(map));
        Wire wire = connect(SyncStream.of(otherMap));
        map.put("a", "3");
        other.release();
        other.report(FeedState.CURRENT);
        wire.drain();

        assertThat(tab.messages()).containsExactly("reset a=2", "a=3");
        assertThat(tab.statuses()).containsExactly("CURRENT", "STALE", "CURRENT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "17", "absent", "absent/x", "1-1@1/1", "-1-1@1/0", "1-99999999999999999999@1/1"})
    void malformedIdGivesAFreshStart(String id) {
        map.put("a", "1");
        new Wire(SyncStream.of(map), tab, id, JsonMapper.shared()).drain();

        assertThat(tab.messages()).containsExactly("reset a=1");
    }

    @Test
    void idOfAnotherStreamGivesNewContents() {
        map.put("a", "1");
        map.put("b", "2");
        connect(SyncStream.ofPrefix(map, "a"));
        connect(SyncStream.ofPrefix(map, "b"));
        connect(SyncStream.ofEntry(map, "b"));
        connect(SyncStream.of(map).filter((key, value) -> key.equals("a")));
        connect(SyncStream.of(map).filter((key, value) -> key.equals("b")));

        assertThat(tab.messages()).containsExactly("reset a=1", "reset b=2", "reset =2", "reset a=1", "reset b=2");
    }

    @Test
    void idOfALostChangeGivesNewContents() {
        map.put("a", "1");
        connect(SyncStream.of(map));
        EventId real = Objects.requireNonNull(EventId.parse(tab.id()));
        Version lost = new Version(real.position().epoch(), 1, real.position().link() + 1);
        String id = new EventId(lost, real.fingerprint()).toString();
        new Wire(SyncStream.of(map), tab, id, JsonMapper.shared()).drain();
        map.put("b", "2");
        new Wire(SyncStream.of(map), tab, id, JsonMapper.shared()).drain();

        assertThat(tab.messages()).containsExactly("reset a=1", "reset a=1", "reset a=1 b=2");
    }

    @Test
    void lostHistoryDiscardsUnfinishedContents() {
        fill(1_000);
        Wire wire = new Wire(SyncStream.of(map), tab);
        wire.move();
        try (LocalSyncBackend replacement = LocalSyncBackend.create();
                Node writer = new Node(replacement)) {
            writer.service.map(TOPIC).put("new", "1");
            one.failOver(replacement);
            wire.drain();
        }

        assertThat(tab.text()).contains("event:discarded");
        assertThat(tab.messages()).containsExactly("reset new=1");
    }

    @Test
    @DisplayName("F47: an entry that leaves the filter is a removal, and other rejected keys are never sent")
    void filterSendsNoRejectedKey() {
        map.put("a", "1");
        map.put("secret1", "hidden");
        Wire wire = connect(SyncStream.of(map).filter(StreamProtocolTest::isPublic));
        map.put("secret2", "hidden");
        map.remove("secret1");
        map.put("a", "hidden");
        map.remove("a");
        wire.drain();
        map.remove("secret2");
        map.put("b", "2");
        connect(SyncStream.of(otherMap).filter(StreamProtocolTest::isPublic));

        assertThat(tab.messages()).containsExactly("reset a=1", "-a", "b=2");
        assertThat(tab.text()).doesNotContain("secret", "hidden");
    }

    @Test
    void entryThatLeavesTheFilterDuringADisconnectionDisappears() {
        map.put("a", "1");
        map.put("b", "2");
        map.put("secret", "hidden");
        connect(SyncStream.of(map).filter(StreamProtocolTest::isPublic));
        map.put("a", "hidden");
        map.remove("secret");
        connect(SyncStream.of(otherMap).filter(StreamProtocolTest::isPublic));

        assertThat(tab.messages()).containsExactly("reset a=1 b=2", "reset b=2");
        assertThat(tab.text()).doesNotContain("secret");
    }

    @Test
    void rejectedStateLooksAbsent() {
        map.put("a", "hidden");
        Wire wire = connect(SyncStream.ofEntry(map, "a").filter(StreamProtocolTest::isPublic));
        assertThat(tab.text()).contains("\"present\":false,\"version\":\"absent\",\"value\":null");
        map.put("a", "1");
        map.put("a", "hidden");
        map.remove("a");
        wire.drain();

        assertThat(tab.messages()).containsExactly("reset -", "=1", "-");
    }

    /** The initial value has no customer. */
    public static class Purchase {
        public @Nullable String customer;

        String buyer() {
            return Objects.requireNonNull(customer);
        }
    }

    record Receipt(Purchase purchase) {
        @JsonValue
        String text() {
            return purchase.buyer();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"filter", "function", "null", "mapper"})
    @SuppressWarnings("NullAway") // one function returns null for the initial value
    void removalArrivesAlthoughTheInitialValueCannotBeConverted(String failing) {
        SyncMap<Purchase> purchases =
                one.service.map(Topic.of("purchases", Purchase.class).withInitial(Purchase::new));
        SyncStream<Purchase> entry = SyncStream.ofEntry(purchases, "a");
        SyncStream<?> stream = switch (failing) {
            case "filter" ->
                entry.filter((key, value) -> value.buyer().equals("ada")).map(value -> "ada");
            case "function" -> entry.map(Purchase::buyer);
            case "null" -> entry.map(value -> value.customer);
            default -> entry.map(Receipt::new);
        };
        Purchase purchase = new Purchase();
        purchase.customer = "ada";
        purchases.put("a", purchase);
        Wire wire = connect(stream);
        purchases.remove("a");
        wire.drain();
        new Wire(stream, tab, null, JsonMapper.shared()).drain();

        assertThat(tab.messages()).containsExactly("reset =ada", "-", "reset -");
        assertThat(tab.statuses()).containsOnly("CURRENT");
    }

    @Test
    void lineBreaksStayData() {
        String text = "a\n\nid:1\r\nevent:status\rdata:\"\\\0\u2028\u00e9\ud83d\ude00";
        map.put(text, text);
        JsonMapper indenting =
                JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();
        new Wire(SyncStream.of(map).map(Wrapped::new), tab, null, indenting).drain();

        assertThat(tab.values())
                .containsExactly(entry(text, JsonMapper.shared().writeValueAsString(new Wrapped(text))));
        assertThat(tab.statuses()).containsExactly("CURRENT");
    }

    record Wrapped(String text) {}

    @Test
    void keysWithUnpairedSurrogatesStayDistinct() {
        map.put("\ud800", "1");
        map.put("\ud801", "2");
        connect(SyncStream.of(map));

        assertThat(tab.values()).containsExactly(entry("\ud800", "1"), entry("\ud801", "2"));
    }

    @Test
    void largeContentsLeaveInPiecesAndArriveAsOneMessage() {
        fill(2_000);
        List<String> converted = new ArrayList<>();
        Wire wire = new Wire(SyncStream.of(map).map(converted::add), tab);
        wire.move();
        assertThat(converted).hasSizeBetween(1, 300);
        assertThat(tab.id()).isEmpty();
        wire.protocol.keepAlive();

        assertThat(wire.drain()).isLessThan(17_000);
        assertThat(tab.messages()).hasSize(1);
        assertThat(tab.values()).hasSize(2_000);
    }

    @Test
    @DisplayName("F48: a thousand browsers, also stalled ones, cause the store traffic of one")
    void browsersShareOneSubscription() {
        map.put("a", "first");
        Wire stalled = connect(SyncStream.of(otherMap));
        List<Tab> tabs = new ArrayList<>();
        List<Wire> wires = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            tabs.add(new Tab());
            wires.add(new Wire(SyncStream.of(otherMap).filter(StreamProtocolTest::isPublic), tabs.get(i)));
            wires.get(i).drain();
        }
        for (int i = 0; i < 300; i++) {
            map.put("a", "" + i);
        }
        wires.forEach(Wire::drain);
        stalled.drain();

        assertThat(tab.messages()).containsExactly("reset a=first", "reset a=299");
        assertThat(tabs).allMatch(each -> "299".equals(each.values().get("a")));
        assertThat(other.follows).hasValue(1);
        assertThat(other.reads).hasValue(0);

        wires.forEach(Wire::close);
        stalled.close();
        assertThat(other.subscriptions()).isZero();
    }

    @Test
    void nothingIsSentAsContentsUntilTheViewHasLoaded() {
        map.put("a", "1");
        other.hold();
        Wire wire = connect(SyncStream.of(otherMap));
        assertThat(tab.messages()).isEmpty();
        other.release();
        wire.drain();

        assertThat(tab.messages()).containsExactly("reset a=1");
        assertThat(tab.statuses()).containsExactly("RESYNCING", "CURRENT");
    }

    @Test
    void undecodableEntryMakesThePageStaleAndPreventsAResume() {
        map.put("a", "1");
        Wire wire = connect(SyncStream.of(map));
        one.storeUndecodable(TOPIC, "a");
        map.put("b", "2");
        wire.drain();
        assertThat(tab.id()).isEmpty();
        wire = connect(SyncStream.of(otherMap));
        assertThat(tab.id()).isEmpty();
        map.put("a", "3");
        wire.drain();

        assertThat(tab.messages()).containsExactly("reset a=1", "b=2", "reset b=2", "a=3");
        assertThat(tab.statuses()).containsExactly("CURRENT", "STALE", "STALE", "CURRENT");
    }

    @Test
    void undecodableStateIsNotSentAsAbsent() {
        one.storeUndecodable(TOPIC, "a");
        Wire wire = connect(SyncStream.ofEntry(map, "a"));
        map.put("a", "1");
        wire.drain();

        assertThat(tab.messages()).containsExactly("reset =1");
        assertThat(tab.statuses()).containsExactly("STALE", "CURRENT");
    }

    @Test
    void refusedMapFailsTheStream() {
        NodeState.of(store).memoryBudget().setViewLimit(20_000);
        Wire wire = connect(SyncStream.of(otherMap));
        fill(250);
        wire.drain();

        assertThat(tab.statuses()).last().isEqualTo("FAILED");
        assertThat(wire.failures).singleElement().isInstanceOf(RejectedException.class);
        assertThat(tab.messages()).containsOnlyOnce("reset");
    }

    @Test
    @SuppressWarnings("NullAway") // the function breaks its contract
    void failingFunctionSendsNoPartOfTheCommitAndClearsTheId() {
        map.put("a", "1");
        SyncStream<String> stream = SyncStream.of(map).map(value -> value.equals("bad") ? null : value);
        Wire wire = connect(stream);
        map.commit(commit -> commit.put("a", "2").put("b", "bad"));
        map.remove("b");
        wire.drain();
        connect(stream);

        assertThat(wire.failures).singleElement().asString().contains("use filter");
        assertThat(tab.messages()).containsExactly("reset a=1", "reset a=2");
        assertThat(tab.statuses()).containsExactly("CURRENT", "FAILED", "CURRENT");
    }

    @Test
    @SuppressWarnings("unchecked") // mocks have raw types
    void handleMayBeAProxyButMustBeAnOpenOneOfAService() {
        DistributedSync<String> handle = map.sync("a");
        connect(SyncStream.of((DistributedSync<String>) mock(DistributedSync.class, delegatesTo(handle))));
        assertThat(tab.messages()).containsExactly("reset -");

        DistributedSync<String> foreign = mock(DistributedSync.class);
        when(foreign.topic()).thenReturn(TOPIC);
        assertThatIllegalArgumentException().isThrownBy(() -> connect(SyncStream.of(foreign)));
        handle.close();
        assertThatThrownBy(() -> connect(SyncStream.of(handle))).isInstanceOf(ServiceClosedException.class);
    }

    @Test
    void misuseIsRejected() {
        SyncMap<String> keysOnly =
                one.service.map(Topic.of("keys", String.class).withKeysOnlyLog());

        assertThatIllegalArgumentException().isThrownBy(() -> SyncStream.of(keysOnly));
        assertThatIllegalArgumentException().isThrownBy(() -> SyncStream.ofEntry(map, "k".repeat(1_025)));
        assertThatThrownBy(() -> JsonMapper.shared().writeValueAsString(List.of(SyncStream.of(map))))
                .hasMessageContaining("A SyncStream is not JSON");
    }
}
