package io.distsync.console;

import io.distsync.SyncService;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import java.util.Set;
import org.springframework.context.annotation.Bean;

/** An event store whose projection stops at a deposit that is not positive. */
class Ledger {

    record Deposited(long cents) {}

    @Bean
    EventStore<Deposited> deposits(SyncService sync) {
        return EventStore.open(sync, "ledger", EventTypes.of(Deposited.class).with("deposited", Deposited.class));
    }

    @Bean
    Projection balances(SyncService sync, EventStore<Deposited> deposits) {
        MapReadModel<Deposited, Long> balances = MapReadModel.of(
                sync,
                "balances",
                Long.class,
                event -> Set.of(event.stream()),
                (account, balance, event) -> add(balance == null ? 0 : balance, event.data()));
        return deposits.projection("balances", balances, FailurePolicy.STOP);
    }

    private static long add(long balance, Deposited deposit) {
        if (deposit.cents() <= 0) {
            throw new IllegalArgumentException("a deposit must be positive");
        }
        return balance + deposit.cents();
    }
}
