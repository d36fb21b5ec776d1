-- Restores -----------------------------------------------------------------------------------------------------------

-- Fails while a dump is being restored. A node would otherwise find keys absent, and its rows would clash with those of the
-- dump. A head of the current incarnation proves that the tables are complete, so most calls skip this function.
CREATE OR REPLACE FUNCTION sync_require_complete() RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF EXISTS (SELECT FROM sync_store WHERE singleton AND incarnation = sync_incarnation())
            AND EXISTS (SELECT FROM sync_topic WHERE topic = '') THEN
        RETURN true;
    END IF;
    IF (SELECT count(*) FROM pg_catalog.pg_index WHERE indisprimary AND indrelid = ANY (
                ARRAY['sync_store', 'sync_topic', 'sync_entry', 'sync_log', 'sync_fence']::regclass[])) = 5
            AND EXISTS (SELECT FROM sync_store WHERE singleton) AND EXISTS (SELECT FROM sync_topic WHERE topic = '')
            AND EXISTS (SELECT FROM sync_entry WHERE topic = '') AND EXISTS (SELECT FROM sync_log WHERE topic = '')
            AND EXISTS (SELECT FROM sync_fence WHERE topic = '')
            AND ((SELECT layout FROM sync_store WHERE singleton) < 2 OR EXISTS (SELECT FROM sync_staged WHERE topic = '')
                AND (SELECT count(*) FROM pg_catalog.pg_index
                    WHERE indrelid = 'sync_staged'::regclass AND (indisprimary OR indisexclusion)) = 2) THEN
        RETURN true;
    END IF;
    RAISE object_not_in_prerequisite_state USING MESSAGE = 'the distsync tables are incomplete, as they are while a dump'
        || ' is being restored; if they were emptied on purpose, call sync_initialize()';
END $$;

-- Makes empty tables usable. A store can continue without its log, but not without a part of its state. Staged rows cannot
-- outlive their streams.
CREATE OR REPLACE FUNCTION sync_initialize() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF EXISTS (SELECT FROM sync_topic) <> EXISTS (SELECT FROM sync_entry WHERE topic = '')
            OR EXISTS (SELECT FROM sync_topic) <> EXISTS (SELECT FROM sync_fence WHERE topic = '') THEN
        RAISE object_not_in_prerequisite_state
            USING MESSAGE = 'only some distsync tables are empty; restore a backup, or truncate all of them';
    END IF;
    DELETE FROM sync_staged WHERE NOT EXISTS (SELECT FROM sync_topic);
    INSERT INTO sync_staged (topic, key, ticket, part, payload) VALUES ('', '', 0, 0, '{}') ON CONFLICT DO NOTHING;
    INSERT INTO sync_topic (topic, epoch, next_epoch, base_epoch, incarnation, used_at) VALUES ('', 0, 0, 0, 0, 0)
        ON CONFLICT DO NOTHING;
    INSERT INTO sync_entry (topic, key, epoch, revision, link, payload) VALUES ('', '', 0, 0, 0, '') ON CONFLICT DO NOTHING;
    INSERT INTO sync_log VALUES ('', 0, 0, 0, 0, 0, NULL, NULL, NULL, 0, 0, '', '{}', '{}', '{}') ON CONFLICT DO NOTHING;
    INSERT INTO sync_fence VALUES ('', '', 0, 0, 0) ON CONFLICT DO NOTHING;
    INSERT INTO sync_store (layout, oldest_layout, incarnation, dropped_epoch) VALUES (4, 1, sync_incarnation(), 0)
        ON CONFLICT DO NOTHING;
END $$;

-- Lets the first copy of a subscription replace the rows that sync_initialize has inserted. If a node has written here since
-- the server started, the rows still clash, so that two stores are not merged.
CREATE OR REPLACE FUNCTION sync_replace_marker() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM sync_topic WHERE incarnation = sync_incarnation()) THEN
        EXECUTE format('DELETE FROM %s WHERE %s', TG_RELID::regclass, TG_ARGV[0]);
    END IF;
    RETURN NEW;
END $$;
