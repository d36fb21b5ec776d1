package io.distsync.job;

import io.distsync.SyncService;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.admin.ResourceKind;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.message.Ranges;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeBuilder;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.Timers;
import io.distsync.job.SlotWriter.Context;
import io.distsync.shard.ShardGroup;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs scheduled jobs once in the cluster, and remembers their runs. Every node that can run a job schedules it under the same
 * name. Thread-safe.
 *
 * <pre>{@code
 * jobs.schedule("invoices", JobSchedule.fixedRate(Duration.ofHours(1)), run -> invoices.sendUpTo(run.due()));
 * }</pre>
 *
 * <p><b>Guarantees.</b> A run is identified by its <i>due time</i>. Each due time runs at least once, unless the {@linkplain
 * JobOptions options} skip it, and only the attempt with the current token finishes it. A finished due time never runs again,
 * unless the store loses data. Only an attempt that is no longer {@linkplain JobRun#isValid valid} can overlap with another one.
 *
 * <p>An attempt can be repeated after it has done its work. Only effects that commit together with the {@linkplain
 * io.distsync.transaction.SyncTransaction#finish finish} happen exactly once.
 *
 * <p>The methods that access the store block for at most a few timeouts of the service, and fail as its calls do. The builder
 * accounts for the length of this class, which only delegates.
 */
public final class SyncJobs implements AutoCloseable {

    /* Threads. One mailbox holds all state, and tasks run on callback threads. The monitor orders scheduling with close(). */

    static final TopicOwner OWNER = TopicPriority.COORDINATION.declareOwner("sync.jobs:", Trait.UNTRACED);

    private static final int MAX_NAME_LENGTH = 500;

    private final Context context;
    private final JobDriver driver;
    private final JobCommands commands;
    private final Duration stopTimeout;
    private final UnaryOperator<JobTask> decorator;
    private final Set<String> names = new HashSet<>();
    private CompletableFuture<Void> nextJob = new CompletableFuture<>();
    private volatile boolean closed;

    private SyncJobs(RecipeRuntime runtime, Builder builder) {
        JobTopic topic = new JobTopic(runtime.service(), builder.topic);
        Mailbox mailbox = Mailbox.direct(Callbacks::logFailure);
        JobClock clock = new JobClock(builder.clock, runtime.time(), builder.maxClockSkew);
        Timers timers = new Timers(mailbox, runtime.scheduler());
        context = new Context(builder.node, runtime, topic, mailbox, timers, clock, builder.metrics);
        driver = new JobDriver(context, builder.concurrency);
        commands = new JobCommands(context, driver);
        stopTimeout = builder.stopTimeout;
        decorator = builder.decorator;
    }

    /** Creates started jobs with default settings. The caller closes the jobs first and then the service. */
    public static SyncJobs using(SyncService service) {
        return builder(service).build();
    }

    /** Returns a builder for jobs that use the service. */
    public static Builder builder(SyncService service) {
        return new Builder(service);
    }

    /** Calls {@link #schedule(String, JobSchedule, JobOptions, JobTask)} with the default options. */
    public void schedule(String name, JobSchedule schedule, JobTask task) {
        schedule(name, schedule, JobOptions.defaults(), task);
    }

    /**
     * Lets this node run the job. Returns immediately, and retries in the background while the store is unavailable.
     *
     * @param name any text of 1 to 500 characters. The store keeps the memory of the job under this name
     * @throws IllegalArgumentException if the name is invalid or already scheduled on this node, or if the schedule fails
     * @throws io.distsync.error.ServiceClosedException if the jobs are closed
     */
    public void schedule(String name, JobSchedule schedule, JobOptions options, JobTask task) {
        add(name, schedule, options, null, task);
    }

    /**
     * Schedules a job that has separate due times for each shard of a group. A node runs the shards that it owns in turn. A shard
     * that was between two owners catches up, and a hand-over waits for a running attempt as for {@link ShardGroup#runIfOwned}.
     *
     * @throws IllegalArgumentException if the name is invalid or already scheduled on this node, or if the schedule fails
     * @throws io.distsync.error.ServiceClosedException if the jobs are closed
     */
    public void scheduleForEachShard(
            String name, ShardGroup group, JobSchedule schedule, JobOptions options, JobTask task) {
        add(name, schedule, options, Objects.requireNonNull(group, "group"), task);
    }

    private synchronized void add(
            String name, JobSchedule schedule, JobOptions options, @Nullable ShardGroup group, JobTask task) {
        JobRule rule = new JobRule(schedule, Objects.requireNonNull(options, "options"));
        JobTask decorated = decorator.apply(Objects.requireNonNull(task, "task"));
        var unused = rule.define(null, JobSchedule.NEVER, context.clock().now());
        if (!names.add(check(name))) {
            throw new IllegalArgumentException("job '" + Text.quote(name) + "' is already scheduled on this node");
        }
        LocalJob job = new LocalJob(
                name,
                rule,
                decorated,
                group,
                context.clock(),
                context.runtime().time().nanos());
        context.mailbox().post(() -> driver.add(job));
        nextJob.complete(null);
    }

    /**
     * Returns a future that completes as soon as this node has scheduled a job, which may be now. A container uses it to keep the
     * process alive. Its callbacks must not block.
     */
    public synchronized CompletableFuture<Void> whenScheduled() {
        if (names.isEmpty() && nextJob.isDone()) {
            nextJob = new CompletableFuture<>();
        }
        return nextJob.copy();
    }

    /**
     * Starts no further run of the job on this node. A running attempt continues, and the store keeps the job.
     *
     * @return whether this node had scheduled the job
     */
    public synchronized boolean unschedule(String name) {
        boolean scheduled = names.remove(name);
        context.mailbox().post(() -> driver.remove(name));
        return scheduled;
    }

    /**
     * Requests a run on any node, even if the job is paused, and returns when the request is stored. The run starts after the
     * current one. Requests that no attempt has taken on yet share one run, and a request replaces the waiting retry of an earlier
     * manual run. The run replaces neither a due time nor its retries, but a fixed delay counts from its end.
     *
     * <p>In a read-write transaction, this method only checks the name. The node stores the request when the transaction has ended, and never after a
     * known rollback. It logs {@code sync.jobs.trigger_failed} if that fails.
     *
     * @return the due time of the run, unless it shares that of a later request
     * @throws UnknownJobException if no node has stored the job
     */
    public Instant trigger(String name) {
        return TransactionWatch.get().isInTransaction()
                ? commands.triggerAfterCommit(check(name))
                : commands.trigger(check(name), JobCommands.ANY_VERSION);
    }

    /**
     * Prevents scheduled runs and their retries on all nodes, also across restarts. A running attempt continues. If the store
     * loses the pause, a running node that has seen it stores it again.
     *
     * @throws UnknownJobException if no node has stored the job
     */
    public void pause(String name) {
        commands.update(check(name), stored -> stored.withPaused(true));
    }

    /**
     * Ends a pause. The due times of the pause count as missed, so {@link JobOptions#withCatchUp} applies.
     *
     * @throws UnknownJobException if no node has stored the job
     */
    public void resume(String name) {
        commands.update(check(name), stored -> stored.withPaused(false));
    }

    /**
     * Lets a {@linkplain JobOptions#transactional transactional} job repeat the run that has started with another number of shards. Its keys may
     * then be processed twice.
     *
     * @throws UnknownJobException if no node has stored the job
     */
    public void acceptRepeat(String name) {
        commands.acceptRepeat(check(name), JobCommands.ANY_VERSION);
    }

    /**
     * Deletes the memory and the history of a job. A node that has scheduled the job starts it again as a new one. After an
     * unknown outcome, the job may stay paused until the call is repeated.
     *
     * @throws UnknownJobException if no node has stored the job
     * @throws io.distsync.error.RejectedException if an attempt is running
     */
    public void delete(String name) {
        commands.delete(check(name), JobCommands.ANY_VERSION);
    }

    /**
     * Reads the last 20 items of the job's history, or the last 4 of each shard. The newest item comes first.
     *
     * @throws UnknownJobException if no node has stored the job
     */
    public List<JobRecord> history(String name) {
        return commands.history(check(name));
    }

    /**
     * Returns the last known status of all jobs, sorted by name. Performs no I/O. A node knows the stored jobs only once it has
     * scheduled one or has called a method that changes or fetches them.
     */
    public List<JobStatus> status() {
        return commands.status();
    }

    /** Returns the status of all jobs in the store, including every change that precedes this call. */
    public List<JobStatus> fetchStatus() {
        requireOpen();
        return commands.fetchStatus();
    }

    /** Returns the kind {@code jobs}, which lists and commands the stored jobs of all namespaces. */
    public ResourceKind inventory() {
        return new JobInventory(this, driver, OWNER.prefix());
    }

    Context context() {
        return context;
    }

    JobCommands commands() {
        requireOpen();
        return commands;
    }

    /**
     * Reads the clock again, and returns a future that completes once no job is due or running on this node. A test calls this
     * method after it has triggered a job or moved the {@linkplain Builder#clock clock}.
     */
    public CompletableFuture<Void> whenIdle() {
        requireOpen();
        return commands.whenIdle();
    }

    /** Lets all runs start, after {@link #stop}, {@link #startOnRequest} or {@link Builder#stopped}. */
    public void start() {
        start(driver::start);
    }

    /**
     * Stores the jobs, but until {@link #start} starts only the manual runs of jobs that this instance {@linkplain #trigger
     * triggers}. An application can thus run a job while it prepares what its other jobs need. Other nodes are not affected.
     */
    public void startOnRequest() {
        start(driver::startOnRequest);
    }

    private void start(Runnable action) {
        requireOpen();
        context.mailbox().post(() -> {
            if (!closed) {
                action.run();
            }
        });
    }

    /**
     * Starts no further run on this node. A task that outlasts the {@linkplain Builder#stopTimeout stop timeout} is interrupted,
     * and another node repeats its run.
     *
     * @return a future that completes when the running attempts are recorded, at the latest five seconds after the stop timeout
     */
    public CompletableFuture<Void> stop() {
        return closed
                ? CompletableFuture.completedFuture(null)
                : commands.inMailbox(stopped -> driver.stop(stopTimeout, stopped));
    }

    /**
     * {@linkplain #stop Stops}, waits for the result, and releases all threads. The run of a task that has still not returned is
     * repeated when its lease has expired. Does not wait if a task calls this method.
     */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        CompletableFuture<Void> stopped = commands.inMailbox(done -> driver.stop(stopTimeout, done));
        if (JobAttempt.isInTask(context)) {
            context.runtime().callbacks().execute(() -> release(stopped));
        } else {
            release(stopped);
        }
    }

    private void release(CompletableFuture<Void> stopped) {
        CloseAwaiter.await(stopped, stopTimeout.plus(CloseAwaiter.STORE_TIMEOUT));
        context.mailbox().post(driver::close);
        context.topic().close();
        context.runtime().close();
    }

    private String check(String name) {
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException("the name of a job must have 1 to " + MAX_NAME_LENGTH
                    + " characters, but '" + Text.quote(name) + "' has " + name.length());
        }
        requireOpen();
        return name;
    }

    private void requireOpen() {
        if (closed) {
            throw JobCommands.closed();
        }
    }

    /** A builder for {@link SyncJobs}. */
    public static final class Builder extends RecipeBuilder<Builder> {

        private static final int MAX_CONCURRENCY = 10_000;

        private String topic = OWNER.topicName("default");
        private String node = Randomness.uuid().toString();
        private InstantSource clock = InstantSource.system();
        private Duration maxClockSkew = Duration.ofMinutes(1);
        private int concurrency = 8;
        private Duration stopTimeout = Duration.ofSeconds(20);
        private JobMetrics metrics = JobMetrics.NONE;
        private UnaryOperator<JobTask> decorator = UnaryOperator.identity();
        private boolean started = true;

        private Builder(SyncService service) {
            super(RecipeRuntime.builder(service, "jobs"));
        }

        /** Sets the namespace, which separates the jobs of applications that share a store. The default is {@code default}. */
        public Builder namespace(String value) {
            return topic(OWNER.topicName(value));
        }

        Builder topic(String value) {
            topic = value;
            return this;
        }

        /** Sets the name of this node in the history. The default is random. */
        public Builder node(String value) {
            node = Objects.requireNonNull(value, "node");
            return this;
        }

        /** Sets the wall clock that determines when a due time has come. The default is the system clock. */
        public Builder clock(InstantSource value) {
            clock = Objects.requireNonNull(value, "clock");
            return this;
        }

        /**
         * Sets how far the wall clock may differ from that of the store. The default is one minute. A node that exceeds the limit
         * starts no run. Within the limit, a run starts when both clocks have reached its due time.
         * In Raft mode, the clock of the store is the median of the voters' clocks.
         *
         * @throws IllegalArgumentException if the limit is shorter than a second or longer than 100 years
         */
        public Builder maxClockSkew(Duration value) {
            maxClockSkew = Duration.ofMillis(JobSchedule.millis("maximum clock skew", value, Duration.ofSeconds(1)));
            return this;
        }

        /**
         * Sets how many jobs this node runs at a time. The default is 8. Further due jobs run on other nodes, or wait.
         *
         * @throws IllegalArgumentException if the number is not from 1 to 10,000
         */
        public Builder concurrency(int value) {
            concurrency = Ranges.check("concurrency", value, 1, MAX_CONCURRENCY);
            return this;
        }

        /**
         * Sets how long a stop waits for running tasks before it interrupts them. The default is 20 seconds.
         *
         * @throws IllegalArgumentException if the timeout is negative or longer than 100 years
         */
        public Builder stopTimeout(Duration value) {
            stopTimeout = Duration.ofMillis(JobSchedule.millis("stop timeout", value, Duration.ZERO));
            return this;
        }

        /** Sets the receiver of outcomes. */
        public Builder metrics(JobMetrics value) {
            metrics = Objects.requireNonNull(value, "metrics");
            return this;
        }

        /** Sets a function that wraps the task of each job when it is scheduled, for example in a trace. */
        public Builder decorator(UnaryOperator<JobTask> value) {
            decorator = Objects.requireNonNull(value, "decorator");
            return this;
        }

        /** Makes the jobs wait for {@link SyncJobs#start}. */
        public Builder stopped() {
            started = false;
            return this;
        }

        /** Replaces the threads of the tasks, so that a test decides when they run. */
        Builder callbackPool(ExecutorService value) {
            runtime.callbackPool(() -> value);
            return this;
        }

        /** Creates the jobs, which the caller closes before the service. Does not access the store. */
        public SyncJobs build() {
            SyncJobs jobs = new SyncJobs(runtime.build(), this);
            if (started) {
                jobs.start();
            }
            return jobs;
        }
    }
}
