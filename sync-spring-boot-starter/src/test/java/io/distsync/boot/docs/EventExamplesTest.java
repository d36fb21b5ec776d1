package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.Subscription;
import io.distsync.boot.SyncFlux;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.event.SyncEventAutoConfiguration;
import io.distsync.boot.docs.BankExample.AccountEvent;
import io.distsync.boot.docs.BankExample.BalanceConfiguration;
import io.distsync.boot.docs.BankExample.Bank;
import io.distsync.boot.docs.BankExample.BookingConfiguration;
import io.distsync.boot.docs.BankExample.Deposited;
import io.distsync.boot.docs.BankExample.EventStoreConfiguration;
import io.distsync.boot.docs.BankExample.Ledger;
import io.distsync.boot.docs.BankExample.Mailer;
import io.distsync.boot.docs.BankExample.ReceiptConfiguration;
import io.distsync.boot.docs.BankExample.Teller;
import io.distsync.boot.docs.BankExample.Withdraw;
import io.distsync.boot.docs.BankExample.Withdrawn;
import io.distsync.election.SyncElections;
import io.distsync.event.AppendResult;
import io.distsync.event.Decider;
import io.distsync.event.EventFilter;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.NewEvent;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionOptions;
import io.distsync.event.RecordedEvent;
import io.distsync.event.SqlReadModel;
import io.distsync.event.WrongVersionException;
import io.distsync.lease.Fence;
import io.distsync.lock.SyncLocks;
import io.distsync.shard.ShardOptions;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Runs the examples of events.md, projections.md and event-handlers.md in docs/recipes. */
@Timeout(60)
@SlowTest
class EventExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    record DepositedV1(long euros) {}

    static class UpgradedBookings {

        @Bean
        Projection bookingProjection(EventStore<AccountEvent> events, SqlReadModel<AccountEvent> bookings) {
            ProjectionOptions options = ProjectionOptions.defaults().withVersion(2);
            return events.projection("bookings", bookings, options);
        }
    }

    private final ApplicationContextRunner contexts = nodes.contexts()
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class, SyncElectionAutoConfiguration.class, SyncEventAutoConfiguration.class))
            .withUserConfiguration(EventStoreConfiguration.class);

    private final SyncService sync = nodes.node();
    private final SyncElections elections = SyncElections.using(sync);
    private final EventStore<AccountEvent> events = new EventStoreConfiguration().accountEvents(sync);
    private final EventStore<AccountEvent> elsewhere = new EventStoreConfiguration().accountEvents(nodes.node());

    @AfterEach
    void close() {
        events.close();
        elections.close();
        elsewhere.close();
    }

    @Test
    void ledgerOpensAnAccountOnceAndReadsItsHistory() {
        contexts.withUserConfiguration(Ledger.class).run(context -> {
            Ledger ledger = context.getBean(Ledger.class);

            ledger.open("account-7", 500);
            ledger.deposit("account-7", 200);

            assertThatThrownBy(() -> ledger.open("account-7", 1)).isInstanceOf(WrongVersionException.class);
            assertThatThrownBy(() -> ledger.deposit("account-8", 1)).isInstanceOf(WrongVersionException.class);
            assertThat(ledger.history("account-7"))
                    .extracting(RecordedEvent::data)
                    .containsExactly(new Deposited(500), new Deposited(200));
        });
    }

    @Test
    void bankHandlesARepeatedCommandOnceAndRefusesAnOverdraft() {
        elsewhere.append("account-7", Expected.absent(), List.of(new Deposited(500)));
        contexts.withUserConfiguration(Bank.class).run(context -> {
            Bank bank = context.getBean(Bank.class);

            assertThat(bank.withdraw("account-7", "request-42", 300)).isEqualTo(200);
            assertThat(bank.withdraw("account-7", "request-42", 300)).isEqualTo(200);
            assertThatThrownBy(() -> bank.withdraw("account-7", "request-43", 300))
                    .hasMessage("insufficient funds");
            assertThat(bank.balance("account-7")).isEqualTo(200);
        });
    }

    @Test
    void aggregatesSurviveATrimThroughTheirSnapshots() {
        AppendResult opened = events.append("account-7", Expected.absent(), List.of(new Deposited(500)));
        for (int attempt = 0; attempt < 2; attempt++) {
            events.appendOnce("account-7", Expected.exists(), List.of(NewEvent.of("payment-17", new Deposited(200))));
        }
        assertThat(events.readAll(opened.position(), 100))
                .extracting(RecordedEvent::id)
                .containsExactly("payment-17");

        Decider<Long, Withdraw, AccountEvent> decider = Decider.of(0L, Bank::decide, Bank::evolve)
                .withAggregateType("account", stream -> stream.startsWith("account-"));
        var accounts = events.aggregates(decider.withSnapshots(Long.class, "v1", 100));
        accounts.handle("account-7", new Withdraw(300));

        var cards = events.aggregates(decider.withAggregateType("card", stream -> stream.startsWith("card-"))
                .withSnapshots(Long.class, "v1", 100));
        cards.handle("card-1", new Withdraw(0));
        cards.saveSnapshot("card-1");

        Version archived = events.position();
        List<String> page = events.streams(null, 1_000);
        while (!page.isEmpty()) {
            page.stream().filter(accounts::owns).forEach(accounts::saveSnapshot);
            page = events.streams(page.get(page.size() - 1), 1_000);
        }
        events.trim(archived);

        assertThat(elsewhere
                        .aggregates(decider.withSnapshots(Long.class, "v1", 100))
                        .load("account-7")
                        .state())
                .isEqualTo(400);
        assertThat(cards.load("card-1").version()).isEqualTo(1);
    }

    @Test
    void fencedAppends() {
        var accounts = events.aggregates(Decider.of(0L, Bank::decide, Bank::evolve));
        events.append("account-7", Expected.absent(), List.of(new Deposited(500)));
        try (SyncLocks locks = SyncLocks.using(sync)) {
            locks.runWithLock("interest", Duration.ofSeconds(5), grant -> {
                Fence fence = grant.fence();
                events.raiseFence(fence);
                long balance = accounts.load("account-7").state();
                events.append("account-7", Expected.any().withFence(fence), List.of(new Deposited(balance / 100)));
            });
            locks.runWithLock("interest", Duration.ofSeconds(5), grant -> {
                accounts.withFence(grant.fence()).handle("account-7", new Withdraw(300));
            });
        }

        ShardOptions options = ShardOptions.defaults().withFencedTopics(events.topic());

        assertThat(new Bank(elsewhere).balance("account-7")).isEqualTo(205);
        assertThat(options.fencedTopics()).extracting(topic -> topic.name()).containsExactly("events:accounts");
    }

    @Test
    void upcaster() {
        EventTypes<AccountEvent> types = EventTypes.of(AccountEvent.class)
                .with("deposited.v2", Deposited.class)
                .with("withdrawn", Withdrawn.class)
                .withUpcaster("deposited", DepositedV1.class, old -> new Deposited(100 * old.euros()));

        try (var earlier = EventStore.open(
                        nodes.node(),
                        "accounts",
                        EventTypes.of(DepositedV1.class).with("deposited", DepositedV1.class));
                var current = EventStore.open(sync, "accounts", types)) {
            earlier.append("account-7", Expected.any(), List.of(new DepositedV1(2)));
            assertThat(current.read("account-7", 0, 1).get(0).data()).isEqualTo(new Deposited(200));
        }
    }

    @Test
    void tellerReadsItsOwnDepositFromTheMap() {
        contexts.withUserConfiguration(BalanceConfiguration.class, Teller.class).run(context -> {
            Teller teller = context.getBean(Teller.class);

            assertThat(teller.balance("account-7")).isZero();
            assertThat(teller.depositAndGetBalance("account-7", 500)).isEqualTo(500);
            assertThat(new BalanceConfiguration().balances(sync).get("account-7"))
                    .contains(500L);
        });
    }

    static class Totals {

        @Bean
        MemoryReadModel<AccountEvent, Long> total() {
            return MemoryReadModel.of(
                    () -> 0L, (sum, event) -> sum + event.data().change());
        }

        @Bean
        Projection totalProjection(EventStore<AccountEvent> events, MemoryReadModel<AccountEvent, Long> total) {
            return events.projection("total", total);
        }
    }

    @Test
    void readModelInMemoryReplaysTheStoredEvents() {
        elsewhere.append("account-7", Expected.any(), List.of(new Deposited(500), new Withdrawn(-200)));

        contexts.withUserConfiguration(Totals.class).run(context -> {
            assertThat(context.getBean(MemoryReadModel.class).state()).isEqualTo(300L);
        });
    }

    @Test
    void handlerSendsReceiptsForNewDeposits() {
        List<Long> receipts = new CopyOnWriteArrayList<>();
        Mailer mailer = (key, account, cents) -> CompletableFuture.runAsync(() -> receipts.add(cents));
        elsewhere.append("account-7", Expected.any(), List.of(new Deposited(1)));

        contexts.withBean(Mailer.class, () -> mailer)
                .withUserConfiguration(ReceiptConfiguration.class)
                .run(context -> {
                    elsewhere.append("account-7", Expected.any(), List.of(new Deposited(2), new Withdrawn(-3)));
                    EventHandler handler = context.getBean(EventHandler.class);
                    handler.whenProcessed(events.position()).get();
                });

        assertThat(receipts).containsExactly(2L);
    }

    @Test
    void blockingHandlerParksAnEventThatKeepsFailing() throws Exception {
        elsewhere.append("account-7", Expected.any(), List.of(new Deposited(1), new Deposited(2)));
        List<Long> handled = new CopyOnWriteArrayList<>();

        EventHandlerOptions options = EventHandlerOptions.fromBeginning()
                .withFailurePolicy(FailurePolicy.PARK)
                .withRetryTime(Duration.ofHours(1));

        EventHandler handler = events.blockingHandler("picky", options.withRetryTime(Duration.ZERO), (event, token) -> {
            if (event.number() == 1) {
                throw new IllegalStateException("refused");
            }
            handled.add(event.number());
        });
        handler.start(elections).whenProcessed(events.position()).get();

        assertThat(handled).containsExactly(2L);
    }

    @Test
    void filters() {
        List<RecordedEvent<AccountEvent>> received = new CopyOnWriteArrayList<>();
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        Subscription subscription = events.subscribe(Version.ABSENT, received::add, failures::add);

        EventFilter deposits = EventFilter.only(Deposited.class);
        EventFilter withoutAudits = EventFilter.ignoring("audited");

        elsewhere.append("account-7", Expected.any(), List.of(new Withdrawn(-3), new Deposited(2)));
        eventually().until(() -> received.size() == 2);
        subscription.close();

        List<RecordedEvent<AccountEvent>> filtered = new CopyOnWriteArrayList<>();
        Subscription toDeposits = events.subscribe(Version.ABSENT, deposits, filtered::add, failures::add);
        eventually().until(() -> !filtered.isEmpty());
        toDeposits.close();
        assertThat(failures).isEmpty();
        assertThat(filtered)
                .containsExactly(
                        SyncFlux.events(events, "account-7", 0, deposits).blockFirst());
        assertThat(SyncFlux.events(events, Version.ABSENT, withoutAudits)
                        .map(RecordedEvent::number)
                        .blockFirst())
                .isEqualTo(1);
    }

    @Test
    void readModelInSpringTransaction() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute(SqlReadModel.SCHEMA);
        jdbc.execute("CREATE TABLE booking (generation BIGINT, account VARCHAR(400), cents BIGINT CHECK (cents <> 0))");
        elsewhere.append("account-7", Expected.any(), List.of(new Deposited(5), new Deposited(0), new Deposited(2)));

        SqlReadModel<AccountEvent> bookings =
                new BookingConfiguration().bookings(database, new JdbcTransactionManager(database), jdbc);

        try (Projection projection = events.projection("bookings", bookings, FailurePolicy.PARK, Duration.ZERO)
                .start(elections)) {
            projection.whenProcessed(events.position()).get();
        }
        events.erase("account-7", 2);
        try (Projection unchanged =
                new BookingConfiguration().bookingProjection(events, bookings).start(elections)) {
            unchanged.whenProcessed(events.position()).get();
        }
        try (Projection upgraded =
                new UpgradedBookings().bookingProjection(events, bookings).start(elections)) {
            eventually().until(() -> upgraded.status().active().number() > 1);
        }
        assertThat(jdbc.queryForList(
                        "SELECT cents FROM booking WHERE generation = (SELECT generation FROM sync_read_model WHERE name = 'bookings')",
                        Long.class))
                .containsExactlyInAnyOrder(5L, 2L);
        jdbc.execute("SHUTDOWN");
    }
}
