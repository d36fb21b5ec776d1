package io.distsync.job;

import static io.distsync.job.JobSchedule.NEVER;

import io.distsync.job.StoredJobEntry.Definition;
import io.distsync.job.StoredJobEntry.HistoryItem;
import io.distsync.job.StoredJobEntry.Progress;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.job.StoredJobEntry.State;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides when a slot runs, and what follows from each outcome. It performs no I/O and reads no clock. */
record JobRule(JobSchedule schedule, JobOptions options) {

    /** Without catch-up, a due time still runs if it is at most this late. */
    static final long ON_TIME_MILLIS = 60_000;

    private static final long LONGEST_BACKOFF_MILLIS = 3_600_000;
    private static final long MAX_OVERRUN_MILLIS = 300_000;
    private static final long LONGEST_RUN_MILLIS = 3_600_000;
    static final int MAX_DETAIL_LENGTH = 200;

    /** Precedes the last missed due time in the detail of a history item. It is part of the stored format. */
    static final String MISSED_UP_TO = "up to ";

    /**
     * The stored facts of a slot.
     *
     * @param progress the slot's own progress, or that of all shards before their number changed, whichever is further
     */
    record Facts(Definition definition, State state, Progress progress, boolean leased) {

        boolean isRequested() {
            return definition.requested() > progress.request();
        }

        /** Returns whether a pause keeps the run from starting, or the next due time if there is no run. */
        boolean holdsBack(@Nullable Run run) {
            return definition.paused() && (run == null || !run.manual());
        }

        /** Returns the run of the slot, unless the slots of another number of shards have finished its due time. */
        @Nullable
        Run unfinishedRun() {
            Run run = state.run();
            return run == null || run.manual() || run.due() > progress.due() ? run : null;
        }
    }

    /** The next state of a slot, and the item that the same commit adds to its history. */
    record Transition(State state, @Nullable HistoryItem record) {}

    /**
     * Returns the definition after a node has scheduled the job. Neither a new job nor a new schedule has a past. Only if the
     * former schedule has missed a due time, the new schedule catches up in its place.
     *
     * @param formerNextDue the first unfinished due time by the stored schedule
     */
    Definition define(@Nullable Definition stored, long formerNextDue, long now) {
        if (stored == null) {
            return definition(now + schedule.initialDelayMillis(), false, 0);
        }
        if (stored.schedule().equals(schedule.description())) {
            return stored;
        }
        long restOfInitialDelay = Math.min(Math.max(0, stored.since() - now), schedule.initialDelayMillis());
        long since = formerNextDue > now || !options.catchUpOnChange() ? now + restOfInitialDelay : stored.since();
        return definition(since, stored.paused(), stored.requested());
    }

    private Definition definition(long since, boolean paused, long requested) {
        return new Definition(schedule.description(), since, nextDue(since, Progress.NONE), paused, requested);
    }

    /** Returns the first due time of the schedule that is not finished. */
    long nextDue(long since, Progress progress) {
        long last = Math.max(progress.due(), progress.ended());
        return switch (schedule.kind()) {
            case CALENDAR -> schedule.after(Math.max(since, progress.due()), 0);
            case RATE ->
                progress.due() == 0 ? since : schedule.after(Math.max(since - 1, progress.due()), progress.due());
            case DELAY -> last == 0 ? since : Math.max(since, last + schedule.periodMillis());
        };
    }

    /** Returns the time from which the slot needs a commit, or {@link JobSchedule#NEVER} if only a change can cause one. */
    long actionTime(Facts facts) {
        Run run = facts.unfinishedRun();
        if (facts.state().claimed()) {
            return facts.leased() ? NEVER : 0;
        }
        if (facts.isRequested()) {
            return 0;
        }
        if (facts.holdsBack(run)) {
            return NEVER;
        }
        return run != null ? run.time() : nextDue(facts.definition().since(), facts.progress());
    }

    /**
     * Starts an attempt on an unclaimed slot whose action time has come. The result is unclaimed if it only records a miss. An
     * unfinished run comes first if it may start, and a request comes before the schedule.
     *
     * @param now the time by which due times have come
     * @param stamp the time to record
     */
    Transition start(Facts facts, String node, long now, long stamp) {
        Run run = facts.unfinishedRun();
        long requested = facts.definition().requested();
        Progress progress = facts.progress();
        Run postponed = facts.state().postponed();
        if (run != null && (!facts.isRequested() || (run.time() <= now && !facts.holdsBack(run)))) {
            if (isTooLate(run, now)) {
                HistoryItem missed = missed(run.due(), run.due(), node, stamp);
                return transition(facts, progress.max(new Progress(run.due(), 0, 0)), postponed, null, missed);
            }
            Run next = new Run(run.due(), run.manual(), run.attempt() + 1, run.failures(), run.losses(), node, stamp);
            return transition(facts, progress, next, postponed, null);
        }
        if (facts.isRequested()) {
            Run manual = new Run(requested, true, 1, 0, 0, node, stamp);
            Progress taken = progress.max(new Progress(0, 0, requested));
            return transition(facts, taken, manual, run == null || run.manual() ? postponed : run, null);
        }
        long first = nextDue(facts.definition().since(), progress);
        long lastMissed = lastMissed(first, now);
        if (lastMissed < first) {
            return transition(facts, progress, new Run(first, false, 1, 0, 0, node, stamp), null, null);
        }
        HistoryItem missed = missed(first, lastMissed, node, stamp);
        long due = schedule.after(lastMissed, first);
        Run next = due <= now ? new Run(due, false, 1, 0, 0, node, stamp) : null;
        return transition(facts, progress.max(new Progress(lastMissed, 0, 0)), next, null, missed);
    }

