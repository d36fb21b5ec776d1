package io.distsync.event;

import static io.distsync.event.Accounts.amounts;
import static io.distsync.event.Accounts.booked;
import static io.distsync.event.Accounts.withIds;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.MapEntry;
import io.distsync.error.RejectedException;
import io.distsync.event.Accounts.Booked;
import io.distsync.event.Accounts.Event;
import io.distsync.event.Accounts.Noted;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Totals;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for listing, deleting and redacting. */
abstract class RemovalConformance extends ProjectionTestBase {

    private static final Decider<String, String, Event> NOTES = Decider.<String, String, Event>of(
                    "", (all, text) -> List.of(new Noted(0, text)), (all, event) -> all + textOf(event))
            .withSnapshots(String.class, "1", 1);

    private static String textOf(Event event) {
        return event instanceof Noted noted ? noted.text() : "";
    }

    private static List<String> keysContaining(Node node, String text) {
        return node.topic().map().readAllAsync("").join().entries().stream()
                .filter(entry -> (entry.key() + new String(entry.value(), StandardCharsets.ISO_8859_1)).contains(text))
                .map(MapEntry::key)
                .toList();
    }

    private static long size(Node node) {
        return Totals.of(node.topic().map().read(Totals.SELECTION).entries()).bytes();
    }

