-- Evictions ----------------------------------------------------------------------------------------------------------

-- Runs in a transaction of the application, and locks nothing that another transaction needs.
CREATE OR REPLACE FUNCTION sync_store_eviction(p_id bigint, p_topic text, p_payloads bytea[], p_delay integer) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
    IF current_setting('transaction_read_only') = 'off' THEN
        INSERT INTO sync_eviction VALUES (p_id, sync_now() + p_delay, p_topic, p_payloads);
    END IF;
END $$;

-- Returns due rows and postpones them, so that the other nodes leave them to the caller.
CREATE OR REPLACE FUNCTION sync_claim_evictions(p_limit integer, p_delay integer) RETURNS SETOF sync_eviction
LANGUAGE plpgsql AS $$
DECLARE
    v_now bigint := sync_now();
BEGIN
    RETURN QUERY UPDATE sync_eviction SET due_at = v_now + p_delay WHERE id = ANY (ARRAY(
        SELECT id FROM sync_eviction WHERE due_at <= v_now ORDER BY due_at LIMIT p_limit FOR UPDATE SKIP LOCKED))
        RETURNING *;
END $$;

-- Waits neither for a lock nor for the disk. A row that stays only repeats its invalidations.
CREATE OR REPLACE FUNCTION sync_delete_evictions(p_ids bigint[]) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('synchronous_commit', 'off', true);
    DELETE FROM sync_eviction WHERE id = ANY (ARRAY(
        SELECT id FROM sync_eviction WHERE id = ANY (p_ids) FOR UPDATE SKIP LOCKED));
END $$;
