package io.distsync.event;

import static io.distsync.event.Accounts.fill;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.event.Accounts.Event;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.internal.service.RawTopic;
import io.distsync.lease.FencingToken;
import io.distsync.version.Version;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for projections. */
abstract class ProjectionConformance extends ProjectionTestBase {

    @ParameterizedTest
    @EnumSource
    @DisplayName("V6: a projection stops before a failing event, and continues after a skip or a repair")
    void stopsAtFailure(Kind kind) {
        Node node = new Node();
        Version end = node.book("a", 1, 2, POISON, 4, POISON, 8);
        Running running = start(node, kind, FailurePolicy.STOP);

        assertThat(running.when(State.FAILED).problem()).contains("event 3 of stream 'a'", "ArithmeticException");
        assertThat(running.sum()).isEqualTo(3);
        running.projection().skip();
        running.when(status -> String.valueOf(status.problem()).contains("event 5"));
        assertThat(running.sum()).isEqualTo(7);
        repaired = true;
        running.projection().resume();

        assertThat(running.sumAt(end)).isEqualTo(POISON + 15);
        assertThat(running.when(State.RUNNING).active().skipped()).isEqualTo(1);
        assertThatIllegalStateException().isThrownBy(running.projection()::skip);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("V6: the status names a failed event during every further attempt, so a skip always finds it")
    void showsFailedEventDuringFurtherAttempts(Kind kind) {
        Node node = new Node();
        node.book("a", POISON);
        CompletableFuture<Projection> halted = new CompletableFuture<>();
        List<Boolean> named = new CopyOnWriteArrayList<>();
        Running running = start(node, kind, FailurePolicy.STOP, event -> {
            if (halted.isDone()) {
                named.add(halted.join().status().active().failed() != null);
            }
            throw new ArithmeticException("poison");
        });
        running.when(State.FAILED);
        halted.complete(running.projection());

        running.projection().resume();

        eventually().until(() -> named.size() >= 2);
        assertThat(named).containsOnly(true);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("V6: a projection skips and counts failing events if it is configured to")
    void skipsFailures(Kind kind) {
        Node node = new Node();
        Version end = node.book("a", POISON, 1, 2, POISON, 4);
        Running running = start(node, kind, FailurePolicy.SKIP);

        assertThat(running.sumAt(end)).isEqualTo(7);
        assertThat(running.when(State.RUNNING).active().skipped()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("V6: a parked event is listed, prevents trimming, and is applied once when it is retried")
    void parksFailures(Kind kind) {
        Node node = new Node();
        Version end = node.book("a", 1, POISON, POISON, 2);
        Running running = start(node, kind, FailurePolicy.PARK);

        assertThat(running.sumAt(end)).isEqualTo(3);
        assertThat(running.when(State.RUNNING).active().parked())
                .extracting(ProjectionStatus.FailedEvent::number)
                .containsExactly(2L, 3L);
        assertThatThrownBy(() -> node.store.trim(node.all().get(1).position())).isInstanceOf(RejectedException.class);
        repaired = true;
        running.projection().retryParked();
        running.projection().retryParked();
        running.when(status -> status.active().parked().isEmpty());

        assertThat(running.sumAt(node.book("a", 4))).isEqualTo(2 * POISON + 7);
    }

    @Test
    @DisplayName("V6: retrying a parked event of another history does not apply the event that now has its number")
    void lostParkedEvent() {
        Node node = new Node();
        Version first = node.book("a", 1);
        Running running = start(node, Kind.MAP, FailurePolicy.PARK);
        assertThat(running.sumAt(first)).isEqualTo(1);
        running.projection().close();
        Progress parked = Progress.start(1)
                .afterFailure(
                        new ProjectionStatus.FailedEvent("a", 1, inOtherHistory(first), "lost"), FailurePolicy.PARK);
        ProjectionRegistry.records(node.service(), node.store.name())
                .update(
                        "sum",
                        record -> record.with(record.commands().retryParked())
                                .with(record.report().with(parked)));

        Running restarted = start(node, Kind.MAP, FailurePolicy.PARK);

        assertThat(restarted.sumAt(node.book("a", 2))).isEqualTo(3);
        restarted.when(status -> status.active().parked().isEmpty());
    }

    @Test
    @DisplayName("V6: a projection skips an event of an unknown type only on command")
    void unknownType() {
        Node node = new Node();
        node.open(EventTypes.of(String.class).with("newer", String.class), builder -> builder)
                .append("a", Expected.any(), List.of("text"));
        Version end = node.book("a", 1);
        Running running = start(node, Kind.MEMORY, FailurePolicy.SKIP);

        assertThat(running.when(State.FAILED).problem()).contains("event 1", "UndecodableStateException");
        running.projection().skip();

        assertThat(running.sumAt(end)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"08006", "55P03"})
    @DisplayName("V6: a projection skips no event during an outage of its database")
    void databaseOutage(String sqlState) {
        Node node = new Node();
        Version end = node.book("a", 1, 2);
        Running running = start(node, Kind.SQL, FailurePolicy.SKIP, event -> {
            if (!repaired) {
                throw new IllegalStateException(new SQLException("unavailable", sqlState));
            }
            return event.amount();
        });

        running.when(State.RETRYING);
        repaired = true;

        assertThat(running.sumAt(end)).isEqualTo(3);
        running.when(State.RUNNING);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("V5: the active generation stays current during a rebuild, and the complete rebuild replaces it")
    void rebuild(Kind kind) {
        Node node = new Node();
        repaired = true;
        AtomicLong factor = new AtomicLong(1);
        Running running = start(node, kind, FailurePolicy.STOP, event -> {
            if (event.amount() == POISON && !repaired) {
                throw new ArithmeticException("holds the rebuild");
            }
            return factor.get() * event.amount();
        });
        fill(node.store, "a", 600);
        assertThat(running.sumAt(node.book("a", POISON))).isEqualTo(1_600);

        repaired = false;
        factor.set(2);
        running.projection().rebuild();
        assertThat(running.when(State.FAILED).rebuild()).isNotNull();
        assertThat(running.sumAt(node.book("a", 5))).isEqualTo(1_610);
        repaired = true;
        running.projection().resume();
        Version end = fill(node.store, "b", 300);

        assertThat(running.when(status -> status.active().number() == 2).rebuild())
                .isNull();
        assertThat(running.sumAt(end)).isEqualTo(2 * 1_905);
        if (kind == Kind.SQL) {
            eventually().until(() -> database.execute("SELECT COUNT(*) FROM booking") == 902);
        }
    }

    @Test
    @DisplayName("V5: of two nodes only the owner applies events, and its successor continues at the checkpoint")
    void oneOwner() {
        Node first = new Node();
        Node second = new Node();
        Running owner = start(first, Kind.MAP, FailurePolicy.STOP);
        owner.when(State.RUNNING);
        Running standby = start(second, Kind.MAP, FailurePolicy.STOP, event -> 100 * event.amount());

        assertThat(standby.when(State.RUNNING).owner()).isEqualTo(first.name());
        assertThat(standby.sumAt(second.book("a", 1, 2))).isEqualTo(3);
        owner.projection().close();

        assertThat(standby.sumAt(first.book("a", 4))).isEqualTo(403);
        standby.when(status -> second.name().equals(status.owner()));
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName("V5: a previous owner that continues inside its transaction changes nothing")
    void previousOwner(Kind kind) throws SQLException {
        Node node = new Node();
        Version end = node.book("a", 1, 2);
        Pause inTransaction = new Pause();
        ReadModel<Event> previous = model(node, kind, event -> {
                    if (event.amount() == 2) {
                        inTransaction.pass();
                    }
                    return POISON;
                })
                .contents();
        FencingToken oldToken = new FencingToken(0, 1);
        previous.takeOver(oldToken);
        Checkpoint from = previous.open(oldToken, 1);
        previous.activate(oldToken, 1);
        CompletableFuture<Throwable> lateWrite = inBackground(
                () -> catchThrowable(() -> previous.apply(oldToken, 1, node.all(), from, from.at(end), () -> {})));
        inTransaction.awaitReached();

        // The successor has not moved the checkpoint yet, so only the token can defeat the late write.
        Pause takenOver = new Pause();
        Running successor = start(new Node(), kind, FailurePolicy.STOP, event -> {
            takenOver.pass();
            return event.amount();
        });
        takenOver.awaitReached();
        inTransaction.release();
        assertThat(lateWrite.join()).hasMessageContaining("has a newer owner");
        takenOver.release();

        assertThat(successor.sumAt(end)).isEqualTo(3);
        assertThatThrownBy(() -> previous.takeOver(oldToken)).hasMessageContaining("has a newer owner");
    }

    @Test
    @DisplayName("V5: every node keeps its own copy of a read model in memory, and obeys the same commands")
    void copiesInMemory() {
        Node first = new Node();
        Version end = first.book("a", 1, POISON, 2);
        Running early = start(first, Kind.MEMORY, FailurePolicy.STOP);
        early.when(State.FAILED);
        early.projection().skip();
        Running late = start(new Node(), Kind.MEMORY, FailurePolicy.STOP);

        assertThat(List.of(early.sumAt(end), late.sumAt(end))).containsOnly(3L);
        first.store.erase("a", 1);
        late.projection().rebuild();
        eventually().until(() -> early.sum() == 2 && late.sum() == 2);
    }

    @Test
    @DisplayName(
            "V5: a map accepts batches that change more rows than one commit holds, and a rebuild deletes the old rows")
    void manyRows() {
        Node node = new Node();
        MapReadModel<Event, Long> rows = MapReadModel.of(
                node.service(),
                nodes.unique("rows"),
                Long.class,
                event -> Set.of("x" + event.number(), "y" + event.number()),
                (key, row, event) -> row == null ? Long.valueOf(event.number()) : null);
        fill(node.store, "adds", 200);
        Version end = fill(node.store, "removes", 10);
        Projection projection = node.store.projection("rows", rows).start(node.elections);
        assertThat(projection.whenProcessed(end)).succeedsWithin(BOUND);
        projection.rebuild();

        SyncMap<byte[]> stored = new RawTopic(
                        node.service(),
                        "readmodel:" + nodes.unique("rows"),
                        TopicOptions.defaults().retention())
                .map();
        eventually()
                .until(() -> stored.read(Selection.first("ga1", 1)).entries().isEmpty());
        assertThat(rows.list("", null, 1_000)).hasSize(380);
        assertThat(rows.list("y", "y97", 10)).containsExactly(Map.entry("y98", 98L), Map.entry("y99", 99L));
        assertThat(rows.get("x10")).isEmpty();
    }

    @Test
    @DisplayName("V5: a map keeps the properties of a row that only another release knows")
    void unknownPropertiesOfRows() {
        record Narrow(long count) {}
        record Wide(long count, String note) {}
        String name = nodes.unique("rows");
        Node newer = new Node();
        MapReadModel<Event, Wide> wide = MapReadModel.of(
                newer.service(), name, Wide.class, event -> Set.of("a"), (key, row, event) -> new Wide(1, "kept"));
        try (Projection projection = newer.store.projection("rows", wide).start(newer.elections)) {
            assertThat(projection.whenProcessed(newer.book("a", 1))).succeedsWithin(BOUND);
        }
        Node older = new Node();
        MapReadModel<Event, Narrow> narrow = MapReadModel.of(
                older.service(), name, Narrow.class, event -> Set.of("a"), (key, row, event) -> new Narrow(2));
        Projection projection = older.store.projection("rows", narrow).start(older.elections);
        assertThat(projection.whenProcessed(older.book("a", 1))).succeedsWithin(BOUND);

        assertThat(wide.get("a")).contains(new Wide(2, "kept"));
    }

    @Test
    @DisplayName("V6: a projection whose checkpoint belongs to another history stops until it is rebuilt")
    void lostCheckpoint() {
        Node node = new Node();
        Version first = node.book("a", 1);
        Running running = start(node, Kind.SQL, FailurePolicy.SKIP);
        assertThat(running.sumAt(first)).isEqualTo(1);

        database.execute("UPDATE sync_read_model SET progress = '"
                + Checkpoint.START.at(inOtherHistory(first)).text() + "'");
        Version end = node.book("a", 2);

        assertThat(running.when(State.FAILED).problem()).contains("is gone");
        assertThat(running.sum()).isEqualTo(1);
        running.projection().rebuild();
        assertThat(running.sumAt(end)).isEqualTo(3);
    }

    @Test
    @DisplayName("V7: trimming beyond the checkpoint of a stopped projection is refused on every node")
    void trimBeyondCheckpoint() {
        Node node = new Node();
        Node operator = new Node();
        Version processed = node.book("a", 1);
        Running running = start(node, Kind.MAP, FailurePolicy.STOP);
        assertThat(running.sumAt(processed)).isEqualTo(1);
        running.projection().stop();
        running.projection().close();
        Version end = node.book("a", 2);
        Running restarted = start(node, Kind.MAP, FailurePolicy.STOP);

        restarted.when(
                status -> status.state() == State.STOPPED && status.active().lag() > 0);
        assertThatThrownBy(() -> operator.store.trim(end))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("projection 'sum'");
        eventually().ignoreException(RejectedException.class).until(() -> operator.store.trim(processed) == 1);
        assertThat(restarted.sum()).isEqualTo(1);
        restarted.projection().resume();
        assertThat(restarted.sumAt(end)).isEqualTo(3);
        assertThat(restarted.projection().status().active().lag()).isZero();

        restarted.projection().close();
        assertThat(operator.store.removeProjection("sum")).isTrue();
        assertThat(operator.store.trim(node.book("a", 4))).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"MAP", "SQL"})
    @DisplayName("V7: a rebuild after a trim replaces the read model only if the caller accepts the loss")
    void rebuildAfterTrim(Kind kind) {
        Node node = new Node();
        Node operator = new Node();
        Version first = node.book("a", 1);
        Running running = start(node, kind, FailurePolicy.STOP);
        assertThat(running.sumAt(first)).isEqualTo(1);
        eventually().ignoreException(RejectedException.class).until(() -> operator.store.trim(first) == 1);

        assertThatThrownBy(running.projection()::rebuild)
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("sum", "rebuildAcceptingLoss");
        assertThat(running.sumAt(node.book("a", 2))).isEqualTo(3);

        running.projection().stop();
        assertThat(running.when(State.STOPPED).rebuild()).isNull();
        running.projection().rebuildAcceptingLoss();
        running.projection().resume();
        running.when(status -> status.active().number() == 2);
        assertThat(running.sum()).isEqualTo(2);
    }

    @Test
    @DisplayName("V7: a rebuild that a concurrent trim overtakes fails, and the active generation stays current")
    void rebuildDuringTrim() {
        Node node = new Node();
        Version first = node.book("a", 1);
        Running running = start(node, Kind.MAP, FailurePolicy.STOP);
        assertThat(running.sumAt(first)).isEqualTo(1);
        Pause committing = new Pause();
        Node operator = new Node(committing);
        Projection remote = operator.store.projection(
                "sum", model(operator, Kind.MAP, Event::amount).contents());
        CompletableFuture<?> request = inBackground(() -> {
            remote.rebuild();
            return true;
        });
        committing.awaitReached();

        eventually().ignoreException(RejectedException.class).until(() -> node.store.trim(first) == 1);
        committing.release();
        request.join();

        ProjectionStatus outcome = running.when(
                status -> status.state() == State.FAILED || status.active().number() > 1);
        assertThat(outcome.problem()).contains("trimmed", "rebuildAcceptingLoss");
        assertThat(running.sumAt(node.book("a", 2))).isEqualTo(3);

        remote.rebuildAcceptingLoss();
        running.when(
                status -> status.state() == State.RUNNING && status.active().number() == 3);
        assertThat(running.sum()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("V7: a new projection of a trimmed event store fails until somebody accepts the loss")
    void newProjectionAfterTrim(Kind kind) {
        Node node = new Node();
        node.store.trim(node.book("a", 100));
        Version end = node.book("a", 10);
        Running running = start(node, kind, FailurePolicy.STOP);

        assertThat(running.when(status -> status.state() == State.FAILED
                                || status.active().checkpoint().equals(end))
                        .problem())
                .contains("trimmed", "rebuildAcceptingLoss");
        if (kind == Kind.MEMORY) {
            assertThatThrownBy(running::sum).isInstanceOf(NotAppliedException.class);
        }

        running.projection().rebuildAcceptingLoss();
        assertThat(running.sumAt(end)).isEqualTo(10);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("V7: the options of a new projection can accept the loss of trimmed events")
    void newProjectionAcceptsLoss(Kind kind) {
        Node node = new Node();
        node.store.trim(node.book("a", 100));
        Model model = model(node, kind, Event::amount);
        ProjectionOptions options = ProjectionOptions.defaults().withVersion(2).acceptingLoss();

        Projection projection =
                node.store.projection("sum", model.contents(), options).start(node.elections);

        assertThat(new Running(projection, model).sumAt(node.book("a", 10))).isEqualTo(10);
    }

    @ParameterizedTest
    @EnumSource(names = {"SKIP", "PARK"})
    @DisplayName("V6: an event that fails after it has changed a state in memory leaves no trace")
    void mutableStateAfterFailures(FailurePolicy policy) {
        Node node = new Node();
        AtomicInteger failures = new AtomicInteger(2);
        MemoryReadModel<Event, AtomicLong> model = MemoryReadModel.of(AtomicLong::new, (sum, event) -> {
            long amount = event.data().amount();
            sum.addAndGet(amount);
            if ((amount == POISON && !repaired) || (amount == 10 && failures.getAndDecrement() > 0)) {
                throw new ArithmeticException("poison");
            }
            return sum;
        });
        node.book("a", 1, POISON, 2);
        Projection projection =
                node.store.projection("sum", model, policy, Duration.ZERO).start(node.elections);
        Running running =
                new Running(projection, new Model(model, () -> model.state().get()));

        assertThat(running.sumAt(node.book("a", 10))).isEqualTo(13);
        assertThat(running.sumAt(node.book("a", POISON, 4))).isEqualTo(17);
    }

    @Test
    @DisplayName("V6: a rebuild fails if the supplier returns the state of the active generation again")
    void rebuildOfAConstantState() {
        Node node = new Node();
        AtomicLong constant = new AtomicLong();
        MemoryReadModel<Event, AtomicLong> model = MemoryReadModel.of(() -> constant, (sum, event) -> {
            sum.addAndGet(event.data().amount());
            return sum;
        });
        Running running =
                new Running(node.store.projection("sum", model).start(node.elections), new Model(model, constant::get));
        assertThat(running.sumAt(node.book("a", 1))).isEqualTo(1);

        running.projection().rebuild();

        assertThat(running.when(status -> status.state() == State.FAILED
                                || status.active().number() > 1)
                        .problem())
                .contains("create a new object");
        assertThat(running.sumAt(node.book("a", 2))).isEqualTo(3);
    }
}
