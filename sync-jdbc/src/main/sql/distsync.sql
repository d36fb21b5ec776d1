-- distsync, layout 4, for PostgreSQL 14 and later. The script creates a store in the current schema, or migrates one of any
-- earlier layout. It may run again, and while nodes are running. It leaves a later layout as it is.
--
-- Run it as the owner of the tables. It is one statement, so set splitStatements to false with Liquibase. A running node needs
-- USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on the tables.
--
-- Times are milliseconds since 1970 by the clock of the server. A topic is "prefix|name", or the name if the prefix is
-- empty. Keys, lease ids and fence names have two bytes for each UTF-16 code unit, high byte first. They therefore
-- sort like Java strings and can hold any character.

DO $distsync$
DECLARE
    v_prefix    text := quote_ident(current_schema()) || '.';
    v_schema    oid := quote_ident(current_schema())::regnamespace;
    v_timeout   text := current_setting('lock_timeout');
    v_layout    integer := 0; -- before this run; 0 without tables
    v_remains   boolean;      -- whether the type and the functions of a store exist
    v_known     oid[];        -- the relations and functions that exist before this run
    v_unchanged text[];       -- the versions of their rows in pg_proc
    v_functions oid[];        -- the functions of this script; the application may have others with the same names
    v_api       text;
    v_users     text;
    v_marker    text;
    v_table     regclass;
    v_function  regprocedure;
    v_added     record;
    v_grant     record;
