-- distsync, from layout 3 to layout 4. The script adds a table, and adds and replaces functions, in the current schema.
--
-- Run it after distsync-layout-3.sql, in one transaction, as the owner of its objects. With Liquibase, set splitStatements
-- to false. With psql, pass --single-transaction. Nodes may keep running, also those of earlier layouts, and the script may run
-- more than once. The new objects receive the owner and the privileges of the existing ones.

DO $$
BEGIN
    PERFORM pg_advisory_xact_lock(x'6469737473796E63'::bigint); -- a node that runs a script takes the same lock
    IF to_regclass(quote_ident(current_schema()) || '.sync_store') IS NULL THEN
        RAISE undefined_table USING MESSAGE = 'the current schema has no distsync tables; run V1__distsync.sql first';
    END IF;
    PERFORM sync_require_complete();
    IF (SELECT layout FROM sync_store) < 3 THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'the distsync tables have an earlier layout than 3; run distsync-layout-3.sql first';
    ELSIF (SELECT layout FROM sync_store) > 4 THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'the distsync tables already have a later layout than 4';
    END IF;
END $$;

-- The topics whose logs exceed their retention after large commits; see sync_trim. If a crash or a restore loses a row, the
-- next commits of its topic trim the log.
DO $$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_attribute
            WHERE attrelid = to_regclass(quote_ident(current_schema()) || '.sync_surplus') AND attname = 'kept_until') THEN
        CREATE UNLOGGED TABLE sync_surplus (
            topic      text COLLATE "C" PRIMARY KEY,
            basis      bigint[] NOT NULL, -- the base epoch, base revision and retained changes for which the count holds
            counted    bigint NOT NULL,   -- the last counted revision
            bytes      bigint NOT NULL,
            kept_until bigint NOT NULL,
            due_at     bigint NOT NULL
        ) WITH (fillfactor = 50, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);
    END IF;
END $$;

-- Start of the functions that are generated from sync-jdbc/src/main/sql.

