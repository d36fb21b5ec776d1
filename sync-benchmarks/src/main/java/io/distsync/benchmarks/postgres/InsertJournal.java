package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.event.ItemAdded;
import io.distsync.benchmarks.event.Journal;
import java.sql.Connection;
import java.sql.SQLException;
import tools.jackson.databind.json.JsonMapper;

/** Runs one {@code INSERT} for each event. It has no stream versions, commit order or safe retries. */
record InsertJournal(Pool pool) implements Journal {

    static final String TABLE = """
            CREATE TABLE events (
                id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
                stream text NOT NULL, type text NOT NULL, data text NOT NULL)""";

    static Journal open(Database database) {
        return new InsertJournal(database.pool(TABLE));
    }

    @Override
    public void append(String stream, ItemAdded event) {
        pool.run(connection -> insert(connection, stream, event));
    }

    static void insert(Connection connection, String stream, ItemAdded event) throws SQLException {
        Pool.execute(
                connection,
                "INSERT INTO events (stream, type, data) VALUES (?, 'item-added', ?)",
                stream,
                JsonMapper.shared().writeValueAsString(event));
    }

    @Override
    public long length(String stream) {
        return Long.parseLong(pool.query("SELECT count(*) FROM events WHERE stream = ?", stream));
    }
}
