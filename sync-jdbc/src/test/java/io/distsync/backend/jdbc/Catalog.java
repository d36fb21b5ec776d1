package io.distsync.backend.jdbc;

import static java.util.Objects.requireNonNull;

import io.distsync.testsupport.postgres.PostgresServer;
import java.util.List;

/** Describes the objects of a store, so that tests can compare two stores. */
public final class Catalog {

    private static final String DESCRIBE = """
            WITH relations AS (SELECT * FROM pg_class WHERE relnamespace = 'public'::regnamespace)
            SELECT string_agg(line, E'\\f' ORDER BY line) FROM (
                SELECT concat_ws(' ', 'relation', relname, relkind, relpersistence, relreplident, reloptions, relowner::regrole,
                    coalesce(relacl, acldefault('r', relowner))) FROM relations
                UNION ALL
                SELECT concat_ws(' ', 'column', relname, attnum, attname, format_type(atttypid, atttypmod), attnotnull,
                    attcollation::regcollation, attstorage, pg_get_expr(adbin, adrelid))
                FROM relations r JOIN pg_attribute ON attrelid = r.oid AND attnum > 0
                    LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
                UNION ALL
                SELECT 'index ' || pg_get_indexdef(oid) FROM relations WHERE relkind = 'i'
                UNION ALL
                SELECT concat_ws(' ', 'constraint', conname, pg_get_constraintdef(oid))
                FROM pg_constraint WHERE connamespace = 'public'::regnamespace
                UNION ALL
                SELECT concat_ws(' ', 'trigger', relname, tgenabled, pg_get_triggerdef(t.oid))
                FROM pg_trigger t JOIN relations r ON tgrelid = r.oid
                UNION ALL
                SELECT concat_ws(' ', 'function', proowner::regrole, coalesce(proacl, acldefault('f', proowner)), pg_get_functiondef(oid))
                FROM pg_proc WHERE pronamespace = 'public'::regnamespace
                UNION ALL
                SELECT concat_ws(' ', 'layout', layout, oldest_layout) FROM sync_store) described (line)""";

    private Catalog() {}

    /** Returns one text for each object in the schema {@code public}, with its owner and its privileges. */
    public static List<String> of(PostgresServer server, String database) {
        return List.of(requireNonNull(server.query(database, DESCRIBE)).split("\f"));
    }
}
