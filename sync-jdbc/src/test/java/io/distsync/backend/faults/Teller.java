package io.distsync.backend.faults;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.jdbc.JdbcTransactions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** Makes random transfers. Each one writes a row, an event and a state in one transaction, which may roll back. A teller that stages omits the state, so its transactions overlap. */
final class Teller {

    static final String TABLE = "CREATE TABLE transfer (id text PRIMARY KEY, account text, amount bigint)";
    static final Topic<Total> TOTAL = Topic.of("total", Total.class).withInitial(() -> new Total(0, 0, ""));

    private static final Duration BACK_OFF = Duration.ofMillis(20);
    private static final List<Integer> LEVELS = List.of(
            Connection.TRANSACTION_READ_COMMITTED,
            Connection.TRANSACTION_REPEATABLE_READ,
            Connection.TRANSACTION_SERIALIZABLE);

    record Transferred(String id, long amount) {}

    record Total(long transfers, long amount, String lastId) {}

    /** The outcomes that the caller knows for certain. */
    enum Outcome {
        COMMITTED,
        ROLLED_BACK,
        ROLLED_BACK_TO_SAVEPOINT
    }

    private static final class Declined extends RuntimeException {}

    private final int port;
    private final long seed;
    private final Random random;
    private final JdbcTransactions transactions;
    private final EventStore<Transferred> events;
    private final BiConsumer<Outcome, String> outcomes;
    private final boolean stages;
    private int count;

    /** Creates a teller. Its seed is part of its transfer ids, so it must be unique. */
    Teller(
            int port,
            long seed,
            boolean stages,
            JdbcTransactions transactions,
            EventStore<Transferred> events,
            BiConsumer<Outcome, String> outcomes) {
        this.port = port;
        this.seed = seed;
        this.stages = stages;
        this.random = new Random(seed);
        this.transactions = transactions;
        this.events = events;
        this.outcomes = outcomes;
    }

    /**
     * Makes transfers until the test kills the process.
     *
     * @param arguments the port, the seed, and whether the teller stages
     */
    public static void main(String[] arguments) {
        int port = Integer.parseInt(arguments[0]);
        JdbcSyncBackend backend = PostgresStore.builder(port).build();
        SyncService service = SyncService.using(backend);
        BiConsumer<Outcome, String> reports = (outcome, id) -> Processes.report(outcome.name(), id, "");
        new Teller(
                        port,
                        Long.parseLong(arguments[1]),
                        Boolean.parseBoolean(arguments[2]),
                        JdbcTransactions.of(service, backend),
                        events(service),
                        reports)
                .workWhile(() -> true);
    }

    static EventStore<Transferred> events(SyncService service) {
        return EventStore.open(
                service, "transfers", EventTypes.of(Transferred.class).with("transferred", Transferred.class));
    }

    void workWhile(BooleanSupplier running) {
        while (running.getAsBoolean()) {
            try (Connection connection = PostgresStore.begin(port)) {
                while (running.getAsBoolean()) {
                    transact(connection);
                }
            } catch (SQLException | NotAppliedException e) {
                LockSupport.parkNanos(BACK_OFF.toNanos());
            }
        }
    }

    private void transact(Connection connection) throws SQLException {
        List<String> ids = new ArrayList<>();
        if (stages) {
            connection.setTransactionIsolation(LEVELS.get(random.nextInt(LEVELS.size())));
        }
        boolean locksStore = !stages || random.nextInt(8) == 0;
        try {
            transactions.execute(connection, transaction -> {
                for (int left = 1 + random.nextInt(3); left > 0; left--) {
                    String id = seed + ":" + ++count;
                    Savepoint savepoint = random.nextBoolean() ? connection.setSavepoint() : null;
                    ids.add(id);
                    transfer(connection, transaction, id, "account-" + (left + random.nextInt(2)), locksStore);
                    if (savepoint != null && random.nextBoolean()) {
                        connection.rollback(savepoint);
                        ids.remove(id);
                        outcomes.accept(Outcome.ROLLED_BACK_TO_SAVEPOINT, id);
                    }
                }
                if (random.nextInt(4) == 0) {
                    throw new Declined();
                }
                return true;
            });
            ids.forEach(id -> outcomes.accept(Outcome.COMMITTED, id));
        } catch (Declined e) {
            ids.forEach(id -> outcomes.accept(Outcome.ROLLED_BACK, id));
        } catch (NotAppliedException e) {
            ids.forEach(id -> outcomes.accept(Outcome.ROLLED_BACK, id));
            throw e;
        }
    }

    private void transfer(
            Connection connection, SyncTransaction transaction, String id, String account, boolean locksStore)
            throws SQLException {
        long amount = 1L + random.nextInt(1_000);
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO transfer VALUES (?, ?, ?)")) {
            insert.setString(1, id);
            insert.setString(2, account);
            insert.setLong(3, amount);
            insert.execute();
        }
        List<Transferred> event = List.of(new Transferred(id, amount));
        if (locksStore) {
            transaction.append(events, account, Expected.any(), event);
        } else {
            transaction.stage(events, account, Expected.any(), event);
        }
        if (!stages) {
            transaction.update(TOTAL, total -> new Total(total.transfers() + 1, total.amount() + amount, id));
        }
    }
}
