package io.distsync.boot.internal.job;

import static io.distsync.boot.internal.job.JobApplications.history;
import static io.distsync.boot.internal.job.JobApplications.jobs;
import static io.distsync.boot.internal.job.JobApplications.outcomes;
import static io.distsync.boot.internal.job.JobApplications.trigger;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.admin.Resource;
import io.distsync.admin.ResourceQuery;
import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.job.JobTransactions;
import io.distsync.job.JobOptions;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.CustomizableThreadCreator;
import reactor.core.publisher.Mono;

/** Work that continues on other threads, or does not end. */
@SlowTest
class JobWorkTest {

    @AutoClose
    private final JobApplications applications = new JobApplications();

    private final CompletableFuture<Void> work = new CompletableFuture<>();
    private final CountDownLatch entered = new CountDownLatch(1);

    record Job(Callable<?> body) {

        @SyncJob(name = "job", cron = SyncJob.MANUAL, timeLimit = "${limit:}", lease = "${lease:}")
        Object run() throws Exception {
            return body.call();
        }
    }

    @AfterEach
    void endWork() {
        work.complete(null);
    }

    private AnnotationConfigApplicationContext startRun(Class<?> scheduler, Callable<?> body)
            throws InterruptedException {
        var context = applications.start(
                it -> {
                    it.register(scheduler);
                    it.registerBean(
                            Job.class,
                            () -> new Job(() -> {
                                entered.countDown();
                                return body.call();
                            }));
                },
                "sync.jobs.stop-timeout=0s");
        jobs(context).trigger("job");
        entered.await();
        return context;
    }

    private Object result(String type) {
        return switch (type) {
            case "future" -> work;
            case "stage" -> work.minimalCompletionStage();
            case "task" -> {
                FutureTask<?> task = new FutureTask<>(work::join);
                new Thread(task).start();
                yield task;
            }
            case "mono" -> Mono.fromFuture(work);
            default -> org.reactivestreams.FlowAdapters.toFlowPublisher(Mono.fromFuture(work));
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"future", "stage", "mono", "flow"})
    void laterFailureOfTheResultFailsTheAttempt(String type) throws Exception {
        var context = startRun(Object.class, () -> result(type));
        eventually().until(() -> work.getNumberOfDependents() > 0);

        work.completeExceptionally(new IOException("no mail"));

        assertThat(history(context)).extracting(JobRecord::detail).containsExactly("java.io.IOException: no mail");
    }

    @ParameterizedTest
    @ValueSource(classes = {Object.class, ThreadPoolTaskScheduler.class, SimpleAsyncTaskScheduler.class})
    @ExtendWith(OutputCaptureExtension.class)
    void interruptCancelsASubscriptionOnAnyThread(Class<?> scheduler, CapturedOutput output) throws Exception {
        var context = startRun(scheduler, () -> result("mono"));

        jobs(context).stop().join();

        assertThat(outcomes(context)).containsExactly(JobOutcome.INTERRUPTED);
        assertThat(work).isCancelled();
        assertThat(output).doesNotContain("Unexpected error");
    }

    @Test
    void jobNeedsNoThreadOfTheSchedulerAndLeavesNoTask() throws Exception {
        var context = startRun(ThreadPoolTaskScheduler.class, () -> "done");
        assertThat(outcomes(context)).containsExactly(SUCCEEDED);
        var pool = context.getBean(ThreadPoolTaskScheduler.class).getScheduledThreadPoolExecutor();
        pool.execute(work::join);
        eventually().until(() -> pool.getQueue().isEmpty());

        assertThat(trigger(context).outcome()).isEqualTo(SUCCEEDED);
        assertThat(pool.getQueue()).isEmpty();
    }

    @Test
    void taskThatIgnoresItsTimeLimitShowsInHealthInventoryAndMeters() throws Exception {

        var context = applications.start(
                it -> {
                    it.registerBean(
                            Job.class,
                            () -> new Job(() -> {
                                entered.countDown();
                                return work.join();
                            }));
                },
                "limit=500ms",
                "lease=1s");
        SyncJobs jobs = jobs(context);
        jobs.trigger("job");
        entered.await();

        eventually()
                .until(
                        () -> jobs.status().get(0),
                        job -> job.problem() != null && job.running().isEmpty());

        assertThat(requireNonNull(new JobsSection(jobs::status).health()).level())
                .isEqualTo(StatusSection.Level.DEGRADED);
        Resource job =
                jobs.inventory().list(ResourceQuery.defaults()).resources().get(0);
        assertThat(job.details()).containsEntry("state", "RUNNING");
        assertThat(job.problems()).anyMatch(problem -> problem.contains("still runs"));
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        MicrometerJobMetrics metrics = new MicrometerJobMetrics(registry, jobs::status, TimeSource.system(), 1);
        metrics.onApplicationEvent(new ContextRefreshedEvent(context));
        assertThat(registry.get("sync.jobs.blocked").gauge().value()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "future, java.lang.Object",
        "stage, java.lang.Object",
        "task, java.lang.Object",
        "unannotated, java.lang.Object",
        "future, org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler",
        "future, org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler"
    })
    @DisplayName("J26, J9: a future that outlasts the time limit keeps its lease, is reported, and blocks other runs")
    void overdueFutureCountsAsRunning(String type, Class<?> scheduler) {
        AtomicInteger calls = new AtomicInteger();
        Callable<?> body = () -> {
            calls.incrementAndGet();
            return result(type);
        };
        boolean annotated = !type.equals("unannotated");
        var context = applications.start(
                it -> {
                    it.register(scheduler);
                    if (annotated) {
                        it.registerBean(Job.class, () -> new Job(body));
                    }
                },
                "limit=200ms",
                "lease=1h");
        SyncJobs jobs = jobs(context);
        if (!annotated) {
            JobOptions options =
                    JobOptions.defaults().withTimeLimit(Duration.ofMillis(200)).withLease(Duration.ofHours(1));
            jobs.schedule("job", JobSchedule.manual(), options, JobTask.async(run -> {
                calls.incrementAndGet();
                return work;
            }));
        }

        eventually().until(() -> {
            jobs.trigger("job");
            return calls.get() > 1
                    || (calls.get() == 1
                            && String.valueOf(jobs.status().get(0).problem()).contains("still runs"));
        });

        assertThat(calls).hasValue(1);
        assertThat(work).isNotDone();
        assertThat(jobs.fetchStatus().get(0).running()).hasSize(1);
        work.complete(null);
        assertThat(outcomes(context)).contains(JobOutcome.TIMED_OUT);
        eventually().until(() -> {
            jobs.trigger("job");
            return calls.get() > 1;
        });
    }

