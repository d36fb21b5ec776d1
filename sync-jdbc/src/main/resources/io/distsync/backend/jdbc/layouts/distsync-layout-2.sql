-- distsync, from layout 1 to layout 2. The script extends the objects of V1__distsync.sql in the current schema.
--
-- Run it in one transaction, as the owner of those objects. With Liquibase, set splitStatements to false. With psql, pass
-- --single-transaction. Nodes may keep running, also those of layout 1, and the script may run more than once. The new
-- objects receive the owner and the privileges of the existing ones.

DO $$
DECLARE
    v_table text;
BEGIN
    PERFORM pg_advisory_xact_lock(x'6469737473796E63'::bigint); -- a node that runs a script takes the same lock
    IF to_regclass(quote_ident(current_schema()) || '.sync_store') IS NULL THEN
        RAISE undefined_table USING MESSAGE = 'the current schema has no distsync tables; run V1__distsync.sql first';
    END IF;
    PERFORM sync_require_complete();
    IF (SELECT layout FROM sync_store) > 2 THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'the distsync tables already have a later layout than 2';
    END IF;
    SELECT name INTO v_table
        FROM (VALUES ('sync_place', 'overtaken'), ('sync_staged', 'index_part'), ('sync_stream_lock', 'stream')) AS t (name, own)
        JOIN pg_catalog.pg_attribute ON attrelid = to_regclass(quote_ident(current_schema()) || '.' || name)
        GROUP BY name HAVING NOT bool_or(attname = own);
    IF FOUND THEN
        RAISE duplicate_table USING MESSAGE = 'the table ' || v_table || ' does not belong to distsync';
    END IF;
END $$;

-- Hosted servers -----------------------------------------------------------------------------------------------------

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

-- The default privileges of Supabase open each new table and function to the roles of its HTTP API. Only the first run revokes
-- them, so a later grant stays. These roles also belong to PUBLIC, so the users of the tables take its place.
DO $$
DECLARE
    v_api      text;
    v_users    text;
    v_function regprocedure;
BEGIN
    SELECT string_agg(quote_ident(rolname), ', ') INTO v_api FROM pg_catalog.pg_roles r
    WHERE rolname IN ('anon', 'authenticated', 'service_role') AND NOT rolcanlogin AND (SELECT layout FROM sync_store) < 2
        AND r.oid <> (SELECT relowner FROM pg_catalog.pg_class WHERE oid = 'sync_store'::regclass)
        AND EXISTS (SELECT FROM pg_catalog.pg_default_acl, aclexplode(defaclacl) WHERE grantee = r.oid);
    IF v_api IS NULL THEN
        RETURN;
    END IF;
    EXECUTE format('REVOKE ALL ON sync_store, sync_grace, sync_topic, sync_entry, sync_log, sync_fence, sync_eviction'
        || ' FROM %s CASCADE', v_api);
    FOR v_function IN -- with the number of arguments, because the application may have overloads
        SELECT oid FROM pg_catalog.pg_proc
        WHERE pronamespace = quote_ident(current_schema())::regnamespace AND proname || '/' || pronargs IN (
            'sync_begin/2', 'sync_claim_evictions/2', 'sync_commit/28', 'sync_commit_update/17', 'sync_delete_evictions/1',
            'sync_describe/1', 'sync_entry_reply/2', 'sync_epoch_floor/0', 'sync_expire/3', 'sync_expire_and_read/7',
            'sync_head_reply/5', 'sync_heartbeat/1', 'sync_history/4', 'sync_incarnation/0', 'sync_initialize/0',
            'sync_is_overdue/4', 'sync_list_fences/3', 'sync_list_topics/3', 'sync_load/31', 'sync_lock/2', 'sync_lock_fence/2',
            'sync_lock_head/3', 'sync_needs_grace/0', 'sync_needs_use/2', 'sync_now/0', 'sync_peek/6', 'sync_position_before/2',
            'sync_purge/2', 'sync_raise_epoch/2', 'sync_raise_fence/6', 'sync_random_link/0', 'sync_read/5', 'sync_renew/4',
            'sync_require_complete/0', 'sync_require_primary/0', 'sync_review/3', 'sync_select/6', 'sync_select_live/6',
            'sync_store_eviction/4', 'sync_store_fence/5', 'sync_sum/3', 'sync_sweep/3', 'sync_trim/2')
    LOOP
        SELECT string_agg(quote_ident(rolname), ', ') INTO v_users FROM pg_catalog.pg_roles r
        WHERE has_function_privilege(r.oid, v_function, 'EXECUTE') AND (rolname IN ('pg_read_all_data', 'pg_write_all_data')
            OR r.oid IN (SELECT grantee FROM pg_catalog.pg_class c, aclexplode(relacl)
                WHERE c.oid IN ('sync_topic'::regclass, 'sync_eviction'::regclass)));
        EXECUTE format('REVOKE ALL ON FUNCTION %s FROM %s CASCADE; GRANT EXECUTE ON FUNCTION %1$s TO %3$s', v_function,
            v_api || CASE WHEN has_table_privilege('public', 'sync_topic', 'SELECT') THEN '' ELSE ', PUBLIC' END, v_users);
    END LOOP;
END $$;

-- Logical replication ------------------------------------------------------------------------------------------------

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

-- Lets the first copy of a subscription replace the rows that sync_initialize has inserted. If a node has written here since
-- the server started, the rows still clash, so that two stores are not merged.
CREATE OR REPLACE FUNCTION sync_replace_marker() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM sync_topic WHERE incarnation = sync_incarnation()) THEN
        EXECUTE format('DELETE FROM %s WHERE %s', TG_RELID::regclass, TG_ARGV[0]);
    END IF;
    RETURN NEW;
END $$;

DO $$
DECLARE
    v_table  regclass;
    v_marker text;
