package io.distsync.backend.jdbc;

import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.backend.StaleSnapshot;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.postgres.PostgresAdmin;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A read-only transaction. It has a connection of its own, because a slow reader would occupy one of the pool for long. */
final class JdbcSnapshot implements StaleSnapshot {

    private final Database database;
    private final JdbcSettings settings;
    private final Connection connection;
    private final PostgresAdmin.Moment moment;

    private JdbcSnapshot(Database database, JdbcSettings settings, Connection connection, PostgresAdmin.Moment moment) {
        this.database = database;
        this.settings = settings;
        this.connection = connection;
        this.moment = moment;
    }

    static StoreSnapshot open(Database database, JdbcSettings settings) {
        return begin(
                database,
                settings,
                database.connect(timeout(settings)),
                (dialect, own) -> dialect.admin().beginSnapshot(own));
    }

    static Optional<StaleSnapshot> openIfReadOnly(Database database, JdbcSettings settings) {
        return database.connectIfReadOnly(timeout(settings))
                .map(session -> begin(
                        database,
                        settings,
                        session,
                        (dialect, own) -> dialect.admin().beginStaleSnapshot(own)));
    }

    private static Duration timeout(JdbcSettings settings) {
        return Collections.max(List.of(settings.timeout(), JdbcSettings.SETUP_TIMEOUT));
    }

    private static JdbcSnapshot begin(
            Database database,
            JdbcSettings settings,
            Database.Session session,
            Database.Call<PostgresAdmin.Moment> start) {
        Connection connection = session.connection();
        try {
            return new JdbcSnapshot(database, settings, connection, start.run(session.dialect(), connection));
        } catch (SQLException e) {
            database.abort(connection);
            throw Database.notApplied("the start of a snapshot", session.dialect(), e);
        } catch (RuntimeException e) {
            database.abort(connection);
            throw e;
        }
    }

    @Override
    public TopicListing listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        TopicScan scan = new TopicScan(settings, filter, cursor, limit);
        return scan.toPage(
                scan.isEmpty()
                        ? List.of()
                        : read((dialect, own) -> dialect.admin().names(own, scan.low(), scan.high(), scan.window())));
    }

    @Override
    public Optional<TopicDetails> describe(String topic) {
        return read((dialect, own) -> dialect.admin().describe(own, settings.stored(topic)));
    }

    @Override
    public TimedPage entries(String topic, @Nullable String after, int maxBytes) {
        return read((dialect, own) -> dialect.admin()
                .storedEntries(own, settings.stored(topic), following(after), maxBytes, moment.millis()));
    }

    @Override
    public FenceListing listFences(String topic, @Nullable String cursor, int limit) {
        return read((dialect, own) -> dialect.admin().fences(own, settings.stored(topic), following(cursor), limit));
    }

    @Override
    public History history(String topic, Version after, int limit) {
        return read((dialect, own) -> dialect.history(own, settings.stored(topic), after, limit));
    }

    @Override
    public long readEpochFloor() {
        long floor = read((dialect, own) -> dialect.admin().epochFloor(own));
        return Math.max(floor, moment.millis());
    }

    @Override
    public void close() {
        try (Statement statement = connection.createStatement()) {
            statement.execute("ROLLBACK");
        } catch (SQLException e) {
            database.abort(connection);
        }
        database.release(connection);
    }

    private static String following(@Nullable String key) {
        return key == null ? "" : key + '\0';
    }

    private <R> R read(Database.Call<R> call) {
        try {
            return call.run(moment.dialect(), connection);
        } catch (SQLException e) {
            throw Database.notApplied("the read of a snapshot", moment.dialect(), e);
        }
    }
}
