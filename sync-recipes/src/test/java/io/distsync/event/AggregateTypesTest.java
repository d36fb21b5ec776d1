package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.error.RejectedException;
import io.distsync.event.Accounts.Event;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Accounts and orders share an event store, the class of their state and the schema name. */
class AggregateTypesTest {

    private static final Decider<Long, Long, Event> SUM = Decider.<Long, Long, Event>of(
                    0L, Accounts::decide, (sum, event) -> sum + event.amount())
            .withSnapshots(Long.class, "v1", 100);
    private static final Decider<Long, Long, Event> COUNT = Decider.<Long, Long, Event>of(
                    0L, Accounts::decide, (count, event) -> count + 1)
            .withSnapshots(Long.class, "v1", 100);

    private static final Decider<Long, Long, Event> ACCOUNTS =
            SUM.withAggregateType("account", stream -> stream.startsWith("account-"));
    private static final Decider<Long, Long, Event> ORDERS =
            COUNT.withAggregateType("order", stream -> stream.startsWith("order-"));
    private static final Decider<Long, Long, Event> COVERS_ALL = SUM.withAggregateType("account", stream -> true);

    private final SyncService service = SyncService.local();
    private final List<EventStore<Event>> nodes = new ArrayList<>();
    private final EventStore<Event> events = newNode();
    private final Aggregates<Long, Long, Event> orders = events.aggregates(ORDERS);

    private EventStore<Event> newNode() {
        EventStore<Event> node = EventStore.open(service, "shop", Accounts.TYPES);
        nodes.add(node);
        return node;
    }

    @AfterEach
    void close() {
        nodes.forEach(EventStore::close);
        service.close();
    }

    @Test
    void eachTypeStoresTheSnapshotsOfItsOwnStreams() {
        var accounts = events.aggregates(ACCOUNTS);
        accounts.handle("account-1", 5L);
        orders.handle("order-1", 70L);
        events.append("audit", Expected.any(), booked(9));

        for (var type : List.of(accounts, orders)) {
            events.streams(null, 10).stream().filter(type::owns).forEach(type::saveSnapshot);
        }

        assertThat(events.trim(events.position())).isEqualTo(3);
        assertThat(accounts.load("account-1").state()).isEqualTo(5);
        assertThat(orders.load("order-1").state()).isEqualTo(1);
    }

    @Test
    void streamOfAnotherTypeIsRefused() {
        var accounts = events.aggregates(ACCOUNTS);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> accounts.saveSnapshot("order-1"))
                .withMessageContainingAll("'order-1'", "'account'");
        assertThatIllegalArgumentException().isThrownBy(() -> accounts.handle("order-1", 1L));
        assertThatIllegalArgumentException().isThrownBy(() -> accounts.load("order-1"));
    }

    @Test
    void saveSnapshotNeedsAnAggregateType() {
        orders.handle("order-1", 70L);

        assertThatIllegalStateException()
                .isThrownBy(() -> newNode().aggregates(SUM).saveSnapshot("order-1"))
                .withMessageContaining("withAggregateType");
        assertThat(orders.load("order-1").state()).isEqualTo(1);
    }

    @Test
    void streamThatTwoTypesCoverIsNeitherSavedNorTrimmed() {
        orders.handle("order-1", 70L);
        var accounts = events.aggregates(COVERS_ALL);

        assertThatIllegalStateException()
                .isThrownBy(() -> accounts.saveSnapshot("order-1"))
                .withMessageContainingAll("'order-1'", "[account, order]");

        newNode().aggregates(COVERS_ALL).saveSnapshot("order-1");
        assertThatThrownBy(() -> events.trim(events.position())).isInstanceOf(RejectedException.class);
    }

    @Test
    void snapshotOfAnotherTypeIsNeverReplaced() {
        orders.handle("order-1", 70L);
        orders.saveSnapshot("order-1");
        orders.handle("order-1", 70L);
        var accounts = newNode().aggregates(COVERS_ALL);

        assertThatThrownBy(() -> accounts.saveSnapshot("order-1"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("'order-1'", "'order'", "'account'");

        events.trim(events.read("order-1", 0, 1).get(0).position());
        assertThatThrownBy(() -> accounts.saveSnapshot("order-1")).isInstanceOf(EventsGoneException.class);
        assertThat(orders.load("order-1").state()).isEqualTo(2);
    }

    @Test
    void snapshotOfAnotherTypeIsNotUsedUntilCommandReplacesIt() {
        orders.handle("order-1", 70L);
        newNode().aggregates(COVERS_ALL).saveSnapshot("order-1");

        assertThat(orders.load("order-1").state()).isEqualTo(1);
        assertThatThrownBy(() -> events.trim(events.position())).isInstanceOf(RejectedException.class);

        events.aggregates(ORDERS.withSnapshots(Long.class, "v1", 1)).handle("order-1", 70L);
        assertThat(events.trim(events.position())).isEqualTo(2);
    }

    @Test
    void sameTypeReplacesItsSnapshotAfterSchemaChange() {
        orders.handle("order-1", 70L);
        orders.saveSnapshot("order-1");
        var changed =
                events.aggregates(SUM.withAggregateType("order", orders::owns).withSnapshots(Long.class, "v2", 100));

        changed.saveSnapshot("order-1");
        events.trim(events.position());

        assertThat(changed.load("order-1").state()).isEqualTo(70);
    }

    @Test
    void decidersWithAndWithoutTypeShareTheOnlyCopy() {
        var earlier = newNode().aggregates(COUNT.withSnapshots(Long.class, "v1", 1));
        earlier.handle("order-1", 70L);
        events.trim(events.position());

        assertThat(orders.saveSnapshot("order-1").state()).isEqualTo(1);
        assertThat(earlier.load("order-1").state()).isEqualTo(1);
    }

    @Test
    void nodeTrimsTypesThatOnlyOtherNodesKnow() {
        var accounts = newNode().aggregates(ACCOUNTS);
        accounts.handle("account-1", 5L);
        assertThatThrownBy(() -> events.trim(events.position())).isInstanceOf(RejectedException.class);

        accounts.saveSnapshot("account-1");

        assertThat(events.trim(events.position())).isEqualTo(1);
    }
}