BEGIN
    -- Replication tools demand a key, and a published table without an identity refuses the delete of a sweep.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_index WHERE indrelid = 'sync_grace'::regclass AND indisprimary) THEN
        ALTER TABLE sync_grace REPLICA IDENTITY FULL;
        DELETE FROM sync_grace WHERE ctid <> (SELECT ctid FROM sync_grace ORDER BY granted_at DESC LIMIT 1);
        ALTER TABLE sync_grace ADD PRIMARY KEY (granted_at), REPLICA IDENTITY DEFAULT;
    END IF;
    IF EXISTS (SELECT FROM sync_topic WHERE topic <> '') THEN -- only an unused store can become a subscriber
        RETURN;
    END IF;
    BEGIN
        FOREACH v_table IN ARRAY ARRAY['sync_store', 'sync_grace', 'sync_topic', 'sync_entry', 'sync_log', 'sync_fence']::regclass[] LOOP
            CONTINUE WHEN EXISTS (SELECT FROM pg_catalog.pg_trigger WHERE tgrelid = v_table AND tgname = 'sync_replace_marker');
            v_marker := CASE WHEN v_table = 'sync_store'::regclass THEN 'singleton'
                WHEN v_table = 'sync_grace'::regclass THEN 'granted_at = 0' ELSE 'topic = ''''' END;
            EXECUTE format('LOCK %1$s IN SHARE ROW EXCLUSIVE MODE NOWAIT; CREATE TRIGGER sync_replace_marker BEFORE INSERT ON %1$s'
                || ' FOR EACH ROW WHEN (NEW.%2$s) EXECUTE FUNCTION sync_replace_marker(%2$L);'
                || ' ALTER TABLE %1$s ENABLE REPLICA TRIGGER sync_replace_marker', v_table, v_marker);
        END LOOP;
    EXCEPTION WHEN lock_not_available THEN -- the first write is in progress
    END;
END $$;

-- Restores -----------------------------------------------------------------------------------------------------------

-- Differs from layout 1 in the layout that it records, and in sync_staged, whose rows cannot outlive their streams.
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
    INSERT INTO sync_store (layout, oldest_layout, incarnation, dropped_epoch) VALUES (2, 1, sync_incarnation(), 0)
        ON CONFLICT DO NOTHING;
END $$;

-- Turns --------------------------------------------------------------------------------------------------------------
--
-- The queues of io.distsync.backend.Turns. Their rows are only advice, so the table needs neither the log of the server
-- nor a marker. Its key contains a time, so that the rows of a dump do not clash with new ones.

DO $$
BEGIN
    IF to_regclass(quote_ident(current_schema()) || '.sync_place') IS NULL THEN
        CREATE UNLOGGED TABLE sync_place (
            topic     text COLLATE "C" NOT NULL,
            deadline  bigint NOT NULL,
            ticket    bigint NOT NULL,  -- the order within the topic
            sender    bigint NOT NULL,
            sequence  bigint NOT NULL,
            overtaken boolean NOT NULL, -- a commit in this turn has conflicted
            keys      bytea[] NOT NULL
        ) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);
        -- With the deadline, a scan passes only the rows of the last second, even if an old snapshot keeps all others.
        ALTER TABLE sync_place ADD CONSTRAINT sync_place_deadline PRIMARY KEY (topic, deadline, ticket, sender, sequence);
    END IF;
END $$;

-- Returns the places that have not expired. A deadline is far ahead if the clock has jumped back.
CREATE OR REPLACE FUNCTION sync_queue(p_topic text, p_now bigint)
RETURNS TABLE (id tid, ticket bigint, sender bigint, sequence bigint, overtaken boolean, keys bytea[]) LANGUAGE sql STABLE AS $$
    SELECT ctid, ticket, sender, sequence, overtaken, keys FROM sync_place
    WHERE topic = p_topic AND deadline > p_now AND deadline < p_now + 2000
$$;

-- Orders new places among themselves and with announcements, and returns the time. The holder of this lock waits neither
-- for a head nor for the disk.
CREATE OR REPLACE FUNCTION sync_lock_queue(p_topic text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    v_begun   boolean := sync_begin(false, 500);
    v_setting text := set_config('synchronous_commit', 'off', true);
BEGIN
    PERFORM pg_advisory_xact_lock(hashtextextended(p_topic, 'sync_place'::regclass::bigint));
    RETURN sync_now();
END $$;

-- Appends or renews a place. The index of the first row is the number of earlier places that share a key with it. If there
-- are none, the stored entries of the keys follow as in sync_reply.
CREATE OR REPLACE FUNCTION sync_request_turn(p_topic text, p_sender bigint, p_sequence bigint, p_keys bytea[], p_lifetime integer)
RETURNS TABLE (tag text, index integer, epoch bigint, revision bigint, link bigint, key bytea, payload bytea, lease bytea)
LANGUAGE plpgsql AS $$
DECLARE
    v_begun   boolean := sync_begin(false, 500);
    v_setting text := set_config('synchronous_commit', 'off', true);
    v_now     bigint := sync_now();
    v_id      tid;
    v_ticket  bigint;
BEGIN
    SELECT id, ticket INTO v_id, v_ticket FROM sync_queue(p_topic, v_now) WHERE sender = p_sender AND sequence = p_sequence;
    IF FOUND THEN -- the row is locked if a commit is ending the place
        UPDATE sync_place SET deadline = v_now + p_lifetime
            WHERE ctid = (SELECT ctid FROM sync_place WHERE ctid = v_id FOR UPDATE SKIP LOCKED);
    ELSE
        v_now := sync_lock_queue(p_topic);
        INSERT INTO sync_place
            SELECT p_topic, v_now + p_lifetime, coalesce(max(ticket), 0) + 1, p_sender, p_sequence, false, p_keys
            FROM sync_queue(p_topic, v_now)
            RETURNING ticket INTO v_ticket;
    END IF;
    SELECT 'ahead', count(*) INTO tag, index FROM sync_queue(p_topic, v_now)
        WHERE ticket < v_ticket AND keys && p_keys AND (sender, sequence) <> (p_sender, p_sequence);
    RETURN NEXT;
    IF index = 0 THEN -- expiring an overdue entry would need the head, so the commit does that
        RETURN QUERY SELECT replace(r.tag, 'overdue', 'entry'), r.index, r.epoch, r.revision, r.link, r.key, r.payload, r.lease
            FROM sync_read(p_topic, p_keys, NULL, NULL, 0) r;
    END IF;
END $$;

-- Runs in the transaction of a commit with these keys, so that the next place sees its turn and the new values together.
-- Ends the turns that the commit has used, and returns those of its keys that still have a place.
CREATE OR REPLACE FUNCTION sync_use_turn(p_topic text, p_sender bigint, p_keys bytea[], p_committed boolean)
RETURNS SETOF bytea LANGUAGE plpgsql AS $$
DECLARE
    v_now     bigint := sync_now();
    v_earlier bytea[] := '{}';
    v_wanted  bytea[] := '{}';
    v_used    boolean;
    place     record;
BEGIN
    FOR place IN SELECT * FROM sync_queue(p_topic, v_now) ORDER BY ticket LOOP
        v_used := place.sender = p_sender AND place.keys && p_keys AND NOT place.keys && v_earlier;
        v_earlier := v_earlier || place.keys;
        IF v_used AND p_committed THEN -- a renewal may have moved the row
            DELETE FROM sync_place WHERE topic = p_topic AND deadline > v_now AND sender = p_sender AND sequence = place.sequence;
            CONTINUE;
        ELSIF v_used AND NOT place.overtaken THEN
            UPDATE sync_place SET overtaken = true WHERE ctid = place.id;
        END IF;
        v_wanted := v_wanted || place.keys;
    END LOOP;
    IF cardinality(v_wanted) > 0 THEN
        RETURN QUERY SELECT unnest(p_keys) INTERSECT SELECT unnest(v_wanted);
    END IF;
END $$;

-- Sends the head of a topic, and the ids of the places that have the turn. It needs a transaction of its own, because a
-- notification locks the whole server until its transaction has ended.
CREATE OR REPLACE FUNCTION sync_announce_turns(p_topic text, p_channel text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_now     bigint := sync_lock_queue(p_topic);
    v_message text := (SELECT concat_ws(' ', topic, epoch, revision, link) FROM sync_topic WHERE topic = p_topic AND revision > 0);
    v_earlier bytea[] := '{}';
    place     record;
BEGIN
    FOR place IN SELECT * FROM sync_queue(p_topic, v_now) ORDER BY ticket LOOP
        IF NOT place.keys && v_earlier THEN
            v_message := concat_ws(E'\n', v_message, concat_ws(' ', '!turn', place.sender, place.sequence));
            EXIT WHEN length(v_message) > 7500; -- the others learn of their turn with their next request
        END IF;
        v_earlier := v_earlier || place.keys;
    END LOOP;
    PERFORM pg_notify(p_channel, v_message) WHERE v_message IS NOT NULL;
END $$;

CREATE OR REPLACE FUNCTION sync_leave_queue(p_topic text, p_sender bigint, p_sequence bigint, p_channel text) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
    v_now bigint := sync_lock_queue(p_topic);
BEGIN
    DELETE FROM sync_place WHERE ctid = ANY (ARRAY(
        SELECT ctid FROM sync_place WHERE topic = p_topic AND deadline > v_now AND sender = p_sender AND sequence = p_sequence
        FOR UPDATE SKIP LOCKED));
    IF FOUND THEN
        PERFORM sync_announce_turns(p_topic, p_channel);
    END IF;
END $$;

-- Deletes the expired places of all topics.
CREATE OR REPLACE FUNCTION sync_sweep_places() RETURNS void LANGUAGE plpgsql SET lock_timeout = 500 AS $$
DECLARE
    v_setting text := set_config('synchronous_commit', 'off', true);
    v_now     bigint := sync_now();
BEGIN
    DELETE FROM sync_place WHERE ctid = ANY (ARRAY(SELECT ctid FROM sync_place WHERE deadline <= v_now FOR UPDATE SKIP LOCKED));
END $$;

-- Makes a joined transaction wait, for less than a second, until the present places of the keys have ended. No key stands for
-- all keys. A place that expires meanwhile still counts, because its commit may be waiting for an earlier transaction.
--
-- Above READ COMMITTED, the snapshot never shows the end of a place, and the commit of that place makes this transaction
-- fail. It therefore gives way only to a place that has been overtaken, and it watches the head instead.
CREATE OR REPLACE FUNCTION sync_await_places(p_topics text[], p_keys bytea[]) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_frozen boolean := sync_is_frozen();
    v_now    bigint := sync_now();
    v_waited bigint;
    place    record;
BEGIN
    FOR place IN
        SELECT topic, sender, sequence FROM unnest(p_topics) topic, LATERAL (SELECT * FROM sync_queue(topic, v_now) OFFSET 0) q
        WHERE (keys && p_keys OR p_keys = '{}') AND (overtaken OR NOT v_frozen)
    LOOP
        WHILE EXISTS (SELECT FROM sync_place
                WHERE topic = place.topic AND deadline > v_now AND sender = place.sender AND sequence = place.sequence) LOOP
            v_waited := abs(sync_now() - v_now);
            IF v_waited > 800 THEN
                RETURN true;
            END IF;
            PERFORM pg_sleep(greatest(v_waited / 8000.0, 0.001));
            CONTINUE WHEN NOT v_frozen;
            BEGIN
                PERFORM FROM sync_topic WHERE topic = place.topic FOR NO KEY UPDATE SKIP LOCKED; -- fails if the head has moved
                RAISE no_data_found;
            EXCEPTION WHEN no_data_found THEN -- releases the head
            END;
        END LOOP;
    END LOOP;
    RETURN true;
END $$;

-- Staged appends -----------------------------------------------------------------------------------------------------
--
-- A transaction locks a stream and inserts the entries of its append into sync_staged. After its commit, any holder of the
-- head moves them into the topic. ADR 0056 explains the protocol, and ADR 0032 the keys of an event store.
--
-- Invariant: a commit can extend or remove a stream only after the stream's staged entries have moved, and while no open
-- transaction has locked the stream. A move therefore has nothing to decide.

DO $$
BEGIN
    IF to_regclass(quote_ident(current_schema()) || '.sync_staged') IS NULL THEN
        CREATE TABLE sync_staged (
            topic      text COLLATE "C",
            key        bytea,
            ticket     bigint NOT NULL, -- above that of each row which had committed when the stream was locked
            part       bigint NOT NULL, -- consecutive within an append, from a random number
            ttl        bigint,          -- this column and the next are null except for a receipt
            lease      bytea,
            parts      integer,         -- this column and the next three are null except in the first row of an append
            size       bigint,
            index_part bytea,
            claim      box,             -- a unique spot in the area of the topic; see sync_move
            payload    bytea,           -- for the marker, see sync_start_staging
            PRIMARY KEY (topic, key),
            EXCLUDE USING gist (claim WITH &&) WHERE (claim IS NOT NULL)
        ) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);
        -- The table is usually empty, so statistics cannot choose an index. With the expression, each query fits only one.
        CREATE INDEX sync_staged_order ON sync_staged ((topic || ''), ticket, part);
        CREATE TRIGGER sync_replace_marker BEFORE INSERT ON sync_staged FOR EACH ROW WHEN (NEW.topic = '')
            EXECUTE FUNCTION sync_replace_marker('topic = ''''');
        ALTER TABLE sync_staged ENABLE REPLICA TRIGGER sync_replace_marker;
    END IF;
    IF to_regclass(quote_ident(current_schema()) || '.sync_stream_lock') IS NULL THEN
        CREATE UNLOGGED TABLE sync_stream_lock (
            topic  text COLLATE "C",
            stream bytea,
            PRIMARY KEY (topic, stream)
        ) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);
    END IF;
    IF (SELECT layout FROM sync_store) < 2 THEN
        DELETE FROM sync_staged; -- a dump of layout 1 has replaced the streams of these rows
        INSERT INTO sync_staged (topic, key, ticket, part, payload)
            SELECT '', '', 0, 0, CASE WHEN xmin = pg_current_xact_id()::xid THEN '{}'::bytea END FROM sync_store;
    END IF;
