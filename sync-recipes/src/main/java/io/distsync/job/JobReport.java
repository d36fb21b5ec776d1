package io.distsync.job;

import static io.distsync.job.JobSchedule.NEVER;

import io.distsync.job.JobRule.Facts;
import io.distsync.job.StoredJobEntry.Definition;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.lease.FencingToken;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Derives the status of a job from its stored entries. It performs no I/O. */
final class JobReport {

    static final long ORPHANED_AFTER_MILLIS = Duration.ofMinutes(5).toMillis();

    private final StoredJob stored;
    private final @Nullable LocalJob local;
    private final @Nullable JobAttempt attempt;
    private final JobClock clock;
    private final List<JobStatus.Running> running = new ArrayList<>();
    private long nextDue = NEVER;
    private long lastDue;
    private int failures;
    private int shards;

    private JobReport(StoredJob stored, @Nullable LocalJob local, @Nullable JobAttempt attempt, JobClock clock) {
        this.stored = stored;
        this.local = local;
        this.attempt = attempt;
        this.clock = clock;
    }

    /** Returns the status of every job that is stored or scheduled on this node, sorted by name. */
    static List<JobStatus> of(
            JobView view, Map<String, LocalJob> local, Map<String, JobAttempt> attempts, JobClock clock) {
        Set<String> names = new TreeSet<>(local.keySet());
        view.names().stream()
                .filter(name -> view.job(name).definition() != null)
                .forEach(names::add);
        return names.stream()
                .map(name -> new JobReport(view.job(name), local.get(name), attempts.get(name), clock).status())
                .toList();
    }

    /** Returns the status that the stored entries show to a node without the job. The job must have a definition. */
    static JobStatus of(StoredJob stored, JobClock clock) {
        return new JobReport(stored, null, null, clock).status();
    }

    private JobStatus status() {
        Definition definition = stored.definition();
        if (definition != null) {
            stored.currentSlots().forEach(this::add);
        }
        boolean paused = definition != null && definition.paused();
        long overdue = paused || nextDue == NEVER ? 0 : Math.max(0, clock.stamp() - nextDue);
        return new JobStatus(
                stored.name(),
                local != null
                        ? local.rule().schedule().description()
                        : Objects.requireNonNull(definition).schedule(),
                state(paused, overdue),
                local != null,
                shards,
                running,
                nextDue == NEVER ? null : Instant.ofEpochMilli(nextDue),
                Duration.ofMillis(overdue),
                failures,
                stored.last(),
                problem());
    }

    private void add(Slot slot) {
        Facts facts = stored.facts(slot);
        Run run = facts.state().run();
        shards = slot.shards();
        failures = Math.max(failures, facts.state().failures());
        lastDue = Math.max(
                lastDue, Math.max(facts.progress().due(), facts.progress().ended()));
        nextDue = Math.min(nextDue, nextDue(facts));
        if (run != null && run.node() != null && facts.leased()) {
            running.add(new JobStatus.Running(
                    slot.shard(),
                    Instant.ofEpochMilli(run.due()),
                    run.attempt(),
                    run.node(),
                    Instant.ofEpochMilli(run.time()),
                    Duration.ofMillis(Math.max(0, clock.stamp() - run.time())),
                    FencingToken.of(stored.state(slot).version())));
        }
    }

    private long nextDue(Facts facts) {
        Run run = facts.state().run();
        if (run != null && (run.node() == null || !facts.leased())) {
            return run.node() == null ? run.time() : run.due();
        }
        Run postponed = facts.state().postponed();
        long scheduled = local == null || local.problem() != null
                ? StoredJob.storedNextDue(facts)
                : local.rule()
                        .nextUnstarted(
                                facts.definition().since(), facts.progress(), postponed == null ? run : postponed);
        return facts.isRequested() ? Math.min(scheduled, facts.definition().requested()) : scheduled;
    }

    private JobStatus.State state(boolean paused, long overdue) {
        if (paused) {
            return JobStatus.State.PAUSED;
        }
        if (!running.isEmpty() || (attempt != null && attempt.isWorking())) {
            return JobStatus.State.RUNNING;
        }
        JobRecord last = stored.last();
        boolean active = last != null && clock.stamp() - last.ended().toEpochMilli() < ORPHANED_AFTER_MILLIS;
        return local == null && overdue > ORPHANED_AFTER_MILLIS && !active
                ? JobStatus.State.ORPHANED
                : JobStatus.State.WAITING;
    }

    private @Nullable String problem() {
        String hanging = attempt == null ? null : attempt.problem();
        if (hanging != null || local == null) {
            return hanging;
        }
        if (clock.problem() != null || local.problem() != null) {
            return clock.problem() != null ? clock.problem() : local.problem();
        }
        Definition definition = stored.definition();
        long since = definition == null
                ? 0
                : definition.since() - local.rule().schedule().initialDelayMillis();
        long latest = Math.max(lastDue, since);
        return latest - clock.stamp() > clock.maxSkewMillis()
                ? "the job has already reached " + Instant.ofEpochMilli(latest)
                        + ", so a clock was or is wrong; if the clocks are right now, delete the job to restart it"
                : null;
    }
}
