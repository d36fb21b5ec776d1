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

    @Override
    public Collection<String> fetchAll() {
        return pool.query("SELECT string_agg(value, chr(10)) FROM states")
                .lines()
                .toList();
    }
}