-- Returns its argument, and makes the transaction compress with lz4 if the server has it. A commit compresses a large value
-- twice while it holds the head: for the entry and for the log.
CREATE OR REPLACE FUNCTION sync_with_lz4(p_topic text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_catalog.set_config('default_toast_compression', 'lz4', true);
    RETURN p_topic;
EXCEPTION WHEN invalid_parameter_value OR undefined_object OR insufficient_privilege OR feature_not_supported THEN
    RETURN p_topic;
END $$;

-- Returns the approximate size of a logged commit.
CREATE OR REPLACE FUNCTION sync_log_bytes(p_payload_bytes integer, p_kinds text, p_keys bytea[], p_headers bytea)
RETURNS bigint LANGUAGE sql STABLE AS $$
    SELECT p_payload_bytes + 128::bigint * octet_length(p_kinds) + pg_column_size(p_keys) + coalesce(octet_length(p_headers), 0)
$$;

-- Trims whole commits beyond the retention, at most 2,048 changes at a time. An expiry, and thus each later change, stays
-- for 30 seconds. Nodes read expiries from the log, and a sweep or a read can log more of them at once than the retention
-- holds.
--
-- The retention also holds only a few large commits. After one, the commits of the last 30 seconds therefore stay as a
-- surplus. All topics share 128 MiB, and each takes at most half of what the others leave.
CREATE OR REPLACE FUNCTION sync_trim(head sync_topic, p_now bigint) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_last   bigint := least(head.revision - head.retained_changes, head.base_revision + 2048);
    v_until  bigint;
    v_keeps  boolean;
    v_excess bigint;
    v_first  bigint;
    surplus  record;
    base     record;
BEGIN
    SELECT * INTO surplus FROM sync_surplus WHERE topic = head.topic;
    -- Fewer than 384 changes lie between two calls.
    SELECT greatest(max(logged_at) + 30000, surplus.kept_until) INTO v_until FROM sync_log
        WHERE topic = head.topic AND revision > greatest(head.revision - 384, head.base_revision)
            AND head.retained_millis < 30000 AND head.retained_changes < 9223372036854775807
            AND octet_length(kinds) > 1 AND sync_log_bytes(payload_bytes, kinds, keys, headers) > 16384;
    v_keeps := coalesce(v_until - p_now BETWEEN 1 AND 60000, false); -- the clock may have jumped back

    IF surplus.basis IS DISTINCT FROM ARRAY[head.base_epoch, head.base_revision, head.retained_changes] THEN
        surplus.counted := head.base_revision; -- a purge, a restore or another retention has outdated the count
        surplus.bytes := 0;
    END IF;
    IF v_keeps THEN
        SELECT surplus.bytes + coalesce(sum(sync_log_bytes(payload_bytes, kinds, keys, headers)), 0),
                coalesce(max(revision), surplus.counted)
            INTO surplus.bytes, surplus.counted FROM sync_log
            WHERE topic = head.topic AND revision > surplus.counted
                AND revision <= least(head.revision - head.retained_changes, surplus.counted + 4096);
        SELECT surplus.bytes - (134217728 - coalesce(sum(bytes), 0)) / 2 INTO v_excess
            FROM sync_surplus WHERE topic > '' AND topic <> head.topic;
        SELECT revision INTO v_first FROM (
                SELECT revision, logged_at, sum(size) OVER (ORDER BY revision ROWS UNBOUNDED PRECEDING) - size AS earlier
                FROM sync_log, LATERAL (SELECT sync_log_bytes(payload_bytes, kinds, keys, headers)) s (size)
                WHERE topic = head.topic AND revision > head.base_revision AND revision <= v_last) c
            WHERE earlier >= v_excess AND p_now - logged_at < 30000 ORDER BY revision LIMIT 1;
        v_last := coalesce(v_first - 1, v_last);
    ELSIF v_last <= head.base_revision AND surplus.topic IS NULL THEN
        RETURN;
    END IF;

    v_last := coalesce((
        SELECT revision - 1 FROM sync_log
        WHERE topic = head.topic AND revision > head.base_revision AND revision <= v_last
            AND (head.retained_millis > 0 AND p_now - logged_at < head.retained_millis
                OR kinds = 'e' AND abs(p_now - logged_at) < 30000) -- the age is negative if the clock has jumped back
        ORDER BY revision LIMIT 1), v_last);
    WITH trimmed AS (
        DELETE FROM sync_log WHERE topic = head.topic AND revision > head.base_revision AND revision <= v_last
        RETURNING epoch, revision, link, sync_log_bytes(payload_bytes, kinds, keys, headers) AS size)
    SELECT epoch, revision, link, sum(size) OVER () AS bytes INTO base FROM trimmed ORDER BY revision DESC LIMIT 1;
    IF NOT FOUND AND v_last = head.base_revision + 2048 THEN -- someone else has deleted the start of the log
        SELECT epoch, revision, link, 0::numeric AS bytes INTO base FROM sync_log
            WHERE topic = head.topic AND revision > v_last ORDER BY revision LIMIT 1;
        DELETE FROM sync_log WHERE topic = head.topic AND revision = base.revision;
    END IF;
    IF FOUND THEN
        UPDATE sync_topic SET base_epoch = base.epoch, base_revision = base.revision, base_link = base.link
            WHERE topic = head.topic;
    END IF;

    -- A sweep continues at the end of the 30 seconds, or at once if this call has reached its limit.
    surplus.due_at := CASE WHEN FOUND AND v_last = head.base_revision + 2048 THEN p_now WHEN v_keeps THEN v_until END;
    surplus.basis := ARRAY[coalesce(base.epoch, head.base_epoch), coalesce(base.revision, head.base_revision), head.retained_changes];
    surplus.counted := greatest(surplus.counted, base.revision);
    surplus.bytes := greatest(surplus.bytes - coalesce(base.bytes, 0), 0);
    IF surplus.topic IS NULL THEN
        INSERT INTO sync_surplus
            SELECT head.topic, surplus.basis, surplus.counted, surplus.bytes, v_until, surplus.due_at WHERE v_keeps;
    ELSIF surplus.due_at IS NULL THEN
        DELETE FROM sync_surplus WHERE topic = head.topic;
    ELSE
        UPDATE sync_surplus SET basis = surplus.basis, counted = surplus.counted, bytes = surplus.bytes, kept_until = v_until,
                due_at = surplus.due_at
            WHERE topic = head.topic;
    END IF;
END $$;

-- Returns the state of the store and the heads of the topics, and records that these topics are in use. It waits neither for
-- a lock nor for the disk. Staged rows need a sweep, because their node may have died after its commit.
CREATE OR REPLACE FUNCTION sync_heartbeat(p_topics text[],
    OUT layout integer, OUT oldest_layout integer, OUT incarnation bigint, OUT needs_sweep boolean,
    OUT topics text[], OUT heads bigint[])
LANGUAGE plpgsql AS $$
DECLARE
    v_usable  boolean := sync_require_primary() AND sync_require_complete();
    v_now     bigint := sync_now();
    v_unused  text[];
BEGIN
    incarnation := sync_incarnation();
    SELECT s.layout, s.oldest_layout, sync_needs_grace()
            OR (SELECT min(deadline) FROM sync_entry) <= v_now OR (SELECT min(review_at) FROM sync_topic) <= v_now
            OR (SELECT min(due_at) FROM sync_eviction) <= v_now OR EXISTS (SELECT FROM sync_staged_topics())
            OR EXISTS (SELECT FROM sync_surplus WHERE topic > '' AND due_at <= v_now)
        INTO STRICT layout, oldest_layout, needs_sweep FROM sync_store s WHERE singleton;
    SELECT array_agg(topic), array_agg(ARRAY[epoch, revision, link]), array_agg(topic) FILTER (WHERE sync_needs_use(t, v_now))
        INTO topics, heads, v_unused FROM sync_topic t WHERE topic = ANY (p_topics);
    IF v_unused IS NOT NULL THEN
        PERFORM set_config('synchronous_commit', 'off', true);
        UPDATE sync_topic SET used_at = v_now WHERE topic = ANY (ARRAY(
            SELECT topic FROM sync_topic WHERE topic = ANY (v_unused) FOR NO KEY UPDATE SKIP LOCKED));
    END IF;
END $$;

-- Expires overdue entries and reviews idle topics, at most p_limit of each. Returns a row for each topic that it has
-- visited. busy_keys lists the overdue keys of a topic that another transaction has locked. Ends with a move in each topic
-- that has staged rows, and with a step of trimming in a few topics whose surplus is due.
CREATE OR REPLACE FUNCTION sync_sweep(p_limit integer, p_second_look integer, p_timeout integer)
RETURNS TABLE (visited text, new_head bigint[], busy_keys bytea[]) LANGUAGE plpgsql AS $$
DECLARE
    v_begun boolean := sync_begin(false, p_timeout) AND sync_require_complete();
    v_now   bigint := sync_now();
    v_busy  text[] := '{}';
    v_done  boolean := false;
    v_rows  integer := 5000; -- the rows of dropped topics that this call may still delete
    v_grace bigint;
    v_key   bytea;
    head    sync_topic;
    due     record;
BEGIN
    -- Start the grace period after an outage. Its start is in the future if the clock has jumped back.
    PERFORM FROM sync_store WHERE singleton AND (sync_needs_grace() OR (SELECT max(granted_at) FROM sync_grace) > sync_now())
        FOR NO KEY UPDATE SKIP LOCKED;
    IF FOUND THEN
        -- These leases would last too long, because the clock of this server is behind.
        UPDATE sync_entry SET deadline = sync_now() + ttl WHERE deadline > v_now AND deadline > sync_now() + ttl;
        UPDATE sync_store SET incarnation = sync_incarnation() WHERE singleton;
        DELETE FROM sync_grace;
        INSERT INTO sync_grace VALUES (sync_now());
    END IF;
    SELECT max(granted_at) INTO v_grace FROM sync_grace;

    WHILE NOT v_done LOOP -- repeats only while every topic is busy
        v_done := NULL;
        FOR due IN
            SELECT topic, array_agg(key ORDER BY deadline) AS keys,
                array_agg(key) FILTER (WHERE renewable AND v_grace + ttl > v_now) AS in_grace
            FROM (
                SELECT topic, key, deadline, ttl, renewable FROM sync_entry
                WHERE deadline <= v_now AND topic <> ALL (v_busy) ORDER BY deadline LIMIT p_limit) overdue
            GROUP BY topic
        LOOP
            IF EXISTS (SELECT FROM sync_topic WHERE topic = due.topic AND loaded_parts IS NOT NULL) THEN
                v_busy := v_busy || due.topic; -- its entries expire after the last part
                v_done := coalesce(v_done, false);
                CONTINUE;
            END IF;
            FOREACH v_key IN ARRAY coalesce(due.in_grace, '{}') LOOP -- later sweeps must not find these leases again
                PERFORM FROM sync_entry WHERE topic = due.topic AND key = v_key AND renewable FOR NO KEY UPDATE SKIP LOCKED;
                CONTINUE WHEN NOT FOUND;
                UPDATE sync_entry SET deadline = greatest(deadline, v_grace + ttl) WHERE topic = due.topic AND key = v_key;
            END LOOP;
            visited := due.topic;
            new_head := NULL;
            busy_keys := NULL;
            PERFORM FROM sync_topic WHERE topic = due.topic FOR NO KEY UPDATE SKIP LOCKED;
            v_done := FOUND OR coalesce(v_done, false);
            IF FOUND THEN
                head := sync_expire(sync_lock_head(due.topic, 0, 0), due.keys, v_now);
                new_head := ARRAY[head.epoch, head.revision, head.link];
            ELSE
                v_busy := v_busy || due.topic;
                busy_keys := due.keys;
            END IF;
            RETURN NEXT;
        END LOOP;
    END LOOP;

    new_head := NULL;
    busy_keys := NULL;
    FOR head IN
        SELECT * FROM sync_topic WHERE review_at <= v_now ORDER BY review_at LIMIT p_limit FOR NO KEY UPDATE SKIP LOCKED
    LOOP
        IF starts_with(head.topic, 'dropped ') THEN
            v_rows := v_rows - sync_purge(substr(head.topic, 9), v_rows);
        ELSIF sync_review(head, v_now, p_second_look) THEN
            v_rows := v_rows - sync_purge(head.topic, v_rows);
        END IF;
        visited := head.topic;
        RETURN NEXT;
        EXIT WHEN v_rows = 0;
    END LOOP;

    FOR visited IN SELECT * FROM sync_staged_topics() LOOP
        BEGIN
            SELECT m.head, NOT m.more INTO new_head, v_done FROM sync_move_some(visited, 10) m;
            IF NOT v_done THEN -- a row makes the node sweep again, which would never end under load; heartbeats find the head
                RETURN NEXT;
            END IF;
        EXCEPTION WHEN lock_not_available OR SQLSTATE 'DS000' THEN -- the calls to a damaged topic report it
        END;
    END LOOP;

    new_head := NULL;
    FOR visited IN
        SELECT topic FROM sync_surplus WHERE topic > '' AND due_at <= v_now ORDER BY due_at LIMIT 8 FOR UPDATE SKIP LOCKED
    LOOP
        SELECT * INTO head FROM sync_topic WHERE topic = visited AND loaded_parts IS NULL FOR NO KEY UPDATE SKIP LOCKED;
        IF FOUND THEN
            PERFORM sync_trim(head, v_now);
            RETURN NEXT;
        ELSIF NOT EXISTS (SELECT FROM sync_topic WHERE topic = visited AND loaded_parts IS NULL) THEN
            DELETE FROM sync_surplus WHERE topic = visited;
        END IF;
    END LOOP;
END $$;

-- Reads a range as sync_read does. If all its entries are small and alive, they come in the payload of one row: for each entry the
-- version, and then the key, the payload and the lease, each after its length.
-- The result is no sync_reply, because the restore of an earlier dump must be able to drop that type.
CREATE OR REPLACE FUNCTION sync_read_packed(p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer)
RETURNS TABLE (tag text, index integer, epoch bigint, revision bigint, link bigint, key bytea, payload bytea, lease bytea)
LANGUAGE plpgsql STABLE AS $$
#variable_conflict use_column
DECLARE
    v_high bytea := coalesce(p_high, decode(repeat('ff', 2049), 'hex'));
    v_now  bigint := sync_now();
    v_all  boolean;
BEGIN
    IF p_keys IS NULL AND p_limit > 0 AND NOT sync_has_events(p_topic) THEN
        SELECT bool_and(fits), 'packed', string_agg(int8send(epoch) || int8send(revision) || int8send(link) || int4send(length(key)) || key
                || int4send(length(payload)) || payload || coalesce(int4send(length(lease)) || lease, int4send(0)), '') FILTER (WHERE fits)
            INTO v_all, tag, payload
            FROM (SELECT *, octet_length(payload) <= 4000 AND (deadline IS NULL OR deadline > v_now) AS fits FROM sync_entry
                WHERE topic = p_topic AND key >= p_low AND key < v_high ORDER BY key LIMIT p_limit) e;
    END IF;
    RETURN QUERY SELECT tag, index, epoch, revision, link, key, payload, lease
        FROM sync_read(p_topic, CASE WHEN v_all THEN '{}' ELSE p_keys END, p_low, p_high, p_limit);
    IF v_all AND FOUND THEN
        RETURN NEXT;
    END IF;
END $$;

-- Makes empty tables usable. A store can continue without its log, but not without a part of its state. Staged rows cannot
-- outlive their streams.
CREATE OR REPLACE FUNCTION sync_initialize() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF EXISTS (SELECT FROM sync_topic) <> EXISTS (SELECT FROM sync_entry WHERE topic = '')
            OR EXISTS (SELECT FROM sync_topic) <> EXISTS (SELECT FROM sync_fence WHERE topic = '') THEN
        RAISE object_not_in_prerequisite_state
            USING MESSAGE = 'only some distsync tables are empty; restore a backup, or truncate all of them';
    END IF;
    DELETE FROM sync_staged WHERE NOT EXISTS (SELECT FROM sync_topic);
    INSERT INTO sync_staged (topic, key, ticket, part, payload) VALUES ('', '', 0, 0, '{}') ON CONFLICT DO NOTHING;
    INSERT INTO sync_topic (topic, epoch, next_epoch, base_epoch, incarnation, used_at) VALUES ('', 0, 0, 0, 0, 0)
        ON CONFLICT DO NOTHING;
    INSERT INTO sync_entry (topic, key, epoch, revision, link, payload) VALUES ('', '', 0, 0, 0, '') ON CONFLICT DO NOTHING;
    INSERT INTO sync_log VALUES ('', 0, 0, 0, 0, 0, NULL, NULL, NULL, 0, 0, '', '{}', '{}', '{}') ON CONFLICT DO NOTHING;
    INSERT INTO sync_fence VALUES ('', '', 0, 0, 0) ON CONFLICT DO NOTHING;
    INSERT INTO sync_store (layout, oldest_layout, incarnation, dropped_epoch) VALUES (4, 1, sync_incarnation(), 0)
        ON CONFLICT DO NOTHING;
END $$;

-- End of the generated functions.

-- Gives the new table the owner and the privileges of sync_topic, and each new function those of sync_commit. Default
-- privileges could leave out the role of a node, or include roles that have no access to the store.
DO $$
DECLARE
    added record;
    item  record;
BEGIN
    FOR added IN
        SELECT 'TABLE ' || c.oid::regclass AS name, c.relowner AS owner, coalesce(c.relacl, acldefault('r', c.relowner)) AS acl,
            model.relowner AS wanted_owner, coalesce(model.relacl, acldefault('r', model.relowner)) AS wanted_acl
        FROM pg_catalog.pg_class c, pg_catalog.pg_class model
        WHERE c.oid = 'sync_surplus'::regclass AND model.oid = 'sync_topic'::regclass
        UNION ALL
        SELECT 'FUNCTION ' || p.oid::regprocedure, p.proowner, coalesce(p.proacl, acldefault('f', p.proowner)),
            model.proowner, coalesce(model.proacl, acldefault('f', model.proowner))
        FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_proc model USING (pronamespace)
        WHERE model.proname = 'sync_commit' AND model.pronargs = 28 AND p.oid = ANY (ARRAY[
            'sync_log_bytes(integer, text, bytea[], bytea)', 'sync_read_packed(text, bytea[], bytea, bytea, integer)',
            'sync_with_lz4(text)']::regprocedure[])
    LOOP
        IF added.owner <> added.wanted_owner THEN
            EXECUTE format('ALTER %s OWNER TO %s', added.name, added.wanted_owner::regrole);
        END IF;
        CONTINUE WHEN added.acl @> added.wanted_acl AND added.wanted_acl @> added.acl;
        FOR item IN SELECT DISTINCT nullif(grantee, 0)::regrole::text AS role FROM aclexplode(added.acl) LOOP
            EXECUTE format('REVOKE ALL ON %s FROM %s CASCADE', added.name, coalesce(item.role, 'PUBLIC'));
        END LOOP;
        FOR item IN SELECT nullif(grantee, 0)::regrole::text AS role, * FROM aclexplode(added.wanted_acl) LOOP
            EXECUTE format('GRANT %s ON %s TO %s %s', item.privilege_type, added.name, coalesce(item.role, 'PUBLIC'),
                CASE WHEN item.is_grantable THEN 'WITH GRANT OPTION' END);
        END LOOP;
    END LOOP;
    UPDATE sync_store SET layout = 4 WHERE layout < 4;
END $$;

-- The functions that nodes call use this schema and fixed plans, as in layout 1.
DO $$
DECLARE
    v_name text;
BEGIN
    FOREACH v_name IN ARRAY ARRAY['sync_heartbeat', 'sync_initialize', 'sync_read_packed', 'sync_sweep'] LOOP
        EXECUTE format('ALTER FUNCTION %1$I.%2$I SET search_path = %1$I, pg_temp SET plan_cache_mode = force_generic_plan'
            || ' SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off', current_schema(), v_name);
    END LOOP;
    EXECUTE format('ALTER FUNCTION %I.sync_heartbeat SET lock_timeout = 500', current_schema());
    EXECUTE format('ALTER FUNCTION %I.sync_read_packed SET lock_timeout = 500', current_schema());
END $$;
