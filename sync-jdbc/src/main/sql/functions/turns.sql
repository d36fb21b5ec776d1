-- Turns --------------------------------------------------------------------------------------------------------------
--
-- The queues of io.distsync.backend.Turns. Their rows are only advice, so the table needs neither the log of the server
-- nor a marker. Its key contains a time, so that the rows of a dump do not clash with new ones.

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
            PERFORM sync_lock_release(p_topic, p_keys);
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
