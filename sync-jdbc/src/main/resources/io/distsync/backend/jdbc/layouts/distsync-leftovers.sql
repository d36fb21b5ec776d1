-- Drops the functions and the type of distsync from the current schema if a tool has dropped only its tables, as Liquibase's
-- drop-first does. Otherwise, it does nothing. Run it before V1__distsync.sql. With Liquibase, set splitStatements to false.
--
-- It names each function with its arguments and never cascades, so it drops nothing of the application.

DO $$
BEGIN
    -- While a dump is being restored, sync_sweep exists only together with sync_entry.
    IF EXISTS (SELECT FROM pg_catalog.pg_tables WHERE schemaname = current_schema()
                AND tablename IN ('sync_store', 'sync_topic', 'sync_entry', 'sync_log', 'sync_fence'))
            OR to_regtype(quote_ident(current_schema()) || '.sync_reply') IS NULL
            OR to_regprocedure(quote_ident(current_schema()) || '.sync_sweep(integer, integer, integer)') IS NULL THEN
        RETURN;
    END IF;
    EXECUTE replace('DROP FUNCTION IF EXISTS
        @.sync_announce_turns(text, text),
        @.sync_await_places(text[], bytea[]),
        @.sync_begin(boolean, integer),
        @.sync_claim_area(text),
        @.sync_close_gate(text),
        @.sync_commit(text, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, boolean, text, bytea[],
            bigint[], text, bytea[], bytea[], bigint[], bytea, integer, text, bytea[], bigint[], bytea[], bytea, bytea,
            integer, boolean, integer),
        @.sync_commit_group(text[], bytea[], bytea[], bytea[], bigint[], bigint[], bigint[], bigint[], integer),
        @.sync_commit_update(text, bigint, bigint, bigint, bigint, bigint, bigint, bigint, bigint, boolean, bigint, bytea,
            bigint[], bytea, bytea, text, integer),
        @.sync_delete_evictions(bigint[]),
        @.sync_describe(text),
        @.sync_end_staging(),
        @.sync_epoch_floor(),
        @.sync_expire_and_read(text, bytea[], bytea, bytea, integer, boolean, integer),
        @.sync_gate(text),
        @.sync_guard_streams(text, text, bytea[], bigint[], boolean),
        @.sync_has_events(text),
        @.sync_head_reply(text, integer, bigint, bigint, bigint),
        @.sync_heartbeat(text[]),
        @.sync_history(text, bigint, integer, integer),
        @.sync_incarnation(),
        @.sync_initialize(),
        @.sync_is_frozen(),
        @.sync_is_overdue(bigint, bigint, boolean, bigint),
        @.sync_is_staged(text, text, bigint),
        @.sync_leave_queue(text, bigint, bigint, text),
        @.sync_list_topics(text, text, integer),
        @.sync_load(text, bigint, boolean, bigint, bigint, bigint, boolean, bigint[], bigint[], text, bytea[], bytea[],
            bigint[], bigint[], bigint[], bigint[], bigint[], bigint[], bigint[], bigint[], bytea[], bytea[], bytea[],
            bigint[], text, bytea[], bigint[], bytea[], bytea[], bigint[], integer),
        @.sync_lock(text[], integer),
        @.sync_lock_fence(text, bytea),
        @.sync_lock_queue(text),
        @.sync_lock_stream(text, bytea),
        @.sync_move(text, bigint),
        @.sync_move_all(text, boolean),
        @.sync_move_rows(text, tid[]),
        @.sync_move_some(text, integer),
        @.sync_needs_grace(),
        @.sync_now(),
        @.sync_open_stream(text, bytea[], bytea, boolean, bytea, integer),
        @.sync_peek(text, bytea[], bytea, bytea, integer, integer),
        @.sync_position_before(text, integer),
        @.sync_prepare_snapshot(),
        @.sync_purge(text, integer),
        @.sync_queue(text, bigint),
        @.sync_raise_epoch(bigint, integer),
        @.sync_random_link(),
        @.sync_read(text, bytea[], bytea, bytea, integer),
        @.sync_read_staged(text, bytea[], bytea[], bytea, bytea, integer),
        @.sync_renew(text[], bytea[], bytea[], integer),
        @.sync_replace_marker(),
        @.sync_request_turn(text, bigint, bigint, bytea[], integer),
        @.sync_require_complete(),
        @.sync_require_primary(),
        @.sync_select(text, bytea[], bytea, bytea, integer, bigint),
        @.sync_share_fence(text, bytea),
        @.sync_stage(text, bigint, bytea[], bytea[], text, bytea[], bigint[], bytea, bigint),
        @.sync_staged_keys(text, bytea[], bytea, bytea, integer),
        @.sync_staged_topics(),
        @.sync_start_staging(),
        @.sync_store_eviction(bigint, text, bytea[], integer),
        @.sync_store_fence(text, bytea, bigint, bigint, bigint),
        @.sync_sum(bytea, bigint, integer),
        @.sync_sweep(integer, integer, integer),
        @.sync_sweep_places(),
        @.sync_try_streams(text, bytea[]),
        @.sync_use_turn(text, bigint, bytea[], boolean);
        DROP TYPE @.sync_reply', '@', quote_ident(current_schema()));
END $$;
