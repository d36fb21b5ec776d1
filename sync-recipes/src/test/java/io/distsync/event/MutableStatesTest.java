package io.distsync.event;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distsync.SyncService;
import io.distsync.election.SyncElections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests deciders and read models that change their state in place. Events are stored as bytes in every mode. */
class MutableStatesTest {

    private final SyncService service = SyncService.local();
    private final SyncElections elections = SyncElections.using(service);
    private final EventStore<Added> store = EventStore.builder(
                    service, "carts", EventTypes.of(Added.class).with("added", Added.class))
            .build();

    record Added(List<String> items) {
        static Added of(String item) {
            return new Added(new ArrayList<>(List.of(item)));
        }
    }

    record Cart(List<String> items) {

        /** Adopts the list of the first event, and changes it for later events. */
        static Cart adopting(@Nullable Cart cart, Added event) {
            return cart == null || cart.items.isEmpty() ? new Cart(event.items()) : cart.add(event);
        }

        Cart add(Added event) {
            items.addAll(event.items());
            return this;
        }
    }

    /** Has no JSON properties. */
    static final class Tally {

        private int count;

        Tally add(Added event) {
            count += event.items().size();
            return this;
        }
    }

    @AfterEach
    void close() {
        store.close();
        elections.close();
        service.close();
    }

    private <S> Aggregates<S, String, Added> aggregates(S initial, BiFunction<S, Added, S> evolve) {
        return store.aggregates(Decider.of(
                initial,
                (state, items) -> Stream.of(items.split(" ", -1)).map(Added::of).toList(),
                evolve));
    }

    @Test
    void eachLoadStartsFromItsOwnInitialState() {
        Aggregates<Cart, String, Added> carts = aggregates(new Cart(new ArrayList<>()), Cart::add);
        Aggregates<Tally, String, Added> tallies = aggregates(new Tally(), Tally::add);

        carts.handle("ada", "tea");
        tallies.handle("bob", "milk");
        carts.load("nobody").state().items().add("spoiled");

        assertThat(carts.handle("ada", "jam").aggregate().state().items()).containsExactly("tea", "jam");
        assertThat(tallies.load("ada").state().count).isEqualTo(2);
    }

    @Test
    void changeOfAnUncopyableInitialStateIsRefusedBeforeTheAppend() {
        Aggregates<Tally, String, Added> tallies = aggregates(new Tally().add(Added.of("gift")), Tally::add);

        assertThatIllegalStateException()
                .isThrownBy(() -> tallies.handle("ada", "tea"))
                .withMessageContaining("return a new state");

        assertThat(aggregates(new Tally(), Tally::add).load("ada").version()).isZero();
    }

    /** Neither a constructor nor the codec can copy it, and its lock hides its content. */
    static final class Account {

        private final LongAdder balance = new LongAdder();
        private final Lock lock = new ReentrantLock();

        Account(long opening) {
            balance.add(opening);
        }

        Account add(Added event) {
            lock.lock();
            try {
                balance.increment();
            } finally {
                lock.unlock();
            }
            return this;
        }
    }

    @Test
    void stateThatCanBeNeitherCopiedNorWatchedIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> aggregates(new Account(5), Account::add))
                .withMessageContainingAll(Account.class.getName(), "Decider.ofSupplier");
    }

    @Test
    void supplierGivesEachStreamItsOwnState() {
        Aggregates<Account, String, Added> accounts = store.aggregates(
                Decider.ofSupplier(() -> new Account(5), (state, item) -> List.of(Added.of(item)), Account::add));

        accounts.handle("ada", "tea");

        assertThat(accounts.load("ada").state().balance.sum()).isEqualTo(6);
        assertThat(accounts.load("bob").state().balance.sum()).isEqualTo(5);
    }

    @Test
    void changeInDecideLeavesNoTrace() {
        Aggregates<Cart, String, Added> carts = store.aggregates(Decider.of(
                new Cart(new ArrayList<>()),
                (cart, item) -> {
                    cart.add(Added.of(item));
                    return List.of(Added.of(item));
                },
                Cart::add));

        assertThat(carts.handle("ada", "tea").aggregate().state().items()).containsExactly("tea");
    }

    @Test
    void evolveCannotChangeTheEventsOfACommand() {
        Aggregates<Cart, String, Added> carts = aggregates(new Cart(List.of()), Cart::adopting);

        carts.handle("ada", "tea milk");

        assertThat(carts.load("ada").state().items()).containsExactly("tea", "milk");
    }

    @Test
    void rowsShareNothingThroughTheirEvents() {
        aggregates(new Tally(), Tally::add).handle("ada", "tea milk");
        MapReadModel<Added, Cart> rows = MapReadModel.of(
                service,
                "rows",
                Cart.class,
                event -> Set.of("a", "b"),
                (key, row, event) -> Cart.adopting(row, event.data()));

        store.projection("rows", rows, FailurePolicy.STOP, Duration.ZERO).start(elections);

        eventually().until(() -> rows.get("a").isPresent());
        assertThat(rows.list("", null, 9).values()).hasSize(2).containsOnly(new Cart(List.of("tea", "milk")));
    }

    @Test
    void failingEventsDoNotReplayTheStoreEach() {
        aggregates(new Tally(), Tally::add).handle("ada", "tea bad ".repeat(50) + "tea");
        AtomicInteger calls = new AtomicInteger();
        MemoryReadModel<Added, Tally> model = MemoryReadModel.of(Tally::new, (tally, event) -> {
            calls.incrementAndGet();
            if (event.data().equals(Added.of("bad"))) {
                throw new IllegalStateException("bad");
            }
            return tally.add(event.data());
        });

        store.projection("tally", model, FailurePolicy.SKIP, Duration.ZERO).start(elections);

        eventually().until(() -> model.state().count == 51);
        assertThat(calls).hasValueLessThan(600);
    }

    @Test
    void stateThatCannotBeBuiltAgainStopsTheProjection() {
        aggregates(new Tally(), Tally::add).handle("ada", "tea milk");
        AtomicInteger calls = new AtomicInteger();
        MemoryReadModel<Added, Tally> model = MemoryReadModel.of(Tally::new, (tally, event) -> {
            if (calls.incrementAndGet() > 1) {
                throw new IllegalStateException("no such item");
            }
            return tally.add(event.data());
        });

        Projection projection = store.projection("tally", model, FailurePolicy.SKIP, Duration.ZERO)
                .start(elections);

        assertThat(eventually()
                        .until(projection::status, status -> status.state() == ProjectionStatus.State.FAILED)
                        .problem())
                .contains("the earlier event at");
    }

    @Test
    void failedEvolveOfAConstantMemoryStateStopsTheProjection() {
        aggregates(new Tally(), Tally::add).handle("ada", "tea milk");
        Tally constant = new Tally();
        MemoryReadModel<Added, Tally> model = MemoryReadModel.of(() -> constant, (tally, event) -> {
            throw new IllegalStateException("failed at " + tally.add(event.data()).count);
        });

        Projection projection = store.projection("tally", model, FailurePolicy.SKIP, Duration.ZERO)
                .start(elections);

        assertThat(eventually()
                        .until(projection::status, status -> status.state() == ProjectionStatus.State.FAILED)
                        .problem())
                .contains("create a new object");
    }
}
