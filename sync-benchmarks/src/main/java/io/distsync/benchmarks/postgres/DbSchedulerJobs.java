package io.distsync.benchmarks.postgres;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.SchedulerBuilder;
import com.github.kagkarlsson.scheduler.SchedulerName;
import com.github.kagkarlsson.scheduler.task.ExecutionComplete;
import com.github.kagkarlsson.scheduler.task.helper.RecurringTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * The recurring tasks of db-scheduler. Each node polls one table for due rows.
 *
 * @param interval the pause between two polls of a node
 * @param strategy selects the way of polling
 */
record DbSchedulerJobs(Duration interval, UnaryOperator<SchedulerBuilder> strategy) implements JobCluster {

    static final JobCluster DEFAULT =
            new DbSchedulerJobs(SchedulerBuilder.DEFAULT_POLLING_INTERVAL, UnaryOperator.identity());

    /** Polls every 50 ms, and locks the due rows in the statement that finds them. */
    static final JobCluster TUNED =
            new DbSchedulerJobs(Duration.ofMillis(50), builder -> builder.pollUsingLockAndFetch(0.5, 1.0));

    private static final String TABLE = """
            CREATE TABLE scheduled_tasks (
                task_name text NOT NULL, task_instance text NOT NULL, task_data bytea,
                execution_time timestamptz NOT NULL, picked boolean NOT NULL, picked_by text,
                last_success timestamptz, last_failure timestamptz, consecutive_failures int,
                last_heartbeat timestamptz, version bigint NOT NULL, priority smallint,
                PRIMARY KEY (task_name, task_instance));
            CREATE INDEX ON scheduled_tasks (execution_time);
            CREATE INDEX ON scheduled_tasks (last_heartbeat)""";

    @Override
    public LongSupplier start(Database database, Timetable timetable, Consumer<Instant> task) {
        database.execute(TABLE);
        List<RecurringTask<Void>> tasks = IntStream.range(0, timetable.jobs())
                .mapToObj(job -> Tasks.recurring(Timetable.name(job), new JobTimes(timetable, job))
                        .execute((instance, context) -> task.accept(context.getExecution().executionTime)))
                .toList();
        List<Scheduler> nodes = IntStream.range(0, NODES)
                .mapToObj(node -> startNode(database, "node-" + node, tasks))
                .toList();
        stagger(nodes);
        return () -> nodes.get(0).getScheduledExecutions().size();
    }

    private Scheduler startNode(Database database, String name, List<RecurringTask<Void>> tasks) {
        Scheduler scheduler = strategy.apply(Scheduler.create(database.pool().dataSource()))
                .schedulerName(new SchedulerName.Fixed(name))
                .pollingInterval(interval)
                .startTasks(tasks)
                .build();
        database.fixture().onClose(scheduler::stop);
        scheduler.start();
        return scheduler;
    }

    /** Spreads the polls of the nodes evenly over the interval, which is the best case. A poll restarts the pause. */
    private void stagger(List<Scheduler> nodes) {
        for (int node = 0; node < NODES; node++) {
            CompletableFuture.delayedExecutor(interval.toMillis() * node / NODES, TimeUnit.MILLISECONDS)
                    .execute(nodes.get(node)::triggerCheckForDueExecutions);
        }
    }

    private record JobTimes(Timetable timetable, int job) implements Schedule {

        @Override
        public Instant getNextExecutionTime(ExecutionComplete complete) {
            return timetable.next(job, complete.getTimeDone());
        }

        @Override
        public boolean isDeterministic() {
            return true;
        }
    }
}
