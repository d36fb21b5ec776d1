-- Time and identity --------------------------------------------------------------------------------------------------

-- now() would be the start of the transaction, which may have waited for a lock since then.
CREATE OR REPLACE FUNCTION sync_now() RETURNS bigint LANGUAGE sql AS $$
    SELECT (date_part('epoch', clock_timestamp()) * 1000)::bigint
$$;

-- Changes with each event that can lose commits: a restart, the promotion of a standby and the restore of a dump.
-- A restored or truncated table has a new file, and a copy of the database has a new directory.
CREATE OR REPLACE FUNCTION sync_incarnation() RETURNS bigint LANGUAGE sql STABLE AS $$
    SELECT (date_part('epoch', pg_postmaster_start_time()) * 1000000)::bigint
        # hashtextextended(pg_relation_filepath('sync_topic'), pg_relation_filenode('sync_entry')::bigint
            + pg_relation_filenode('sync_log')::bigint + pg_relation_filenode('sync_fence')::bigint)
$$;

-- A positive number that leaves room for the links of a commit. It does not depend on the seed of the session.
CREATE OR REPLACE FUNCTION sync_random_link() RETURNS bigint LANGUAGE sql AS $$
    SELECT uuid_hash_extended(gen_random_uuid(), 0) & 4611686018427387903
$$;

-- A replication tool may have made sync_grace logged, so that a crash no longer empties it. The recovery also resets the
-- statistics, whose time of reset then reveals the crash.
CREATE OR REPLACE FUNCTION sync_needs_grace() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_granted bigint := (SELECT max(granted_at) FROM sync_grace);
BEGIN
    IF v_granted IS NULL OR (SELECT incarnation FROM sync_store WHERE singleton) <> sync_incarnation() THEN
        RETURN true;
    ELSIF (SELECT relpersistence FROM pg_catalog.pg_class WHERE oid = 'sync_grace'::regclass) = 'u' THEN
        RETURN false;
    END IF;
    RETURN EXISTS (SELECT FROM pg_catalog.pg_stat_bgwriter WHERE stats_reset BETWEEN to_timestamp(v_granted / 1000.0) AND now());
END $$;

-- Holders could not renew during an outage of the server, so each renewable lease starts again with the next sweep. That
-- sweep only records the time, because an event store may have millions of such leases.
CREATE OR REPLACE FUNCTION sync_is_overdue(p_deadline bigint, p_ttl bigint, p_renewable boolean, p_now bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_deadline IS NULL OR p_deadline > p_now THEN
        RETURN false;
    END IF;
    RETURN NOT p_renewable OR NOT sync_needs_grace() AND (SELECT max(granted_at) FROM sync_grace) + p_ttl <= p_now;
END $$;

-- A followed topic reports its use at least twice in its idle time.
CREATE OR REPLACE FUNCTION sync_needs_use(p_topic sync_topic, p_now bigint) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT p_topic.idle_millis IS NOT NULL AND p_now - p_topic.used_at >= least(p_topic.idle_millis / 2, 60000)
$$;

-- After a blue/green switch, the former primary is no standby, but its transactions are read-only by default.
CREATE OR REPLACE FUNCTION sync_require_primary() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF pg_is_in_recovery() THEN
        RAISE read_only_sql_transaction USING MESSAGE = 'the server is a standby, but distsync needs the primary';
    ELSIF current_setting('transaction_read_only') = 'on' AND current_setting('default_transaction_read_only') = 'on' THEN
        RAISE read_only_sql_transaction USING MESSAGE = 'the server is read-only, but distsync needs the primary';
    END IF;
    RETURN true;
END $$;
