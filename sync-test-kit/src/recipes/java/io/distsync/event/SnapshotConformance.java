package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static io.distsync.event.States.storeUnchecked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.distsync.error.RejectedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.Accounts.Event;
import io.distsync.event.States.Balance;
import io.distsync.event.States.Release;
import io.distsync.event.internal.format.Origin;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for snapshots and events whose classes lose data or change between releases. */
abstract class SnapshotConformance extends EventTestBase {

    record Paid(long cents, String currency) {}

    record PaidRenamed(long amount, String currency) {}

    record PaidAliased(@JsonAlias("cents") long amount, String currency) {}

    @JsonIgnoreProperties("currency")
    record PaidRetired(long cents, long fee) {}

    record PaidExtended(long cents, String currency, long fee) {}

    record PaidReduced(long cents) {}

    record Untyped(long cents, Object note) {}

    private final AtomicInteger evolved = new AtomicInteger();

    private <S> Aggregates<S, Long, Event> counting(Node node, Release<S> release) {
        return node.store.aggregates(
                release.decider(evolved::incrementAndGet).withGenericSnapshots(release.type(), States.SCHEMA, 5));
    }

    private static void depositTwelveTimes(Aggregates<?, Long, Event> accounts) {
        IntStream.range(0, 12).forEach(i -> accounts.handle("a", 100L));
    }

    private int replayedBy(Aggregates<?, Long, Event> accounts) {
        evolved.set(0);
        accounts.load("a");
        return evolved.get();
    }

    private Aggregates<Long, Long, Event> withFee(Node node, LongSupplier fee) {
        return node.store.aggregates(Decider.<Long, Long, Event>of(0L, Accounts::decide, (balance, event) -> {
                    evolved.incrementAndGet();
                    return balance + event.amount() - fee.getAsLong();
                })
                .withAggregateType("account", stream -> true)
                .withSnapshots(Long.class, "v1", 1));
    }

    @Test
    @DisplayName(
            "V4: a changed evolve with the old schema name replays the events, and is reported until the snapshots are replaced")
    void changedEvolve() {
        var before = withFee(new Node(), () -> 0);
        before.handle("a", 100L);
        before.handle("b", 100L);

        Node changed = new Node();
        var after = withFee(changed, () -> 1);
        assertThat(after.handle("a", 100L).state()).isEqualTo(198);
        assertThat(after.load("b").state()).isEqualTo(99);
        assertThat(disagreementsOf(changed)).singleElement().asString().contains("stream 'a'", "schema name 'v1'");

        var restarted = withFee(new Node(), () -> 1);
        assertThat(restarted.load("a").state()).isEqualTo(198);
        assertThat(replayedBy(restarted)).isEqualTo(2);

        restarted.saveSnapshot("a");
        var repaired = withFee(new Node(), () -> 1);
        assertThat(repaired.load("a").state()).isEqualTo(198);
        assertThat(replayedBy(repaired)).isZero();
    }

    @Test
    @DisplayName("V4: after a changed evolve, a trimmed stream still loads from its snapshot")
    void changedEvolveAfterTrim() {
        Node node = new Node();
        var before = withFee(node, () -> 0);
        node.store.trim(before.handle("trimmed", 100L).aggregate().position());
        before.handle("a", 100L);

        var after = withFee(new Node(), () -> 1);

        assertThat(Stream.of("trimmed", "a", "trimmed")
                        .map(stream -> after.load(stream).state()))
                .containsExactly(100L, 99L, 100L);
    }

    @Test
    @DisplayName("V4: a restart replays only a sample of the streams, and reports nothing")
    void unchangedEvolve() {
        var before = withFee(new Node(), () -> 0);
        int streams = SnapshotCheck.FIRST_STREAMS + 2;
        IntStream.range(0, streams).forEach(i -> before.handle("s" + i, 100L));
        Node restarted = new Node();
        evolved.set(0);

        IntStream.range(0, 2 * streams).forEach(i -> withFee(restarted, () -> 0).load("s" + i / 2));

        assertThat(evolved).hasValue(SnapshotCheck.FIRST_STREAMS);
        assertThat(disagreementsOf(restarted)).isEmpty();
    }

    @Test
    @DisplayName("V4: an evolve whose results vary keeps its snapshots")
    void varyingEvolve() {
        long stored = withFee(new Node(), evolved::get).handle("a", 100L).state();
        Node restarted = new Node();

        assertThat(withFee(restarted, evolved::get).load("a").state()).isEqualTo(stored);
        assertThat(disagreementsOf(restarted)).isEmpty();
    }

