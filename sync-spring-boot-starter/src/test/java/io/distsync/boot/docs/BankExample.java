package io.distsync.boot.docs;

import io.distsync.SyncService;
import io.distsync.boot.SqlReadModels;
import io.distsync.event.Aggregates;
import io.distsync.event.AppendResult;
import io.distsync.event.Decider;
import io.distsync.event.EventFilter;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.event.RecordedEvent;
import io.distsync.event.SqlReadModel;
import java.sql.Connection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.PlatformTransactionManager;

/** The application of events.md, projections.md and event-handlers.md. In an interface, its classes need no modifier. */
interface BankExample {

    sealed interface AccountEvent {
        long change(); // in cents, and negative for a withdrawal
    }

    record Deposited(long change) implements AccountEvent {}

    record Withdrawn(long change) implements AccountEvent {}

    @Configuration
    class EventStoreConfiguration {

        @Bean
        EventStore<AccountEvent> accountEvents(SyncService sync) {
            EventTypes<AccountEvent> types = EventTypes.of(AccountEvent.class)
                    .with("deposited", Deposited.class)
                    .with("withdrawn", Withdrawn.class);
            return EventStore.open(sync, "accounts", types);
        }
    }

    @Service
    class Ledger {

        private final EventStore<AccountEvent> events;

        Ledger(EventStore<AccountEvent> events) {
            this.events = events;
        }

        void open(String account, long cents) {
            events.append(account, Expected.absent(), List.of(new Deposited(cents)));
        }

        void deposit(String account, long cents) {
            events.append(account, Expected.exists(), List.of(new Deposited(cents)));
        }

        List<RecordedEvent<AccountEvent>> history(String account) {
            return events.read(account, 0, 100);
        }
    }

    record Withdraw(long cents) {}

    @Service
    class Bank {

        private final Aggregates<Long, Withdraw, AccountEvent> accounts;

        Bank(EventStore<AccountEvent> events) {
            Decider<Long, Withdraw, AccountEvent> decider = Decider.of(0L, Bank::decide, Bank::evolve)
                    .withAggregateType("account", stream -> stream.startsWith("account-"))
                    .withSnapshots(Long.class, "v1", 100);
            this.accounts = events.aggregates(decider);
        }

        long withdraw(String account, String commandId, long cents) {
            return accounts.handle(account, commandId, new Withdraw(cents)).state();
        }

        long balance(String account) {
            return accounts.load(account).state();
        }

        static List<AccountEvent> decide(Long balance, Withdraw command) {
            if (command.cents() > balance) {
                throw new IllegalStateException("insufficient funds");
            }
            return List.of(new Withdrawn(-command.cents()));
        }

        static Long evolve(Long balance, AccountEvent event) {
            return balance + event.change();
        }
    }

    @Configuration
    class BalanceConfiguration {

        @Bean
        MapReadModel<AccountEvent, Long> balances(SyncService sync) {
            return MapReadModel.of(
                    sync, "balances", Long.class, event -> Set.of(event.stream()), (account, balance, event) -> {
                        long before = balance == null ? 0 : balance;
                        return before + event.data().change();
                    });
        }

        @Bean
        Projection balanceProjection(EventStore<AccountEvent> events, MapReadModel<AccountEvent, Long> balances) {
            return events.projection("balances", balances);
        }
    }

    @Service
    record Teller(
            EventStore<AccountEvent> events, MapReadModel<AccountEvent, Long> balances, Projection balanceProjection) {

        long balance(String account) {
            return balances.get(account).orElse(0L);
        }

        long depositAndGetBalance(String account, long cents) {
            AppendResult result = events.append(account, Expected.any(), List.of(new Deposited(cents)));
            balanceProjection
                    .whenProcessed(result.position())
                    .orTimeout(30, TimeUnit.SECONDS)
                    .join();
            return balance(account);
        }
    }

    record Bookings(JdbcTemplate jdbc) implements SqlReadModel.Handler<AccountEvent> {

        @Override
        public void apply(Connection connection, long generation, RecordedEvent<AccountEvent> event) {
            long cents = event.data().change();
            jdbc.update("INSERT INTO booking VALUES (?, ?, ?)", generation, event.stream(), cents);
        }

        @Override
        public void deleteBefore(Connection connection, long generation) {
            jdbc.update("DELETE FROM booking WHERE generation < ?", generation);
        }
    }

    @Configuration
    class BookingConfiguration {

        @Bean
        SqlReadModel<AccountEvent> bookings(DataSource source, PlatformTransactionManager manager, JdbcTemplate jdbc) {
            return SqlReadModels.of(source, manager, "bookings", new Bookings(jdbc));
        }

        @Bean
        Projection bookingProjection(EventStore<AccountEvent> events, SqlReadModel<AccountEvent> bookings) {
            return events.projection("bookings", bookings);
        }
    }

    interface Mailer {
        CompletableFuture<Void> sendReceipt(String idempotencyKey, String account, long cents);
    }

    @Configuration
    class ReceiptConfiguration {

        @Bean
        EventHandler receipts(EventStore<AccountEvent> events, Mailer mailer) {
            EventHandlerOptions options = EventHandlerOptions.fromNow().withFilter(EventFilter.only(Deposited.class));
            return events.asyncHandler("receipts", options, (event, token) -> {
                long cents = event.data().change();
                return mailer.sendReceipt(event.id(), event.stream(), cents);
            });
        }
    }
}