BEGIN
    PERFORM pg_advisory_xact_lock(x'6469737473796E63'::bigint); -- a node takes the same lock
    IF to_regclass(v_prefix || 'sync_store') IS NOT NULL THEN
        SELECT layout INTO v_layout FROM sync_store;
        IF v_layout > 4 THEN -- the application was rolled back
            RETURN;
        END IF;
        PERFORM sync_require_complete();
    END IF;
    -- Liquibase's drop-first drops only the tables. While a dump is being restored, sync_sweep exists only together with them.
    v_remains := to_regtype(v_prefix || 'sync_reply') IS NOT NULL
        AND to_regprocedure(v_prefix || 'sync_sweep(integer, integer, integer)') IS NOT NULL;
    SELECT array_agg(oid), coalesce(array_agg(oid || ctid::text), '{}') INTO v_known, v_unchanged
        FROM pg_catalog.pg_proc WHERE pronamespace = v_schema AND starts_with(proname, 'sync_');
    v_known := v_known || ARRAY(SELECT oid FROM pg_catalog.pg_class WHERE relnamespace = v_schema AND starts_with(relname, 'sync_'));

    -- Tables of layout 1 ---------------------------------------------------------------------------------------------
    --
    -- No index covers a column that a plain update changes, so PostgreSQL can update rows within their page.
    --
    -- Each table with a topic column has a marker: a row whose topic is empty. It shows that a restore has loaded the table.

    IF v_layout = 0 THEN
        CREATE TABLE sync_store (
            singleton     boolean PRIMARY KEY DEFAULT true CHECK (singleton),
            layout        integer NOT NULL,
            oldest_layout integer NOT NULL, -- nodes of this layout can still use the store
            incarnation   bigint NOT NULL,  -- the incarnation in which the leases received their grace period
            dropped_epoch bigint NOT NULL   -- the highest epoch of any dropped topic
        );

        -- Has a row once the leases have received their grace period. The recovery from a crashed server process keeps the
        -- incarnation, but it empties every unlogged table.
        CREATE UNLOGGED TABLE sync_grace (
            granted_at bigint NOT NULL
        );

        -- The head of a dropped topic has the name "dropped <topic>" until sync_purge has deleted the rows of the topic. The
        -- next_epoch of the marker is the lowest epoch of any later change.
        CREATE TABLE sync_topic (
            topic            text COLLATE "C" PRIMARY KEY,
            epoch            bigint NOT NULL,           -- the head: epoch, revision and link
            revision         bigint NOT NULL DEFAULT 0,
            link             bigint NOT NULL DEFAULT 0,
            next_epoch       bigint NOT NULL,           -- the epoch of the next change
            incarnation      bigint NOT NULL,           -- the incarnation in which next_epoch was chosen
            base_epoch       bigint NOT NULL,           -- the position before the oldest logged change
            base_revision    bigint NOT NULL DEFAULT 0,
            base_link        bigint NOT NULL DEFAULT 0,
            horizon          bigint NOT NULL DEFAULT 0, -- a commit that knows only an older epoch is too old
            retained_changes bigint NOT NULL DEFAULT 1000,
            retained_millis  bigint NOT NULL DEFAULT 0,
            idle_millis      bigint,                    -- null if the topic is never idle
            used_at          bigint NOT NULL,
            review_at        bigint,                    -- the time of the next check for idleness
            entries          bigint NOT NULL DEFAULT 0, -- the number of entries, and of those with a lease
            leases           bigint NOT NULL DEFAULT 0,
            longest_ttl      bigint NOT NULL DEFAULT 0, -- an upper bound for the leases; 0 if the topic has never had one
            loaded_parts     bigint,                    -- null unless sync_load waits for further parts
            log_payloads     boolean NOT NULL DEFAULT true
        ) WITH (fillfactor = 50, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000);

        CREATE INDEX sync_topic_review ON sync_topic (review_at) WHERE review_at IS NOT NULL;

        CREATE TABLE sync_entry (
            topic     text COLLATE "C",
            key       bytea,
            epoch     bigint NOT NULL,
            revision  bigint NOT NULL,
            link      bigint NOT NULL,
            deadline  bigint, -- this column and the next three are null without a lease
            ttl       bigint,
            renewable boolean,
            lease     bytea,
            payload   bytea NOT NULL,
            PRIMARY KEY (topic, key)
        ) WITH (fillfactor = 85, autovacuum_vacuum_scale_factor = 0.01, autovacuum_vacuum_threshold = 5000);

        CREATE INDEX sync_entry_deadline ON sync_entry (deadline) WHERE deadline IS NOT NULL;

        -- One row for each commit. The log is also the request memory. The links of a commit are consecutive numbers,
        -- unless sync_load has brought it from another store. Such a commit has no digest, and only puts, deletes and expiries.
        CREATE TABLE sync_log (
            topic          text COLLATE "C",
            revision       bigint,           -- the version of the last change
            epoch          bigint NOT NULL,
            link           bigint NOT NULL,
            previous_epoch bigint NOT NULL,  -- the head before the commit
            previous_link  bigint NOT NULL,
            sender         bigint,           -- the request id and the digest are null for an expiry
            sequence       bigint,
            digest         bigint,
            logged_at      bigint NOT NULL,
            payload_bytes  integer NOT NULL,
            kinds          text NOT NULL,    -- for each mutation: p(ut), s(equential put), a(dd), d(elete) or e(xpiry)
            keys           bytea[] NOT NULL, -- the key or the prefix of each mutation
            replaced       bigint[] NOT NULL, -- the earlier version of each key as three numbers, zeros if it was absent
            sums           bigint[] NOT NULL, -- the result of each addition
            headers        bytea,
            payloads       bytea[],          -- null in a keys-only log
            links          bigint[],         -- the link of each change of a loaded commit
            PRIMARY KEY (topic, revision)
        ) WITH (autovacuum_vacuum_scale_factor = 0.01, autovacuum_vacuum_threshold = 5000);

        CREATE INDEX sync_log_request ON sync_log (sender, sequence) WHERE digest IS NOT NULL;

        CREATE TABLE sync_fence (
            topic    text COLLATE "C",
            name     bytea,
            epoch    bigint NOT NULL,
            revision bigint NOT NULL,
            link     bigint NOT NULL,
            PRIMARY KEY (topic, name)
        ) WITH (fillfactor = 50);

        -- The cache invalidations of a transaction. Its node sends them after the commit and deletes the row. If the row is still
        -- here when it is due, any node puts the payloads into the topic.
        CREATE TABLE sync_eviction (
            id       bigint PRIMARY KEY,
            due_at   bigint NOT NULL,
            topic    text COLLATE "C" NOT NULL,
            payloads bytea[] NOT NULL
        ) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);

        CREATE INDEX sync_eviction_due ON sync_eviction (due_at);
    END IF;

    -- A row in the reply to a read or a commit. The tag selects the meaning:
    --   committed  the last change, or the head; previous_link, replaced and sums as in sync_log, if there are changes
    --   conflict   the head
    --   too old    the head
    --   failed     the check with this index (from 0), with its entry or the recorded token
    --   page       the head after the selection; index is 1 if the node should report that it uses the topic
    --   more       sync_peek has ended the page before the selection
    --   entry      a selected entry; sync_peek adds the remaining time of its lease as the only element of sums
    --   overdue    a selected entry that must expire first
    IF v_layout = 0 AND NOT v_remains THEN
        CREATE TYPE sync_reply AS (
            tag text, index integer, epoch bigint, revision bigint, link bigint,
            key bytea, payload bytea, lease bytea, previous_link bigint, replaced bigint[], sums bigint[]
        );
    END IF;

    -- Tables of later layouts ----------------------------------------------------------------------------------------
    --
    -- They outlive the restore of a dump of an earlier layout. A column tells them from a table of the application.

    -- The queues of io.distsync.backend.Turns. Their rows are only advice, so the table needs neither the log of the server
    -- nor a marker. Its key contains a time, so that the rows of a dump do not clash with new ones.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = to_regclass(v_prefix || 'sync_place') AND attname = 'overtaken') THEN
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

    -- The appends that transactions have staged, and the locks of their streams; see ADR 0056.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = to_regclass(v_prefix || 'sync_staged') AND attname = 'index_part') THEN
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
    END IF;
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = to_regclass(v_prefix || 'sync_stream_lock') AND attname = 'stream') THEN
        CREATE UNLOGGED TABLE sync_stream_lock (
            topic  text COLLATE "C",
            stream bytea,
            PRIMARY KEY (topic, stream)
        ) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);
    END IF;

    -- See sync_staged_writers. The horizon only saves time, so a crash or a restore may lose it.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = to_regclass(v_prefix || 'sync_staged_horizon') AND attname = 'next_writer') THEN
        CREATE UNLOGGED TABLE sync_staged_horizon (
            number      bigint PRIMARY KEY,
            stamp       bigint,
            next_writer bigint NOT NULL,
            pending     bigint[] NOT NULL
        ) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);
    END IF;

    -- The topics whose logs exceed their retention after large commits; see sync_trim. If a crash or a restore loses a row, the
    -- next commits of its topic trim the log.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_attribute WHERE attrelid = to_regclass(v_prefix || 'sync_surplus') AND attname = 'kept_until') THEN
        CREATE UNLOGGED TABLE sync_surplus (
            topic      text COLLATE "C" PRIMARY KEY,
            basis      bigint[] NOT NULL, -- the base epoch, base revision and retained changes for which the count holds
            counted    bigint NOT NULL,   -- the last counted revision
            bytes      bigint NOT NULL,
            kept_until bigint NOT NULL,
            due_at     bigint NOT NULL
        ) WITH (fillfactor = 50, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = false);
    END IF;

    -- The functions of the directory "functions":
