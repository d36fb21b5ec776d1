-- Maintenance --------------------------------------------------------------------------------------------------------

-- Renews leases without locking a head. Returns one letter for each lease: r(enewed), g(one) or b(usy). A lease is busy
-- if a commit has locked its entry. Only a call for a single lease waits for that commit, so renewals cannot deadlock.
CREATE OR REPLACE FUNCTION sync_renew(p_topics text[], p_keys bytea[], p_leases bytea[], p_timeout integer) RETURNS text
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

-- Drops a topic that is still idle at a second look, which leaves its subscribers time to report. Returns whether it
-- has dropped the topic. The caller holds the head.
CREATE OR REPLACE FUNCTION sync_review(head sync_topic, p_now bigint, p_second_look integer) RETURNS boolean LANGUAGE plpgsql AS $$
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
CREATE OR REPLACE FUNCTION sync_purge(p_topic text, p_limit integer) RETURNS integer LANGUAGE plpgsql AS $$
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
