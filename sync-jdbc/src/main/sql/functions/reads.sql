-- Reads --------------------------------------------------------------------------------------------------------------
--
-- A selection is a list of keys, or else the keys from p_low (inclusive) to p_high (exclusive, null for no bound).
-- A negative limit selects in descending order.

CREATE OR REPLACE FUNCTION sync_entry_reply(entry sync_entry, p_now bigint) RETURNS sync_reply LANGUAGE sql STABLE AS $$
    SELECT ROW(
        CASE WHEN entry.deadline <= p_now AND sync_is_overdue(entry.deadline, entry.ttl, entry.renewable, p_now)
            THEN 'overdue' ELSE 'entry' END,
        NULL, entry.epoch, entry.revision, entry.link, entry.key, entry.payload, entry.lease, NULL, NULL, NULL)::sync_reply
$$;

CREATE OR REPLACE FUNCTION sync_head_reply(p_tag text, p_index integer, p_epoch bigint, p_revision bigint, p_link bigint)
RETURNS sync_reply LANGUAGE sql IMMUTABLE AS $$
    SELECT ROW(p_tag, p_index, p_epoch, p_revision, p_link, NULL, NULL, NULL, NULL, NULL, NULL)::sync_reply
$$;

-- The function is stable, so all its queries use one snapshot.
CREATE OR REPLACE FUNCTION sync_select(p_topic text, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer, p_now bigint)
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

-- Reads without a lock. If the reply has an overdue entry, the node calls sync_expire_and_read. Staged entries count as
-- overdue, and their index is 1.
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

-- Expires the overdue entries of a selection, and returns the others. The caller holds the head.
CREATE OR REPLACE FUNCTION sync_select_live(head sync_topic, p_keys bytea[], p_low bytea, p_high bytea, p_limit integer, p_now bigint)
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

-- Moves the staged entries, expires the overdue ones, and reads. A transaction that has staged does not wait for the gate,
-- because two such transactions would deadlock.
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

-- Returns the head and the base of a topic, with each commit after a revision. The page ends before it exceeds a
-- limit, but has at least one commit. The columns of the commit are null if there is none.
CREATE OR REPLACE FUNCTION sync_history(p_topic text, p_after bigint, p_changes integer, p_bytes integer)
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
