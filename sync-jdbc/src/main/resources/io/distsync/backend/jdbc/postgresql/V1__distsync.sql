-- distsync, layout 1, for PostgreSQL 14 and later. The script creates its objects in the current schema.
--
-- Run it in one transaction, as Flyway does. With Liquibase, set splitStatements to false. With psql, pass
-- --single-transaction. A running node needs USAGE on the schema, and SELECT, INSERT, UPDATE and DELETE on the tables.
--
-- Times are milliseconds since 1970 by the clock of the server. A topic is "prefix|name", or the name if the prefix is
-- empty. Keys, lease ids and fence names have two bytes for each UTF-16 code unit, high byte first. They therefore
-- sort like Java strings and can hold any character.

-- Tables -------------------------------------------------------------------------------------------------------------
--
-- No index covers a column that a plain update changes, so PostgreSQL can update rows within their page.
--
-- Each table with a topic column has a marker: a row whose topic is empty. It shows that a restore has loaded the table.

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

-- A row in the reply to a read or a commit. The tag selects the meaning:
--   committed  the last change, or the head; previous_link, replaced and sums as in sync_log, if there are changes
--   conflict   the head
--   too old    the head
--   failed     the check with this index (from 0), with its entry or the recorded token
--   page       the head after the selection; index is 1 if the node should report that it uses the topic
--   more       sync_peek has ended the page before the selection
--   entry      a selected entry; sync_peek adds the remaining time of its lease as the only element of sums
--   overdue    a selected entry that must expire first
CREATE TYPE sync_reply AS (
    tag text, index integer, epoch bigint, revision bigint, link bigint,
    key bytea, payload bytea, lease bytea, previous_link bigint, replaced bigint[], sums bigint[]
);

-- Time and identity --------------------------------------------------------------------------------------------------

-- now() would be the start of the transaction, which may have waited for a lock since then.
CREATE FUNCTION sync_now() RETURNS bigint LANGUAGE sql AS $$
    SELECT (date_part('epoch', clock_timestamp()) * 1000)::bigint
$$;

-- Changes with each event that can lose commits: a restart, the promotion of a standby and the restore of a dump.
-- A restored or truncated table has a new file, and a copy of the database has a new directory.
CREATE FUNCTION sync_incarnation() RETURNS bigint LANGUAGE sql STABLE AS $$
    SELECT (date_part('epoch', pg_postmaster_start_time()) * 1000000)::bigint
        # hashtextextended(pg_relation_filepath('sync_topic'), pg_relation_filenode('sync_entry')::bigint
            + pg_relation_filenode('sync_log')::bigint + pg_relation_filenode('sync_fence')::bigint)
$$;

-- A positive number that leaves room for the links of a commit. It does not depend on the seed of the session.
CREATE FUNCTION sync_random_link() RETURNS bigint LANGUAGE sql AS $$
    SELECT uuid_hash_extended(gen_random_uuid(), 0) & 4611686018427387903
$$;

CREATE FUNCTION sync_needs_grace() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT incarnation FROM sync_store WHERE singleton) <> sync_incarnation() OR NOT EXISTS (SELECT FROM sync_grace);
END $$;

