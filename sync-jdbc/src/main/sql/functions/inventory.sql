-- Inventory and backups ----------------------------------------------------------------------------------------------
--
-- The reads lock no row, so they do not wait for a transaction of the application. A joined transaction can raise a fence
-- in a topic that has no head.

-- Returns the first names from p_low (inclusive) to p_high (exclusive), and whether each has a change or a fence. It first
-- moves the staged entries, because the backup of a node of layout 1 starts with this call. Later nodes call it read-only.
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

-- Returns the end of the last commit that the given number of changes follow, or else the start of the log.
CREATE OR REPLACE FUNCTION sync_position_before(p_topic text, p_changes integer) RETURNS TABLE (version bigint[])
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
CREATE OR REPLACE FUNCTION sync_describe(p_topic text)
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
CREATE OR REPLACE FUNCTION sync_peek(p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer, p_bytes integer)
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

CREATE OR REPLACE FUNCTION sync_list_fences(p_topic text, p_low bytea, p_limit integer) RETURNS SETOF sync_fence
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_usable boolean := sync_require_primary() AND sync_require_complete();
BEGIN
    RETURN QUERY SELECT * FROM sync_fence WHERE topic = p_topic AND name >= p_low ORDER BY name LIMIT p_limit;
END $$;

-- Stores one part of a topic from a backup file, with one statement for each table. Returns whether it has applied the part.
-- A version is three numbers. Waits for staging transactions and moves first, so it refuses an event store that has only
-- staged events.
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

-- Each topic adopts the minimum with its next change, so this function writes only the marker.
CREATE OR REPLACE FUNCTION sync_raise_epoch(p_minimum bigint, p_timeout integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM sync_begin(false, p_timeout), sync_require_complete();
    UPDATE sync_topic SET next_epoch = greatest(next_epoch, p_minimum) WHERE topic = '';
END $$;

CREATE OR REPLACE FUNCTION sync_epoch_floor() RETURNS bigint LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_usable boolean := sync_require_primary() AND sync_require_complete();
BEGIN
    RETURN greatest((SELECT dropped_epoch FROM sync_store WHERE singleton), (SELECT next_epoch FROM sync_topic WHERE topic = ''));
END $$;
