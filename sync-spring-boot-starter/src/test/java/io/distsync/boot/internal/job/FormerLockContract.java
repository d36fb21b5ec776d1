package io.distsync.boot.internal.job;

import static io.distsync.boot.internal.job.JobApplications.history;
import static io.distsync.boot.internal.job.JobApplications.jobs;
import static io.distsync.boot.internal.job.JobApplications.outcomes;
import static io.distsync.job.JobOutcome.INTERRUPTED;
import static io.distsync.job.JobOutcome.SKIPPED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.job.JobOutcome.TIMED_OUT;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.job.JobOptions;
import io.distsync.job.JobRecord;
import io.distsync.job.JobSchedule;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;

/** The behaviour of a job whose method keeps the lock of old nodes. */
abstract class FormerLockContract {

    @AutoClose
    final JobApplications applications = new JobApplications();

    /** Returns a bean with a job that is due every millisecond, and whose minimum hold is the property {@code hold}. */
    abstract Class<?> bean();

    /** Acquires the lock as an old node does, and returns its release. */
    abstract Runnable lock(ApplicationContext oldNode);

    private Runnable lockOnOldNode() {
        return lock(applications.start(bean(), "sync.jobs.enabled=false", "hold=1ms"));
    }

    private void awaitThreeMoreCalls() {
        int before = applications.calls.get();
        eventually().until(() -> applications.calls.get() >= before + 3);
    }

    @Test
    void scheduledRunIsSkippedWhileAnOldNodeHoldsTheLock() {
        Runnable release = lockOnOldNode();

        var context = applications.start(bean(), "hold=1ms");
        assertThat(history(context)).extracting(JobRecord::detail).containsExactly(FormerLock.BUSY);
        applications.advance(context, Duration.ofMillis(1)).join();
        release.run();
        applications.advance(context, Duration.ofMillis(1)).join();

        assertThat(outcomes(context)).containsExactly(SUCCEEDED, SKIPPED, SKIPPED);
    }

    @Test
    void manualRunWaitsForTheLock() {
        Runnable release = lockOnOldNode();
        var context = applications.startCounting(bean(), "hold=1ms");
        assertThat(outcomes(context)).containsExactly(SKIPPED);

        jobs(context).trigger("job");
        awaitThreeMoreCalls();
        release.run();

        assertThat(outcomes(context)).containsExactly(SUCCEEDED, SKIPPED);
    }

    @Test
    void minimumHoldOfTheOwnEarlierRunLosesNoRun() {
        var context = applications.start(bean(), "hold=400ms");
        assertThat(outcomes(context)).containsExactly(SUCCEEDED);

        applications.advance(context, Duration.ofMillis(1)).join();

        assertThat(outcomes(context)).containsExactly(SUCCEEDED, SUCCEEDED);
    }

    @Test
    void minimumHoldExcludesOldNodes() {
        assertThat(outcomes(applications.start(bean(), "hold=1h"))).containsExactly(SUCCEEDED);
        var old = applications.start(bean(), "sync.jobs.enabled=false", "hold=1h");
        Work work = old.getBean(Work.class);

        work.run();

        assertThat(work.runs()).isZero();
    }

    @Test
    void shutdownHandsAWaitingRunOverAndTheRepeatWaitsToo() {
        Runnable release = lockOnOldNode();
        var first = applications.startCounting(bean(), "hold=1ms");
        assertThat(outcomes(first)).containsExactly(SKIPPED);
        jobs(first).trigger("job");
        awaitThreeMoreCalls();

        first.close();
        var second = applications.startCounting(bean(), "hold=1ms");
        awaitThreeMoreCalls();
        release.run();

        assertThat(outcomes(second)).containsExactly(SUCCEEDED, INTERRUPTED, SKIPPED);
    }

    @Test
    void lockOfAnAbandonedAttemptLosesNoLaterRun() {
        Runnable release = lockOnOldNode();
        var first = applications.start(bean(), "sync.jobs.enabled=false", "hold=1ms");
        JobOptions options = JobOptions.defaults().withTimeLimit(Duration.ofMillis(1));
        jobs(first)
                .schedule(
                        "job",
                        JobSchedule.fixedRate(Duration.ofMillis(1)),
                        options,
                        run -> new CountDownLatch(1).await());
        jobs(first).start();
        eventually().until(() -> outcomes(first).contains(TIMED_OUT));
        first.close();
        var second = applications.startCounting(bean(), "hold=1ms");

        var idle = applications.advance(second, Duration.ofMillis(1));
        awaitThreeMoreCalls();
        release.run();
        idle.join();

        assertThat(outcomes(second)).containsExactly(SUCCEEDED, TIMED_OUT);
    }

    /** The work of the job, which counts its executions. */
    static class Work {

        private final AtomicInteger runs = new AtomicInteger();

        void run() {
            runs.incrementAndGet();
        }

        int runs() {
            return runs.get();
        }
    }
}
