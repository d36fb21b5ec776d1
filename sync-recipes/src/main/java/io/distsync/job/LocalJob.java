package io.distsync.job;

import static io.distsync.job.JobSchedule.NEVER;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.job.JobRule.Facts;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A job that this node has scheduled, with the times at which its slots need a commit. Only the driver's mailbox changes it. */
final class LocalJob {

    private static final Logger log = LoggerFactory.getLogger(LocalJob.class);

    static final String ACCEPT_REPEAT = "accept-repeat";

    private final String name;
    private final JobRule rule;
    private final JobTask task;
    private final JobClock clock;
    private final @Nullable ShardGroup group;
    private final Agenda<Slot> agenda = new Agenda<>();
    private List<Shard> owned = List.of();
    private Map<Slot, Optional<Shard>> slots;
    private @Nullable String problem;
    private @Nullable String hold;

    /** The monotonic time from which the due times of a new job count. */
    private long knownSinceNanos;

    private boolean registered;
    private Admission admission = Admission.NONE;
    private long lateStarts;

    /** The runs that this node may start. */
    enum Admission {
        NONE,
        MANUAL,
        ALL
    }

    LocalJob(String name, JobRule rule, JobTask task, @Nullable ShardGroup group, JobClock clock, long nowNanos) {
        this.clock = clock;
        this.name = name;
        this.rule = rule;
        this.task = task;
        this.group = group;
        this.slots = group == null ? Map.of(new Slot(name, 0, 0), Optional.empty()) : Map.of();
        this.knownSinceNanos = nowNanos;
    }

    String name() {
        return name;
    }

    JobRule rule() {
        return rule;
    }

    @Nullable
    String problem() {
        return problem != null ? problem : hold;
    }

    boolean hasShards() {
        return group != null;
    }

    Optional<Shard> shard(Slot slot) {
        return slots.getOrDefault(slot, Optional.empty());
    }

    JobTask task() {
        return task;
    }

    /** Runs the action, unless the shard of the run has begun to stop. A hand-over waits for the action. */
    void holdShard(JobRun run, Runnable action) {
        if (group == null) {
            action.run();
        } else {
            group.runIfActive(run.shard().orElseThrow(), shard -> action.run());
        }
    }

    long knownSinceNanos() {
        return knownSinceNanos;
    }

    boolean isRegistered() {
        return registered;
    }

    void markRegistered() {
        registered = true;
    }

    /** Makes the job register again, with due times from the given monotonic time. */
    void markUnregistered(long sinceNanos) {
        registered = false;
        knownSinceNanos = sinceNanos;
    }

    /** Adopts the shards that this node owns now. The jobs of a group can share the function's result. */
    void refreshShards(StoredJob stored, Function<ShardGroup, List<Shard>> ownedShards) {
        List<Shard> current = group == null ? owned : ownedShards.apply(group);
        if (current.equals(owned)) {
            return;
        }
        owned = current;
        Map<Slot, Optional<Shard>> before = slots;
        slots = new LinkedHashMap<>();
        owned.forEach(shard -> slots.put(new Slot(name, shard.count(), shard.index()), Optional.of(shard)));
        Stream.concat(before.keySet().stream(), slots.keySet().stream())
                .filter(slot -> before.containsKey(slot) != slots.containsKey(slot))
                .forEach(slot -> plan(slot, stored));
        if (hold != null) {
            planAll(stored);
        }
    }

    /** Takes effect when the slots are planned again. */
    void admit(Admission value) {
        admission = value;
    }

    /** Returns the facts on which this node acts. To a node that starts only manual runs, the job looks paused. */
    Facts facts(Slot slot, StoredJob stored) {
        Facts facts = stored.facts(slot);
        return admission == Admission.ALL
                ? facts
                : new Facts(facts.definition().withPaused(true), facts.state(), facts.progress(), facts.leased());
    }

    /** Logs some of the consecutive attempts that start more than a minute after they could have started. */
    void onStart(Slot slot, Instant due, long lateMillis) {
        lateStarts = lateMillis > JobRule.ON_TIME_MILLIS ? lateStarts + 1 : 0;
        if (LogEvent.shouldLogOccurrence(lateStarts)) {
            LogEvent.JOBS_LATE
                    .on(log)
                    .log(
                            "The run of {} for {} starts {} late",
                            slot,
                            due,
                            Text.of(Duration.ofMinutes(lateMillis / 60_000)));
        }
    }

    void planAll(StoredJob stored) {
        problem = null;
        hold = null;
        slots.keySet().forEach(slot -> plan(slot, stored));
    }

    void plan(Slot slot, StoredJob stored) {
        agenda.put(slot, NEVER);
        if (slots.containsKey(slot) && stored.definition() != null) {
            try {
                long time = actionTime(slot, stored);
                agenda.put(slot, admission == Admission.NONE ? NEVER : time);
            } catch (RuntimeException e) {
                onScheduleFailed(e);
            }
        }
    }

    /**
     * A transactional job does not repeat a run that has started with another number of shards. It looks again at its next due time, when that run
     * may count as missed. The shards of a fixed delay share no due times.
     */
    long actionTime(Slot slot, StoredJob stored) {
        Facts facts = facts(slot, stored);
        long time = rule.actionTime(facts);
        if (!rule.options().isTransactional() || facts.state().claimed() || time > clock.now()) {
            return time;
        }
        long now = clock.now();
        Run next = rule.start(facts, "", now, now).state().run();
        if (next == null || (!next.manual() && rule.schedule().kind() == JobSchedule.Kind.DELAY)) {
            return time;
        }
        Optional<Integer> former = stored.layoutThatStarted(slot, next);
        if (former.isEmpty()) {
            return time;
        }
        hold = "a run has started with " + former.get() + " shards, and would repeat with " + slot.shards()
                + ". Return to " + former.get() + " shards until it has finished, or send " + ACCEPT_REPEAT;
        return next.manual() ? NEVER : rule.schedule().after(now, next.due());
    }

    /** Returns why the job waits for an operator, or {@code null}. */
    @Nullable
    String hold() {
        return hold;
    }

    void onScheduleFailed(RuntimeException failure) {
        if (problem == null) {
            LogEvent.JOBS_SCHEDULE_FAILED
                    .on(log)
                    .setCause(failure)
                    .log("Cannot compute the next due time of job '{}'", Text.printable(name));
        }
        problem = "the schedule has failed: " + failure.getClass().getName();
    }

    long firstTime() {
        return agenda.firstTime();
    }

    Slot firstSlot() {
        return agenda.first();
    }
}
