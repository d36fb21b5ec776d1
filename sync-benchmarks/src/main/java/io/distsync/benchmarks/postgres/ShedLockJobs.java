package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.runner.Checks;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Spring's scheduler with ShedLock, through the executor that {@code @SchedulerLock} uses. Every node wakes at each due
 * time and tries the lock. The database remembers no due time, so a crashed or missed run is not made up.
 */
final class ShedLockJobs implements JobCluster {

    private static final int THREADS = 8;

    @Override
    public LongSupplier start(Database database, Timetable timetable, Consumer<Instant> task) {
        database.execute(ShedLockRow.TABLE);
        List<ThreadPoolTaskScheduler> nodes = Stream.generate(() -> startNode(database, timetable, task))
                .limit(NODES)
                .toList();
        return () -> nodes.stream()
                .mapToLong(
                        node -> node.getScheduledThreadPoolExecutor().getQueue().size())
                .min()
                .orElseThrow();
    }

    private static ThreadPoolTaskScheduler startNode(Database database, Timetable timetable, Consumer<Instant> task) {
        LockingTaskExecutor locks = new DefaultLockingTaskExecutor(ShedLockRow.provider(database.pool()));
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.setPoolSize(THREADS);
        scheduler.setAwaitTerminationMillis(Checks.TIMEOUT.toMillis());
        scheduler.initialize();
        database.fixture().onClose(scheduler::shutdown);
        for (int index = 0; index < timetable.jobs(); index++) {
            int job = index;
            AtomicReference<Instant> due = new AtomicReference<>(Instant.now());
            Runnable run = () -> task.accept(due.get());
            var unused = scheduler.schedule(
                    () -> locks.executeWithLock(run, lock(timetable, job)),
                    context -> due.updateAndGet(last -> timetable.next(job, last)));
        }
        return scheduler;
    }

    /** The lock outlasts the task, because a slower node would otherwise run the same due time again. */
    private static LockConfiguration lock(Timetable timetable, int job) {
        return new LockConfiguration(
                Instant.now(),
                Timetable.name(job),
                timetable.period(),
                timetable.period().dividedBy(2));
    }
}
