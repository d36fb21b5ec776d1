package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.keys.SharedMap;
import java.util.Collection;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** A map with an {@link OptimisticRow} for each entry. */
record OptimisticTable(Pool pool) implements SharedMap {

    static SharedMap open(Database database) {
        return new OptimisticTable(database.pool(LockedRow.TABLE));
    }

    @Override
    public void putAll(Map<String, String> entries) {
        String json = JsonMapper.shared().writeValueAsString(entries);
        pool.run(connection ->
                Pool.execute(connection, "INSERT INTO states SELECT * FROM json_each_text(?::json)", json));
    }

    @Override
    public void increment(String key) {
        new OptimisticRow(new LockedRow(pool, key)).increment();
    }

    /** Locks the rows in the order of their keys, which rules out a deadlock. */
    @Override
    public void transfer(String from, String to) {
        pool.inTransaction(connection -> {
            String[] rows = Pool.query(
                            connection,
                            "SELECT string_agg(topic || chr(10) || value, chr(10)) FROM"
                                    + " (SELECT * FROM states WHERE topic IN (?, ?) ORDER BY topic FOR UPDATE) locked",
                            from,
                            to)
                    .split("\n", -1);
            Pool.execute(
                    connection,
                    "UPDATE states SET value = CASE topic WHEN ? THEN ? ELSE ? END WHERE topic IN (?, ?)",
                    rows[0],
                    SharedMap.next(rows[1]),
                    SharedMap.next(rows[3]),
                    from,
                    to);
        });
    }

    @Override
    public Collection<String> fetchAll() {
        return pool.query("SELECT string_agg(value, chr(10)) FROM states")
                .lines()
                .toList();
    }
}
