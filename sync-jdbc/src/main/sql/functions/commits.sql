-- Commit -------------------------------------------------------------------------------------------------------------

-- Returns the sum of a decimal integer and a delta. The detail of an error is the index of the mutation.
CREATE OR REPLACE FUNCTION sync_sum(p_payload bytea, p_delta bigint, p_index integer) RETURNS bigint LANGUAGE plpgsql AS $$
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

-- Performs the steps that the package documentation of io.distsync.backend lists. In an event store, it shares fences,
-- guards streams and moves first. The check of a busy stream fails, so the node sends the other appends again without it. A
-- commit without a digest is itself a move.
CREATE OR REPLACE FUNCTION sync_commit(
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
    v_guarded  boolean := p_digest IS NOT NULL AND sync_has_events(p_topic);
    v_busy     bytea[] := '{}';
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
        PERFORM CASE WHEN v_guarded AND (SELECT (epoch, revision) >= (p_check_versions[3 * i - 2], p_check_versions[3 * i - 1])
                    FROM sync_fence f WHERE f.topic = p_topic AND f.name = fences.name)
                THEN sync_share_fence(p_topic, name) ELSE sync_lock_fence(p_topic, name) END
            FROM (
                SELECT name, i FROM unnest(p_check_keys, string_to_array(p_checks, NULL)) WITH ORDINALITY AS c (name, kind, i)
                WHERE kind = 'f' ORDER BY name) fences;
    END IF;
    head := sync_lock_head(p_topic, p_known_epoch, p_known_revision);
    IF v_guarded THEN
        v_busy := sync_guard_streams(p_topic, p_checks, p_check_keys, p_check_versions, p_joined);
        IF sync_move_all(p_topic, p_joined) THEN
            head := sync_lock_head(p_topic, 0, 0);
        END IF;
    END IF;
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
        IF NOT p_joined AND p_digest IS NOT NULL AND (p_known_epoch < head.horizon
                OR head.base_revision > 0 AND (p_known_epoch < head.base_epoch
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
                CONTINUE WHEN CASE WHEN v_kind = 'e' THEN FOUND WHEN p_check_keys[i] = ANY (v_busy) THEN false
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
CREATE OR REPLACE FUNCTION sync_commit_update(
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

-- Applies commits to different topics, each of which is one put without a lease. It skips a commit if its head is locked, or
-- if sync_commit or sync_use_turn would do anything else than write the entry, the log and the head. A skipped commit has no
-- effect and no row in the reply. The other rows are as in sync_reply, with the index of the commit (from 0).
CREATE OR REPLACE FUNCTION sync_commit_group(
    p_topics text[], p_keys bytea[], p_payloads bytea[], p_headers bytea[],
    -- For each commit: the sender, the sequence and the digest; the known epoch and revision.
    p_requests bigint[], p_known bigint[],
    -- For each commit: the four options, with -1 for null; the expected version, or three times -1 without a check.
    p_options bigint[], p_versions bigint[],
    p_timeout integer)
RETURNS TABLE (index integer, epoch bigint, revision bigint, link bigint, previous_link bigint, replaced bigint[], sums bigint[])
LANGUAGE plpgsql AS $$
#variable_conflict use_column
DECLARE
    v_begun       boolean := sync_begin(false, p_timeout);
    -- The locks need a statement of their own, so that the next one sees all earlier commits of these topics.
    v_locked      text[] := ARRAY(SELECT topic FROM sync_topic WHERE topic = ANY (p_topics) FOR NO KEY UPDATE SKIP LOCKED);
    v_incarnation bigint := sync_incarnation();
    v_now         bigint := sync_now();
BEGIN
    RETURN QUERY
        WITH accepted AS MATERIALIZED (
            SELECT c.*, head.epoch, head.revision + 1 AS revision, sync_random_link() + 1 AS link, head.link AS previous_link,
                head.log_payloads, head.entries + num_nulls(entry.version) AS entries, coalesce(entry.version, '{0,0,0}') AS replaced
            FROM unnest(p_topics, p_keys, p_payloads, p_headers) WITH ORDINALITY AS c (topic, key, payload, headers, i)
            CROSS JOIN LATERAL (SELECT * FROM sync_topic WHERE topic = c.topic OFFSET 0) head
            LEFT JOIN LATERAL (SELECT ARRAY[epoch, revision, link] AS version, lease FROM sync_entry
                WHERE topic = c.topic AND key = c.key OFFSET 0) entry ON true
            WHERE c.topic = ANY (v_locked) AND NOT sync_has_events(c.topic) AND head.loaded_parts IS NULL
                AND head.incarnation = v_incarnation AND head.next_epoch = head.epoch
                AND head.epoch >= (SELECT next_epoch FROM sync_topic WHERE topic = '')
                AND p_known[2 * i - 1] = head.epoch AND head.epoch >= head.horizon
                AND p_known[2 * i] BETWEEN head.base_revision AND head.revision
                AND head.revision % 128 <> 127 -- sync_commit trims the log
                AND p_options[4 * i - 3 : 4 * i]
                    = ARRAY[head.retained_changes, head.retained_millis, coalesce(head.idle_millis, -1), head.log_payloads::integer]
                AND entry.lease IS NULL -- a renewal may hold the row
                AND p_versions[3 * i - 2 : 3 * i] IN (coalesce(entry.version, '{0,0,0}'), '{-1,-1,-1}')
                AND NOT EXISTS (SELECT FROM sync_log
                    WHERE sender = p_requests[3 * i - 2] AND sequence = p_requests[3 * i - 1] AND digest IS NOT NULL OFFSET 0)
                AND NOT EXISTS (SELECT FROM sync_queue(c.topic, v_now) OFFSET 0)),
        moved AS ( -- the plan of a join could scan all topics
            UPDATE sync_topic t
            SET (revision, link, entries) = (SELECT revision, link, entries FROM accepted WHERE topic = t.topic), used_at = v_now
            WHERE topic = ANY (ARRAY(SELECT topic FROM accepted))),
        stored AS (
            INSERT INTO sync_entry (topic, key, epoch, revision, link, payload)
                SELECT topic, key, epoch, revision, link, payload FROM accepted
            ON CONFLICT (topic, key) DO UPDATE
                SET epoch = excluded.epoch, revision = excluded.revision, link = excluded.link, payload = excluded.payload),
        logged AS (
            INSERT INTO sync_log
                SELECT topic, revision, epoch, link, epoch, previous_link,
                    p_requests[3 * i - 2], p_requests[3 * i - 1], p_requests[3 * i], v_now,
                    CASE WHEN log_payloads THEN length(payload) ELSE 0 END, 'p', ARRAY[key], replaced, '{}', headers,
                    CASE WHEN log_payloads THEN ARRAY[payload] END
                FROM accepted)
        SELECT i::integer - 1, epoch, revision, link, previous_link, replaced, '{}'::bigint[] FROM accepted;
END $$;

-- Returns its argument, and makes the transaction compress with lz4 if the server has it. A commit compresses a large value
-- twice while it holds the head: for the entry and for the log.
CREATE OR REPLACE FUNCTION sync_with_lz4(p_topic text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_catalog.set_config('default_toast_compression', 'lz4', true);
    RETURN p_topic;
EXCEPTION WHEN invalid_parameter_value OR undefined_object OR insufficient_privilege OR feature_not_supported THEN
    RETURN p_topic;
END $$;
