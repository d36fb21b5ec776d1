-- distsync, from layout 1 to layout 2. The script extends the objects of V1__distsync.sql in the current schema.
--
-- Run it in one transaction, as the owner of those objects. With Liquibase, set splitStatements to false. With psql, pass
-- --single-transaction. Nodes may keep running, also those of layout 1, and the script may run more than once. The new
-- objects receive the owner and the privileges of the existing ones.

DO $$
BEGIN
    PERFORM pg_advisory_xact_lock(x'6469737473796E63'::bigint); -- a node that runs a script takes the same lock
    IF to_regclass(quote_ident(current_schema()) || '.sync_store') IS NULL THEN
        RAISE undefined_table USING MESSAGE = 'the current schema has no distsync tables; run V1__distsync.sql first';
    END IF;
    PERFORM sync_require_complete();
    IF (SELECT layout FROM sync_store) > 2 THEN
        RAISE object_not_in_prerequisite_state USING MESSAGE = 'the distsync tables already have a later layout than 2';
    END IF;
    IF EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = to_regclass(quote_ident(current_schema()) || '.sync_place')
            HAVING NOT bool_or(attname = 'overtaken')) THEN
        RAISE duplicate_table USING MESSAGE = 'the table sync_place does not belong to distsync';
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

-- Differs from layout 1 only in the layout that it records.
CREATE OR REPLACE FUNCTION sync_initialize() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF EXISTS (SELECT FROM sync_topic) <> EXISTS (SELECT FROM sync_entry WHERE topic = '')
            OR EXISTS (SELECT FROM sync_topic) <> EXISTS (SELECT FROM sync_fence WHERE topic = '') THEN
        RAISE object_not_in_prerequisite_state
            USING MESSAGE = 'only some distsync tables are empty; restore a backup, or truncate all of them';
    END IF;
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
    v_frozen boolean := current_setting('transaction_isolation') IN ('repeatable read', 'serializable');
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
        WHERE relnamespace = v_schema AND model.relname = 'sync_topic' AND c.relname IN ('sync_place')
        UNION ALL
        SELECT 'FUNCTION ' || p.oid::regprocedure, p.proowner, coalesce(p.proacl, acldefault('f', p.proowner)),
            model.proowner, coalesce(model.proacl, acldefault('f', model.proowner))
        FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_proc model USING (pronamespace)
        WHERE pronamespace = v_schema AND model.proname = 'sync_commit' AND p.proname IN (
            'sync_queue', 'sync_lock_queue', 'sync_request_turn', 'sync_use_turn', 'sync_announce_turns', 'sync_leave_queue',
            'sync_sweep_places', 'sync_await_places', 'sync_replace_marker')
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
        'sync_await_places', 'sync_replace_marker']
    LOOP
        EXECUTE format('ALTER FUNCTION %1$I.%2$I SET search_path = %1$I, pg_temp SET plan_cache_mode = force_generic_plan'
            || ' SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off', current_schema(), v_name);
    END LOOP;
END $$;
