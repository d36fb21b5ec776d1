package io.distsync.transaction.jdbc;

import io.distsync.SyncService;
import io.distsync.event.Decider;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import java.util.List;

/** An event store of accounts. A command books an amount, and is refused if the balance would be negative. */
final class Bank {

    record Booked(int amount) {}

    record Balance(int amount) {}

    static final EventTypes<Booked> TYPES = EventTypes.of(Booked.class).with("booked", Booked.class);

    static final Decider<Balance, Integer, Booked> ACCOUNT = Decider.<Balance, Integer, Booked>of(
                    new Balance(0), Bank::decide, (balance, event) -> new Balance(balance.amount() + event.amount()))
            .withAggregateType("account", stream -> stream.startsWith("account"))
            .withSnapshots(Balance.class, "1", 3);

    private Bank() {}

    static EventStore<Booked> open(SyncService service, String name) {
        return EventStore.open(service, name, TYPES);
    }

    private static List<Booked> decide(Balance balance, int amount) {
        if (balance.amount() + amount < 0) {
            throw new ArithmeticException("overdrawn");
        }
        return amount == 0 ? List.of() : List.of(new Booked(amount));
    }
}