    /** The age of a repeat counts from the due time, and that of a retry from the end of its delay. */
    private boolean isTooLate(Run waiting, long now) {
        return !waiting.manual()
                && schedule.kind() != JobSchedule.Kind.DELAY
                && now - Math.max(waiting.due(), waiting.time()) > options.maxCatchUpAgeMillis();
    }

    private static HistoryItem missed(long first, long last, String node, long stamp) {
        String detail = MISSED_UP_TO + Instant.ofEpochMilli(last);
        return new HistoryItem(first, false, 0, node, stamp, stamp, JobOutcome.MISSED, true, detail);
    }

    /** Returns the last due time that does not run, or a time before the first one. Bisects, because a year can have millions. */
    private long lastMissed(long first, long now) {
        long low = first - 1;
        if (schedule.kind() == JobSchedule.Kind.DELAY || allRun(low, first, now)) {

            return low;
        }
        long high = now;
        while (high - low > 1) {
            long middle = low + (high - low) / 2;
            if (allRun(middle, first, now)) {
                high = middle;
            } else {
                low = middle;
            }
        }
        return high;
    }

    /** Returns whether the options allow all due times between a time and now to run. */
    private boolean allRun(long after, long anchor, long now) {
        long due = schedule.after(after, anchor);
        if (now - due > options.maxCatchUpAgeMillis() || (options.catchUp() == 0 && due < now - ON_TIME_MILLIS)) {
            return false;
        }
        if (options.catchUp() == JobOptions.ALL) {
            return true;
        }
        for (int left = Math.max(1, options.catchUp()); left > 0 && due <= now; left--) {
            due = schedule.after(due, anchor);
        }
        return due > now;
    }

    /**
     * Returns the time after which the attempt of a claimed slot counts as stalled: five minutes more than the interval to the next
     * due time, and at most an hour. A time limit replaces this estimate.
     */
    long stalledAfterMillis(State claimed) {
        if (options.timeLimit().isPresent()) {
            return NEVER;
        }
        long interval = schedule.kind() == JobSchedule.Kind.CALENDAR
                ? Math.max(
                        0,
                        claimed.next() - Objects.requireNonNull(claimed.run()).due())
                : schedule.periodMillis();
        return Math.min(interval, LONGEST_RUN_MILLIS - MAX_OVERRUN_MILLIS) + MAX_OVERRUN_MILLIS;
    }

    /** Ends the attempt of a claimed slot. */
    Transition end(Facts facts, JobOutcome outcome, String detail, long stamp) {
        Run run = Objects.requireNonNull(facts.state().run());
        Run next = nextAttempt(run, outcome, stamp);
        Progress progress = next != null
                ? facts.progress()
                : facts.progress().max(new Progress(run.manual() ? 0 : run.due(), stamp, 0));
        HistoryItem record = new HistoryItem(
                run.due(),
                run.manual(),
                run.attempt(),
                Objects.requireNonNull(run.node()),
                run.time(),
                Math.max(stamp, run.time()),
                outcome,
                next == null,
                cut(detail));
        Run postponed = facts.state().postponed();
        return next == null
                ? transition(facts, progress, postponed, null, record)
                : transition(facts, progress, next, postponed, record);
    }

    private @Nullable Run nextAttempt(Run run, JobOutcome outcome, long stamp) {
        long atOnce = Math.min(run.due(), stamp); // The due time of a manual run comes from the clock of any node.
        return switch (outcome) {
            case FAILED, TIMED_OUT ->
                run.failures() < options.retries() ? waiting(run, 1, 0, stamp + backoff(run.failures())) : null;
            case LOST -> run.losses() < options.repeats() ? waiting(run, 0, 1, atOnce) : null;
            case INTERRUPTED -> options.repeats() > 0 ? waiting(run, 0, 0, atOnce) : null;
            case SUCCEEDED, SKIPPED, MISSED -> null;
        };
    }

    private static Run waiting(Run run, int failures, int losses, long until) {
        return new Run(
                run.due(), run.manual(), run.attempt(), run.failures() + failures, run.losses() + losses, null, until);
    }

    private long backoff(int retry) {
        long first = options.retryDelayMillis();
        return first >= LONGEST_BACKOFF_MILLIS ? first : Math.min(LONGEST_BACKOFF_MILLIS, first << Math.min(retry, 22));
    }

    private Transition transition(
            Facts facts, Progress progress, @Nullable Run run, @Nullable Run postponed, @Nullable HistoryItem record) {
        State before = facts.state();
        int failures = before.failures();
        if (record != null && record.failed()) {
            failures++;
        } else if (record != null && record.outcome() == JobOutcome.SUCCEEDED) {
            failures = 0;
        }
        long next = nextUnstarted(facts.definition().since(), progress, postponed == null ? run : postponed);
        long records = before.records() + (record == null ? 0 : 1);
        return new Transition(
                new State(progress, run, postponed, schedule.description(), next, failures, records), record);
    }

    /** Returns the first due time after the given run. A fixed delay has none until that run has finished. */
    long nextUnstarted(long since, Progress progress, @Nullable Run run) {
        if (run != null && schedule.kind() == JobSchedule.Kind.DELAY) {
            return NEVER;
        }
        return nextDue(since, run == null || run.manual() ? progress : progress.max(new Progress(run.due(), 0, 0)));
    }

    private static String cut(String detail) {
        return detail.codePoints()
                .limit(MAX_DETAIL_LENGTH)
                .map(point -> Character.getType(point) == Character.SURROGATE ? '?' : point)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
