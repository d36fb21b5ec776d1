package io.distsync.event;

import io.distsync.SyncService;
import io.distsync.version.Version;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The domain of the event store tests. */
public final class Accounts {

    public sealed interface Event {
        long amount();
    }

    public record Booked(long amount) implements Event {}

    public record Noted(long amount, String text) implements Event {}

    public static final EventTypes<Event> TYPES =
            EventTypes.of(Event.class).with("booked", Booked.class).with("noted", Noted.class);

    /** A command is an amount. The balance must not become negative. */
    public static final Decider<Long, Long, Event> BALANCE = Decider.<Long, Long, Event>of(
                    0L, Accounts::decide, (balance, event) -> balance + event.amount())
            .withAggregateType("account", stream -> true);

    /** The key of the only row of {@link #sum}. */
    public static final String SUM = "sum";

    private Accounts() {}

    static List<Event> decide(Long balance, Long amount) {
        if (balance + amount < 0) {
            throw new IllegalStateException("insufficient funds");
        }
        return amount == 0 ? List.of() : booked(amount);
    }

    public static List<Event> booked(long... amounts) {
        return LongStream.of(amounts).<Event>mapToObj(Booked::new).toList();
    }

    /** Returns one event with the amount 1 for each id. */
    public static List<NewEvent<Booked>> withIds(String... ids) {
        return Stream.of(ids).map(id -> NewEvent.of(id, new Booked(1))).toList();
    }

    public static List<Long> amounts(List<RecordedEvent<Event>> events) {
        return events.stream().map(event -> event.data().amount()).toList();
    }

    /** Appends events with the amount 1 and returns the last position. */
    public static Version fill(EventStore<Event> store, String stream, int count) {
        for (int left = count; left > 0; left -= EventStore.MAX_EVENTS_PER_APPEND) {
            store.append(
                    stream,
                    Expected.any(),
                    Collections.nCopies(Math.min(left, EventStore.MAX_EVENTS_PER_APPEND), new Booked(1)));
        }
        return store.position();
    }

    /** Returns a read model that adds up the values of all events. */
    public static MapReadModel<Event, Long> sum(SyncService service, String name, ToLongFunction<Event> value) {
        return MapReadModel.of(
                service,
                name,
                Long.class,
                event -> Set.of(SUM),
                (key, sum, event) -> (sum == null ? 0 : sum) + value.applyAsLong(event.data()));
    }
}
