package io.distsync.event;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.distsync.event.Accounts.Event;
import io.distsync.event.internal.format.AggregateSnapshot;
import io.distsync.event.internal.format.Keys;
import io.distsync.internal.service.RawTopic;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import tools.jackson.core.type.TypeReference;

/** The state of an account in several releases of an application. All use the same schema name. */
final class States {

    static final String SCHEMA = "v1";

    record Balance(long cents, String currency) {}

    /** Has gained a property. */
    record Counted(long cents, String currency, long bookings) {}

    /** Has gained a property whose default is correct for older snapshots. */
    record Frozen(
            long cents,
            String currency,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean frozen) {}

    /** Has lost a property. */
    record Bare(long cents) {}

    @JsonIgnoreProperties("currency")
    record Retired(long cents) {}

    record Renamed(long total, String currency) {}

    record Aliased(@JsonAlias("cents") long total, String currency) {}

    /** Has changed the type of a property. */
    record Euros(double cents, String currency) {}

    /** Has a field that JSON omits. */
    static final class Hidden {

        public String currency = "EUR";
        private long cents;

        long cents() {
            return cents;
        }

        Hidden plus(long amount) {
            Hidden next = new Hidden();
            next.cents = cents + amount;
            return next;
        }
    }

    static final Type HISTOGRAM_TYPE = new TypeReference<Map<Long, Long>>() {}.getType();

    static final Release<Balance> BALANCE = new Release<>(
            Balance.class, new Balance(0, "EUR"), (state, amount) -> new Balance(state.cents() + amount, "EUR"));
    static final Release<Counted> COUNTED = new Release<>(
            Counted.class,
            new Counted(0, "EUR", 0),
            (state, amount) -> new Counted(state.cents() + amount, "EUR", state.bookings() + 1));
    static final Release<Frozen> FROZEN = new Release<>(
            Frozen.class,
            new Frozen(0, "EUR", false),
            (state, amount) -> new Frozen(state.cents() + amount, "EUR", false));
    static final Release<Bare> BARE =
            new Release<>(Bare.class, new Bare(0), (state, amount) -> new Bare(state.cents() + amount));
    static final Release<Retired> RETIRED =
            new Release<>(Retired.class, new Retired(0), (state, amount) -> new Retired(state.cents() + amount));
    static final Release<Renamed> RENAMED = new Release<>(
            Renamed.class, new Renamed(0, "EUR"), (state, amount) -> new Renamed(state.total() + amount, "EUR"));
    static final Release<Aliased> ALIASED = new Release<>(
            Aliased.class, new Aliased(0, "EUR"), (state, amount) -> new Aliased(state.total() + amount, "EUR"));
    static final Release<Euros> EUROS = new Release<>(
            Euros.class, new Euros(0, "EUR"), (state, amount) -> new Euros(state.cents() + amount / 8.0, "EUR"));
    static final Release<Hidden> HIDDEN = new Release<>(Hidden.class, new Hidden(), Hidden::plus);

    /** Counts the bookings of each amount. */
    static final Release<Map<Long, Long>> HISTOGRAM = new Release<>(HISTOGRAM_TYPE, Map.of(), States::count);

    /** Reads its keys as strings. */
    static final Release<Map<Long, Long>> RAW_HISTOGRAM = new Release<>(Map.class, Map.of(), States::count);

    private States() {}

    record Release<S>(Type type, S initial, BiFunction<S, Long, S> add) {

        /** A command books its amount. */
        Decider<S, Long, Event> decider(Runnable onEvolve) {
            return Decider.<S, Long, Event>of(initial, (state, amount) -> Accounts.booked(amount), (state, event) -> {
                        onEvolve.run();
                        return add.apply(state, event.amount());
                    })
                    .withAggregateType("account", stream -> true);
        }

        Aggregates<S, Long, Event> on(EventStore<Event> store, int everyEvents) {
            return store.aggregates(decider(() -> {}).withGenericSnapshots(type, SCHEMA, everyEvents));
        }
    }

    private static Map<Long, Long> count(Map<Long, Long> counts, Long amount) {
        Map<Long, Long> next = new HashMap<>(counts);
        next.merge(amount, 1L, Long::sum);
        return next;
    }

    /** Stores a snapshot as release 7b9415ca does. */
    static void storeUnchecked(RawTopic topic, String stream, AppendResult last, String json) {
        byte[] state = json.getBytes(StandardCharsets.UTF_8);
        topic.map()
                .put(
                        Keys.snapshot(stream),
                        new AggregateSnapshot(SCHEMA, last.version(), last.position(), state, null, null).encode());
    }
}
