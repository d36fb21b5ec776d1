package io.distsync.job;

import static io.distsync.job.JobSchedule.NEVER;

import io.distsync.CommitOutcome;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.job.JobRule.Facts;
import io.distsync.job.JobRule.Transition;
import io.distsync.job.LocalJob.Admission;
import io.distsync.job.SlotWriter.Context;
import io.distsync.job.StoredJobEntry.Definition;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits with one timer for the next job that needs a commit, and starts one step for it. The class is long because all events of
 * the node, the view and the steps change the same agenda.
 */
final class JobDriver implements JobView.Observer {

    /*
     * Idea. A step registers a job, ends a lost attempt, records missed due times, or is a whole attempt. A job has one step at a
     * time on each node. Every commit checks the versions on which it rests, so a lagging view causes only conflicts. After a
     * step, a job therefore waits for a change of its entries, or else for a back-off.
     *
     * Threads. The mailbox calls all methods.
     */

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(10));

    /** The longest sleep. Timers follow the monotonic clock, so the driver must look whether the wall clock has jumped. */
    private static final long MAX_SLEEP_MILLIS = 10_000;

    /** The interval at which jobs with shards look at their group, which involves no I/O. */
    private static final Duration SHARD_CHECK_INTERVAL = Duration.ofMillis(250);

    /** The limit for steps other than attempts. The commits of a node wait in one queue, where a thousand would time out. */
    private static final int MAX_SHORT_STEPS = 16;

    private static final Logger log = LoggerFactory.getLogger(JobDriver.class);

    private final Context context;
    private final int concurrency;
    private final JobView view;
    private final ClockCheck clockCheck;
    private final Map<String, LocalJob> jobs = new HashMap<>();
    private final Agenda<String> agenda = new Agenda<>();
    private final Set<String> unregistered = new LinkedHashSet<>();
    private final Map<String, Step> steps = new HashMap<>();
    private final Map<String, JobAttempt> attempts = new ConcurrentHashMap<>();
    private final Map<String, Integer> retries = new HashMap<>();
    private final List<Condition> conditions = new ArrayList<>();
    private final LostPauses lostPauses = new LostPauses();
    private final Set<String> triggeredHere = new HashSet<>();
    private Scheduler.Cancellable timer = () -> {};
    private boolean started;
    private boolean ready;
    private boolean checkingShards;
    private long stepCount;
    private int stepsInProgress;

    /** A step in progress, or the back-off after it. */
    private static final class Step {

        boolean sawChange;
        Scheduler.@Nullable Cancellable backoff;
    }

    private record Condition(BooleanSupplier test, CompletableFuture<Void> met) {}

    JobDriver(Context context, int concurrency) {
        this.context = context;
        this.concurrency = concurrency;
        this.view = new JobView(context.topic(), context.mailbox(), this);
        this.clockCheck = new ClockCheck(context, this::advance);
    }

    JobView view() {
        return view;
    }

    List<JobStatus> status() {
        return JobReport.of(view, jobs, attempts, context.clock());
    }

    /** Returns the names of the jobs whose tasks hang. Any thread may call it. */
    List<String> hangingJobs() {
        return attempts.values().stream()
                .filter(attempt -> attempt.problem() != null)
                .map(JobAttempt::job)
                .toList();
    }

    /** Returns a number that grows with each step. */
    long stepCount() {
        return stepCount;
    }

    void add(LocalJob job) {
        jobs.put(job.name(), job);
        if (job.hasShards() && !checkingShards) {
            checkShards();
        }
        plan(job);
        advance();
    }

    void remove(String name) {
        jobs.remove(name);
        reportHold(name, null);
        updateAgenda(name);
        advance();
    }

    /** Lets all runs start. */
    void start() {
        ready = true;
        triggeredHere.clear();
        resume();
    }

    /** Lets only those runs start that this node requests. */
    void startOnRequest() {
        ready = false;
        resume();
    }

    private void resume() {
        started = true;
        jobs.values().forEach(this::plan);
        advance();
    }

    /** Notes that this node requests a run of the job. */
    void onTrigger(String name) {
        if (!ready) {
            triggeredHere.add(name);
        }
    }

    /** Starts no further step, and completes the future when the running attempts are recorded or abandoned. */
    void stop(Duration timeout, CompletableFuture<Void> stopped) {
        started = false;
        List<JobAttempt> running = List.copyOf(attempts.values());
        running.forEach(JobAttempt::drain);
        Scheduler.Cancellable interrupt = context.timers().schedule(timeout, () -> interrupt(running));
        Scheduler.Cancellable abandon =
                context.timers().schedule(timeout.plus(CloseAwaiter.STORE_TIMEOUT), () -> stopped.complete(null));
        when(() -> running.stream().noneMatch(attempt -> attempt.equals(attempts.get(attempt.job()))), stopped);
        var unused = stopped.thenRun(() -> context.mailbox().post(() -> {
            interrupt.cancel();
            abandon.cancel();
        }));
    }

    /** Stops everything at once. The lease of a task that still runs expires. */
    void close() {
        started = false;
        attempts.values()
                .forEach(attempt -> LogEvent.JOBS_ABANDONED
                        .on(log)
                        .log("Stopped without the outcome of {}. It counts as lost when its lease expires", attempt));
        interrupt(attempts.values());
        context.timers().cancelAll();
        conditions.forEach(condition -> condition.met().completeExceptionally(JobCommands.closed()));
        conditions.clear();
    }

    private static void interrupt(Collection<JobAttempt> running) {
        running.forEach(attempt -> attempt.stop(JobOutcome.INTERRUPTED, "the node is shutting down"));
    }

    /** Completes the future once the test passes. */
    void when(BooleanSupplier test, CompletableFuture<Void> met) {
        conditions.add(new Condition(test, met));
        advance();
    }

    /** Returns whether this node has nothing to do until a later time. */
    boolean isIdle() {
        return steps.isEmpty() && (!started || jobs.isEmpty() || (view.isLoaded() && !hasWork()));
    }

    /** Returns whether this node is about to store the definition of the job. */
    boolean willRegister(String name) {
        LocalJob job = jobs.get(name);
        return started
                && job != null
                && needsDefinition(name)
                && context.clock().problem() == null;
    }

    private boolean needsDefinition(String name) {
        LocalJob job = jobs.get(name);
        return lostPauses.contains(name) || (job != null && !job.isRegistered());
    }

    private boolean hasWork() {
        return !unregistered.isEmpty()
                || !context.clock().isSteady()
                || agenda.firstTime() <= context.clock().now();
    }

    @Override
    public void onSnapshot(Map<String, StoredJob> before, boolean continued) {
        if (!continued) {
            lostPauses.suspect(before.values());
        }
        for (String name : lostPauses.names()) {
            lostPauses.compare(view.job(name));
            updateAgenda(name);
        }
        for (LocalJob job : jobs.values()) {
            StoredJob former = before.get(job.name());
            if (former != null
                    && former.definition() != null
                    && view.job(job.name()).definition() == null) {
                // The store has lost the job, so this node supplies the due times that it knows to be unfinished.
                long since =
                        former.firstUnfinishedDue() - 1 - job.rule().schedule().initialDelayMillis();
                long age = Math.max(0, context.clock().now() - since);
                job.markUnregistered(nanos() - TimeUnit.MILLISECONDS.toNanos(age));
            }
            noteChange(job.name());
            plan(job);
        }
    }

    @Override
    public void onChange(String name, @Nullable Slot slot) {
        LocalJob job = jobs.get(name);
        StoredJob stored = view.job(name);
        noteChange(name);
        if (slot == null && stored.definition() == null) {
            lostPauses.forget(name);
        }
        lostPauses.compare(stored);
        if (job == null) {
            updateAgenda(name);
            return;
        }
        if (slot != null) {
            stored.repeatedLayout(slot).ifPresent(shards -> reportRepeat(stored, slot, shards));
            if (job.hold() == null) {
                job.plan(slot, stored);
            } else {
                job.planAll(stored);
            }
            updateAgenda(name);
            return;
        }
        if (stored.definition() == null) {
            job.markUnregistered(nanos());
        }
        plan(job);
    }

    @Override
    public void onApplied() {
        advance();
    }

    private void reportRepeat(StoredJob stored, Slot slot, int otherShards) {
        Instant due = Instant.ofEpochMilli(
                Objects.requireNonNull(stored.state(slot).value().run()).due());
        Disagreements.of(context.runtime().service().backend())
                .report(
                        Disagreements.Kind.JOB,
                        context.topic().name() + "/" + slot.job(),
                        "Job '" + Text.quote(slot.job()) + "' runs its due time " + due + " with " + slot.shards()
                                + " shards, but has also started it with " + otherShards
                                + ", so keys may be processed twice. Check the effects of that run. Pause the"
                                + " job between two due times until all nodes use the same shards");
    }

    private void noteChange(String name) {
        retries.remove(name);
        Step step = steps.get(name);
        if (step != null && step.backoff != null) {
            step.backoff.cancel();
            steps.remove(name);
        } else if (step != null) {
            step.sawChange = true;
        }
    }

    private void plan(LocalJob job) {
        StoredJob stored = view.job(job.name());
        Definition definition = stored.definition();
        if (definition != null
                && definition.schedule().equals(job.rule().schedule().description())) {
            job.markRegistered();
        }
        job.admit(ready ? Admission.ALL : triggeredHere.contains(job.name()) ? Admission.MANUAL : Admission.NONE);
        job.planAll(stored);
        updateAgenda(job.name());
    }

    private void updateAgenda(String name) {
        LocalJob job = steps.containsKey(name) ? null : jobs.get(name);
        agenda.put(name, job != null && !needsDefinition(name) ? job.firstTime() : NEVER);
        if (!steps.containsKey(name) && needsDefinition(name)) {
            unregistered.add(name);
        } else {
            unregistered.remove(name);
        }
        if (job != null && job.rule().options().isTransactional()) {
            reportHold(name, job.hold());
        }
    }

    private void reportHold(String name, @Nullable String hold) {
        Disagreements disagreements =
                Disagreements.of(context.runtime().service().backend());
        String id = context.topic().name() + "/" + name + " waits";
        if (hold == null) {
            disagreements.resolve(Disagreements.Kind.JOB, id);
        } else {
            disagreements.report(Disagreements.Kind.JOB, id, "Job '" + Text.quote(name) + "' waits, because " + hold);
        }
    }

    private void checkShards() {
        refreshShards();
        checkingShards = jobs.values().stream().anyMatch(LocalJob::hasShards);
        if (checkingShards) {
            context.timers().schedule(SHARD_CHECK_INTERVAL, this::checkShards);
        }
        advance();
    }

    void refreshShards() {
        attempts.values().forEach(JobAttempt::stopIfInvalid);
        IdentityHashMap<ShardGroup, List<Shard>> owned = new IdentityHashMap<>();
        for (LocalJob job : jobs.values()) {
            if (job.hasShards()) {
                job.refreshShards(view.job(job.name()), group -> owned.computeIfAbsent(group, ShardGroup::owned));
                updateAgenda(job.name());
            }
        }
    }

    /** Starts all steps that are due, and sets the timer for the next one. */
    private void advance() {
        timer.cancel();
        if (started && !jobs.isEmpty()) {
            view.follow();
            if (view.isLoaded() && !clockCheck.isBusy()) {
                startSteps();
            }
        }
        conditions.removeIf(condition -> condition.met().isDone()
                || (condition.test().getAsBoolean() && condition.met().complete(null)));
    }

    private void startSteps() {
        long now = context.clock().now();
        if (hasWork() && !context.clock().isConfirmed()) {
            clockCheck.start();
            return;
        }
        while (!unregistered.isEmpty() && hasRoom()) {
            String name = unregistered.iterator().next();
            step(name, () -> lostPauses.contains(name) ? restorePause(name) : register(name, now));
        }
        while (agenda.firstTime() <= now && attempts.size() < concurrency && hasRoom()) {
            LocalJob job = Objects.requireNonNull(jobs.get(agenda.first()));
            step(job.name(), () -> act(job, now));
        }
        long sleep =
                agenda.firstTime() <= now ? MAX_SLEEP_MILLIS : Math.min(MAX_SLEEP_MILLIS, agenda.firstTime() - now);
        timer = context.timers().schedule(Duration.ofMillis(sleep), this::advance);
    }

    private boolean hasRoom() {
        return stepsInProgress - attempts.size() < MAX_SHORT_STEPS;
    }

    private CompletableFuture<?> register(String name, long now) {
        LocalJob job = Objects.requireNonNull(jobs.get(name));
        StoredJob stored = view.job(name);
        long since = context.clock().before(now, nanos() - job.knownSinceNanos());
        return define(stored, stored.redefine(job.rule(), since));
    }

    private CompletableFuture<?> restorePause(String name) {
        StoredJob stored = view.job(name);
        return define(stored, lostPauses.restored(stored)).thenAccept(outcome -> {
            if (outcome.isCommitted()) {
                LogEvent.JOBS_PAUSE_RESTORED
                        .on(log)
                        .log("Paused job '{}' again, because the store has lost its pause", Text.printable(name));
            }
        });
    }

    private CompletableFuture<CommitOutcome<StoredJobEntry>> define(StoredJob stored, Definition definition) {
        String key = Slot.DEFINITION + stored.name();
        return context.map()
                .commitAsync(commit ->
                        commit.expect(key, stored.definitionVersion()).put(key, StoredJobEntry.of(definition)));
    }

    private CompletableFuture<?> act(LocalJob job, long now) {
        StoredJob stored = view.job(job.name());
        Slot slot = job.firstSlot();
        Facts facts = job.facts(slot, stored);
        if (job.actionTime(slot, stored) > now) { // Slots of another number of shards have started the work meanwhile.
            job.planAll(stored);
            return CompletableFuture.completedFuture(null);
        }
        if (facts.state().claimed()) {
            return new SlotWriter(context, job.rule(), slot).recover(stored);
        }
        if (job.shard(slot).filter(shard -> !shard.isActive()).isPresent()) {
            job.refreshShards(stored, ShardGroup::owned);
            return CompletableFuture.completedFuture(null);
        }
        Transition transition =
                job.rule().start(facts, context.node(), now, context.clock().stamp());
        if (!transition.state().claimed()) {
            return new SlotWriter(context, job.rule(), slot).start(stored, transition, List.of());
        }
        JobAttempt attempt = new JobAttempt(context, job, slot, facts, transition);
        attempts.put(job.name(), attempt);
        return attempt.start(stored);
    }

    private void step(String name, Supplier<CompletableFuture<?>> action) {
        Step step = new Step();
        stepCount++;
        stepsInProgress++;
        steps.put(name, step);
        updateAgenda(name);
        var unused = CompletableFuture.completedFuture(action)
                .thenCompose(Supplier::get)
                .whenComplete((result, failure) -> context.mailbox().post(() -> endStep(name, step, failure)));
    }

    private void endStep(String name, Step step, @Nullable Throwable failure) {
        stepsInProgress--;
        attempts.remove(name);
        if (step.sawChange && failure == null) {
            release(name);
            return;
        }
        int count = retries.merge(name, 1, Integer::sum);
        if (failure != null && started) {
            SlotWriter.logFailure(name, count, failure);
        }
        step.backoff = context.timers().schedule(BACKOFF.delay(count - 1), () -> release(name));
        advance();
    }

    private void release(String name) {
        steps.remove(name);
        updateAgenda(name);
        advance();
    }

    private long nanos() {
        return context.runtime().time().nanos();
    }
}