END $$;

CREATE OR REPLACE FUNCTION sync_has_events(p_topic text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT p_topic LIKE 'events:%' OR p_topic LIKE '%|events:%'
$$;

-- Returns whether the transaction keeps its first snapshot.
CREATE OR REPLACE FUNCTION sync_is_frozen() RETURNS boolean LANGUAGE sql STABLE AS $$
    SELECT current_setting('transaction_isolation') IN ('repeatable read', 'serializable')
$$;

-- The advisory lock on all streams of a topic. A transaction shares it before it locks a stream.
CREATE OR REPLACE FUNCTION sync_gate(p_topic text) RETURNS bigint LANGUAGE sql STABLE AS $$
    SELECT hashtextextended(p_topic, 'sync_staged'::regclass::bigint)
$$;

-- Locks all streams for a joined transaction, and gives the nodes a second to move what has committed. If this transaction
-- moved those rows, their readers would wait for its end.
CREATE OR REPLACE FUNCTION sync_close_gate(p_topic text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(sync_gate(p_topic));
    FOR i IN 1 .. 45 LOOP
        EXIT WHEN sync_is_frozen() OR current_setting('distsync.last_stream', true) <> ''
            OR NOT EXISTS (SELECT FROM sync_staged WHERE topic || '' = p_topic);
        PERFORM pg_sleep(i / 1000.0);
    END LOOP;
END $$;

-- The left edge of the area for the claims of a topic. The area has a column for each process id.
CREATE OR REPLACE FUNCTION sync_claim_area(p_topic text) RETURNS bigint LANGUAGE sql IMMUTABLE AS $$
    SELECT (hashtextextended(p_topic, 0) >> 34) * 4194304
$$;

-- Returns whether transactions may stage. A writer from before the migration may still run the functions of layout 1, which
-- ignore the locks of streams. The first call therefore lists all open writers in the marker, and staging starts after them.
CREATE OR REPLACE FUNCTION sync_start_staging() RETURNS boolean LANGUAGE plpgsql SET lock_timeout = 500 AS $$
BEGIN
    PERFORM sync_require_complete();
    UPDATE sync_staged SET payload = convert_to(ARRAY(
            SELECT DISTINCT virtualtransaction FROM pg_catalog.pg_locks
            WHERE database = (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())
                AND (relation = 'sync_topic'::regclass AND mode = 'RowShareLock' OR locktype = 'advisory' AND NOT granted)
                AND (payload IS NULL OR virtualtransaction = ANY (convert_from(payload, 'UTF8')::text[])))::text, 'UTF8')
        WHERE topic = '' AND payload IS DISTINCT FROM '{}';
    RETURN EXISTS (SELECT FROM sync_staged, sync_store WHERE topic = '' AND payload = '{}' AND singleton AND layout > 1);
END $$;

-- Locks a stream, which is the prefix of its keys. A unique index makes an insert wait for the open transaction that has
-- inserted the same key, even if that row is deleted. Unlike advisory locks, these locks are not limited in number.
CREATE OR REPLACE FUNCTION sync_lock_stream(p_topic text, p_stream bytea) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_row tid;
BEGIN
    INSERT INTO sync_stream_lock VALUES (p_topic, p_stream) RETURNING ctid INTO v_row;
    DELETE FROM sync_stream_lock WHERE ctid = v_row;
END $$;

CREATE OR REPLACE FUNCTION sync_try_streams(p_topic text, p_streams bytea[]) RETURNS boolean
LANGUAGE plpgsql SET lock_timeout = 1 AS $$
BEGIN
    PERFORM sync_lock_stream(p_topic, stream) FROM unnest(p_streams) stream;
    RETURN true;
EXCEPTION WHEN lock_not_available THEN
    RETURN false;
END $$;

-- Locks the streams for which a commit expects the next chunk to be absent, and returns the keys of those that are busy. An
-- ordinary commit does not wait, because it holds the head and may also carry the appends to other streams.
CREATE OR REPLACE FUNCTION sync_guard_streams(p_topic text, p_checks text, p_keys bytea[], p_versions bigint[], p_joined boolean)
RETURNS bytea[] LANGUAGE plpgsql AS $$
DECLARE
    v_number  CONSTANT bytea := '\x00'::bytea || '0123456789abcdefghijklmnopqrs'::bytea;
    v_keys    bytea[];
    v_streams bytea[];
BEGIN
    IF pg_try_advisory_xact_lock(sync_gate(p_topic)) THEN
        RETURN '{}';
    END IF;
    SELECT array_agg(key), array_agg(stream) INTO v_keys, v_streams
        FROM unnest(p_keys) WITH ORDINALITY AS c (key, i), rtrim(key, v_number) stream
        WHERE substr(p_checks, i::integer, 1) = 'v' AND p_versions[3 * i - 1] = 0
            AND substr(key, 1, 2) = '\x0065' AND key <> stream || '\x00610030'::bytea; -- "e", but not number 0
    IF p_joined THEN
        PERFORM sync_lock_stream(p_topic, stream) FROM unnest(v_streams) stream;
    ELSIF NOT sync_try_streams(p_topic, v_streams) THEN
        RETURN ARRAY(SELECT key FROM unnest(v_keys, v_streams) AS c (key, stream) WHERE NOT sync_try_streams(p_topic, ARRAY[stream]));
    END IF;
    RETURN '{}';
END $$;

-- The writers of an event store share the lock of sync_lock_fence, unless they raise the fence.
CREATE OR REPLACE FUNCTION sync_share_fence(p_topic text, p_name bytea) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock_shared(
        hashtextextended(p_topic || ' ' || encode(p_name, 'hex'), 'sync_fence'::regclass::bigint));
END $$;

-- Returns the lowest free ticket as a revision, the recorded fences, and the entries and staged entries of a list of keys or
-- a descending range. The node merges them. Tickets follow the clock, so that no scan passes the rows of a long import.
-- A frozen transaction receives no rows, because its snapshot may be outdated and a serializable read would conflict with other
-- streams. Its node reads on another connection.
CREATE OR REPLACE FUNCTION sync_read_staged(
    p_topic text, p_fences bytea[], p_keys bytea[], p_low bytea, p_high bytea, p_limit integer)
RETURNS TABLE (tag text, epoch bigint, revision bigint, link bigint, key bytea, payload bytea, lease bytea)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_micros bigint := (date_part('epoch', clock_timestamp()) * 1000000)::bigint;
    v_low    bytea := p_low;
BEGIN
    IF sync_require_primary() AND sync_is_frozen() THEN
        RETURN;
    END IF;
    RETURN QUERY SELECT 'ticket', 0::bigint, coalesce((SELECT ticket + 1 FROM sync_staged
                WHERE topic || '' = p_topic AND ticket >= v_micros ORDER BY ticket DESC LIMIT 1), v_micros), 0::bigint, key, key, key
        FROM sync_store WHERE singleton AND layout > 1 AND (incarnation = sync_incarnation() OR sync_require_complete())
            AND (SELECT m.payload = '{}' FROM sync_staged m WHERE m.topic = '' AND m.key = '')
            AND NOT EXISTS (SELECT FROM sync_topic WHERE topic = p_topic AND loaded_parts IS NOT NULL);
    IF NOT FOUND THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'the event store is being restored';
    END IF;
    IF p_fences <> '{}' THEN
        RETURN QUERY SELECT 'fence', f.epoch, f.revision, f.link, f.name, payload, lease FROM unnest(p_fences) wanted,
            LATERAL (SELECT * FROM sync_fence WHERE topic = p_topic AND name = wanted OFFSET 0) f;
    END IF;
    FOR tag, epoch, revision, link, key, payload, lease IN
        SELECT r.tag, r.epoch, r.revision, r.link, r.key, r.payload, r.lease
        FROM sync_select(p_topic, p_keys, p_low, p_high, p_limit, sync_now()) r WHERE r.tag = 'entry'
    LOOP
        RETURN NEXT;
        v_low := greatest(v_low, key); -- staged chunks follow the others, so the scan omits the rows that have moved
    END LOOP;
    IF p_keys IS NOT NULL THEN
        RETURN QUERY SELECT 'staged', epoch, revision, link, s.key, s.payload, s.lease FROM unnest(p_keys) wanted,
            LATERAL (SELECT * FROM sync_staged c WHERE c.topic = p_topic AND c.key = wanted OFFSET 0) s;
    ELSE
        RETURN QUERY SELECT 'staged', epoch, revision, link, s.key, s.payload, s.lease FROM sync_staged s
            WHERE s.topic = p_topic AND s.key >= v_low AND s.key < p_high ORDER BY s.key DESC LIMIT -p_limit;
    END IF;
END $$;

-- Takes the locks for a staged append, and reads the end of the stream.
CREATE OR REPLACE FUNCTION sync_open_stream(
    p_topic text, p_fences bytea[], p_stream bytea, p_held boolean, p_turn bytea, p_timeout integer)
RETURNS TABLE (tag text, epoch bigint, revision bigint, link bigint, key bytea, payload bytea, lease bytea)
LANGUAGE plpgsql AS $$
DECLARE
    v_begun boolean := sync_begin(true, p_timeout);
    v_name  text := sync_gate(p_topic) || ' ' || encode(p_stream, 'hex');
    -- Each further lock on a stream would pass the rows of the earlier ones. A savepoint also restores the setting.
    v_held  boolean := p_held OR current_setting('distsync.last_stream', true) IS NOT DISTINCT FROM v_name;
    v_now   bigint := sync_now();
    v_fence bytea;
BEGIN
    IF NOT v_held AND NOT sync_is_frozen() AND EXISTS (SELECT FROM sync_queue(p_topic, v_now)) THEN
        v_begun := sync_await_places(ARRAY[p_topic], ARRAY[p_turn]);
    END IF;
    PERFORM pg_advisory_xact_lock_shared(sync_gate(p_topic));
    FOREACH v_fence IN ARRAY p_fences LOOP
        PERFORM sync_share_fence(p_topic, v_fence);
    END LOOP;
    IF NOT v_held THEN
        PERFORM sync_lock_stream(p_topic, p_stream), set_config('distsync.last_stream', v_name, true);
    END IF;
    RETURN QUERY SELECT * FROM sync_read_staged(p_topic, p_fences, NULL, p_stream, p_stream || '\xff'::bytea, -1);
END $$;

-- Stages the entries of one append, chunks first. Returns the address and the part of the first row.
CREATE OR REPLACE FUNCTION sync_stage(
    p_topic text, p_ticket bigint, p_keys bytea[], p_payloads bytea[], p_rules text, p_leases bytea[], p_ttls bigint[],
    p_index_part bytea, p_size bigint, OUT address tid, OUT first_part bigint)
LANGUAGE plpgsql AS $$
DECLARE
    v_column bigint := sync_claim_area(p_topic) + pg_backend_pid() % 4194304;
BEGIN
    -- The read on another connection misses what a second service has appended in this transaction.
    IF sync_is_frozen() THEN
        PERFORM FROM sync_entry WHERE topic = p_topic AND key = p_keys[1];
        IF FOUND THEN
            RAISE serialization_failure USING MESSAGE = 'the snapshot of the transaction has another version of the stream';
        END IF;
    END IF;
    first_part := sync_random_link();
    INSERT INTO sync_staged VALUES (p_topic, p_keys[1], p_ticket, first_part, NULL, NULL, length(p_rules), p_size, p_index_part,
            box(point(v_column, p_ticket), point(v_column + 0.5, p_ticket + 0.5)), p_payloads[1])
        RETURNING ctid INTO address;
    FOR i IN 2 .. length(p_rules) LOOP
        INSERT INTO sync_staged (topic, key, ticket, part, ttl, lease, payload)
            VALUES (p_topic, p_keys[i], p_ticket, first_part + i - 1, nullif(p_ttls[i], 0), p_leases[i], p_payloads[i]);
    END LOOP;
END $$;

-- Returns false if a savepoint has rolled the row back. A read by address takes no predicate lock on an index.
CREATE OR REPLACE FUNCTION sync_is_staged(p_topic text, p_address text, p_part bigint) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_row tid := p_address;
BEGIN
    RETURN coalesce((SELECT topic = p_topic AND part = p_part FROM sync_staged WHERE ctid = v_row), false);
END $$;

-- Precedes the commit of a transaction that has staged. It waits while a backup takes its snapshot.
CREATE OR REPLACE FUNCTION sync_end_staging() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock_shared(sync_gate(''));
END $$;

-- Returns the staged keys of a selection. A null stands for the size and the index, which every move changes.
CREATE OR REPLACE FUNCTION sync_staged_keys(p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer)
RETURNS SETOF bytea LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_appended CONSTANT bytea := '\x0061007000700065006e006400650064';
    v_high     bytea := coalesce(p_high, '\xff');
BEGIN
    IF v_appended = ANY (p_keys) OR v_appended >= p_low AND v_appended < v_high OR p_low < '\x006a' AND v_high > '\x0069' THEN
        RETURN QUERY SELECT NULL::bytea FROM sync_staged WHERE topic || '' = p_topic ORDER BY ticket LIMIT 1;
    ELSIF p_keys IS NOT NULL THEN
        RETURN QUERY SELECT wanted FROM unnest(p_keys) wanted,
            LATERAL (SELECT FROM sync_staged WHERE topic = p_topic AND key = wanted OFFSET 0) s;
    ELSIF p_limit > 0 THEN
        RETURN QUERY SELECT key FROM sync_staged WHERE topic = p_topic AND key >= p_low AND key < v_high ORDER BY key LIMIT p_limit;
    ELSE
        RETURN QUERY SELECT key FROM sync_staged WHERE topic = p_topic AND key >= p_low AND key < v_high
            ORDER BY key DESC LIMIT -p_limit;
    END IF;
END $$;

-- Turns the rows of whole appends into the commit that a node would send for them: the receipts, the chunks, the index entry
-- "i" and the addition to "appended", with the options of an event store.
CREATE OR REPLACE FUNCTION sync_move_rows(p_topic text, p_rows tid[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_count integer := cardinality(p_rows);
    v_tag   text;
    moved   record;
BEGIN
    WITH deleted AS (DELETE FROM sync_staged WHERE ctid = ANY (p_rows) RETURNING *)
    SELECT array_agg(key) AS keys, array_agg(payload) AS payloads, array_agg(lease) AS leases, array_agg(coalesce(ttl, 0)) AS ttls,
            count(ttl)::integer AS receipts, (v_count - count(ttl))::integer AS chunks, string_agg(index_part, '') AS index,
            sum(size)::bigint AS size
        INTO moved FROM (SELECT * FROM deleted ORDER BY ttl IS NULL, ticket, part) sorted;
    SELECT r.tag INTO v_tag FROM sync_topic head, sync_commit(
            p_topic, sync_random_link(), 1, NULL, head.epoch, head.revision, 20000, 0, NULL, false,
            repeat('v', moved.chunks), moved.keys[moved.receipts + 1 :], array_fill(0::bigint, ARRAY[3 * moved.chunks]),
            repeat('p', v_count) || 'sa', moved.keys || ARRAY['\x0069', '\x0061007000700065006e006400650064']::bytea[],
            moved.payloads || ARRAY[set_byte('\x0200', 1, moved.chunks) || moved.index, NULL],
            array_fill(0::bigint, ARRAY[v_count + 1]) || (moved.size + 300), NULL, 0,
            repeat('f', moved.receipts) || repeat('n', moved.chunks + 2), moved.leases, moved.ttls, NULL, NULL, NULL, 0,
            false, (1000 * date_part('epoch', current_setting('lock_timeout')::interval))::integer) r
        WHERE head.topic = p_topic;
    IF v_tag IS DISTINCT FROM 'committed' THEN -- only if the tables were changed by hand, or restored from different moments
        RAISE SQLSTATE 'DS001' USING MESSAGE = 'sync_staged and sync_entry have events with the same numbers';
    END IF;
END $$;

-- Moves the visible appends of a topic in the order of their tickets, and returns whether it has stopped at the given size.
-- The caller holds the head.
CREATE OR REPLACE FUNCTION sync_move(p_topic text, p_size bigint) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_rows  tid[] := '{}';
    v_size  bigint := 0;
    v_total bigint := 0;
    v_probe tid;
    staged  record;
BEGIN
    FOR staged IN SELECT ctid, parts, size FROM sync_staged WHERE topic || '' = p_topic ORDER BY ticket, part LOOP
        IF v_size > 0 AND (cardinality(v_rows) + staged.parts > 254 OR v_size + staged.size > 262144) THEN
            PERFORM sync_move_rows(p_topic, v_rows);
            v_total := v_total + v_size;
            IF v_total >= p_size THEN
                RETURN true;
            END IF;
            v_rows := '{}';
            v_size := 0;
        END IF;
        v_rows := v_rows || staged.ctid;
        v_size := v_size + coalesce(staged.size, 0);
    END LOOP;
    IF v_size > 0 THEN
        PERFORM sync_move_rows(p_topic, v_rows);
    END IF;
    -- A constraint also sees the rows behind the snapshot. Such a row causes a serialization failure, as a moved head does.
    IF sync_is_frozen() THEN
        IF NOT pg_try_advisory_xact_lock(sync_gate(p_topic)) THEN -- the probe would hold the head while it waits for its failure
            RAISE serialization_failure USING MESSAGE = 'could not serialize access due to concurrent staged appends';
        END IF;
        INSERT INTO sync_staged (topic, key, ticket, part, claim)
            SELECT p_topic, '', 0, 0, box(point(edge, 0), point(edge + 4194303, 1e18)) FROM sync_claim_area(p_topic) edge
            ON CONFLICT DO NOTHING RETURNING ctid INTO v_probe;
        DELETE FROM sync_staged WHERE ctid = v_probe;
    END IF;
    RETURN false;
END $$;

-- Moves all appends before a read or a write, and returns whether the head may have changed. The call of a node could time
-- out behind a large import, so it fails as for a locked head while the steps of sync_move_some continue.
CREATE OR REPLACE FUNCTION sync_move_all(p_topic text, p_joined boolean) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_size bigint := (SELECT sum(size) FROM (SELECT size FROM sync_staged WHERE topic || '' = p_topic LIMIT 10000) backlog);
BEGIN
    IF v_size > 1500000 AND NOT p_joined THEN
        RAISE lock_not_available USING MESSAGE = 'a large number of staged events is still moving';
    ELSIF v_size > 0 OR sync_is_frozen() THEN
        PERFORM sync_move(p_topic, NULL);
    END IF;
    RETURN v_size IS NOT NULL;
END $$;

CREATE OR REPLACE FUNCTION sync_move_some(p_topic text, p_timeout integer, OUT more boolean, OUT head bigint[])
LANGUAGE plpgsql AS $$
BEGIN
    PERFORM sync_begin(false, p_timeout), sync_lock_head(p_topic, 0, 0);
    more := sync_move(p_topic, 500000);
    SELECT ARRAY[epoch, revision, link] INTO head FROM sync_topic WHERE topic = p_topic;
END $$;

-- Returns the topics with staged rows in order, with one step in the index for each.
CREATE OR REPLACE FUNCTION sync_staged_topics() RETURNS SETOF text LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_topic text := '';
BEGIN
    LOOP
        SELECT topic INTO v_topic FROM sync_staged WHERE topic || '' > v_topic ORDER BY topic || '' LIMIT 1;
        EXIT WHEN NOT FOUND;
        RETURN NEXT v_topic;
    END LOOP;
END $$;

-- Holds back the commits of staged appends and moves the earlier ones, so that a snapshot directly afterwards is likely to
-- have no staged row. The caller checks that.
CREATE OR REPLACE FUNCTION sync_prepare_snapshot() RETURNS void LANGUAGE plpgsql SET lock_timeout = 500 AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(sync_gate(''));
    PERFORM sync_move_some(topic, 500) FROM sync_staged_topics() topic;
END $$;

-- Functions of layout 1 that respect staged appends ------------------------------------------------------------------
--
-- Nodes of layout 1 know nothing of staging. Each comment names the difference from V1__distsync.sql.

-- Also requires the marker and the constraints of sync_staged.
CREATE OR REPLACE FUNCTION sync_require_complete() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF EXISTS (SELECT FROM sync_store WHERE singleton AND incarnation = sync_incarnation())
            AND EXISTS (SELECT FROM sync_topic WHERE topic = '') THEN
        RETURN true;
    END IF;
    IF (SELECT count(*) FROM pg_catalog.pg_index WHERE indisprimary AND indrelid = ANY (
                ARRAY['sync_store', 'sync_topic', 'sync_entry', 'sync_log', 'sync_fence']::regclass[])) = 5
            AND EXISTS (SELECT FROM sync_store WHERE singleton) AND EXISTS (SELECT FROM sync_topic WHERE topic = '')
            AND EXISTS (SELECT FROM sync_entry WHERE topic = '') AND EXISTS (SELECT FROM sync_log WHERE topic = '')
            AND EXISTS (SELECT FROM sync_fence WHERE topic = '')
            AND ((SELECT layout FROM sync_store WHERE singleton) < 2 OR EXISTS (SELECT FROM sync_staged WHERE topic = '')
                AND (SELECT count(*) FROM pg_catalog.pg_index
                    WHERE indrelid = 'sync_staged'::regclass AND (indisprimary OR indisexclusion)) = 2) THEN
        RETURN true;
    END IF;
    RAISE object_not_in_prerequisite_state USING MESSAGE = 'the distsync tables are incomplete, as they are while a dump'
        || ' is being restored; if they were emptied on purpose, call sync_initialize()';
END $$;

-- The lock on an event store includes all its streams.
CREATE OR REPLACE FUNCTION sync_lock(p_topics text[], p_timeout integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_topic text;
BEGIN
    PERFORM sync_begin(true, p_timeout);
    FOREACH v_topic IN ARRAY p_topics LOOP
        IF sync_has_events(v_topic) THEN
            PERFORM sync_close_gate(v_topic);
        END IF;
        PERFORM sync_lock_head(v_topic, 0, 0);
        IF sync_has_events(v_topic) THEN
            PERFORM sync_move_all(v_topic, true);
        END IF;
    END LOOP;
END $$;

-- Reports staged entries as overdue, so that the node calls sync_expire_and_read. Their index is 1.
CREATE OR REPLACE FUNCTION sync_read(p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer)
RETURNS SETOF sync_reply LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_primary  boolean := sync_require_primary();
    v_now      bigint := sync_now();
    v_complete boolean;
    head       sync_topic;
BEGIN
    SELECT * INTO head FROM sync_topic WHERE topic = p_topic;
    IF head.incarnation IS DISTINCT FROM sync_incarnation() THEN
        v_complete := sync_require_complete();
    END IF;
    IF FOUND THEN
        RETURN NEXT sync_head_reply('page', sync_needs_use(head, v_now)::integer, head.epoch, head.revision, head.link);
        RETURN QUERY SELECT * FROM sync_select(p_topic, p_keys, p_low, p_high, p_limit, v_now);
    END IF;
    IF sync_has_events(p_topic) THEN
        RETURN QUERY SELECT (ROW('overdue', num_nonnulls(k), NULL, NULL, NULL, k, payload, NULL, NULL, NULL, NULL)::sync_reply).*
            FROM sync_staged_keys(p_topic, p_keys, p_low, p_high, p_limit) k
            LEFT JOIN LATERAL (SELECT payload FROM sync_staged WHERE topic = p_topic AND key = k OFFSET 0) s ON true;
    END IF;
END $$;

-- Moves first. A transaction that has staged does not wait for the gate, because two such transactions would deadlock.
CREATE OR REPLACE FUNCTION sync_expire_and_read(
    p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer, p_joined boolean, p_timeout integer)
RETURNS SETOF sync_reply LANGUAGE plpgsql AS $$
DECLARE
    v_begun boolean := sync_begin(p_joined, p_timeout);
    head    sync_topic;
BEGIN
    IF p_joined AND sync_has_events(p_topic) AND coalesce(current_setting('distsync.last_stream', true), '') = '' THEN
        PERFORM sync_close_gate(p_topic);
    END IF;
    head := sync_lock_head(p_topic, 0, 0);
    IF sync_has_events(p_topic) AND sync_move_all(p_topic, p_joined) THEN
        head := sync_lock_head(p_topic, 0, 0);
    END IF;
    RETURN QUERY SELECT * FROM sync_select_live(head, p_keys, p_low, p_high, p_limit, sync_now());
END $$;

-- In an event store, it shares fences, guards streams and moves first. The check of a busy stream fails, so the node sends the
-- other appends again without it. A commit without a digest is itself a move.
CREATE OR REPLACE FUNCTION sync_commit(
    p_topic text, p_sender bigint, p_sequence bigint, p_digest bigint, p_known_epoch bigint, p_known_revision bigint,
    p_retained_changes bigint, p_retained_millis bigint, p_idle_millis bigint, p_log_payloads boolean,
    -- For each check: v(ersion), e(xists) or f(ence), the key or the name, and a version as three numbers.
    p_checks text, p_check_keys bytea[], p_check_versions bigint[],
    -- For each mutation: the kind and the key as in sync_log, the payload and the delta.
    p_kinds text, p_keys bytea[], p_payloads bytea[], p_deltas bigint[], p_headers bytea, p_payload_bytes integer,
    -- For each mutation: k(eep), n(one), r(enewable) or f(ixed), the lease id and the time to live.
    p_lease_rules text, p_leases bytea[], p_ttls bigint[],
    -- The selection. If p_select_keys and p_low are null, the reply has no page.
    p_select_keys bytea[], p_low bytea, p_high bytea, p_limit integer,
    p_joined boolean, p_timeout integer)
RETURNS SETOF sync_reply LANGUAGE plpgsql AS $$
DECLARE
    v_begun    boolean := sync_begin(p_joined, p_timeout);
    v_fenced   boolean := strpos(p_checks, 'f') > 0;
    v_guarded  boolean := p_digest IS NOT NULL AND sync_has_events(p_topic);
    v_busy     bytea[] := '{}';
    v_conflict boolean := false;
    v_replaced bigint[] := '{}';
    v_sums     bigint[] := '{}';
    v_now      bigint;
    v_revision bigint;
    v_link     bigint;
    v_kind     text;
    v_rule     text;
    v_key      bytea;
    v_exists   boolean;
    v_skipped  boolean := false;
    head       sync_topic;
    entry      sync_entry;
    reply      sync_reply;
    logged     record;
    recorded   record;
BEGIN
    IF v_fenced THEN
        PERFORM CASE WHEN v_guarded AND (SELECT (epoch, revision) >= (p_check_versions[3 * i - 2], p_check_versions[3 * i - 1])
                    FROM sync_fence f WHERE f.topic = p_topic AND f.name = fences.name)
                THEN sync_share_fence(p_topic, name) ELSE sync_lock_fence(p_topic, name) END
            FROM (
                SELECT name, i FROM unnest(p_check_keys, string_to_array(p_checks, NULL)) WITH ORDINALITY AS c (name, kind, i)
                WHERE kind = 'f' ORDER BY name) fences;
    END IF;
    head := sync_lock_head(p_topic, p_known_epoch, p_known_revision);
    IF v_guarded THEN
        v_busy := sync_guard_streams(p_topic, p_checks, p_check_keys, p_check_versions, p_joined);
        IF sync_move_all(p_topic, p_joined) THEN
            head := sync_lock_head(p_topic, 0, 0);
        END IF;
    END IF;
    v_now := sync_now();
    IF head.loaded_parts IS NOT NULL THEN
        RAISE SQLSTATE 'DS006' USING MESSAGE = 'the topic is being restored';
    END IF;

    <<evaluation>>
    BEGIN
        -- 1. A retry receives the original outcome. The concatenation keeps the planner from scanning the topic.
        SELECT epoch, revision, link, previous_link, digest, kinds, replaced, sums INTO logged FROM sync_log
            WHERE sender = p_sender AND sequence = p_sequence AND digest IS NOT NULL AND topic || '' = p_topic;
        IF FOUND THEN
            IF logged.digest <> p_digest OR logged.kinds <> p_kinds THEN
                RAISE SQLSTATE 'DS004' USING MESSAGE = 'the request id belongs to another commit';
            END IF;
            reply := ROW('committed', NULL, logged.epoch, logged.revision, logged.link, NULL, NULL, NULL,
                logged.previous_link, logged.replaced, logged.sums);
            RETURN NEXT reply;
            EXIT evaluation;
        END IF;

        -- 2. The log may no longer hold an earlier attempt.
        IF NOT p_joined AND p_digest IS NOT NULL AND (p_known_epoch < head.horizon
                OR head.base_revision > 0 AND (p_known_epoch < head.base_epoch
                OR p_known_epoch = head.base_epoch AND p_known_revision < head.base_revision)) THEN
            RETURN NEXT sync_head_reply('too old', NULL, head.epoch, head.revision, head.link);
            IF head.revision = 0 AND head.idle_millis IS NULL AND p_idle_millis IS NOT NULL THEN
                UPDATE sync_topic SET idle_millis = p_idle_millis, review_at = v_now WHERE topic = p_topic;
            END IF;
            RETURN;
        END IF;

        -- 3. Adopt the options, and expire the overdue entries that the commit names.
        IF head.retained_changes <> p_retained_changes OR head.retained_millis <> p_retained_millis
                OR head.idle_millis IS DISTINCT FROM p_idle_millis OR head.log_payloads <> p_log_payloads THEN
            UPDATE sync_topic SET retained_changes = p_retained_changes, retained_millis = p_retained_millis,
                    idle_millis = p_idle_millis, log_payloads = p_log_payloads, used_at = v_now,
                    review_at = v_now + p_idle_millis
                WHERE topic = p_topic RETURNING * INTO head;
        END IF;
        IF head.longest_ttl > 0 THEN
            FOR i IN 1 .. length(p_checks) + length(p_kinds) LOOP
                CONTINUE WHEN substr(p_checks || p_kinds, i, 1) IN ('f', 's');
                v_key := coalesce(p_check_keys[i], p_keys[i - length(p_checks)]);
                head := sync_expire(head, ARRAY[v_key], v_now);
            END LOOP;
        END IF;

        -- 4. Evaluate every check.
        FOR i IN 1 .. length(p_checks) LOOP
            v_kind := substr(p_checks, i, 1);
            IF v_kind = 'f' THEN
                SELECT epoch, revision, link INTO recorded FROM sync_fence
                    WHERE topic = p_topic AND name = p_check_keys[i]
                        AND (epoch, revision) > (p_check_versions[3 * i - 2], p_check_versions[3 * i - 1]);
                CONTINUE WHEN NOT FOUND;
                RETURN NEXT sync_head_reply('failed', i - 1, recorded.epoch, recorded.revision, recorded.link);
            ELSE
                SELECT epoch, revision, link INTO recorded FROM sync_entry WHERE topic = p_topic AND key = p_check_keys[i];
                CONTINUE WHEN CASE WHEN v_kind = 'e' THEN FOUND WHEN p_check_keys[i] = ANY (v_busy) THEN false
                    ELSE coalesce(recorded.epoch, 0) = p_check_versions[3 * i - 2]
                        AND coalesce(recorded.revision, 0) = p_check_versions[3 * i - 1]
                        AND coalesce(recorded.link, 0) = p_check_versions[3 * i] END;
                SELECT * INTO entry FROM sync_entry WHERE topic = p_topic AND key = p_check_keys[i];
                reply := ROW('failed', i - 1, entry.epoch, entry.revision, entry.link, entry.key, entry.payload,
                    entry.lease, NULL, NULL, NULL);
                RETURN NEXT reply;
            END IF;
            v_conflict := true;
        END LOOP;

        -- 5. Raise the fences. A failed addition rolls the transaction back.
        IF v_fenced AND NOT v_conflict THEN
            FOR i IN 1 .. length(p_checks) LOOP
                CONTINUE WHEN substr(p_checks, i, 1) <> 'f';
                PERFORM sync_store_fence(p_topic, p_check_keys[i],
                    p_check_versions[3 * i - 2], p_check_versions[3 * i - 1], p_check_versions[3 * i]);
            END LOOP;
        END IF;

        -- 6. Apply the mutations in order.
        v_revision := head.revision;
        v_link := sync_random_link();
        FOR i IN 1 .. CASE WHEN v_conflict THEN 0 ELSE length(p_kinds) END LOOP
            v_kind := substr(p_kinds, i, 1);
            v_rule := substr(p_lease_rules, i, 1);
            v_key := p_keys[i];
            IF v_kind = 's' THEN -- the digit d is the code unit 003d
                v_key := v_key || decode('003' || array_to_string(
                    string_to_array(lpad((v_revision + 1)::text, 19, '0'), NULL), '003'), 'hex');
            END IF;
            IF NOT v_skipped THEN
                SELECT topic, key, epoch, revision, link, deadline, ttl, renewable, lease,
                        CASE WHEN v_kind = 'a' THEN payload END
                    INTO entry FROM sync_entry WHERE topic = p_topic AND key = v_key;
                v_exists := FOUND;
            END IF;
            v_replaced := v_replaced || ARRAY[coalesce(entry.epoch, 0), coalesce(entry.revision, 0), coalesce(entry.link, 0)];
            CONTINUE WHEN v_kind = 'd' AND NOT v_exists;
            IF p_joined AND (v_rule = 'r' OR entry.renewable) THEN -- the row lock would stop the renewals
                RAISE SQLSTATE 'DS005' USING MESSAGE = 'the entry has a renewable lease', DETAIL = i - 1;
            END IF;
            v_revision := v_revision + 1;
            v_link := v_link + 1;
            -- A batch of updates puts one key many times, and only the last value needs to reach the table.
            v_skipped := v_kind = 'p' AND v_rule IN ('k', 'n') AND substr(p_kinds, i + 1, 1) = 'p'
                AND p_keys[i + 1] = v_key AND substr(p_lease_rules, i + 1, 1) = v_rule;
            IF v_skipped THEN
                entry.epoch := head.next_epoch;
                entry.revision := v_revision;
                entry.link := v_link;
                CONTINUE;
            ELSIF v_kind = 'd' THEN
                DELETE FROM sync_entry WHERE topic = p_topic AND key = v_key;
                head.entries := head.entries - 1;
                head.leases := head.leases - num_nonnulls(entry.ttl);
                CONTINUE;
            ELSIF v_kind = 'a' THEN
                v_sums := v_sums || sync_sum(entry.payload, p_deltas[i], i - 1);
                entry.payload := convert_to(v_sums[cardinality(v_sums)]::text, 'UTF8');
            ELSE
                entry.payload := p_payloads[i];
            END IF;
            IF v_exists AND v_rule = 'k' THEN -- leaves the deadline alone, which a renewal may have moved
                UPDATE sync_entry SET epoch = head.next_epoch, revision = v_revision, link = v_link, payload = entry.payload
                    WHERE topic = p_topic AND key = v_key;
                CONTINUE;
            END IF;
            IF entry.ttl IS NOT NULL OR p_ttls[i] > 0 THEN
                head.leases := head.leases - num_nonnulls(entry.ttl);
                IF p_ttls[i] > 0 THEN
                    head.longest_ttl := greatest(p_ttls[i], CASE WHEN head.leases > 0 THEN head.longest_ttl END);
                    head.leases := head.leases + 1;
                END IF;
            END IF;
            entry.ttl := nullif(p_ttls[i], 0);
            entry.renewable := CASE v_rule WHEN 'r' THEN true WHEN 'f' THEN false END;
            IF v_exists THEN
                UPDATE sync_entry SET epoch = head.next_epoch, revision = v_revision, link = v_link, payload = entry.payload,
                        deadline = v_now + entry.ttl, ttl = entry.ttl, renewable = entry.renewable, lease = p_leases[i]
                    WHERE topic = p_topic AND key = v_key;
            ELSE
                INSERT INTO sync_entry VALUES (p_topic, v_key, head.next_epoch, v_revision, v_link,
                    v_now + entry.ttl, entry.ttl, entry.renewable, p_leases[i], entry.payload);
                head.entries := head.entries + 1;
            END IF;
        END LOOP;

        IF v_revision = head.revision THEN
            RETURN NEXT sync_head_reply(CASE WHEN v_conflict THEN 'conflict' ELSE 'committed' END, NULL,
                head.epoch, head.revision, head.link);
            IF sync_needs_use(head, v_now) THEN
                UPDATE sync_topic SET used_at = v_now WHERE topic = p_topic;
            END IF;
            EXIT evaluation;
        END IF;

        -- 7. Log the commit, move the head, and trim the log after every 128 changes.
        INSERT INTO sync_log VALUES (
            p_topic, v_revision, head.next_epoch, v_link, head.epoch, head.link, p_sender, p_sequence, p_digest, v_now,
            CASE WHEN p_log_payloads THEN p_payload_bytes ELSE 0 END, p_kinds, p_keys, v_replaced, v_sums, p_headers,
            CASE WHEN p_log_payloads THEN p_payloads END);
        UPDATE sync_topic SET epoch = next_epoch, revision = v_revision, link = v_link, used_at = v_now,
                entries = head.entries, leases = head.leases, longest_ttl = head.longest_ttl
            WHERE topic = p_topic;
        reply := ROW('committed', NULL, head.next_epoch, v_revision, v_link, NULL, NULL, NULL, head.link, v_replaced, v_sums);
        RETURN NEXT reply;
        IF v_revision / 128 > head.revision / 128 THEN
            head.revision := v_revision;
            PERFORM sync_trim(head, v_now);
            SELECT * INTO head FROM sync_topic WHERE topic = p_topic;
        END IF;
        head.epoch := head.next_epoch;
        head.revision := v_revision;
        head.link := v_link;
    END;

    -- 8. Read the selection.
    IF p_select_keys IS NOT NULL OR p_low IS NOT NULL THEN
        RETURN QUERY SELECT * FROM sync_select_live(head, p_select_keys, p_low, p_high, p_limit, v_now);
    END IF;
END $$;

-- Staged rows need a sweep, because their node may have died after its commit.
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
            OR (SELECT min(due_at) FROM sync_eviction) <= v_now OR EXISTS (SELECT FROM sync_staged WHERE topic || '' > '')
        INTO STRICT layout, oldest_layout, needs_sweep FROM sync_store s WHERE singleton;
    SELECT array_agg(topic), array_agg(ARRAY[epoch, revision, link]), array_agg(topic) FILTER (WHERE sync_needs_use(t, v_now))
        INTO topics, heads, v_unused FROM sync_topic t WHERE topic = ANY (p_topics);
    IF v_unused IS NOT NULL THEN
        PERFORM set_config('synchronous_commit', 'off', true);
        UPDATE sync_topic SET used_at = v_now WHERE topic = ANY (ARRAY(
            SELECT topic FROM sync_topic WHERE topic = ANY (v_unused) FOR NO KEY UPDATE SKIP LOCKED));
    END IF;
END $$;

-- Ends with a move in each topic that has staged rows.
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
END $$;

-- Waits for staging transactions and moves first, so it refuses an event store that has only staged events.
CREATE OR REPLACE FUNCTION sync_load(
    p_topic text, p_index bigint, p_last boolean,
    p_retained_changes bigint, p_retained_millis bigint, p_idle_millis bigint, p_log_payloads boolean,
    p_position bigint[], p_head bigint[],
    -- For each change: the columns of sync_log. The revisions continue the position.
    p_kinds text, p_keys bytea[], p_payloads bytea[], p_links bigint[], p_replaced bigint[],
    -- For each commit: the numbers of its first and last change (from 1), and the columns of sync_log.
    p_firsts bigint[], p_lasts bigint[], p_epochs bigint[], p_senders bigint[], p_sequences bigint[],
    p_payload_bytes bigint[], p_headers bytea[],
    p_entry_keys bytea[], p_entry_payloads bytea[], p_entry_versions bigint[],
    -- For each entry: f(ixed), r(enewable) or n(o lease), the lease id, and the time to live or 0.
    p_rules text, p_leases bytea[], p_ttls bigint[], p_removed_keys bytea[],
    p_fence_names bytea[], p_fence_tokens bigint[], p_timeout integer)
RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_begun  boolean := sync_begin(false, p_timeout);
    head     sync_topic;
    v_now    bigint;
    v_logged boolean;
    v_added  bigint;
    v_key    bytea;
    v_ttl    bigint;
BEGIN
    IF sync_has_events(p_topic) THEN
        PERFORM pg_advisory_xact_lock(sync_gate(p_topic)), sync_move_some(p_topic, p_timeout);
    END IF;
    head := sync_lock_head(p_topic, 0, 0);
    v_now := sync_now();
    v_logged := head.revision > head.base_revision;
    IF p_index < head.loaded_parts OR head.loaded_parts IS NULL
            AND (head.revision > 0 OR EXISTS (SELECT FROM sync_fence WHERE topic = p_topic)) THEN
        RETURN false;
    ELSIF p_index > coalesce(head.loaded_parts, 0) THEN
        RAISE SQLSTATE 'DS007' USING MESSAGE = 'the next part is part ' || coalesce(head.loaded_parts, 0);
    ELSIF v_logged AND p_position <> ARRAY[head.epoch, head.revision, head.link] THEN
        RAISE SQLSTATE 'DS007' USING MESSAGE = 'the part does not continue the log, which ends at revision ' || head.revision;
    END IF;

    INSERT INTO sync_log
        SELECT p_topic, p_position[2] + c.last, c.epoch, p_links[c.last],
            coalesce(p_epochs[c.number - 1], p_position[1]), coalesce(p_links[c.first - 1], p_position[3]),
            c.sender, c.sequence, NULL, v_now, c.payload_bytes,
            substr(p_kinds, c.first::integer, (c.last - c.first + 1)::integer), p_keys[c.first : c.last],
            p_replaced[3 * c.first - 2 : 3 * c.last], '{}', c.headers, p_payloads[c.first : c.last], p_links[c.first : c.last]
        FROM unnest(p_firsts, p_lasts, p_epochs, p_senders, p_sequences, p_payload_bytes, p_headers)
            WITH ORDINALITY AS c (first, last, epoch, sender, sequence, payload_bytes, headers, number);

    IF head.leases > 0 THEN
        head.leases := head.leases - (SELECT count(e.ttl) FROM unnest(p_entry_keys) AS wanted,
            LATERAL (SELECT ttl FROM sync_entry WHERE topic = p_topic AND key = wanted OFFSET 0) e);
    END IF;
    SELECT head.leases + count(*), greatest(head.longest_ttl, max(ttl)) INTO head.leases, head.longest_ttl
        FROM unnest(p_ttls) AS ttl WHERE ttl > 0;
    WITH stored AS (
        INSERT INTO sync_entry (topic, key, epoch, revision, link, payload, deadline, ttl, renewable, lease)
            SELECT p_topic, key, p_entry_versions[3 * i - 2], p_entry_versions[3 * i - 1], p_entry_versions[3 * i], payload,
                v_now + nullif(ttl, 0), nullif(ttl, 0), nullif(substr(p_rules, i::integer, 1), 'n') = 'r', lease
            FROM unnest(p_entry_keys, p_entry_payloads, p_leases, p_ttls) WITH ORDINALITY AS e (key, payload, lease, ttl, i)
        ON CONFLICT (topic, key) DO UPDATE
            SET epoch = excluded.epoch, revision = excluded.revision, link = excluded.link, payload = excluded.payload,
                deadline = excluded.deadline, ttl = excluded.ttl, renewable = excluded.renewable, lease = excluded.lease
        RETURNING xmax = 0 AS added) -- an update leaves its row lock in xmax
    SELECT count(*) INTO v_added FROM stored WHERE added;
    FOREACH v_key IN ARRAY p_removed_keys LOOP
        DELETE FROM sync_entry WHERE topic = p_topic AND key = v_key RETURNING ttl INTO v_ttl;
        v_added := v_added - FOUND::integer;
        head.leases := head.leases - num_nonnulls(v_ttl);
    END LOOP;

    INSERT INTO sync_fence
        SELECT p_topic, name, p_fence_tokens[3 * i - 2], p_fence_tokens[3 * i - 1], p_fence_tokens[3 * i]
        FROM unnest(p_fence_names) WITH ORDINALITY AS f (name, i)
        ON CONFLICT (topic, name) DO UPDATE SET epoch = excluded.epoch, revision = excluded.revision, link = excluded.link;

    IF NOT v_logged THEN
        head.base_epoch := p_position[1];
        head.base_revision := p_position[2];
        head.base_link := p_position[3];
    END IF;
    UPDATE sync_topic SET epoch = p_head[1], revision = p_head[2], link = p_head[3],
            next_epoch = greatest(next_epoch, p_head[1] + 1), horizon = least(horizon, p_head[1]),
            base_epoch = head.base_epoch, base_revision = head.base_revision, base_link = head.base_link,
            retained_changes = p_retained_changes, retained_millis = p_retained_millis, idle_millis = p_idle_millis,
            log_payloads = p_log_payloads, used_at = v_now, review_at = CASE WHEN p_last THEN v_now + p_idle_millis END,
            leases = head.leases, longest_ttl = head.longest_ttl,
            entries = entries + v_added, loaded_parts = CASE WHEN NOT p_last THEN p_index + 1 END
        WHERE topic = p_topic;
    RETURN true;
END $$;

-- Moves first, because the backup of a node of layout 1 starts with this call. Later nodes call it read-only.
CREATE OR REPLACE FUNCTION sync_list_topics(p_low text, p_high text, p_limit integer) RETURNS TABLE (visited text, used boolean)
LANGUAGE plpgsql AS $$
DECLARE
    v_usable boolean := sync_require_primary() AND sync_require_complete();
BEGIN
    PERFORM sync_expire_and_read(topic, '{}', NULL, NULL, 0, false, 500) FROM sync_staged_topics() topic
        WHERE topic COLLATE "C" >= p_low AND topic COLLATE "C" < p_high AND current_setting('transaction_read_only') = 'off';
    RETURN QUERY
        WITH RECURSIVE fenced (topic) AS ( -- one step in the index for each topic, however many fences it has
            (SELECT topic FROM sync_fence WHERE topic >= p_low AND topic < p_high ORDER BY topic LIMIT 1)
            UNION ALL
            SELECT following.topic FROM fenced, LATERAL (
                SELECT topic FROM sync_fence WHERE topic > fenced.topic AND topic < p_high ORDER BY topic LIMIT 1) following)
        SELECT topic, bool_or(found_used) FROM (
            (SELECT topic, revision > 0 OR loaded_parts IS NOT NULL FROM sync_topic
                WHERE topic >= p_low AND topic < p_high ORDER BY topic LIMIT p_limit)
            UNION ALL
            (SELECT topic, true FROM fenced LIMIT p_limit)) candidates (topic, found_used)
        GROUP BY topic ORDER BY topic LIMIT p_limit;
END $$;

-- Groups of commits --------------------------------------------------------------------------------------------------

-- Applies commits to different topics, each of which is one put without a lease. It skips a commit if its head is locked, or
-- if sync_commit or sync_use_turn would do anything else than write the entry, the log and the head. A skipped commit has no
-- effect and no row in the reply. The other rows are as in sync_reply, with the index of the commit (from 0).
CREATE OR REPLACE FUNCTION sync_commit_group(
    p_topics text[], p_keys bytea[], p_payloads bytea[], p_headers bytea[],
    -- For each commit: the sender, the sequence and the digest; the known epoch and revision.
    p_requests bigint[], p_known bigint[],
    -- For each commit: the four options, with -1 for null; the expected version, or three times -1 without a check.
    p_options bigint[], p_versions bigint[],
    p_timeout integer)
RETURNS TABLE (index integer, epoch bigint, revision bigint, link bigint, previous_link bigint, replaced bigint[], sums bigint[])
LANGUAGE plpgsql AS $$
#variable_conflict use_column
DECLARE
    v_begun       boolean := sync_begin(false, p_timeout);
    -- The locks need a statement of their own, so that the next one sees all earlier commits of these topics.
    v_locked      text[] := ARRAY(SELECT topic FROM sync_topic WHERE topic = ANY (p_topics) FOR NO KEY UPDATE SKIP LOCKED);
    v_incarnation bigint := sync_incarnation();
    v_now         bigint := sync_now();
BEGIN
    RETURN QUERY
        WITH accepted AS MATERIALIZED (
            SELECT c.*, head.epoch, head.revision + 1 AS revision, sync_random_link() + 1 AS link, head.link AS previous_link,
                head.log_payloads, head.entries + num_nulls(entry.version) AS entries, coalesce(entry.version, '{0,0,0}') AS replaced
            FROM unnest(p_topics, p_keys, p_payloads, p_headers) WITH ORDINALITY AS c (topic, key, payload, headers, i)
            CROSS JOIN LATERAL (SELECT * FROM sync_topic WHERE topic = c.topic OFFSET 0) head
            LEFT JOIN LATERAL (SELECT ARRAY[epoch, revision, link] AS version, lease FROM sync_entry
                WHERE topic = c.topic AND key = c.key OFFSET 0) entry ON true
            WHERE c.topic = ANY (v_locked) AND NOT sync_has_events(c.topic) AND head.loaded_parts IS NULL
                AND head.incarnation = v_incarnation AND head.next_epoch = head.epoch
                AND head.epoch >= (SELECT next_epoch FROM sync_topic WHERE topic = '')
                AND p_known[2 * i - 1] = head.epoch AND head.epoch >= head.horizon
                AND p_known[2 * i] BETWEEN head.base_revision AND head.revision
                AND head.revision % 128 <> 127 -- sync_commit trims the log
                AND p_options[4 * i - 3 : 4 * i]
                    = ARRAY[head.retained_changes, head.retained_millis, coalesce(head.idle_millis, -1), head.log_payloads::integer]
                AND entry.lease IS NULL -- a renewal may hold the row
                AND p_versions[3 * i - 2 : 3 * i] IN (coalesce(entry.version, '{0,0,0}'), '{-1,-1,-1}')
                AND NOT EXISTS (SELECT FROM sync_log
                    WHERE sender = p_requests[3 * i - 2] AND sequence = p_requests[3 * i - 1] AND digest IS NOT NULL OFFSET 0)
                AND NOT EXISTS (SELECT FROM sync_queue(c.topic, v_now) OFFSET 0)),
        moved AS ( -- the plan of a join could scan all topics
            UPDATE sync_topic t
            SET (revision, link, entries) = (SELECT revision, link, entries FROM accepted WHERE topic = t.topic), used_at = v_now
            WHERE topic = ANY (ARRAY(SELECT topic FROM accepted))),
        stored AS (
            INSERT INTO sync_entry (topic, key, epoch, revision, link, payload)
                SELECT topic, key, epoch, revision, link, payload FROM accepted
            ON CONFLICT (topic, key) DO UPDATE
                SET epoch = excluded.epoch, revision = excluded.revision, link = excluded.link, payload = excluded.payload),
        logged AS (
            INSERT INTO sync_log
                SELECT topic, revision, epoch, link, epoch, previous_link,
                    p_requests[3 * i - 2], p_requests[3 * i - 1], p_requests[3 * i], v_now,
                    CASE WHEN log_payloads THEN length(payload) ELSE 0 END, 'p', ARRAY[key], replaced, '{}', headers,
                    CASE WHEN log_payloads THEN ARRAY[payload] END
                FROM accepted)
        SELECT i::integer - 1, epoch, revision, link, previous_link, replaced, '{}'::bigint[] FROM accepted;
END $$;

-- Completion ---------------------------------------------------------------------------------------------------------

-- Gives each new table the owner and the privileges of sync_topic, and each new function those of sync_commit. Default
-- privileges could leave out the role of a node, or include roles that have no access to the store.
DO $$
DECLARE
    v_schema oid := (SELECT oid FROM pg_catalog.pg_namespace WHERE nspname = current_schema());
    added    record;
    item     record;
BEGIN
    FOR added IN
        SELECT 'TABLE ' || c.oid::regclass AS name, c.relowner AS owner, coalesce(c.relacl, acldefault('r', c.relowner)) AS acl,
            model.relowner AS wanted_owner, coalesce(model.relacl, acldefault('r', model.relowner)) AS wanted_acl
        FROM pg_catalog.pg_class c JOIN pg_catalog.pg_class model USING (relnamespace)
        WHERE relnamespace = v_schema AND model.relname = 'sync_topic' AND c.relname IN ('sync_place', 'sync_staged', 'sync_stream_lock')
        UNION ALL
        SELECT 'FUNCTION ' || p.oid::regprocedure, p.proowner, coalesce(p.proacl, acldefault('f', p.proowner)),
            model.proowner, coalesce(model.proacl, acldefault('f', model.proowner))
        FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_proc model USING (pronamespace)
        WHERE pronamespace = v_schema AND model.proname = 'sync_commit' AND p.proname IN (
            'sync_queue', 'sync_lock_queue', 'sync_request_turn', 'sync_use_turn', 'sync_announce_turns', 'sync_leave_queue',
            'sync_sweep_places', 'sync_await_places', 'sync_replace_marker',
            'sync_has_events', 'sync_is_frozen', 'sync_gate',
            'sync_close_gate', 'sync_claim_area', 'sync_start_staging', 'sync_lock_stream',
            'sync_try_streams', 'sync_guard_streams', 'sync_share_fence', 'sync_read_staged', 'sync_open_stream',
            'sync_stage', 'sync_is_staged', 'sync_end_staging', 'sync_staged_keys', 'sync_move_rows', 'sync_move',
            'sync_move_all', 'sync_move_some', 'sync_staged_topics', 'sync_prepare_snapshot', 'sync_commit_group')
            AND coalesce(p.proargnames[1] IN ('p_topic', 'p_topics'), p.pronargs = 0) -- not an overload of the application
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
    UPDATE sync_store SET layout = 2 WHERE layout < 2;
END $$;

-- The functions that nodes call use this schema and fixed plans, as in layout 1.
DO $$
DECLARE
    v_name text;
BEGIN
    FOREACH v_name IN ARRAY ARRAY[
        'sync_initialize', 'sync_request_turn', 'sync_use_turn', 'sync_announce_turns', 'sync_leave_queue', 'sync_sweep_places',
        'sync_await_places', 'sync_replace_marker',
        'sync_start_staging', 'sync_read_staged', 'sync_open_stream', 'sync_stage', 'sync_is_staged', 'sync_end_staging',
        'sync_move_some', 'sync_staged_topics', 'sync_prepare_snapshot', 'sync_lock', 'sync_read', 'sync_expire_and_read',
        'sync_commit', 'sync_heartbeat', 'sync_sweep', 'sync_load', 'sync_list_topics', 'sync_commit_group']
    LOOP
        EXECUTE format('ALTER FUNCTION %1$I.%2$I SET search_path = %1$I, pg_temp SET plan_cache_mode = force_generic_plan'
            || ' SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off', current_schema(), v_name);
    END LOOP;
    FOREACH v_name IN ARRAY ARRAY['sync_read', 'sync_read_staged', 'sync_heartbeat', 'sync_list_topics'] LOOP
        EXECUTE format('ALTER FUNCTION %I.%I SET lock_timeout = 500', current_schema(), v_name);
    END LOOP;
END $$;
