-- Waits in the server ------------------------------------------------------------------------------------------------
--
-- A call for a place or a queue entry waits here instead of for a notification (ADR 0064). It ends with an ordinary read, so
-- these advisory locks only decide when that read happens:
--
--   waiter lock     A waiting call holds it, and the call of the next waiter sleeps on it. Only the first waiter polls.
--   exclusive lock  The call of an exclusive waiter also holds this one, whose key is the complement of the waiter lock's key.
--   release lock    A commit that removes a place or a queue entry holds it, so that a poll continues right after the commit.

-- Returns the key of a waiter lock, or that of the release lock for an empty name.
CREATE OR REPLACE FUNCTION sync_wait_key(p_topic text, p_waiter text) RETURNS bigint LANGUAGE sql STABLE AS $$
    SELECT hashtextextended(p_topic || ' ' || p_waiter, 'sync_entry'::regclass::bigint)
$$;

-- Returns what remains of a wait. A large jump of the clock ends the wait, in either direction.
CREATE OR REPLACE FUNCTION sync_millis_left(p_wait integer) RETURNS bigint LANGUAGE sql AS $$
    SELECT p_wait - abs(date_part('epoch', clock_timestamp() - transaction_timestamp()) * 1000)::bigint
$$;

-- Waits until an advisory lock is free or the time is over, and does not keep the lock. Returns whether the lock was held.
CREATE OR REPLACE FUNCTION sync_pass_lock(p_key bigint, p_millis bigint) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    v_held boolean;
BEGIN
    v_held := NOT pg_try_advisory_xact_lock_shared(p_key);
    IF v_held AND p_millis > 0 THEN
        PERFORM set_config('lock_timeout', p_millis::text, true), pg_advisory_xact_lock_shared(p_key);
    END IF;
    RAISE no_data_found;
EXCEPTION WHEN no_data_found OR lock_not_available THEN -- the rollback releases the lock
    RETURN v_held;
END $$;

-- Pauses a waiter until its queue may have changed, and returns the new number of polls since its predecessor stopped waiting.
-- The interval grows from 1 ms to 4 ms for each removal that the waiter needs.
CREATE OR REPLACE FUNCTION sync_pause_waiter(p_topic text, p_predecessor text, p_ahead integer, p_polls integer, p_wait integer)
RETURNS integer LANGUAGE plpgsql AS $$
BEGIN
    IF sync_pass_lock(sync_wait_key(p_topic, p_predecessor), sync_millis_left(p_wait)) THEN
        RETURN 0;
    END IF;
    IF NOT sync_pass_lock(sync_wait_key(p_topic, ''), sync_millis_left(p_wait)) THEN
        PERFORM pg_sleep(least(1 << least(p_polls / 12, 5), 4 * p_ahead, sync_millis_left(p_wait)) / 1000.0);
    END IF;
    RETURN p_polls + 1;
END $$;

-- Waits for the turn of a place, and replies as sync_request_turn does. It needs a transaction of its own, because the other
-- nodes must see the place meanwhile.
CREATE OR REPLACE FUNCTION sync_await_turn(p_topic text, p_sender bigint, p_sequence bigint, p_keys bytea[], p_wait integer)
RETURNS TABLE (tag text, index integer, epoch bigint, revision bigint, link bigint, key bytea, payload bytea, lease bytea)
LANGUAGE plpgsql AS $$
DECLARE
    v_now         bigint := sync_now();
    v_ticket      bigint := (SELECT min(ticket) FROM sync_queue(p_topic, v_now) WHERE sender = p_sender AND sequence = p_sequence);
    v_polls       integer := 0;
    v_predecessor text;
BEGIN
    tag := 'ahead';
    index := 1;
    BEGIN
        PERFORM pg_advisory_xact_lock(sync_wait_key(p_topic, 'place ' || v_ticket));
        WHILE v_ticket IS NOT NULL LOOP
            SELECT count(*), 'place ' || max(ticket) INTO index, v_predecessor FROM sync_queue(p_topic, v_now)
                WHERE ticket < v_ticket AND keys && p_keys;
            EXIT WHEN index = 0 OR sync_millis_left(p_wait) <= 0;
            v_polls := sync_pause_waiter(p_topic, v_predecessor, index, v_polls, p_wait);
            v_now := sync_now();
        END LOOP;
        RAISE no_data_found;
    EXCEPTION WHEN no_data_found THEN -- releases the lock, even if the node never reads the reply
    END;
    RETURN NEXT;
    IF index = 0 THEN
        RETURN QUERY SELECT replace(r.tag, 'overdue', 'entry'), r.index, r.epoch, r.revision, r.link, r.key, r.payload, r.lease
            FROM sync_read(p_topic, p_keys, NULL, NULL, 0) r;
    END IF;
