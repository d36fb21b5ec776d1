package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.Subscription;
import io.distsync.boot.SqlReadModels;
import io.distsync.boot.SyncFlux;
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
import io.distsync.event.MapReadModel;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.NewEvent;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionOptions;
import io.distsync.event.RecordedEvent;
import io.distsync.event.SqlReadModel;
import io.distsync.lease.Fence;
import io.distsync.lock.SyncLocks;
import io.distsync.shard.ShardOptions;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/** Runs the examples of events.md, projections.md and event-handlers.md in docs/recipes. */
@Timeout(60)
@SlowTest
class EventExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    sealed interface AccountEvent {
        long change();
    }

    record Deposited(long change) implements AccountEvent {}

    record Withdrawn(long change) implements AccountEvent {}

    static final EventTypes<AccountEvent> TYPES = EventTypes.of(AccountEvent.class)
            .with("deposited.v2", Deposited.class)
            .with("withdrawn", Withdrawn.class);

    record Withdraw(long cents) {}

    interface Account {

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

    record DepositedV1(long euros) {}

    interface Mailer {
        CompletableFuture<Void> sendReceipt(String idempotencyKey, String account, long cents);
    }

    static class Beans {

        @Bean
        EventStore<AccountEvent> accountEvents(SyncService sync) {
            return EventStore.open(sync, "accounts", TYPES);
        }

        @Bean
        MapReadModel<AccountEvent, Long> balances(SyncService sync) {
            return MapReadModel.of(
                    sync,
                    "balances",
                    Long.class,
                    event -> Set.of(event.stream()),
                    (account, balance, event) -> Account.evolve(balance == null ? 0 : balance, event.data()));
        }

        @Bean
        Projection balanceProjection(EventStore<AccountEvent> events, MapReadModel<AccountEvent, Long> balances) {
            return events.projection("balances", balances, FailurePolicy.STOP);
        }

        @Bean
        SqlReadModel<AccountEvent> bookings(DataSource source, PlatformTransactionManager manager, JdbcTemplate jdbc) {
            return SqlReadModels.of(source, manager, "bookings", new Bookings(jdbc));
        }

        @Bean
        Projection bookingProjection(EventStore<AccountEvent> events, SqlReadModel<AccountEvent> bookings) {
            return events.projection(
                    "bookings", bookings, ProjectionOptions.defaults().withVersion(2));
        }

        @Bean
        EventHandler receipts(EventStore<AccountEvent> events, Mailer mailer) {
            return events.asyncHandler(
                    "receipts",
                    EventHandlerOptions.fromNow().withFilter(EventFilter.only(Deposited.class)),
                    (event, token) -> mailer.sendReceipt(
                            event.id(), event.stream(), event.data().change()));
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

    private final SyncService sync = nodes.node();
    private final SyncElections elections = SyncElections.using(sync);
    private final EventStore<AccountEvent> events = new Beans().accountEvents(sync);
    private final EventStore<AccountEvent> elsewhere = new Beans().accountEvents(nodes.node());

    @AfterEach
    void close() {
        events.close();
        elections.close();
        elsewhere.close();
    }

    @Test
    void appendReadAndHandle() {
        AppendResult opened = events.append("account-7", Expected.absent(), List.of(new Deposited(500)));
        events.appendOnce("account-7", Expected.exists(), List.of(NewEvent.of("payment-17", new Deposited(200))));

        List<RecordedEvent<AccountEvent>> history = events.read("account-7", 0, 100);
        List<RecordedEvent<AccountEvent>> newer = events.readAll(opened.position(), 100);

        assertThat(newer).containsExactly(history.get(1));

        Decider<Long, Withdraw, AccountEvent> decider = Decider.of(0L, Account::decide, Account::evolve)
                .withAggregateType("account", stream -> stream.startsWith("account-"));
        var accounts = events.aggregates(decider.withSnapshots(Long.class, "v1", 100));

        long left =
                accounts.handle("account-7", "request-42", new Withdraw(300)).state();

        assertThat(left).isEqualTo(400);

        var cards = events.aggregates(decider.withAggregateType("card", stream -> stream.startsWith("card-"))
                .withSnapshots(Long.class, "v1", 100));
        cards.handle("card-1", new Withdraw(0));

        Version archived = events.position();
        List<String> page = events.streams(null, 1_000);
        while (!page.isEmpty()) {
            for (var type : List.of(accounts, cards)) {
                page.stream().filter(type::owns).forEach(type::saveSnapshot);
            }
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
        var accounts = events.aggregates(Decider.of(0L, Account::decide, Account::evolve));
        events.append("account-7", Expected.absent(), List.of(new Deposited(500)));
        try (SyncLocks locks = SyncLocks.using(sync)) {
            locks.runWithLock("interest", Duration.ofSeconds(5), grant -> {
                Fence fence = grant.fence();
                events.raiseFence(fence);
                long balance = accounts.load("account-7").state();
                events.append("interest", Expected.any().withFence(fence), List.of(new Deposited(balance / 100)));
                accounts.withFence(fence).handle("account-7", new Withdraw(300));
            });
        }

        ShardOptions options = ShardOptions.defaults().withFencedTopics(events.topic());

        assertThat(elsewhere.version("interest")).isOne();
        assertThat(options.fencedTopics()).extracting(topic -> topic.name()).containsExactly("events:accounts");
    }

    @Test
    void upcaster() {
        EventTypes<AccountEvent> types =
                TYPES.withUpcaster("deposited", DepositedV1.class, old -> new Deposited(100 * old.euros()));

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
    void readModelsInMapAndMemory() throws Exception {
        MapReadModel<AccountEvent, Long> balances = new Beans().balances(sync);
        Projection projection = new Beans().balanceProjection(events, balances).start(elections);
        MemoryReadModel<AccountEvent, Long> total =
                MemoryReadModel.of(() -> 0L, (sum, event) -> sum + event.data().change());

        AppendResult result = events.append("account-7", Expected.any(), List.of(new Deposited(500)));
        projection
                .whenProcessed(result.position())
                .orTimeout(30, TimeUnit.SECONDS)
                .join();
        Optional<Long> balance = balances.get("account-7");

        assertThat(balance).contains(500L);
        assertThat(new Beans().balances(nodes.node()).get("account-7")).contains(500L);
        elsewhere.projection("total", total).start(elections);
        assertThat(total.state()).isEqualTo(500);
    }

    @Test
    void handlerSendsReceiptsForNewDeposits() throws Exception {
        List<Long> receipts = new CopyOnWriteArrayList<>();
        elsewhere.append("account-7", Expected.any(), List.of(new Deposited(1)));
        EventHandler handler = new Beans()
                .receipts(events, (key, account, cents) -> CompletableFuture.runAsync(() -> receipts.add(cents)));
        elsewhere.append("account-7", Expected.any(), List.of(new Deposited(2), new Withdrawn(-3)));

        handler.start(elections).whenProcessed(events.position()).get();

        assertThat(receipts).containsExactly(2L);

        EventHandlerOptions options = EventHandlerOptions.fromNow().withRetryTime(Duration.ofHours(1));

        assertThat(events.blockingHandler("patient", options, (event, token) -> {})
                        .name())
                .isEqualTo("patient");
    }

    @Test
    void filters() {
        List<RecordedEvent<AccountEvent>> received = new CopyOnWriteArrayList<>();
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        elsewhere.append("account-7", Expected.any(), List.of(new Withdrawn(-3), new Deposited(2)));

        EventFilter deposits = EventFilter.only(Deposited.class);
        EventFilter withoutAudits = EventFilter.ignoring("audited");

        Subscription subscription = events.subscribe(Version.ABSENT, deposits, received::add, failures::add);

        eventually().until(() -> !received.isEmpty());
        subscription.close();
        assertThat(failures).isEmpty();
        assertThat(received)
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
                new Beans().bookings(database, new JdbcTransactionManager(database), jdbc);

        try (Projection projection = events.projection("bookings", bookings, FailurePolicy.PARK, Duration.ZERO)
                .start(elections)) {
            projection.whenProcessed(events.position()).get();
        }
        events.erase("account-7", 2);
        try (Projection upgraded =
                new Beans().bookingProjection(events, bookings).start(elections)) {
            eventually().until(() -> upgraded.status().active().number() > 1);
        }
        assertThat(jdbc.queryForList(
                        "SELECT cents FROM booking WHERE generation = (SELECT generation FROM sync_read_model WHERE name = 'bookings')",
                        Long.class))
                .containsExactlyInAnyOrder(5L, 2L);
        jdbc.execute("SHUTDOWN");
    }
}
