package io.distsync.event;

import io.distsync.lease.FencingToken;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * A read model in the application's database. One transaction changes the application's rows and the checkpoint. The
 * application creates the table of {@link #SCHEMA}, and gives each of its own rows a generation.
 */
public final class SqlReadModel<E> extends ReadModel<E> {

    /*
     * Threads. This class has no mutable state. Each batch ends with a conditional update of the read model's
     * row, and rolls back if no row matches. The update comes last, so a paused owner does not lock that row against
     * its successor. The deletion of replaced generations only reads the row, so it does not conflict with a batch.
     */

    /** The statement that creates the checkpoint table. The column {@code generation} holds the active generation. */
    public static final String SCHEMA = """
            CREATE TABLE sync_read_model (
              name VARCHAR(400) NOT NULL PRIMARY KEY,
              token CHAR(33) NOT NULL,
              generation BIGINT NOT NULL,
              progress VARCHAR(100) NOT NULL,
              next_generation BIGINT NOT NULL,
              next_progress VARCHAR(100) NOT NULL
            )""";

    private static final String UPGRADE_SUFFIX = " (upgrade)";

    private final Transactions transactions;
    private final String name;
    private final Handler<E> handler;

    /** Writes the application's rows. Its methods must neither commit nor close the connection. */
    public interface Handler<E> {

        /** Applies an event to the rows of a generation. */
        void apply(Connection connection, long generation, RecordedEvent<E> event) throws SQLException;

        /** Deletes the rows of all lower generations. It may run while another thread calls {@link #apply}. */
        void deleteBefore(Connection connection, long generation) throws SQLException;
    }

    /** A source of transactions, such as an adapter for Spring's {@code TransactionTemplate}. */
    @FunctionalInterface
    public interface Transactions {

        /** Runs the work in a new transaction, and rolls back if the work throws. */
        void run(Work work) throws SQLException;
    }

    /** The statements of one transaction. */
    @FunctionalInterface
    public interface Work {

        /** Runs the statements. The caller commits or rolls back, and closes the connection. */
        void run(Connection connection) throws SQLException;
    }

    private record Row(long generation, String progress, long nextGeneration, String nextProgress) {}

    private record PlainTransactions(DataSource dataSource) implements Transactions {

        @Override
        public void run(Work work) throws SQLException {
            inTransaction(dataSource, work);
        }
    }

    private SqlReadModel(Transactions transactions, String name, Handler<E> handler) {
        this.transactions = Objects.requireNonNull(transactions, "transactions");
        this.name = ArgumentChecks.name("read model name", name);
        this.handler = Objects.requireNonNull(handler, "handler");
    }

    /**
     * Returns a read model that uses plain JDBC transactions, so the handler must write through the connection that it
     * receives. For an {@link EventStore} bean, the Spring Boot starter uses Spring's transactions instead.
     *
     * @param name identifies the row in the checkpoint table
     */
    public static <E> SqlReadModel<E> of(DataSource dataSource, String name, Handler<E> handler) {
        return of(new PlainTransactions(Objects.requireNonNull(dataSource, "dataSource")), name, handler);
    }

    /** Returns a read model that uses the application's transaction management. */
    public static <E> SqlReadModel<E> of(Transactions transactions, String name, Handler<E> handler) {
        return new SqlReadModel<>(transactions, name, handler);
    }

    /** Replaces plain JDBC transactions, and keeps transactions that the application has chosen. */
    SqlReadModel<E> withTransactions(Function<DataSource, Transactions> source) {
        return transactions instanceof PlainTransactions plain
                ? of(source.apply(plain.dataSource()), name, handler)
                : this;
    }

    private static void inTransaction(DataSource dataSource, Work work) throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            boolean autoCommit = connection.getAutoCommit();
            connection.setAutoCommit(false);
            try {
                work.run(connection);
                connection.commit();
            } catch (Throwable failure) {
                try {
                    connection.rollback();
                    connection.setAutoCommit(autoCommit);
                } catch (SQLException e) {
                    failure.addSuppressed(e);
                }
                throw failure;
            }
            connection.setAutoCommit(autoCommit);
        }
    }

    @Override
    boolean isShared() {
        return true;
    }

    @Override
    String identity() {
        return "SQL read model '" + name + "'";
    }

    @Override
    void takeOver(FencingToken token) throws SQLException {
        String start = Checkpoint.START.text();
        transactions.run(connection -> {
            if (select(connection).isEmpty()) {
                execute(
                        connection,
                        "INSERT INTO sync_read_model (name, token, generation, progress, next_generation, next_progress) VALUES (?, ?, 0, ?, 0, ?)",
                        List.of(name, token.toString(), start, start));
            } else {
                update(connection, token, "token = ? WHERE generation >= 0", token.toString());
            }
        });
    }

    @Override
    long activeGeneration() throws SQLException {
        List<Row> found = new ArrayList<>();
        transactions.run(connection -> select(connection).ifPresent(found::add));
        return found.isEmpty() ? 0 : found.get(0).generation();
    }

    @Override
    Checkpoint open(FencingToken token, long generation) throws SQLException {
        Row row = row();
        if (generation == row.generation()) {
            return Checkpoint.parse(row.progress());
        }
        if (generation == row.nextGeneration()) {
            return Checkpoint.parse(row.nextProgress());
        }
        transactions.run(connection -> update(
                connection,
                token,
                "next_generation = ?, next_progress = ? WHERE next_generation < ?",
                generation,
                Checkpoint.START.text(),
                generation));
        return Checkpoint.START;
    }

    @Override
    void apply(
            FencingToken token,
            long generation,
            List<RecordedEvent<E>> events,
            Checkpoint from,
            Checkpoint to,
            Runnable guard)
            throws SQLException {
        transactions.run(connection -> {
            String change =
                    select(connection).orElseThrow(() -> superseded(name)).generation() == generation
                            ? "progress = ? WHERE generation = ? AND progress = ?"
                            : "next_progress = ? WHERE next_generation = ? AND next_progress = ?";
            for (RecordedEvent<E> event : events) {
                guard.run();
                handler.apply(connection, generation, event);
            }
            update(connection, token, change, to.text(), generation, from.text());
        });
    }

    @Override
    void activate(FencingToken token, long generation) throws SQLException {
        transactions.run(connection -> update(
                connection,
                token,
                "generation = next_generation, progress = next_progress WHERE next_generation = ? AND generation < ?",
                generation,
                generation));
    }

    /** Returns the same handler with a second row of the checkpoint table, in which only the next generation is used. */
    @Override
    SqlReadModel<E> forUpgrade() {
        String row = name + UPGRADE_SUFFIX;
        return of(
                transactions,
                row.length() <= ArgumentChecks.MAX_NAME_LENGTH
                        ? row
                        : UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)) + UPGRADE_SUFFIX,
                handler);
    }

    @Override
    void promote(FencingToken token, long generation) throws SQLException {
        SqlReadModel<E> upgrade = forUpgrade();
        FencingToken last = Upgrade.finalToken(generation);
        transactions.run(connection -> {
            upgrade.update(connection, last, "token = ? WHERE next_generation = ?", last.toString(), generation);
            String progress = upgrade.select(connection)
                    .orElseThrow(() -> superseded(name))
                    .nextProgress();
            update(
                    connection,
                    token,
                    "generation = ?, progress = ?, next_generation = ?, next_progress = ? WHERE generation < ?",
                    generation,
                    progress,
                    generation,
                    progress,
                    generation);
        });
    }

    @Override
    void deleteBefore(FencingToken token, long generation, Runnable guard) throws SQLException {
        transactions.run(connection -> {
            guard.run();
            handler.deleteBefore(connection, generation);
            if (select(connection).filter(row -> row.generation() >= generation).isEmpty()) {
                throw superseded(name); // A failover has undone the activation.
            }
        });
    }

    private Row row() throws SQLException {
        List<Row> found = new ArrayList<>();
        transactions.run(connection -> found.add(select(connection).orElseThrow(() -> superseded(name))));
        return found.get(0);
    }

    private Optional<Row> select(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(
                "SELECT generation, progress, next_generation, next_progress FROM sync_read_model WHERE name = ?")) {
            statement.setString(1, name);
            try (ResultSet row = statement.executeQuery()) {
                return row.next()
                        ? Optional.of(new Row(row.getLong(1), row.getString(2), row.getLong(3), row.getString(4)))
                        : Optional.empty();
            }
        }
    }

    /** Updates the row of this read model unless it has a newer token. */
    private void update(Connection connection, FencingToken token, String change, Object... values)
            throws SQLException {
        List<Object> parameters = new ArrayList<>(List.of(values));
        parameters.add(name);
        parameters.add(token.toString());
        execute(connection, "UPDATE sync_read_model SET " + change + " AND name = ? AND token <= ?", parameters);
    }

    private void execute(Connection connection, String sql, List<Object> parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.size(); i++) {
                statement.setObject(i + 1, parameters.get(i));
            }
            if (statement.executeUpdate() != 1) {
                throw superseded(name);
            }
        }
    }
}
