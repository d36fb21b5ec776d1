-- Staged appends -----------------------------------------------------------------------------------------------------
--
-- A transaction locks a stream and inserts the entries of its append into sync_staged. After its commit, any holder of the
-- head moves them into the topic. ADR 0056 explains the protocol, and ADR 0032 the keys of an event store.
--
-- Invariant: a commit can extend or remove a stream only after the stream's staged entries have moved, and while no open
-- transaction has locked the stream. A move therefore has nothing to decide.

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

-- Changes whenever sync_staged may have received the rows of other transactions than their writers, as in a restore.
CREATE OR REPLACE FUNCTION sync_horizon_stamp() RETURNS bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT hashtextextended(xmin::text, sync_incarnation()) FROM sync_staged WHERE topic = '' AND key = '');
END $$;

-- Returns at least the transactions that have visible staged rows. The horizon lets it omit the rows that have moved, which
-- stay in the indexes while any session has an old snapshot.
--
-- Invariant: the writer of each row that has not moved, committed or not, is in "pending" or at least "next_writer".
CREATE OR REPLACE FUNCTION sync_staged_writers() RETURNS bigint[] LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_writers bigint[];
    v_writer  bigint;
BEGIN
    IF NOT pg_is_in_recovery() THEN -- a standby cannot read an unlogged table
        SELECT pending, next_writer - 1 INTO v_writers, v_writer
            FROM (SELECT * FROM sync_staged_horizon ORDER BY number DESC LIMIT 1) latest WHERE stamp = sync_horizon_stamp();
    END IF;
    LOOP
        SELECT writer INTO v_writer FROM sync_staged WHERE writer > coalesce(v_writer, -1) ORDER BY writer LIMIT 1;
        EXIT WHEN NOT FOUND;
        v_writers := v_writers || v_writer;
    END LOOP;
    RETURN v_writers;
END $$;

-- Returns the lowest visible ticket of a topic, or null. It is a lower bound only within the calling statement.
CREATE OR REPLACE FUNCTION sync_first_ticket(p_topic text) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT min(ticket) FROM unnest(sync_staged_writers()) wanted,
        LATERAL (SELECT ticket FROM sync_staged WHERE writer = wanted AND '' || topic = p_topic ORDER BY ticket LIMIT 1) s);
END $$;

-- Replaces the horizon. One statement, and thus one snapshot, must find both the open transactions and the remaining rows.
-- The number rises, so that a reader finds the row before its dead versions.
CREATE OR REPLACE FUNCTION sync_advance_horizon() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF sync_is_frozen() OR NOT pg_try_advisory_xact_lock(sync_gate(' horizon')) THEN
        RETURN;
    END IF;
    WITH previous AS (
            DELETE FROM sync_staged_horizon WHERE number = (SELECT number FROM sync_staged_horizon ORDER BY number DESC LIMIT 1)
            RETURNING number),
        unfinished (id) AS (SELECT pg_snapshot_xip(pg_current_snapshot())::text::bigint UNION SELECT pg_current_xact_id()::text::bigint)
    INSERT INTO sync_staged_horizon
        SELECT coalesce((SELECT number + 1 FROM previous), 1000 * sync_now()), sync_horizon_stamp(),
            pg_snapshot_xmax(pg_current_snapshot())::text::bigint,
            ARRAY(TABLE unfinished UNION SELECT id FROM (SELECT unnest(sync_staged_writers()) EXCEPT TABLE unfinished) ended (id),
                LATERAL (SELECT FROM sync_staged WHERE writer = id AND '' || topic > '' LIMIT 1) s);
END $$;

-- Locks all streams for a joined transaction, and gives the nodes a second to move what has committed. If this transaction
-- moved those rows, their readers would wait for its end.
CREATE OR REPLACE FUNCTION sync_close_gate(p_topic text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(sync_gate(p_topic));
    FOR i IN 1 .. 45 LOOP
        EXIT WHEN sync_is_frozen() OR current_setting('distsync.last_stream', true) <> ''
            OR sync_first_ticket(p_topic) IS NULL;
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

-- Returns the staged keys of a selection. A null stands for the size and the index, which every move changes. A range
-- ends with the page of the moved entries, so that it does not pass the dead rows of a whole stream.
CREATE OR REPLACE FUNCTION sync_staged_keys(p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer)
RETURNS SETOF bytea LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_appended CONSTANT bytea := '\x0061007000700065006e006400650064';
    v_high     bytea := coalesce(p_high, '\xff');
BEGIN
    IF v_appended = ANY (p_keys) OR v_appended >= p_low AND v_appended < v_high OR p_low < '\x006a' AND v_high > '\x0069' THEN
        RETURN QUERY SELECT NULL::bytea WHERE sync_first_ticket(p_topic) IS NOT NULL;
    ELSIF p_keys IS NOT NULL THEN
        RETURN QUERY SELECT wanted FROM unnest(p_keys) wanted,
            LATERAL (SELECT FROM sync_staged WHERE topic = p_topic AND key = wanted OFFSET 0) s;
    ELSIF p_limit > 0 THEN
        RETURN QUERY SELECT key FROM sync_staged WHERE topic = p_topic AND key >= p_low AND key < coalesce((
                SELECT key FROM sync_entry WHERE topic = p_topic AND key >= p_low AND key < v_high
                ORDER BY key OFFSET p_limit LIMIT 1), v_high)
            ORDER BY key LIMIT p_limit;
    ELSE
        RETURN QUERY SELECT key FROM sync_staged WHERE topic = p_topic AND key < v_high AND key >= coalesce((
                SELECT key FROM sync_entry WHERE topic = p_topic AND key >= p_low AND key < v_high
                ORDER BY key DESC OFFSET -p_limit LIMIT 1), p_low)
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
    FOR staged IN
        SELECT ctid, parts, size FROM sync_staged
        WHERE topic || '' = p_topic AND ticket >= (SELECT sync_first_ticket(p_topic)) ORDER BY ticket, part
    LOOP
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
    v_size bigint := (SELECT sum(size) FROM (SELECT size FROM sync_staged
        WHERE topic || '' = p_topic AND ticket >= (SELECT sync_first_ticket(p_topic)) LIMIT 10000) backlog);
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
    PERFORM sync_advance_horizon();
    SELECT ARRAY[epoch, revision, link] INTO head FROM sync_topic WHERE topic = p_topic;
END $$;

-- Returns the topics with staged rows in order, with one step in the index for each topic of each writer.
CREATE OR REPLACE FUNCTION sync_staged_topics() RETURNS SETOF text LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY WITH RECURSIVE step (id, name) AS (
            SELECT unnest(sync_staged_writers()), '' COLLATE "C"
            UNION ALL
            SELECT id, topic FROM step,
                LATERAL (SELECT topic FROM sync_staged WHERE writer = id AND '' || topic > name ORDER BY '' || topic LIMIT 1) s)
        SELECT DISTINCT name FROM step WHERE name <> '' ORDER BY name;
END $$;

-- Holds back the commits of staged appends and moves the earlier ones, so that a snapshot directly afterwards is likely to
-- have no staged row. The caller checks that.
CREATE OR REPLACE FUNCTION sync_prepare_snapshot() RETURNS void LANGUAGE plpgsql SET lock_timeout = 500 AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(sync_gate(''));
    PERFORM sync_move_some(topic, 500) FROM sync_staged_topics() topic;
END $$;
