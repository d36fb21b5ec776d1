-- Locks --------------------------------------------------------------------------------------------------------------

-- Prepares the transaction for a write. A joined transaction belongs to the application, and the timeout limits how
-- long it may stay idle or leave a reply unread while it holds a lock. Otherwise, the timeout limits the wait for a lock.
CREATE OR REPLACE FUNCTION sync_begin(p_joined boolean, p_timeout integer) RETURNS boolean LANGUAGE plpgsql AS $$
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
CREATE OR REPLACE FUNCTION sync_lock_head(p_topic text, p_epoch bigint, p_revision bigint) RETURNS sync_topic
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
CREATE OR REPLACE FUNCTION sync_lock_fence(p_topic text, p_name bytea) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(hashtextextended(p_topic || ' ' || encode(p_name, 'hex'), 'sync_fence'::regclass::bigint));
END $$;

CREATE OR REPLACE FUNCTION sync_store_fence(p_topic text, p_name bytea, p_epoch bigint, p_revision bigint, p_link bigint)
RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO sync_fence AS f VALUES (p_topic, p_name, p_epoch, p_revision, p_link)
        ON CONFLICT (topic, name) DO UPDATE SET epoch = p_epoch, revision = p_revision, link = p_link
        WHERE (f.epoch, f.revision) < (p_epoch, p_revision);
END $$;

-- Locks the heads in the given order, for a joined transaction. The lock on an event store includes all its streams.
CREATE OR REPLACE FUNCTION sync_lock(p_topics text[], p_timeout integer) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    v_topic text;
BEGIN
    PERFORM sync_begin(true, p_timeout);
    FOREACH v_topic IN ARRAY p_topics LOOP
        IF sync_has_events(v_topic) THEN
            PERFORM sync_close_gate(v_topic);
        END IF;
        PERFORM sync_lock_head(v_topic, 0, 0);
        IF sync_has_events(v_topic) THEN
            PERFORM sync_move_all(v_topic, true);
        END IF;
    END LOOP;
END $$;

-- Raises a fence for a joined transaction, and returns the recorded token.
CREATE OR REPLACE FUNCTION sync_raise_fence(
    p_topic text, p_name bytea, p_epoch bigint, p_revision bigint, p_link bigint, p_timeout integer)
RETURNS SETOF sync_fence LANGUAGE plpgsql AS $$
BEGIN
    PERFORM sync_begin(true, p_timeout), sync_require_complete();
    PERFORM sync_lock_fence(p_topic, p_name);
    PERFORM sync_store_fence(p_topic, p_name, p_epoch, p_revision, p_link);
    RETURN QUERY SELECT * FROM sync_fence WHERE topic = p_topic AND name = p_name;
END $$;
