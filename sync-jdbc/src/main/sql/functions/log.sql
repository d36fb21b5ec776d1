-- Log and expiry. The caller holds the head. -------------------------------------------------------------------------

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

-- Expires the overdue entries among the keys, each in a commit of its own, and returns the new head.
CREATE OR REPLACE FUNCTION sync_expire(head sync_topic, p_keys bytea[], p_now bigint) RETURNS sync_topic LANGUAGE plpgsql AS $$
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
