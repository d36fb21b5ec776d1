package io.distsync.soak;

import io.distsync.backend.Subscription;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.election.SyncElections;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.event.Aggregate;
import io.distsync.event.Aggregates;
import io.distsync.event.Decider;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.EventsGoneException;
import io.distsync.event.Expected;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus;
import io.distsync.event.RecordedEvent;
import io.distsync.event.WrongVersionException;
import io.distsync.soak.EventCounts.Result;
import io.distsync.soak.Worker.Action;
import io.distsync.transaction.jdbc.JdbcTransactions;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** An event store with commands, staged appends, a projection, a handler and subscriptions. The state of a stream counts its events. */
final class EventRecipe implements Recipe {

    private static final int STREAMS = 20;

    /** Much longer than a command and its repetition. */
    static final Duration IDEMPOTENCY_WINDOW = Duration.ofSeconds(40);

    record Counted(long number) {

        /** The event of a transaction that rolls back. Its number is wrong at every position. */
        static final Counted ROLLED_BACK = new Counted(-1);
    }

    static final EventTypes<Counted> TYPES = EventTypes.of(Counted.class).with("counted", Counted.class);

    private final RunContext context;
    private final Node node;
    private final @Nullable DataSource database;
    private final EventStore<Counted> store;
    private final Aggregates<Long, String, Counted> aggregates;
    private final MapReadModel<Counted, Long> counts;
    private final Projection projection;

    EventRecipe(RunContext context, Node node, SyncElections elections, @Nullable DataSource database) {
        this.database = database;
        this.context = context;
        this.node = node;
        store = EventStore.builder(node.service(), Names.EVENTS, TYPES)
                .idempotencyWindow(IDEMPOTENCY_WINDOW)
                .build();
        aggregates = store.aggregates(Decider.<Long, String, Counted>of(
                        0L, (count, command) -> List.of(new Counted(count + 1)), (count, event) -> count + 1)
                .withAggregateType("count", stream -> true)
                .withSnapshots(Long.class, "v1", 20));
        counts = MapReadModel.of(
                node.service(), "soak-counts", Long.class, event -> Set.of(event.stream()), this::count);
        projection = store.projection("counts", counts).start(elections);
        store.blockingHandler("mails", EventHandlerOptions.fromBeginning(), (event, token) -> {
                    context.observations().add("handled events");
                    context.handledEvents().reach(event.stream(), event.number());
                })
                .start(elections);
    }

    /** After a rebuild, a row begins with the oldest retained event. */
    private Long count(String stream, @Nullable Long row, RecordedEvent<Counted> event) {
        if (event.data().number() != event.number() || (row != null && row + 1 != event.number())) {
            context.violations().report("The projection received " + event + " for the row " + row);
        }
        return event.number();
    }

    private static Stream<String> streams() {
        return IntStream.range(0, STREAMS).mapToObj(EventRecipe::stream);
    }

    private static String stream(int number) {
        return "stream-" + number;
    }

    @Override
    public List<Action> actions(Random random, DeferredCloser closer) {
        return List.of(
                new Action(5, () -> stage(stream(random.nextInt(STREAMS)), random.nextInt(3) == 0)),
                new Action(14, () -> handle(stream(random.nextInt(STREAMS)), random.nextInt(4) == 0)),
                new Action(1, () -> context.act("subscription to events", () -> subscribe(closer))));
    }

    private void handle(String stream, boolean twice) throws InterruptedException {
        String id = UUID.randomUUID().toString();
        long start = System.nanoTime();
        Result result = context.count("command", stream, () -> {
            Aggregate<Long> after = aggregates.handle(stream, id, "count").aggregate();
            if (after.state() != after.version()) {
                context.violations().report(stream + " has a wrong state: " + after);
            }
        });
        if (twice && result == Result.DONE && System.nanoTime() - start < IDEMPOTENCY_WINDOW.toNanos() / 4) {
            context.act("repeated command", () -> {
                if (!aggregates.handle(stream, id, "count").repeated()) {
                    context.violations().report(stream + " has executed the command " + id + " twice");
                }
            });
        }
    }

    /** A wrong version rolls the transaction back, with any event that it has staged. */
    private void stage(String stream, boolean rollsBack) throws InterruptedException {
        DataSource source = database;
        if (source == null || !(node.backend() instanceof JdbcSyncBackend backend)) {
            return;
        }
        context.countIf("staged append", stream, () -> {
            try (Connection connection = source.getConnection()) {
                connection.setNetworkTimeout(
                        Runnable::run, (int) node.service().timeout().toMillis());
                connection.setAutoCommit(false);
                JdbcTransactions.of(node.service(), backend).execute(connection, tx -> {
                    long version = tx.version(store, stream);
                    List<Counted> events = List.of(rollsBack ? Counted.ROLLED_BACK : new Counted(version + 1));
                    tx.stage(store, stream, Expected.version(version), events);
                    if (rollsBack) {
                        context.observations().add(Coverage.ROLLED_BACK);
                        tx.stage(store, stream, Expected.version(version), events);
                    }
                    return version;
                });
                context.observations().add(Coverage.STAGED);
                return true;
            } catch (WrongVersionException e) {
                return false;
            } catch (SQLException e) {
                throw new OutcomeUnknownException("the transaction may have committed", e);
            }
        });
    }

    private void subscribe(DeferredCloser closer) {
        Map<String, Long> received = new HashMap<>();
        Subscription subscription = store.subscribe(
                store.position(),
                event -> {
                    Long before = received.put(event.stream(), event.number());
                    if (before != null && before + 1 != event.number()) {
                        context.violations().report(node + " received " + event + " after number " + before);
                    }
                },
                failure -> {
                    if (failure instanceof EventsGoneException) {
                        context.observations().add("subscriptions that a trim overtook");
                    } else {
                        context.violations().report(node + ", subscription", failure);
                    }
                });
        closer.closeLater(subscription::close);
    }

    /** Removes all present events. The store refuses that until the projection and the handler have passed them. */
    void trim() {
        AtomicReference<Version> through = new AtomicReference<>(Version.ABSENT);
        context.repeat("the event store has a position", () -> through.set(store.position()));
        streams().forEach(stream -> context.repeat(stream + " has a snapshot", () -> aggregates.saveSnapshot(stream)));
        context.repeat("the events are trimmed", () -> store.trim(Objects.requireNonNull(through.get())));
    }

    void rebuild() {
        long before = projection.status().active().number();
        context.repeat("the rebuild starts", projection::rebuildAcceptingLoss);
        context.eventually("the rebuild ends", () -> {
            ProjectionStatus status = projection.status();
            return status.active().number() > before && status.rebuild() == null;
        });
    }

    @Override
    public void checkUnderLoad() {
        if (node.isFirst()) {
            streams().forEach(stream -> node.checkCount(stream, () -> store.version(stream)));
        }
    }

    @Override
    public void checkWhileIdle() {
        streams()
                .forEach(stream -> node.eventually("sees all events of " + stream + " processed", () -> {
                    long version = store.version(stream);
                    return aggregates.load(stream).state() == version
                            && counts.get(stream).orElse(version) == version
                            && context.handledEvents().highest(stream) == version;
                }));
        node.eventually("sees the projection at the last event", () -> {
            ProjectionStatus status = projection.status();
            return status.state() == ProjectionStatus.State.RUNNING
                    && status.active().lag() == 0;
        });
    }

    @Override
    public void close() {
        store.close();
    }
}
