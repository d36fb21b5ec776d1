package io.distsync.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The value of an entry in the topic of the jobs. The key determines which component is present. All names are part of the stored
 * format, and all times are milliseconds since 1970.
 *
 * @param definition the value of {@code job/JOB}
 * @param state the value of {@code state/JOB/SHARDS/INDEX}. Nothing writes it between the claim and the end of an attempt, so
 *     its version is the token of that attempt
 * @param holder the value of {@code lease/JOB/SHARDS/INDEX}, the only kind of entry that has a lease
 * @param record the value of {@code history/JOB/SHARDS/INDEX/NUMBER}
 */
record StoredJobEntry(
        @Nullable Definition definition,
        @Nullable State state,
        @Nullable String holder,
        @Nullable HistoryItem record) {

    static StoredJobEntry of(Definition definition) {
        return new StoredJobEntry(definition, null, null, null);
    }

    static StoredJobEntry of(State state) {
        return new StoredJobEntry(null, state, null, null);
    }

    static StoredJobEntry of(HistoryItem record) {
        return new StoredJobEntry(null, null, null, record);
    }

    static StoredJobEntry ofHolder(String node) {
        return new StoredJobEntry(null, null, node, null);
    }

    /**
     * The facts that all slots of a job share.
     *
     * @param schedule the description of the schedule that was registered last
     * @param since the time up to which no due time counts
     * @param firstDue the first due time of that schedule
     * @param requested the time of the latest request for a manual run, or 0
     * @param repeatsUpTo the time up to which an operator has accepted that runs repeat with another number of shards, or 0
     */
    record Definition(
            String schedule,
            long since,
            long firstDue,
            boolean paused,
            long requested,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long repeatsUpTo) {

        Definition(String schedule, long since, long firstDue, boolean paused, long requested) {
            this(schedule, since, firstDue, paused, requested, 0);
        }

        Definition withPaused(boolean value) {
            return new Definition(schedule, since, firstDue, value, requested, repeatsUpTo);
        }

        Definition withRequest(long now) {
            return new Definition(schedule, since, firstDue, paused, Math.max(now, requested + 1), repeatsUpTo);
        }

        Definition withRepeatsUpTo(long now) {
            return new Definition(schedule, since, firstDue, paused, requested, Math.max(now, requested));
        }
    }

    /**
     * The work that lies behind a slot. Each time is 0 until its first event.
     *
     * @param due the last due time that is finished or missed
     * @param ended the end of the last finished run
     * @param request the last request for a manual run that an attempt has taken on
     */
    record Progress(long due, long ended, long request) {

        static final Progress NONE = new Progress(0, 0, 0);

        Progress min(Progress other) {
            return new Progress(
                    Math.min(due, other.due), Math.min(ended, other.ended), Math.min(request, other.request));
        }

        Progress max(Progress other) {
            return new Progress(
                    Math.max(due, other.due), Math.max(ended, other.ended), Math.max(request, other.request));
        }
    }

    /**
     * A due time that has started and is not finished.
     *
     * @param failures the number of its attempts that have failed or timed out
     * @param losses the number of its attempts that were lost
     * @param node the node of the running attempt, or {@code null} between two attempts
     * @param time the start of the running attempt, or else the earliest start of the next attempt
     */
    record Run(
            long due,
            boolean manual,
            int attempt,
            int failures,
            int losses,
            @Nullable String node,
            long time) {}

    /**
     * The memory of a slot.
     *
     * @param postponed a scheduled run that waits for its next attempt while a manual run takes its place
     * @param schedule the description of the writer's schedule
     * @param next the next due time by that schedule, for nodes that do not know the job
     * @param failures the number of consecutive attempts that have failed, across due times
     * @param records the number of history items so far
     */
    record State(
            Progress progress,
            @Nullable Run run,
            @Nullable Run postponed,
            String schedule,
            long next,
            int failures,
            long records) {

        static final State NEW = new State(Progress.NONE, null, null, "", 0, 0, 0);

        boolean claimed() {
            return run != null && run.node() != null;
        }
    }

    /** The stored form of a {@link JobRecord}. */
    record HistoryItem(
            long due,
            boolean manual,
            int attempt,
            String node,
            long started,
            long ended,
            JobOutcome outcome,
            boolean finished,
            String detail) {

        /** Returns whether the item counts as a failure. So does an interrupted run that no attempt completes. */
        boolean failed() {
            return outcome.isFailure() || (outcome == JobOutcome.INTERRUPTED && finished);
        }

        JobRecord toRecord(Slot slot) {
            return new JobRecord(
                    slot.job(),
                    slot.shard(),
                    Instant.ofEpochMilli(due),
                    manual,
                    attempt,
                    node,
                    Instant.ofEpochMilli(started),
                    Instant.ofEpochMilli(ended),
                    outcome,
                    finished,
                    detail);
        }
    }
}