-- Holders could not renew during an outage of the server, so each renewable lease starts again with the next sweep. That
-- sweep only records the time, because an event store may have millions of such leases.
CREATE FUNCTION sync_is_overdue(p_deadline bigint, p_ttl bigint, p_renewable boolean, p_now bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_deadline IS NULL OR p_deadline > p_now THEN
        RETURN false;
    END IF;
    RETURN NOT p_renewable OR NOT sync_needs_grace() AND (SELECT max(granted_at) FROM sync_grace) + p_ttl <= p_now;
END $$;

-- A followed topic reports its use at least twice in its idle time.
CREATE FUNCTION sync_needs_use(p_topic sync_topic, p_now bigint) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
    SELECT p_topic.idle_millis IS NOT NULL AND p_now - p_topic.used_at >= least(p_topic.idle_millis / 2, 60000)
$$;

CREATE FUNCTION sync_require_primary() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF pg_is_in_recovery() THEN
        RAISE read_only_sql_transaction USING MESSAGE = 'the server is a standby, but distsync needs the primary';
    END IF;
    RETURN true;
END $$;

-- Restores -----------------------------------------------------------------------------------------------------------

-- Fails while a dump is being restored. A node would otherwise find keys absent, and its rows would clash with those of
-- the dump. A head of the current incarnation proves that the tables are complete, so most calls skip this function.
CREATE FUNCTION sync_require_complete() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF EXISTS (SELECT FROM sync_store WHERE singleton AND incarnation = sync_incarnation())
            AND EXISTS (SELECT FROM sync_topic WHERE topic = '') THEN
        RETURN true;
    END IF;
    IF (SELECT count(*) FROM pg_catalog.pg_index WHERE indisprimary AND indrelid = ANY (
                ARRAY['sync_store', 'sync_topic', 'sync_entry', 'sync_log', 'sync_fence']::regclass[])) = 5
            AND EXISTS (SELECT FROM sync_store WHERE singleton) AND EXISTS (SELECT FROM sync_topic WHERE topic = '')
            AND EXISTS (SELECT FROM sync_entry WHERE topic = '') AND EXISTS (SELECT FROM sync_log WHERE topic = '')
            AND EXISTS (SELECT FROM sync_fence WHERE topic = '') THEN
        RETURN true;
    END IF;
    RAISE object_not_in_prerequisite_state USING MESSAGE = 'the distsync tables are incomplete, as they are while a dump'
        || ' is being restored; if they were emptied on purpose, call sync_initialize()';
END $$;

-- Makes empty tables usable. A store can continue without its log, but not without a part of its state.
CREATE FUNCTION sync_initialize() RETURNS void LANGUAGE plpgsql AS $$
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
    INSERT INTO sync_store (layout, oldest_layout, incarnation, dropped_epoch) VALUES (1, 1, sync_incarnation(), 0)
        ON CONFLICT DO NOTHING;
END $$;

-- Locks --------------------------------------------------------------------------------------------------------------

-- Prepares the transaction for a write. A joined transaction belongs to the application, and the timeout limits how
-- long it may stay idle or leave a reply unread while it holds a lock. Otherwise, the timeout limits the wait for a lock.
CREATE FUNCTION sync_begin(p_joined boolean, p_timeout integer) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_setting text;
BEGIN
    IF NOT p_joined THEN
        v_setting := set_config('lock_timeout', p_timeout::text, true);
    ELSIF current_setting('idle_in_transaction_session_timeout') = '0' THEN
        v_setting := set_config('idle_in_transaction_session_timeout', p_timeout::text, true);
    END IF;
    IF current_setting('tcp_user_timeout') = '0' THEN -- a session that is sending a reply is not idle
        v_setting := set_config('tcp_user_timeout', CASE WHEN p_joined THEN p_timeout::text ELSE '10s' END, true);
    END IF;
    IF current_setting('synchronous_commit') = 'off' THEN -- a crash recovery keeps the incarnation
        v_setting := set_config('synchronous_commit', 'on', true);
    END IF;
    RETURN true;
END $$;

-- Locks the head of a topic, and creates the topic if necessary. Every write to a topic starts here, so revisions
-- follow the order of the commits without gaps. The arguments are the newest version that the sender knows.
CREATE FUNCTION sync_lock_head(p_topic text, p_epoch bigint, p_revision bigint) RETURNS sync_topic
LANGUAGE plpgsql AS $$
DECLARE
    head      sync_topic;
    v_dropped bigint;
    v_epoch   bigint;
    v_minimum bigint;
BEGIN
    LOOP
        SELECT * INTO head FROM sync_topic WHERE topic = p_topic FOR NO KEY UPDATE;
        EXIT WHEN FOUND;
        PERFORM sync_require_complete();
        INSERT INTO sync_topic (topic, epoch, next_epoch, base_epoch, incarnation, used_at)
            VALUES (p_topic, 0, 0, 0, sync_incarnation(), sync_now()) ON CONFLICT (topic) DO NOTHING;
        CONTINUE WHEN NOT FOUND;
        DELETE FROM sync_topic WHERE topic = 'dropped ' || p_topic;
        IF FOUND THEN
            DELETE FROM sync_entry WHERE topic = p_topic;
            DELETE FROM sync_log WHERE topic = p_topic;
        ELSIF EXISTS (SELECT FROM sync_entry WHERE topic = p_topic)
                OR EXISTS (SELECT FROM sync_log WHERE topic = p_topic) THEN
            RAISE SQLSTATE 'DS001' USING MESSAGE = 'sync_entry or sync_log has rows of the topic, but sync_topic has none';
        END IF;
        -- Read after the insert, which may have waited for the drop of this topic.
        SELECT dropped_epoch INTO STRICT v_dropped FROM sync_store WHERE singleton;
        v_epoch := greatest(sync_now(), v_dropped + 1, p_epoch + 1, (SELECT next_epoch FROM sync_topic WHERE topic = ''));
        UPDATE sync_topic SET epoch = v_epoch, next_epoch = v_epoch, base_epoch = v_epoch,
                horizon = CASE WHEN v_dropped > 0 OR p_epoch > 0 THEN v_epoch ELSE 0 END
            WHERE topic = p_topic RETURNING * INTO head;
        RETURN head;
    END LOOP;
    SELECT next_epoch INTO v_minimum FROM sync_topic WHERE topic = '';
    IF head.incarnation <> sync_incarnation() OR head.next_epoch < v_minimum
            OR p_epoch > head.epoch OR p_epoch = head.epoch AND p_revision > head.revision THEN
        PERFORM sync_require_complete();
        -- The minimum may be ahead of the clock, and lost commits may have used it.
        UPDATE sync_topic SET next_epoch = greatest(sync_now(), next_epoch + 1, p_epoch + 1,
                    v_minimum + (incarnation <> sync_incarnation())::integer),
                incarnation = sync_incarnation()
            WHERE topic = p_topic RETURNING * INTO head;
    END IF;
    RETURN head;
END $$;

-- The lock is advisory, because the fence may have no row yet. Writers lock fences before heads.
CREATE FUNCTION sync_lock_fence(p_topic text, p_name bytea) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(hashtextextended(p_topic || ' ' || encode(p_name, 'hex'), 'sync_fence'::regclass::bigint));
END $$;

CREATE FUNCTION sync_store_fence(p_topic text, p_name bytea, p_epoch bigint, p_revision bigint, p_link bigint)
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO sync_fence AS f VALUES (p_topic, p_name, p_epoch, p_revision, p_link)
        ON CONFLICT (topic, name) DO UPDATE SET epoch = p_epoch, revision = p_revision, link = p_link
        WHERE (f.epoch, f.revision) < (p_epoch, p_revision);
END $$;

-- Locks the heads in the given order, for a joined transaction.
CREATE FUNCTION sync_lock(p_topics text[], p_timeout integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_topic text;
BEGIN
    PERFORM sync_begin(true, p_timeout);
    FOREACH v_topic IN ARRAY p_topics LOOP
        PERFORM sync_lock_head(v_topic, 0, 0);
    END LOOP;
END $$;

-- Raises a fence for a joined transaction, and returns the recorded token.
CREATE FUNCTION sync_raise_fence(
    p_topic text, p_name bytea, p_epoch bigint, p_revision bigint, p_link bigint, p_timeout integer)
RETURNS SETOF sync_fence LANGUAGE plpgsql AS $$
BEGIN
    PERFORM sync_begin(true, p_timeout), sync_require_complete();
    PERFORM sync_lock_fence(p_topic, p_name);
    PERFORM sync_store_fence(p_topic, p_name, p_epoch, p_revision, p_link);
    RETURN QUERY SELECT * FROM sync_fence WHERE topic = p_topic AND name = p_name;
END $$;

-- Log and expiry. The caller holds the head. -------------------------------------------------------------------------

-- Trims whole commits beyond the retention, at most 2,048 changes at a time.
CREATE FUNCTION sync_trim(head sync_topic, p_now bigint) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_last bigint := least(head.revision - head.retained_changes, head.base_revision + 2048);
    base   record;
BEGIN
    IF v_last <= head.base_revision THEN
        RETURN;
    END IF;
    IF head.retained_millis > 0 THEN
        v_last := coalesce((
            SELECT revision - 1 FROM sync_log
            WHERE topic = head.topic AND revision > head.base_revision AND revision <= v_last
                AND p_now - logged_at < head.retained_millis
            ORDER BY revision LIMIT 1), v_last);
    END IF;
    WITH trimmed AS (
        DELETE FROM sync_log WHERE topic = head.topic AND revision > head.base_revision AND revision <= v_last
        RETURNING epoch, revision, link)
    SELECT * INTO base FROM trimmed ORDER BY revision DESC LIMIT 1;
    IF NOT FOUND AND v_last = head.base_revision + 2048 THEN -- someone else has deleted the start of the log
        SELECT epoch, revision, link INTO base FROM sync_log
            WHERE topic = head.topic AND revision > v_last ORDER BY revision LIMIT 1;
        DELETE FROM sync_log WHERE topic = head.topic AND revision = base.revision;
    END IF;
    IF FOUND THEN
        UPDATE sync_topic SET base_epoch = base.epoch, base_revision = base.revision, base_link = base.link
            WHERE topic = head.topic;
    END IF;
END $$;

-- Expires the overdue entries among the keys, each in a commit of its own, and returns the new head.
CREATE FUNCTION sync_expire(head sync_topic, p_keys bytea[], p_now bigint) RETURNS sync_topic LANGUAGE plpgsql AS $$
DECLARE
    v_start bigint := head.revision;
    v_key   bytea;
    v_link  bigint;
    expired record;
BEGIN
    IF head.loaded_parts IS NOT NULL THEN -- an expiry would move the head between two parts
        RAISE SQLSTATE 'DS006' USING MESSAGE = 'the topic is being restored';
    END IF;
    FOREACH v_key IN ARRAY p_keys LOOP
        -- A concurrent renewal locks the row, and PostgreSQL then evaluates the condition again.
        DELETE FROM sync_entry
            WHERE topic = head.topic AND key = v_key AND sync_is_overdue(deadline, ttl, renewable, p_now)
            RETURNING epoch, revision, link INTO expired;
        CONTINUE WHEN NOT FOUND;
        v_link := sync_random_link() + 1;
        INSERT INTO sync_log VALUES (
            head.topic, head.revision + 1, head.next_epoch, v_link, head.epoch, head.link, NULL, NULL, NULL, p_now, 0,
            'e', ARRAY[v_key], ARRAY[expired.epoch, expired.revision, expired.link], '{}', NULL, NULL);
        head.epoch := head.next_epoch;
        head.revision := head.revision + 1;
        head.link := v_link;
        head.entries := head.entries - 1;
        head.leases := head.leases - 1;
    END LOOP;
    IF head.revision > v_start THEN
        UPDATE sync_topic SET epoch = head.epoch, revision = head.revision, link = head.link, entries = head.entries,
                leases = head.leases
            WHERE topic = head.topic;
        IF head.revision / 128 > v_start / 128 THEN
            PERFORM sync_trim(head, p_now);
            SELECT * INTO head FROM sync_topic WHERE topic = head.topic;
        END IF;
    END IF;
    RETURN head;
END $$;

-- Reads --------------------------------------------------------------------------------------------------------------
--
-- A selection is a list of keys, or else the keys from p_low (inclusive) to p_high (exclusive, null for no bound).
-- A negative limit selects in descending order.

CREATE FUNCTION sync_entry_reply(entry sync_entry, p_now bigint) RETURNS sync_reply LANGUAGE sql STABLE AS $$
    SELECT ROW(
        CASE WHEN entry.deadline <= p_now AND sync_is_overdue(entry.deadline, entry.ttl, entry.renewable, p_now)
            THEN 'overdue' ELSE 'entry' END,
        NULL, entry.epoch, entry.revision, entry.link, entry.key, entry.payload, entry.lease, NULL, NULL, NULL)::sync_reply
$$;

CREATE FUNCTION sync_head_reply(p_tag text, p_index integer, p_epoch bigint, p_revision bigint, p_link bigint)
RETURNS sync_reply LANGUAGE sql IMMUTABLE AS $$
    SELECT ROW(p_tag, p_index, p_epoch, p_revision, p_link, NULL, NULL, NULL, NULL, NULL, NULL)::sync_reply
$$;

-- The function is stable, so all its queries use one snapshot.
CREATE FUNCTION sync_select(p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer, p_now bigint)
RETURNS SETOF sync_reply LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_high bytea := coalesce(p_high, decode(repeat('ff', 2049), 'hex')); -- above the longest key
BEGIN
    IF p_keys IS NOT NULL THEN -- with "key = ANY" or a plain join, a plan for a small table would scan the topic
        RETURN QUERY SELECT (sync_entry_reply(e, p_now)).* FROM unnest(p_keys) AS wanted,
            LATERAL (SELECT * FROM sync_entry WHERE topic = p_topic AND key = wanted OFFSET 0) e;
    ELSIF p_limit > 0 THEN
        RETURN QUERY SELECT (sync_entry_reply(e, p_now)).* FROM sync_entry e
            WHERE topic = p_topic AND key >= p_low AND key < v_high ORDER BY e.key LIMIT p_limit;
    ELSE
        RETURN QUERY SELECT (sync_entry_reply(e, p_now)).* FROM sync_entry e
            WHERE topic = p_topic AND key >= p_low AND key < v_high ORDER BY e.key DESC LIMIT -p_limit;
    END IF;
END $$;

-- Reads without a lock. If the reply has an overdue entry, the node calls sync_expire_and_read.
CREATE FUNCTION sync_read(p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer)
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
END $$;

-- Expires the overdue entries of a selection, and returns the others. The caller holds the head.
CREATE FUNCTION sync_select_live(head sync_topic, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer, p_now bigint)
RETURNS SETOF sync_reply LANGUAGE plpgsql AS $$
DECLARE
    v_replies sync_reply[];
    v_overdue bytea[];
    v_size    integer := p_limit;
    reply     sync_reply;
BEGIN
    LOOP
        v_replies := '{}';
        v_overdue := '{}';
        FOR reply IN SELECT * FROM sync_select(head.topic, p_keys, p_low, p_high, v_size, p_now) LOOP
            IF reply.tag = 'overdue' THEN
                v_overdue := v_overdue || reply.key;
            ELSE
                v_replies := v_replies || reply;
                EXIT WHEN p_keys IS NULL AND cardinality(v_replies) = abs(p_limit);
            END IF;
        END LOOP;
        EXIT WHEN cardinality(v_overdue) = 0;
        head := sync_expire(head, coalesce(p_keys, v_overdue), p_now);
        v_size := 2 * v_size; -- each round passes the entries that the earlier rounds have deleted
    END LOOP;
    RETURN NEXT sync_head_reply('page', 0, head.epoch, head.revision, head.link);
    FOREACH reply IN ARRAY v_replies LOOP
        RETURN NEXT reply;
    END LOOP;
END $$;

CREATE FUNCTION sync_expire_and_read(
    p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer, p_joined boolean, p_timeout integer)
RETURNS SETOF sync_reply LANGUAGE plpgsql AS $$
DECLARE
    v_begun boolean := sync_begin(p_joined, p_timeout);
    head    sync_topic := sync_lock_head(p_topic, 0, 0);
BEGIN
    RETURN QUERY SELECT * FROM sync_select_live(head, p_keys, p_low, p_high, p_limit, sync_now());
END $$;

-- Returns the head and the base of a topic, with each commit after a revision. The page ends before it exceeds a
-- limit, but has at least one commit. The columns of the commit are null if there is none.
CREATE FUNCTION sync_history(p_topic text, p_after bigint, p_changes integer, p_bytes integer)
RETURNS TABLE (
    bounds bigint[], log_payloads boolean, epoch bigint, revision bigint, link bigint, previous_epoch bigint, previous_link bigint,
    sender bigint, sequence bigint, kinds text, keys bytea[], replaced bigint[], sums bigint[], headers bytea,
    payloads bytea[], links bigint[])
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_primary  boolean := sync_require_primary();
    v_complete boolean;
    v_bounds   bigint[];
    head       sync_topic;
BEGIN
    SELECT * INTO head FROM sync_topic WHERE topic = p_topic;
    IF head.incarnation IS DISTINCT FROM sync_incarnation() THEN
        v_complete := sync_require_complete();
    END IF;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    v_bounds := ARRAY[head.epoch, head.revision, head.link, head.base_epoch, head.base_revision, head.base_link];
    RETURN QUERY
        SELECT v_bounds, head.log_payloads, l.epoch, l.revision, l.link, l.previous_epoch, l.previous_link, l.sender,
            l.sequence, l.kinds, l.keys, l.replaced, l.sums, l.headers, CASE WHEN head.log_payloads THEN l.payloads END,
            l.links
        FROM (
            SELECT c.*, row_number() OVER page AS number, sum(c.payload_bytes) OVER page AS bytes
            FROM sync_log c WHERE c.topic = p_topic AND c.revision > p_after
            WINDOW page AS (ORDER BY c.revision ROWS UNBOUNDED PRECEDING)
            ORDER BY c.revision LIMIT p_changes) l
        WHERE l.number = 1 OR l.revision - p_after <= p_changes AND l.bytes <= p_bytes;
    IF NOT FOUND THEN
        bounds := v_bounds;
        RETURN NEXT;
    END IF;
END $$;

-- Commit -------------------------------------------------------------------------------------------------------------

-- Returns the sum of a decimal integer and a delta. The detail of an error is the index of the mutation.
CREATE FUNCTION sync_sum(p_payload bytea, p_delta bigint, p_index integer) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    v_text text := encode(coalesce(p_payload, '0'), 'escape');
BEGIN
    IF v_text !~ '^[+-]?0*[0-9]{1,19}$' OR v_text::numeric NOT BETWEEN -9223372036854775808 AND 9223372036854775807 THEN
        RAISE SQLSTATE 'DS002' USING MESSAGE = 'the entry holds no decimal integer', DETAIL = p_index;
    ELSIF abs(v_text::numeric + p_delta) > 9007199254740991 THEN
        RAISE SQLSTATE 'DS003' USING MESSAGE = 'the sum is out of range', DETAIL = p_index;
    END IF;
    RETURN v_text::numeric + p_delta;
END $$;

-- Performs the steps that the package documentation of io.distsync.backend lists.
CREATE FUNCTION sync_commit(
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
        PERFORM sync_lock_fence(p_topic, name) FROM (
            SELECT name FROM unnest(p_check_keys, string_to_array(p_checks, NULL)) AS c (name, kind)
            WHERE kind = 'f' ORDER BY name) fences;
    END IF;
    head := sync_lock_head(p_topic, p_known_epoch, p_known_revision);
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
        IF NOT p_joined AND (p_known_epoch < head.horizon OR head.base_revision > 0 AND (p_known_epoch < head.base_epoch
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
                CONTINUE WHEN CASE WHEN v_kind = 'e' THEN FOUND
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

-- The fast path of sync_commit, for a version check and a put of the same key. If the head is still the one that the
-- sender knows, the snapshot of a single statement is current, so that statement can check and write.
CREATE FUNCTION sync_commit_update(
    p_topic text, p_sender bigint, p_sequence bigint, p_digest bigint, p_known_epoch bigint, p_known_revision bigint,
    p_retained_changes bigint, p_retained_millis bigint, p_idle_millis bigint, p_log_payloads boolean,
    p_known_link bigint, p_key bytea, p_version bigint[], p_payload bytea, p_headers bytea, p_lease_rule text,
    p_timeout integer)
RETURNS SETOF sync_reply LANGUAGE plpgsql AS $$
DECLARE
    v_setting text := set_config('lock_timeout', p_timeout::text, true);
BEGIN
    RETURN QUERY
        WITH head AS (
            UPDATE sync_topic SET revision = revision + 1, link = sync_random_link() + 1, used_at = sync_now()
            WHERE topic = p_topic AND epoch = p_known_epoch AND revision = p_known_revision AND link = p_known_link
                AND next_epoch = epoch AND incarnation = sync_incarnation()
                AND epoch >= (SELECT marker.next_epoch FROM sync_topic marker WHERE marker.topic = '')
                AND revision % 128 <> 127 -- sync_commit trims the log
                AND retained_changes = p_retained_changes AND retained_millis = p_retained_millis
                AND idle_millis IS NOT DISTINCT FROM p_idle_millis AND log_payloads = p_log_payloads
                AND current_setting('synchronous_commit') <> 'off'
                AND EXISTS (
                    SELECT FROM sync_entry
                    WHERE topic = p_topic AND key = p_key AND lease IS NULL AND ARRAY[epoch, revision, link] = p_version)
                AND NOT EXISTS (SELECT FROM sync_log WHERE sender = p_sender AND sequence = p_sequence AND digest IS NOT NULL)
            RETURNING epoch, revision, link, used_at),
        entry AS (
            UPDATE sync_entry SET epoch = head.epoch, revision = head.revision, link = head.link, payload = p_payload
            FROM head WHERE topic = p_topic AND key = p_key)
        INSERT INTO sync_log
            SELECT p_topic, revision, epoch, link, epoch, p_known_link, p_sender, p_sequence, p_digest, used_at,
                CASE WHEN p_log_payloads THEN length(p_payload) ELSE 0 END, 'p', ARRAY[p_key], p_version, '{}', p_headers,
                CASE WHEN p_log_payloads THEN ARRAY[p_payload] END
            FROM head
        RETURNING 'committed', NULL::integer, epoch, revision, link, NULL::bytea, NULL::bytea, NULL::bytea, previous_link,
            replaced, sums;
    IF NOT FOUND THEN
        RETURN QUERY SELECT * FROM sync_commit(
            p_topic, p_sender, p_sequence, p_digest, p_known_epoch, p_known_revision,
            p_retained_changes, p_retained_millis, p_idle_millis, p_log_payloads, 'v', ARRAY[p_key], p_version,
            'p', ARRAY[p_key], ARRAY[p_payload], '{0}', p_headers, length(p_payload), p_lease_rule, '{NULL}', '{0}',
            NULL, NULL, NULL, 0, false, p_timeout);
    END IF;
END $$;

-- Maintenance --------------------------------------------------------------------------------------------------------

-- Renews leases without locking a head. Returns one letter for each lease: r(enewed), g(one) or b(usy). A lease is busy
-- if a commit has locked its entry. Only a call for a single lease waits for that commit, so renewals cannot deadlock.
CREATE FUNCTION sync_renew(p_topics text[], p_keys bytea[], p_leases bytea[], p_timeout integer) RETURNS text
LANGUAGE plpgsql AS $$
DECLARE
    v_begun    boolean := sync_require_primary() AND sync_begin(false, p_timeout) AND sync_require_complete();
    v_outcomes text[] := '{}';
BEGIN
    FOR i IN 1 .. cardinality(p_topics) LOOP
        v_outcomes[i] := 'g';
        CONTINUE WHEN NOT EXISTS (
            SELECT FROM sync_entry WHERE topic = p_topics[i] AND key = p_keys[i] AND lease = p_leases[i]
                AND NOT sync_is_overdue(deadline, ttl, renewable, sync_now()));
        IF cardinality(p_topics) > 1 THEN
            v_outcomes[i] := 'b';
            PERFORM FROM sync_entry WHERE topic = p_topics[i] AND key = p_keys[i] FOR NO KEY UPDATE SKIP LOCKED;
            CONTINUE WHEN NOT FOUND;
        END IF;
        UPDATE sync_entry SET deadline = sync_now() + ttl
            WHERE topic = p_topics[i] AND key = p_keys[i] AND lease = p_leases[i]
                AND NOT sync_is_overdue(deadline, ttl, renewable, sync_now());
        v_outcomes[i] := CASE WHEN FOUND THEN 'r' ELSE 'g' END;
    END LOOP;
    RETURN array_to_string(v_outcomes, '');
END $$;

-- Returns the state of the store and the heads of the topics, and records that these topics are in use. It waits
-- neither for a lock nor for the disk.
CREATE FUNCTION sync_heartbeat(p_topics text[],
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
            OR (SELECT min(due_at) FROM sync_eviction) <= v_now
        INTO STRICT layout, oldest_layout, needs_sweep FROM sync_store s WHERE singleton;
    SELECT array_agg(topic), array_agg(ARRAY[epoch, revision, link]), array_agg(topic) FILTER (WHERE sync_needs_use(t, v_now))
        INTO topics, heads, v_unused FROM sync_topic t WHERE topic = ANY (p_topics);
    IF v_unused IS NOT NULL THEN
        PERFORM set_config('synchronous_commit', 'off', true);
        UPDATE sync_topic SET used_at = v_now WHERE topic = ANY (ARRAY(
            SELECT topic FROM sync_topic WHERE topic = ANY (v_unused) FOR NO KEY UPDATE SKIP LOCKED));
    END IF;
END $$;

-- Drops a topic that is still idle at a second look, which leaves its subscribers time to report. Returns whether it
-- has dropped the topic. The caller holds the head.
CREATE FUNCTION sync_review(head sync_topic, p_now bigint, p_second_look integer) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_idle_at bigint := head.used_at + head.idle_millis;
BEGIN
    IF v_idle_at > p_now THEN
        UPDATE sync_topic SET review_at = v_idle_at WHERE topic = head.topic;
    ELSIF EXISTS (SELECT FROM sync_fence WHERE topic = head.topic)
            OR head.longest_ttl > 0 AND EXISTS (SELECT FROM sync_entry WHERE topic = head.topic AND lease IS NOT NULL) THEN
        UPDATE sync_topic SET used_at = p_now, review_at = p_now + idle_millis WHERE topic = head.topic;
    ELSIF head.review_at <= greatest(v_idle_at, head.used_at + p_second_look) THEN -- no look since the last use
        UPDATE sync_topic SET review_at = p_now + p_second_look WHERE topic = head.topic;
    ELSE
        UPDATE sync_store SET dropped_epoch = head.next_epoch WHERE singleton AND dropped_epoch < head.next_epoch;
        UPDATE sync_topic SET topic = 'dropped ' || topic WHERE topic = head.topic;
        RETURN true;
    END IF;
    RETURN false;
END $$;

-- Deletes at most p_limit rows of a dropped topic, and its head after the last row. Returns the number of rows. The
-- caller holds that head.
CREATE FUNCTION sync_purge(p_topic text, p_limit integer) RETURNS integer LANGUAGE plpgsql AS $$
DECLARE
    v_entries tid[] := ARRAY(SELECT ctid FROM sync_entry WHERE topic = p_topic LIMIT p_limit);
    v_commits tid[] := ARRAY(SELECT ctid FROM sync_log WHERE topic = p_topic LIMIT p_limit - cardinality(v_entries));
    v_rows    integer := cardinality(v_entries) + cardinality(v_commits);
BEGIN
    DELETE FROM sync_entry WHERE ctid = ANY (v_entries);
    DELETE FROM sync_log WHERE ctid = ANY (v_commits);
    IF v_rows < p_limit THEN
        DELETE FROM sync_topic WHERE topic = 'dropped ' || p_topic;
    ELSE -- other topics have their turn first
        UPDATE sync_topic SET review_at = sync_now() WHERE topic = 'dropped ' || p_topic;
    END IF;
    RETURN v_rows;
END $$;

-- Expires overdue entries and reviews idle topics, at most p_limit of each. Returns a row for each topic that it has
-- visited. busy_keys lists the overdue keys of a topic that another transaction has locked.
CREATE FUNCTION sync_sweep(p_limit integer, p_second_look integer, p_timeout integer)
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
END $$;

-- Inventory and backups ----------------------------------------------------------------------------------------------
--
-- The reads lock no row, so they do not wait for a transaction of the application. A joined transaction can raise a fence
-- in a topic that has no head.

-- Returns the first names from p_low (inclusive) to p_high (exclusive), and whether each has a change or a fence.
CREATE FUNCTION sync_list_topics(p_low text, p_high text, p_limit integer) RETURNS TABLE (visited text, used boolean)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_usable boolean := sync_require_primary() AND sync_require_complete();
BEGIN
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

-- Returns the end of the last commit that the given number of changes follow, or else the start of the log.
CREATE FUNCTION sync_position_before(p_topic text, p_changes integer) RETURNS TABLE (version bigint[])
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_usable boolean := sync_require_primary() AND sync_require_complete();
    head     sync_topic;
BEGIN
    SELECT * INTO head FROM sync_topic WHERE topic = p_topic;
    IF head.revision > 0 THEN
        SELECT ARRAY[l.epoch, l.revision, l.link] INTO version FROM sync_log l
        WHERE l.topic = p_topic AND l.revision <= head.revision - p_changes ORDER BY l.revision DESC LIMIT 1;
        version := coalesce(version, ARRAY[head.base_epoch, head.base_revision, head.base_link]);
        RETURN NEXT;
    END IF;
END $$;

-- Returns no row for a topic without a change or a fence. The size is extrapolated from 32 entries and 32 commits.
CREATE FUNCTION sync_describe(p_topic text)
RETURNS TABLE (
    bounds bigint[], entries bigint, bytes bigint, longest_ttl bigint,
    retained_changes bigint, retained_millis bigint, idle_millis bigint, log_payloads boolean)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_usable boolean := sync_require_primary() AND sync_require_complete();
    v_row    integer := 120 + 2 * length(p_topic); -- the fixed columns of a row, and its index entry
    v_entry  numeric;
    v_change numeric;
    head     sync_topic;
BEGIN
    SELECT * INTO head FROM sync_topic WHERE topic = p_topic;
    IF coalesce(head.revision, 0) = 0 AND head.loaded_parts IS NULL
            AND NOT EXISTS (SELECT FROM sync_fence WHERE topic = p_topic) THEN
        RETURN;
    ELSIF NOT FOUND THEN
        RETURN QUERY VALUES ('{0,0,0,0,0,0}'::bigint[], 0::bigint, 0::bigint, 0::bigint,
            9223372036854775807, 0::bigint, NULL::bigint, true);
        RETURN;
    END IF;
    SELECT avg(size) INTO v_entry FROM (
        SELECT v_row + 2 * length(key) + pg_column_size(payload) FROM sync_entry
        WHERE topic = p_topic ORDER BY key LIMIT 32) sample (size);
    SELECT sum(size) / sum(changes) INTO v_change FROM (
        SELECT v_row + pg_column_size(keys)::numeric + pg_column_size(replaced) + coalesce(pg_column_size(payloads), 0),
            length(kinds)
        FROM sync_log WHERE topic = p_topic ORDER BY revision DESC LIMIT 32) sample (size, changes);
    RETURN QUERY VALUES (
        ARRAY[head.epoch, head.revision, head.link, head.base_epoch, head.base_revision, head.base_link], head.entries,
        (coalesce(v_entry, 0) * head.entries + coalesce(v_change, 0) * (head.revision - head.base_revision))::bigint,
        CASE WHEN head.leases > 0 THEN head.longest_ttl ELSE 0 END,
        head.retained_changes, head.retained_millis, head.idle_millis, head.log_payloads);
END $$;

-- Reads a selection in its order, until the payloads reach p_bytes. It passes over overdue entries instead of expiring them.
CREATE FUNCTION sync_peek(p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer, p_bytes integer)
RETURNS SETOF sync_reply LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_usable   boolean := sync_require_primary() AND sync_require_complete();
    v_now      bigint := sync_now();
    v_high     bytea := coalesce(p_high, decode(repeat('ff', 2049), 'hex')); -- above the longest key
    v_count    integer := 0;
    v_bytes    bigint := 0;
    candidates refcursor; -- unlike sync_select, a cursor does not fetch the payloads behind the end of the page
    entry      sync_entry;
    reply      sync_reply;
BEGIN
    RETURN QUERY SELECT (sync_head_reply('page', 0, epoch, revision, link)).* FROM sync_topic WHERE topic = p_topic;
    IF NOT FOUND THEN
        RETURN;
    ELSIF p_keys IS NOT NULL THEN
        OPEN candidates FOR SELECT e.* FROM unnest(p_keys) AS wanted,
            LATERAL (SELECT * FROM sync_entry WHERE topic = p_topic AND key = wanted OFFSET 0) e;
    ELSIF p_limit > 0 THEN
        OPEN candidates FOR SELECT * FROM sync_entry WHERE topic = p_topic AND key >= p_low AND key < v_high ORDER BY key;
    ELSE
        OPEN candidates FOR SELECT * FROM sync_entry WHERE topic = p_topic AND key >= p_low AND key < v_high ORDER BY key DESC;
    END IF;
    LOOP
        FETCH candidates INTO entry;
        EXIT WHEN NOT FOUND;
        CONTINUE WHEN entry.deadline <= v_now AND sync_is_overdue(entry.deadline, entry.ttl, entry.renewable, v_now);
        v_count := v_count + 1;
        IF v_bytes >= p_bytes OR v_count = abs(p_limit) THEN -- the limit of a range includes one entry behind the page
            RETURN NEXT sync_head_reply('more', NULL, NULL, NULL, NULL);
            EXIT;
        END IF;
        v_bytes := v_bytes + length(entry.payload);
        reply := sync_entry_reply(entry, v_now);
        IF entry.deadline IS NOT NULL THEN -- a lease in its grace period may have its whole time to live
            reply.sums := ARRAY[CASE WHEN entry.deadline > v_now THEN entry.deadline - v_now ELSE entry.ttl END];
        END IF;
        RETURN NEXT reply;
    END LOOP;
    CLOSE candidates;
END $$;

CREATE FUNCTION sync_list_fences(p_topic text, p_low bytea, p_limit integer) RETURNS SETOF sync_fence
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_usable boolean := sync_require_primary() AND sync_require_complete();
BEGIN
    RETURN QUERY SELECT * FROM sync_fence WHERE topic = p_topic AND name >= p_low ORDER BY name LIMIT p_limit;
END $$;

-- Stores one part of a topic from a backup file, with one statement for each table. Returns whether it has applied the
-- part. A version is three numbers.
CREATE FUNCTION sync_load(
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
    head     sync_topic := sync_lock_head(p_topic, 0, 0);
    v_now    bigint := sync_now();
    v_logged boolean := head.revision > head.base_revision;
    v_added  bigint;
    v_key    bytea;
    v_ttl    bigint;
BEGIN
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

-- Each topic adopts the minimum with its next change, so this function writes only the marker.
CREATE FUNCTION sync_raise_epoch(p_minimum bigint, p_timeout integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM sync_begin(false, p_timeout), sync_require_complete();
    UPDATE sync_topic SET next_epoch = greatest(next_epoch, p_minimum) WHERE topic = '';
END $$;

CREATE FUNCTION sync_epoch_floor() RETURNS bigint LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_usable boolean := sync_require_primary() AND sync_require_complete();
BEGIN
    RETURN greatest((SELECT dropped_epoch FROM sync_store WHERE singleton), (SELECT next_epoch FROM sync_topic WHERE topic = ''));
END $$;

-- Evictions ----------------------------------------------------------------------------------------------------------

-- Runs in a transaction of the application, and locks nothing that another transaction needs.
CREATE FUNCTION sync_store_eviction(p_id bigint, p_topic text, p_payloads bytea[], p_delay integer) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
    IF current_setting('transaction_read_only') = 'off' THEN
        INSERT INTO sync_eviction VALUES (p_id, sync_now() + p_delay, p_topic, p_payloads);
    END IF;
END $$;

-- Returns due rows and postpones them, so that the other nodes leave them to the caller.
CREATE FUNCTION sync_claim_evictions(p_limit integer, p_delay integer) RETURNS SETOF sync_eviction
LANGUAGE plpgsql AS $$
DECLARE
    v_now bigint := sync_now();
BEGIN
    RETURN QUERY UPDATE sync_eviction SET due_at = v_now + p_delay WHERE id = ANY (ARRAY(
        SELECT id FROM sync_eviction WHERE due_at <= v_now ORDER BY due_at LIMIT p_limit FOR UPDATE SKIP LOCKED))
        RETURNING *;
END $$;

-- Waits neither for a lock nor for the disk. A row that stays only repeats its invalidations.
CREATE FUNCTION sync_delete_evictions(p_ids bigint[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('synchronous_commit', 'off', true);
    DELETE FROM sync_eviction WHERE id = ANY (ARRAY(
        SELECT id FROM sync_eviction WHERE id = ANY (p_ids) FOR UPDATE SKIP LOCKED));
END $$;

-- A block, because a driver may prepare all statements of the script before it runs the first.
DO $$
BEGIN
    PERFORM sync_initialize();
    INSERT INTO sync_grace VALUES (0);
END $$;

-- The functions that nodes call use this schema and fixed plans. Without these settings, PostgreSQL would keep plans
-- that it made while the tables were almost empty. The settings end when the function returns.
DO $$
DECLARE
    v_name text;
BEGIN
    FOREACH v_name IN ARRAY ARRAY[
        'sync_read', 'sync_expire_and_read', 'sync_history', 'sync_commit', 'sync_lock', 'sync_raise_fence', 'sync_renew',
        'sync_commit_update', 'sync_heartbeat', 'sync_sweep', 'sync_initialize',
        'sync_list_topics', 'sync_describe', 'sync_position_before', 'sync_peek', 'sync_list_fences', 'sync_load', 'sync_raise_epoch',
        'sync_epoch_floor', 'sync_store_eviction', 'sync_claim_evictions', 'sync_delete_evictions']
    LOOP
        EXECUTE format('ALTER FUNCTION %1$I.%2$I SET search_path = %1$I, pg_temp SET plan_cache_mode = force_generic_plan'
            || ' SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off', current_schema(), v_name);
    END LOOP;
    -- A reader that waits for a table gives up before PostgreSQL looks for a deadlock, which could end a restore.
    FOREACH v_name IN ARRAY ARRAY[
        'sync_read', 'sync_history', 'sync_heartbeat', 'sync_list_topics', 'sync_describe', 'sync_position_before', 'sync_peek', 'sync_list_fences',
        'sync_epoch_floor']
    LOOP
        EXECUTE format('ALTER FUNCTION %I.%I SET lock_timeout = 500', current_schema(), v_name);
    END LOOP;
END $$;