    @Test
    @DisplayName("V3: streams are listed in pages, each once, including trimmed streams and excluding deleted streams")
    void listing() {
        Node node = new Node();
        assertThat(node.store.streams(null, 10)).isEmpty();
        List<String> names = new ArrayList<>(List.of("a/a1", "a", "~", "1:a", "Zoë/漢字", "x".repeat(400)));
        IntStream.range(0, 20).forEach(i -> names.add("order-" + i));
        names.forEach(name -> node.book(name, 1));
        node.store.trim(node.all().get(3).position());
        IntStream.range(0, 20).forEach(i -> node.book("a", 1));
        for (String deleted : List.of("~", "order-7", "order-8")) {
            node.store.deleteStream(deleted, Expected.any());
        }
        node.book("order-8", 1);
        names.removeAll(List.of("~", "order-7"));

        List<String> all = node.store.streams(null, 1_000);
        assertThat(all).containsExactlyInAnyOrderElementsOf(names);
        for (int i = 0; i < all.size(); i++) {
            assertThat(node.store.streams(all.get(i), 3)).isEqualTo(all.subList(i + 1, Math.min(i + 4, all.size())));
        }
        assertThatThrownBy(() -> node.store.streams(null, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @DisplayName("V7: a deletion removes the data of a stream from all entries, and its aggregate starts again")
    void deletion() {
        Node node = new Node();
        var notes = node.store.aggregates(NOTES);
        Version other = node.book("other", 7);
        for (int i = 0; i < 3; i++) {
            node.store.append("a", Expected.any(), Collections.nCopies(50, new Noted(1, "secret".repeat(500))));
        }
        Version last = notes.handle("a", "secret").aggregate().position();
        CompletableFuture<RecordedEvent<Event>> next = new CompletableFuture<>();
        node.store.subscribe(last, next::complete, next::completeExceptionally);
        long before = size(node);

        assertThatThrownBy(() -> node.store.deleteStream("a", Expected.version(150)))
                .isInstanceOf(WrongVersionException.class);
        assertThat(node.store.deleteStream("a", Expected.version(151))).isTrue();
        assertThat(node.store.deleteStream("a", Expected.version(151))).isFalse();
        assertThat(node.store.deleteStream("unknown", Expected.any())).isFalse();

        assertThat(keysContaining(node, "secret")).isEmpty();
        assertThat(size(node)).isLessThan(before / 10);
        assertThat(node.store.read("a", 0, 10)).isEmpty();
        assertThat(node.store.readAll(other, 10)).isEmpty();
        assertThat(node.store.redact("a", 1, new Booked(1), Map.of())).isFalse();
        assertThat(notes.handle("a", "new").aggregate())
                .extracting(Aggregate::state, Aggregate::version)
                .containsExactly("new", 152L);
        assertThat(next).succeedsWithin(BOUND).extracting(RecordedEvent::number).isEqualTo(152L);
    }

    @Test
    @DisplayName("V7: a deleted stream needs no snapshot, and a trim removes its name")
    void deletionAndTrim() {
        Node node = new Node();
        Node stale = new Node();
        var accounts = stale.store.aggregates(Accounts.BALANCE);
        node.store.trimAcceptingLoss(accounts.handle("stranded", 1L).aggregate().position());
        accounts.handle("closed", 2L);

        node.store.deleteStream("stranded", Expected.any());
        node.store.deleteStream("closed", Expected.any());
        assertThat(accounts.load("stranded").state()).isZero();
        node.store.trim(node.book("later", 1));

        assertThat(keysContaining(node, "stranded")).isEmpty();
        assertThat(keysContaining(node, "closed")).isEmpty();
        assertThat(accounts.handle("closed", 4L).aggregate())
                .extracting(Aggregate::state, Aggregate::version)
                .containsExactly(4L, 1L);
    }

    @Test
    @DisplayName("V2: a repeated append or command does not revive a deleted stream within the idempotency window")
    @Needs(STORE_TIME)
    void repetitionAfterDeletion() {
        Node node = new Node();
        EventStore<Event> store = node.open(Accounts.TYPES, builder -> builder.idempotencyWindow(LEASE));
        var accounts = store.aggregates(Accounts.BALANCE);
        AppendResult appended = store.appendOnce("a", Expected.any(), withIds("1"));
        accounts.handle("b", "deposit", 5L);
        node.store.deleteStream("a", Expected.any());
        node.store.deleteStream("b", Expected.any());

        assertThat(node.store.appendOnce("a", Expected.any(), withIds("1"))).isEqualTo(appended);
        Version end = node.book("later", 1);
        node.store.trim(end);
        assertThat(accounts.handle("b", "deposit", 5L).repeated()).isTrue();
        assertThat(node.store.streams(null, 10)).containsExactly("later");

        nodes.advance(LEASE.plusSeconds(1));
        eventually().until(() -> node.store.trim(end) == 0 && node.store.version("a") + node.store.version("b") == 0);
    }

    @Test
    @DisplayName("V7: a command that was decided before a deletion is decided again, also in a shared entry")
    void commandDuringDeletion() {
        CommitGate gate = new CommitGate();
        Node owner = new Node(gate);
        List<String> streams = List.of("a", "b", "c", "d");
        IntStream.range(0, 5).forEach(i -> gate.append(owner.store, streams, stream -> booked(1)));
        owner.book("own", 5);
        Node node = new Node();

        for (String stream : List.of("a", "own")) {
            Pause deciding = new Pause();
            Decider<Long, Long, Event> pausing = Decider.of(
                    0L,
                    (balance, amount) -> {
                        deciding.pass();
                        return Accounts.decide(balance, amount);
                    },
                    (balance, event) -> balance + event.amount());
            var withdrawal = inBackground(() -> node.store.aggregates(pausing).handle(stream, -5L));
            deciding.awaitReached();
            node.store.deleteStream(stream, Expected.any());
            deciding.release();

            assertThatThrownBy(withdrawal::join).hasRootCauseMessage("insufficient funds");
        }
        assertThat(gate.append(owner.store, streams, stream -> booked(2)))
                .extracting(AppendResult::version)
                .containsOnly(6L);
        assertThat(amounts(node.store.read("a", 0, 10))).containsExactly(2L);
        assertThat(node.store.read("b", 0, 10)).hasSize(6);
    }

    @Test
    @DisplayName("V7: a deletion is refused until the projections have received the last event of the stream")
    void deletionBeforeProjection() {
        Node node = new Node();
        Running running = start(node, Kind.MAP, FailurePolicy.STOP);
        running.sumAt(node.book("a", 1));
        running.projection().stop();
        running.when(State.STOPPED);
        node.book("poisoned", POISON);
        Version closed = node.book("a", -1);

        assertThatThrownBy(() -> new Node().store.deleteStream("a", Expected.any()))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("projection 'sum'", "whenProcessed");

        repaired = true;
        running.projection().resume();
        running.sumAt(closed);
        assertThat(node.store.deleteStream("a", Expected.any())).isTrue();
        assertThat(running.sumAt(node.book("b", 2))).isEqualTo(POISON + 2);
    }

    @Test
    @DisplayName("V7: a redaction removes the old text from all entries, and the event keeps its id, position and time")
    void redaction() {
        Node node = new Node();
        var notes = node.store.aggregates(NOTES);
        List<NewEvent<Noted>> opening =
                List.of(NewEvent.of("1", new Noted(1, "secret")).with(RecordedEvent.USER, "secret user"));
        AppendResult appended = node.store.appendOnce("a", Expected.any(), opening);
        notes.handle("a", "!");
        RecordedEvent<Event> before = node.all().get(0);

        assertThat(node.store.redact("a", 1, new Noted(1, "***"), Map.of("ticket", "7")))
                .isTrue();

        assertThat(keysContaining(node, "secret")).isEmpty();
        assertThat(node.all().get(0))
                .isEqualTo(new RecordedEvent<>(
                        "a",
                        1,
                        before.position(),
                        "1",
                        "noted",
                        before.time(),
                        new Noted(1, "***"),
                        Map.of("ticket", "7")));
        assertThat(notes.load("a").state()).isEqualTo("***!");
        assertThat(node.store.appendOnce("a", Expected.any(), opening)).isEqualTo(appended);
        assertThat(node.store.redact("a", 3, new Booked(1), Map.of())).isFalse();
        assertThatThrownBy(() -> node.store.redact("a", 1, new Noted(1, "x".repeat(2_000_000)), Map.of()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @DisplayName("V7: a rebuild that fails without an erased opening event succeeds with a redacted one")
    void rebuildAfterRedaction() {
        Node node = new Node();
        MapReadModel<Event, String> addresses = MapReadModel.of(
                node.service(),
                nodes.unique("addresses"),
                String.class,
                event -> Set.of(event.stream()),
                (key, row, event) ->
                        event.data() instanceof Noted opened ? opened.text() : Objects.requireNonNull(row));
        Projection projection = node.store
                .projection("addresses", addresses, FailurePolicy.STOP, Duration.ZERO)
                .start(node.elections);
        node.store.append("a", Expected.any(), List.of(new Noted(0, "1 Main Street")));
        assertThat(projection.whenProcessed(node.book("a", 5))).succeedsWithin(BOUND);
        node.store.erase("a", 1);
        projection.rebuild();
        eventually().until(() -> projection.status().state() == State.FAILED);

        assertThat(node.store.redact("a", 1, new Noted(0, "redacted"), Map.of()))
                .isTrue();
        projection.rebuild();

        eventually().untilAsserted(() -> assertThat(addresses.get("a")).contains("redacted"));
    }

    @Test
    @DisplayName("V7: a redaction is refused if the snapshot is the only copy of the state")
    void redactionAfterTrim() {
        Node node = new Node();
        var notes = node.store.aggregates(NOTES);
        Version first = notes.handle("a", "first ").aggregate().position();
        notes.handle("a", "second");
        node.store.trim(first);

        assertThat(node.store.redact("a", 1, new Booked(0), Map.of())).isFalse();
        assertThatThrownBy(() -> node.store.redact("a", 2, new Booked(0), Map.of()))
                .isInstanceOf(RejectedException.class);
        assertThat(notes.load("a").state()).isEqualTo("first second");
    }

    @Test
    @DisplayName("V8: the size counts the remains of trimmed streams until they are deleted")
    void sizeAfterTrim() {
        Node node = new Node();
        EventStore<Event> limited = node.open(Accounts.TYPES, builder -> builder.maxBytes(10_000));
        List<String> streams = IntStream.range(0, 20).mapToObj(i -> "s" + i).toList();
        streams.forEach(stream -> node.book(stream, 1));
        node.store.trim(node.book("last", 1));

        eventually().until(() -> limited.bytes() > 2L * streams.size() * IndexItem.ENTRY_OVERHEAD);
        assertThatThrownBy(() -> limited.append("last", Expected.any(), booked(1)))
                .isInstanceOf(RejectedException.class);

        streams.forEach(stream -> node.store.deleteStream(stream, Expected.any()));
        eventually().until(() -> limited.bytes() < 4 * IndexItem.ENTRY_OVERHEAD);
        assertThat(limited.append("last", Expected.any(), booked(1)).version()).isEqualTo(2);
    }
}