${sqlFunctions}

    -- Settings of the functions --------------------------------------------------------------------------------------

    v_functions := ARRAY(SELECT oid FROM pg_catalog.pg_proc
        WHERE pronamespace = v_schema AND starts_with(proname, 'sync_') AND oid || ctid::text <> ALL (v_unchanged));
    SELECT id INTO v_function FROM unnest(v_functions) id WHERE id = ANY (v_known) AND v_layout = 0 AND NOT v_remains;
    IF FOUND THEN
        RAISE duplicate_function USING MESSAGE = 'the function ' || v_function || ' does not belong to distsync';
    END IF;

    -- The functions that nodes call use this schema and fixed plans. Without these settings, PostgreSQL would keep plans
    -- that it made while the tables were almost empty. The settings end when the function returns.
    FOR v_function IN SELECT oid FROM pg_catalog.pg_proc WHERE oid = ANY (v_functions) AND proname IN (
            'sync_announce_turns', 'sync_await_places', 'sync_await_removals', 'sync_await_turn', 'sync_claim_evictions',
            'sync_commit', 'sync_commit_group', 'sync_commit_update', 'sync_delete_evictions', 'sync_describe', 'sync_end_staging',
            'sync_epoch_floor', 'sync_expire_and_read', 'sync_heartbeat', 'sync_history', 'sync_initialize', 'sync_is_staged',
            'sync_leave_queue', 'sync_list_fences', 'sync_list_topics', 'sync_load', 'sync_lock', 'sync_lock_release',
            'sync_move_some', 'sync_open_stream', 'sync_peek', 'sync_position_before', 'sync_prepare_snapshot', 'sync_raise_epoch',
            'sync_raise_fence', 'sync_read', 'sync_read_packed', 'sync_read_staged', 'sync_release_entries', 'sync_renew',
            'sync_replace_marker', 'sync_request_turn', 'sync_stage', 'sync_staged_topics', 'sync_start_staging',
            'sync_store_eviction', 'sync_sweep', 'sync_sweep_places', 'sync_use_turn')
    LOOP
        EXECUTE format('ALTER FUNCTION %s SET search_path = %I, pg_temp SET plan_cache_mode = force_generic_plan'
            || ' SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off', v_function, current_schema());
    END LOOP;
    -- A reader that waits for a table gives up before PostgreSQL looks for a deadlock, which could end a restore.
    FOR v_function IN SELECT oid FROM pg_catalog.pg_proc WHERE oid = ANY (v_functions) AND proname IN (
            'sync_await_removals', 'sync_await_turn', 'sync_describe', 'sync_epoch_floor', 'sync_heartbeat', 'sync_history',
            'sync_list_fences', 'sync_list_topics', 'sync_peek', 'sync_position_before', 'sync_read', 'sync_read_packed',
            'sync_read_staged')
    LOOP
        EXECUTE format('ALTER FUNCTION %s SET lock_timeout = 500', v_function);
    END LOOP;

    -- Privileges -----------------------------------------------------------------------------------------------------

    -- The default privileges of Supabase open each new table and function to the roles of its HTTP API. Only the step to layout 2
    -- revokes them, so a later grant stays. These roles also belong to PUBLIC, so the users of the tables take its place.
    SELECT string_agg(quote_ident(rolname), ', ') INTO v_api FROM pg_catalog.pg_roles r
    WHERE rolname IN ('anon', 'authenticated', 'service_role') AND NOT rolcanlogin AND v_layout < 2
        AND r.oid <> (SELECT relowner FROM pg_catalog.pg_class WHERE oid = 'sync_store'::regclass)
        AND EXISTS (SELECT FROM pg_catalog.pg_default_acl, aclexplode(defaclacl) WHERE grantee = r.oid);
    IF v_api IS NOT NULL THEN
        EXECUTE format('REVOKE ALL ON sync_store, sync_grace, sync_topic, sync_entry, sync_log, sync_fence, sync_eviction'
            || ' FROM %s CASCADE', v_api);
        FOREACH v_function IN ARRAY v_functions LOOP
            SELECT string_agg(quote_ident(rolname), ', ') INTO v_users FROM pg_catalog.pg_roles r
            WHERE has_function_privilege(r.oid, v_function, 'EXECUTE') AND (rolname IN ('pg_read_all_data', 'pg_write_all_data')
                OR r.oid IN (SELECT grantee FROM pg_catalog.pg_class c, aclexplode(relacl)
                    WHERE c.oid IN ('sync_topic'::regclass, 'sync_eviction'::regclass)));
            EXECUTE format('REVOKE ALL ON FUNCTION %s FROM %s CASCADE; GRANT EXECUTE ON FUNCTION %1$s TO %3$s', v_function,
                v_api || CASE WHEN has_table_privilege('public', 'sync_topic', 'SELECT') THEN '' ELSE ', PUBLIC' END, v_users);
        END LOOP;
    END IF;

    -- Each added table receives the owner and the privileges of sync_topic, and each added function those of sync_commit. Default
    -- privileges could leave out the role of a node, or include roles that have no access to the store.
    FOR v_added IN
        SELECT 'TABLE ' || c.oid::regclass AS name, c.relowner AS owner, coalesce(c.relacl, acldefault('r', c.relowner)) AS acl,
            model.relowner AS wanted_owner, coalesce(model.relacl, acldefault('r', model.relowner)) AS wanted_acl
        FROM pg_catalog.pg_class c, pg_catalog.pg_class model
        WHERE model.oid = 'sync_topic'::regclass AND c.oid <> ALL (v_known) AND c.oid = ANY (
            ARRAY['sync_place', 'sync_staged', 'sync_stream_lock', 'sync_staged_horizon', 'sync_surplus']::regclass[])
        UNION ALL
        SELECT 'FUNCTION ' || p.oid::regprocedure, p.proowner, coalesce(p.proacl, acldefault('f', p.proowner)),
            model.proowner, coalesce(model.proacl, acldefault('f', model.proowner))
        FROM pg_catalog.pg_proc p, pg_catalog.pg_proc model
        WHERE model.oid = ANY (v_functions) AND model.proname = 'sync_commit' AND p.oid <> ALL (v_known) AND p.oid = ANY (v_functions)
    LOOP
        IF v_added.owner <> v_added.wanted_owner THEN
            EXECUTE format('ALTER %s OWNER TO %s', v_added.name, v_added.wanted_owner::regrole);
        END IF;
        CONTINUE WHEN v_added.acl @> v_added.wanted_acl AND v_added.wanted_acl @> v_added.acl;
        FOR v_grant IN SELECT DISTINCT nullif(grantee, 0)::regrole::text AS role FROM aclexplode(v_added.acl) LOOP
            EXECUTE format('REVOKE ALL ON %s FROM %s CASCADE', v_added.name, coalesce(v_grant.role, 'PUBLIC'));
        END LOOP;
        FOR v_grant IN SELECT nullif(grantee, 0)::regrole::text AS role, * FROM aclexplode(v_added.wanted_acl) LOOP
            EXECUTE format('GRANT %s ON %s TO %s %s', v_grant.privilege_type, v_added.name, coalesce(v_grant.role, 'PUBLIC'),
                CASE WHEN v_grant.is_grantable THEN 'WITH GRANT OPTION' END);
        END LOOP;
    END LOOP;

    -- Logical replication --------------------------------------------------------------------------------------------

    IF 'sync_staged'::regclass <> ALL (v_known) THEN
        CREATE TRIGGER sync_replace_marker BEFORE INSERT ON sync_staged FOR EACH ROW WHEN (NEW.topic = '')
            EXECUTE FUNCTION sync_replace_marker('topic = ''''');
        ALTER TABLE sync_staged ENABLE REPLICA TRIGGER sync_replace_marker;
    END IF;
    IF NOT EXISTS (SELECT FROM sync_topic WHERE topic <> '') THEN -- only an unused store can become a subscriber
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
    END IF;

    -- Changes of tables that nodes may be using ----------------------------------------------------------------------
    --
    -- Calls queue behind a waiting lock, and a heartbeat fails after 500 ms. So these steps come last, and pause between short
    -- attempts. A session with a lock_timeout makes one attempt.

    SET LOCAL lock_timeout = 400;
    LOOP
        BEGIN
            UPDATE sync_store SET layout = 4 WHERE layout < 4;
            -- Replication tools demand a key, and a published table without an identity refuses the delete of a sweep.
            IF NOT EXISTS (SELECT FROM pg_catalog.pg_index WHERE indrelid = 'sync_grace'::regclass AND indisprimary) THEN
                ALTER TABLE sync_grace REPLICA IDENTITY FULL;
                DELETE FROM sync_grace WHERE ctid <> (SELECT ctid FROM sync_grace ORDER BY granted_at DESC LIMIT 1);
                ALTER TABLE sync_grace ADD PRIMARY KEY (granted_at), REPLICA IDENTITY DEFAULT;
            END IF;
            IF to_regclass(v_prefix || 'sync_staged_writer') IS NULL THEN
                ALTER TABLE sync_staged ADD COLUMN IF NOT EXISTS writer bigint NOT NULL DEFAULT 0; -- a constant rewrites no row
                ALTER TABLE sync_staged ALTER writer SET DEFAULT pg_current_xact_id()::text::bigint;
                -- The expression differs from that of sync_staged_order, so that each query still fits only one index.
                CREATE INDEX sync_staged_writer ON sync_staged (writer, ('' || topic), ticket);
            END IF;
            IF v_layout = 1 THEN
                DELETE FROM sync_staged; -- a dump of layout 1 has replaced the streams of these rows
                INSERT INTO sync_staged (topic, key, ticket, part) VALUES ('', '', 0, 0); -- see sync_start_staging
            END IF;
            EXIT;
        EXCEPTION WHEN lock_not_available THEN
            IF v_timeout <> '0' THEN
                RAISE;
            END IF;
            PERFORM pg_sleep(2);
        END;
    END LOOP;
    PERFORM set_config('lock_timeout', v_timeout, true);

    IF v_layout = 0 THEN
        PERFORM sync_initialize();
        INSERT INTO sync_grace VALUES (0);
    END IF;
END $distsync$;