END $$;

-- Implements Turns.awaitRemovals, and replies as sync_read does. The blockers are the keys from p_first to before p_end.
CREATE OR REPLACE FUNCTION sync_await_removals(
    p_topic text, p_key bytea, p_exclusive boolean, p_first bytea, p_end bytea, p_blocking integer, p_revision bigint,
    p_low bytea, p_high bytea, p_limit integer, p_wait integer)
RETURNS TABLE (tag text, index integer, epoch bigint, revision bigint, link bigint, key bytea, payload bytea, lease bytea)
LANGUAGE plpgsql AS $$
#variable_conflict use_column
DECLARE
    v_lock     bigint := sync_wait_key(p_topic, encode(p_key, 'hex'));
    v_polls    integer := 0;
    v_blockers bytea[];
    v_ahead    integer;
BEGIN
    BEGIN
        PERFORM pg_advisory_xact_lock(v_lock), CASE WHEN p_exclusive THEN pg_advisory_xact_lock(~v_lock) END;
        LOOP
            SELECT ARRAY(SELECT key FROM sync_entry WHERE topic = p_topic AND key >= p_first AND key < p_end
                        ORDER BY key DESC LIMIT p_blocking + 7)
                INTO v_blockers FROM sync_entry WHERE topic = p_topic AND key = p_key AND (p_low = p_first OR NOT EXISTS (
                    SELECT FROM sync_entry WHERE topic = p_topic AND key >= p_low AND key < p_first AND revision > p_revision));
            v_ahead := cardinality(v_blockers) - p_blocking + 1;
            EXIT WHEN NOT FOUND OR v_ahead <= 0 OR sync_millis_left(p_wait) <= 0;
            v_polls := sync_pause_waiter(p_topic, encode(v_blockers[1], 'hex'), v_ahead, v_polls, p_wait);
        END LOOP;
        RAISE no_data_found;
    EXCEPTION WHEN no_data_found THEN -- releases the locks
    END;
    IF v_ahead > 0 THEN -- a commit that has seen the exclusive lock sends no notice, so the read must follow that commit
        PERFORM sync_pass_lock(sync_wait_key(p_topic, ''), p_wait);
    END IF;
    RETURN QUERY SELECT r.tag, r.index, r.epoch, r.revision, r.link, r.key, r.payload, r.lease
        FROM sync_read(p_topic, NULL, p_low, p_high, p_limit) r;
END $$;

-- Takes the release lock for a commit that removes these keys, unless it is busy. A node calls this function before the commit, so
-- that the next poll is likely to find the lock.
CREATE OR REPLACE FUNCTION sync_lock_release(p_topic text, p_keys bytea[]) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    RETURN p_keys <> '{}' AND pg_try_advisory_xact_lock(sync_wait_key(p_topic, ''));
END $$;

-- Runs in the transaction of a commit that has removed these entries of a queue, and returns those that need a notice. An entry
-- needs none if it was the last one, or if the next one is exclusive and waits in the server.
CREATE OR REPLACE FUNCTION sync_release_entries(p_topic text, p_keys bytea[], p_committed boolean)
RETURNS SETOF bytea LANGUAGE plpgsql AS $$
DECLARE
    v_locked boolean := p_committed AND sync_lock_release(p_topic, p_keys);
BEGIN
    RETURN QUERY SELECT removed FROM unnest(p_keys) removed,
            LATERAL (SELECT key FROM sync_entry WHERE topic = p_topic AND key > removed ORDER BY key LIMIT 1) successor
        WHERE NOT (v_locked AND sync_pass_lock(~sync_wait_key(p_topic, encode(successor.key, 'hex')), 0));
END $$;