    @Test
    @DisplayName("J10: a node that stops does not free the lease of a pending future")
    void pendingFutureKeepsItsLeaseAtShutdown() throws Exception {
        var context = applications.start(
                it -> it.registerBean(
                        Job.class,
                        () -> new Job(() -> {
                            entered.countDown();
                            return result("future");
                        })),
                "sync.jobs.stop-timeout=0s",
                "lease=1h");
        jobs(context).trigger("job");
        entered.await();

        context.close();

        assertThat(jobs(applications.start(Object.class)).fetchStatus().get(0).running())
                .hasSize(1);
        assertThat(work).isNotDone();
    }

    static class Asynchronous {

        @SyncJob(name = "job", cron = SyncJob.MANUAL)
        @Transactional
        CompletableFuture<Void> run() {
            return CompletableFuture.failedFuture(new IOException("no mail"));
        }
    }

    @Test
    void transactionDoesNotFinishARunWhoseWorkContinues() {
        JobTransactions transactions = Mockito.mock();
        Mockito.when(transactions.canJoin()).thenReturn(true);
        var context = applications.start(it -> {
            it.register(SyncJobTest.Transactions.class, Asynchronous.class);
            it.registerBean(JobTransactions.class, () -> transactions);
        });

        assertThat(trigger(context).detail()).contains("no mail");
        Mockito.verifyNoMoreInteractions(Mockito.ignoreStubs(transactions));
    }

    @Test
    void asynchronousTaskWithoutTheAnnotationIsAwaited() {
        var context = applications.start(Object.class);
        jobs(context).schedule("job", JobSchedule.manual(), JobTask.async(run -> work));
        jobs(context).trigger("job");
        eventually().until(() -> work.getNumberOfDependents() > 0);

        work.completeExceptionally(new IOException("no mail"));

        assertThat(history(context)).extracting(JobRecord::detail).containsExactly("java.io.IOException: no mail");
    }

    @ParameterizedTest
    @ValueSource(classes = {Object.class, ThreadPoolTaskScheduler.class, SimpleAsyncTaskScheduler.class})
    void jobThatClosesTheApplicationDoesNotWaitForItself(Class<?> scheduler) {
        var context = applications.start(
                it -> {
                    it.register(scheduler);
                    it.registerBean(
                            Job.class,
                            () -> new Job(() -> {
                                entered.await();
                                it.close();
                                return work.complete(null);
                            }));
                },
                "spring.lifecycle.timeout-per-shutdown-phase=3m");

        jobs(context).trigger("job");
        entered.countDown();

        assertThat(work).succeedsWithin(BOUND);
    }

    @ParameterizedTest
    @ValueSource(classes = {Object.class, ThreadPoolTaskScheduler.class, SimpleAsyncTaskScheduler.class})
    @ExtendWith(OutputCaptureExtension.class)
    void stackTraceOfAFailureIsLoggedOnce(Class<?> scheduler, CapturedOutput output) throws Exception {
        var context = startRun(scheduler, () -> {
            throw new IllegalStateException("no mail", new IOException("the cause"));
        });

        assertThat(outcomes(context)).containsExactly(JobOutcome.FAILED);
        eventually()
                .untilAsserted(() -> assertThat(output).containsOnlyOnce("Caused by: java.io.IOException: the cause"));
    }

    @ParameterizedTest
    @ValueSource(classes = {ThreadPoolTaskScheduler.class, SimpleAsyncTaskScheduler.class})
    void runLeavesNoThreadOfTheSchedulerThatOverrulesKeepAlive(Class<?> scheduler) {
        var context = applications.start(
                it -> {
                    it.register(scheduler);
                    it.registerBean(Job.class, () -> new Job(() -> "done"));
                },
                "sync.lifecycle.keep-alive=false");
        CustomizableThreadCreator threads = context.getBean(CustomizableThreadCreator.class);
        threads.setThreadNamePrefix("idle-scheduler-");

        trigger(context);

        eventually()
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .filteredOn(thread -> thread.getName().startsWith("idle-scheduler-"))
                        .isNotEmpty()
                        .allMatch(Thread::isDaemon));
        assertThat(threads.isDaemon()).isFalse();
    }
}