    @Test
    @DisplayName("V4: a snapshot that does not decode to its state is never stored")
    void lossyState() {
        Node node = new Node();
        var hidden = counting(node, States.HIDDEN);
        depositTwelveTimes(hidden);

        assertThat(hidden.load("a").state().cents()).isEqualTo(1_200);
        assertThatThrownBy(() -> hidden.saveSnapshot("a"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("stream 'a'", "cents");

        var raw = counting(node, States.RAW_HISTOGRAM);
        depositTwelveTimes(raw);

        assertThat(raw.load("a").state()).isEqualTo(Map.of(100L, 24L));
        assertThat(Origin.read(node.topic().map(), "a").holdsState()).isFalse();
    }

    @Test
    @DisplayName("V4: a state of a generic type is loaded from its snapshot")
    void genericState() {
        var histogram = counting(new Node(), States.HISTOGRAM);
        depositTwelveTimes(histogram);

        assertThat(histogram.load("a").state()).isEqualTo(Map.of(100L, 12L));
        assertThat(replayedBy(histogram)).isEqualTo(2);
    }

    @Test
    @DisplayName("V4: a changed state class causes a replay, until a command stores a new snapshot")
    void changedState() {
        Node node = new Node();
        depositTwelveTimes(counting(node, States.BALANCE));
        var counted = counting(node, States.COUNTED);

        assertThat(counted.load("a").state().bookings()).isEqualTo(12);
        assertThat(counting(node, States.EUROS).load("a").state().cents()).isEqualTo(150);
        assertThat(counted.handle("a", 1L).state().bookings()).isEqualTo(13);
        assertThat(replayedBy(counted)).isZero();
    }

    @Test
    @DisplayName(
            "V4: an unchecked snapshot of an earlier release replaces its events only if its type cannot lose data")
    void uncheckedSnapshots() {
        Node node = new Node();
        AppendResult last = node.store.append("a", Expected.any(), booked(100, 100));
        Release<Untyped> untyped = new Release<>(
                Untyped.class, new Untyped(0, 1L), (state, amount) -> new Untyped(state.cents() + amount, 1L));

        storeUnchecked(node.topic(), "a", last, "{\"cents\":200,\"currency\":\"EUR\"}");
        counting(node, States.BALANCE).load("a"); // The first load compares the snapshot with its events.
        assertThat(replayedBy(counting(node, States.BALANCE))).isZero();
        assertThat(counting(node, States.COUNTED).load("a").state().bookings()).isEqualTo(2);
        assertThat(replayedBy(counting(node, States.ALIASED))).isEqualTo(2);

        storeUnchecked(node.topic(), "a", last, "{\"currency\":\"EUR\"}");
        assertThat(counting(node, States.HIDDEN).load("a").state().cents()).isEqualTo(200);

        storeUnchecked(node.topic(), "a", last, "{\"cents\":200,\"note\":1}");
        assertThat(counting(node, untyped).load("a").state().note()).isEqualTo(1L);

        storeUnchecked(node.topic(), "a", last, "{\"100\":1}");
        assertThat(counting(node, States.HISTOGRAM).load("a").state()).isEqualTo(Map.of(100L, 2L));
    }

    @Test
    @DisplayName(
            "V4: after a trim, a changed state class uses the snapshot if it decodes without loss, and otherwise fails")
    void onlyCopy() {
        Node node = new Node();
        var accounts = counting(node, States.BALANCE);
        depositTwelveTimes(accounts);
        node.store.trim(accounts.saveSnapshot("a").position());

        for (Release<?> lossy : List.of(States.COUNTED, States.RENAMED, States.BARE)) {
            assertThatThrownBy(() -> counting(node, lossy).handle("a", 1L))
                    .isInstanceOf(UndecodableStateException.class)
                    .hasMessageContainingAll("stream 'a'", "only copy", "@JsonAlias", "@JsonIgnoreProperties");
        }
        assertThat(counting(node, States.ALIASED).load("a").state().total()).isEqualTo(1_200);
        assertThat(counting(node, States.RETIRED).load("a").state().cents()).isEqualTo(1_200);
        assertThat(counting(node, States.FROZEN).load("a").state().cents()).isEqualTo(1_200);
        assertThat(accounts.load("a").state()).isEqualTo(new Balance(1_200, "EUR"));
    }

    @Test
    @DisplayName("V4: after a trim, a snapshot fails if it has lost a field or would lose a fraction")
    void lossyOnlyCopy() {
        Node node = new Node();
        storeUnchecked(node.topic(), "a", node.store.append("a", Expected.any(), booked(5)), "{\"currency\":\"EUR\"}");
        States.EUROS.on(node.store, 1).handle("b", 12L);
        node.store.trimAcceptingLoss(node.store.position());

        assertThatThrownBy(() -> counting(node, States.HIDDEN).load("a")).isInstanceOf(UndecodableStateException.class);
        assertThatThrownBy(() -> counting(node, States.BALANCE).load("b"))
                .isInstanceOf(UndecodableStateException.class);
    }

    @Test
    @DisplayName(
            "V3: an event with an unknown and a missing property is undecodable, unless its class declares the change")
    void changedEvent() {
        Node node = new Node();
        open(node, Paid.class).append("a", Expected.any(), List.of(new Paid(500, "EUR")));

        assertThatThrownBy(() -> read(node, PaidRenamed.class))
                .isInstanceOf(UndecodableStateException.class)
                .hasMessageContainingAll("event 1 of stream 'a'", "cents", "amount", "@JsonIgnoreProperties");
        assertThat(read(node, PaidAliased.class)).isEqualTo(new PaidAliased(500, "EUR"));
        assertThat(read(node, PaidRetired.class)).isEqualTo(new PaidRetired(500, 0));
        assertThat(read(node, PaidExtended.class)).isEqualTo(new PaidExtended(500, "EUR", 0));
        assertThat(read(node, PaidReduced.class)).isEqualTo(new PaidReduced(500));
    }

    private static <E> EventStore<E> open(Node node, Class<E> type) {
        return node.open(EventTypes.of(type).with("paid", type), builder -> builder);
    }

    private static <E> E read(Node node, Class<E> type) {
        return open(node, type).read("a", 0, 1).get(0).data();
    }

    @Test
    @DisplayName("V7: a snapshot that cannot be stored prevents the trim on every node")
    void trimAfterRefusedSnapshot() {
        Node node = new Node();
        Version end = node.book("a", 1);
        var hidden = counting(node, States.HIDDEN);

        assertThatThrownBy(() -> hidden.saveSnapshot("a")).isInstanceOf(RejectedException.class);

        assertThatThrownBy(() -> new Node().store.trim(end)).isInstanceOf(RejectedException.class);
        assertThat(hidden.saveSnapshot("unknown").version()).isZero();
        assertThat(node.all()).hasSize(1);
    }

    @Test
    @DisplayName("V7: a trim that would strand an aggregate removes nothing, unless the caller accepts the loss")
    void strandedAggregate() {
        Node node = new Node();
        Node operator = new Node();
        var accounts = node.store.aggregates(Accounts.BALANCE);
        Version plain = Accounts.fill(node.store, "plain", 100);
        Version opened = node.book("opened by an append", 1);
        accounts.handle("opened by an append", 2L);
        Version end = accounts.handle("a", 4L).aggregate().position();

        for (Version through : List.of(opened, end)) {
            assertThatThrownBy(() -> operator.store.trim(through))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContainingAll("'opened by an append'", "saveSnapshot", "trimAcceptingLoss");
        }
        assertThat(node.store.trim(plain)).isEqualTo(100);
        assertThat(operator.store.trimAcceptingLoss(end)).isEqualTo(3);
        assertThatThrownBy(() -> accounts.load("a")).isInstanceOf(EventsGoneException.class);
        assertThat(node.store.trim(node.book("a", 8))).as("already stranded").isEqualTo(1);
    }

    @Test
    @DisplayName("V7: a trim needs a snapshot that covers the trimmed events and that a decider of the node trusts")
    void unusableSnapshot() {
        Node before = new Node();
        var accounts = counting(before, States.BALANCE);
        depositTwelveTimes(accounts);
        List<RecordedEvent<Event>> all = before.all();
        Node after = new Node();
        var counted = counting(after, States.COUNTED);

        assertThatThrownBy(() -> before.store.trim(all.get(10).position())).isInstanceOf(RejectedException.class);
        assertThatThrownBy(() -> after.store.trim(all.get(0).position())).isInstanceOf(RejectedException.class);
        counted.saveSnapshot("a");
        assertThat(after.store.trim(all.get(10).position())).isEqualTo(11);

        Version uncovered = counted.handle("a", 1L).aggregate().position();
        assertThatThrownBy(() -> after.store.trim(uncovered)).isInstanceOf(RejectedException.class);
        assertThat(counted.load("a").state().bookings()).isEqualTo(13);

        counted.saveSnapshot("a");
        Node operator = new Node();
        assertThat(operator.store.trim(uncovered)).isEqualTo(2);
        AppendResult unchecked = after.store.append("b", Expected.any(), booked(1));
        storeUnchecked(after.topic(), "b", unchecked, "{}");
        assertThatThrownBy(() -> operator.store.trim(unchecked.position())).isInstanceOf(RejectedException.class);
    }

    @Test
    @DisplayName("V7: a trim is refused if a concurrent erasure removes the snapshot")
    void trimDuringErasure() {
        Node node = new Node();
        var accounts = counting(node, States.BALANCE);
        Version first = node.book("a", 1);
        node.book("a", 2, 4);
        accounts.saveSnapshot("a");
        Pause committing = new Pause();
        Node operator = new Node(committing);
        var trim = inBackground(() -> operator.store.trim(first));
        committing.awaitReached();

        node.store.erase("a", 2);
        committing.release();

        assertThatThrownBy(trim::join).hasCauseInstanceOf(RejectedException.class);
        assertThat(accounts.load("a").state().cents()).isEqualTo(5);
    }
}
