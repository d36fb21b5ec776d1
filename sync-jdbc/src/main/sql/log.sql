-- Log and expiry. The caller holds the head. -------------------------------------------------------------------------

-- Trims whole commits beyond the retention, at most 2,048 changes at a time. An expiry, and thus each later change, stays
-- for 30 seconds. Nodes read expiries from the log, and a sweep or a read can log more of them at once than the retention
-- holds.
CREATE OR REPLACE FUNCTION sync_trim(head sync_topic, p_now bigint) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_last bigint := least(head.revision - head.retained_changes, head.base_revision + 2048);
    base   record;
BEGIN
    IF v_last <= head.base_revision THEN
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
