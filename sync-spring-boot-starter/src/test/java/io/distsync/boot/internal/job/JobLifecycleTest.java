package io.distsync.boot.internal.job;

import static io.distsync.boot.internal.job.JobApplications.history;
import static io.distsync.boot.internal.job.JobApplications.jobs;
import static io.distsync.boot.internal.job.JobApplications.outcomes;
import static io.distsync.job.JobOutcome.INTERRUPTED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.boot.EachShard;
import io.distsync.boot.SyncJob;
import io.distsync.job.JobRecord;
import io.distsync.job.JobRun;
import io.distsync.job.SyncJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

class JobLifecycleTest {

    @AutoClose
    private final JobApplications applications = new JobApplications();

    private final Gate gate = new Gate();

    static class Gate {

        final CountDownLatch entered = new CountDownLatch(1);
        final CountDownLatch open = new CountDownLatch(1);
        final List<String> events = new CopyOnWriteArrayList<>();
    }

    static class Slow {

        private final Gate gate;

        Slow(Gate gate) {
            this.gate = gate;
        }

        @SyncJob(name = "job", cron = "@daily")
        @EachShard("all")
        void run(JobRun run) throws InterruptedException {
            gate.entered.countDown();
            gate.open.await();
            gate.events.add("shard active: " + run.shard().orElseThrow().isActive());
        }
    }

    private AnnotationConfigApplicationContext start(String... properties) {
        return applications.start(
                it -> {
                    TestPropertyValues.of("sync.shards.groups.all.count=1").applyTo(it);
                    it.registerBean(Gate.class, () -> gate);
                    it.register(Slow.class);
                },
                properties);
    }

    @Test
    void shutdownWaitsForTheRunBeforeItStopsTheShards() throws InterruptedException {
        var context = start();
        jobs(context).trigger("job");
        gate.entered.await();
        jobs(context).trigger("job");
        JobLifecycle lifecycle = context.getBean(JobLifecycle.class);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close, task -> new Thread(task).start());
        eventually().until(() -> !lifecycle.isRunning());
        assertThat(closed).isNotDone();
        gate.open.countDown();
        closed.join();

        assertThat(gate.events).containsExactly("shard active: true");
        assertThat(outcomes(start("sync.jobs.enabled=false"))).containsExactly(SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync.jobs.stop-timeout=0s", "spring.lifecycle.timeout-per-shutdown-phase=300ms"})
    void runThatOutlastsTheStopTimeoutIsRepeatedAfterTheRestart(String property) throws InterruptedException {
        var context = start(property);
        jobs(context).trigger("job");
        gate.entered.await();

        context.stop();
        assertThat(outcomes(context)).containsExactly(INTERRUPTED);
        gate.open.countDown();
        context.start();

        eventually().untilAsserted(() -> assertThat(outcomes(context)).containsExactly(SUCCEEDED, INTERRUPTED));
    }

    @Test
    void noRunStartsOnceTheContextCloses() {
        var context = applications.start(SyncJobTest.Nightly.class);
        assertThat(history(context)).isEmpty();
        SyncJobs jobs = jobs(context);
        List<List<JobRecord>> histories = new ArrayList<>();
        context.addApplicationListener(new ApplicationListener<ContextClosedEvent>() {
            @Override
            public void onApplicationEvent(ContextClosedEvent event) {
                jobs.trigger("job");
                histories.add(history(context));
            }
        });

        context.close();

        assertThat(histories).containsExactly(List.of());
    }

    static class Client implements SmartLifecycle {

        private final SyncJobs jobs;
        private volatile boolean running;

        Client(SyncJobs jobs) {
            this.jobs = jobs;
        }

        @SyncJob(name = "job", fixedRate = 1)
        void run() {
            assertThat(running).isTrue();
        }

        @Override
        public void start() {
            jobs.whenIdle().join();
            running = true;
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    @Test
    void firstRunFollowsTheStartOfAllLifecycleBeans() {
        assertThat(outcomes(applications.start(Client.class))).containsExactly(SUCCEEDED);
    }

    @Test
    void applicationWithoutJobsStartsNoThreadForThem() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();

        var context = applications.start(Gate.class);

        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !before.contains(thread))
                .noneMatch(thread -> thread.getName().contains("jobs"));
        assertThat(context.getBean(SyncService.class).status().topics()).isEmpty();
    }

    record Runner(SyncJobs jobs) implements CommandLineRunner {

        @SyncJob(name = "job", fixedRateString = "1d")
        void work() {}

        @Override
        public void run(String... arguments) {
            jobs.trigger("job");
            jobs.whenIdle().join();
            assertThat(jobs.history("job")).extracting(JobRecord::manual).containsExactly(true);
        }
    }

    @Test
    void runnerCanTriggerAndAwaitAJobWhoseScheduledRunFollows() {
        try (var context = new SpringApplicationBuilder(Runner.class, JobApplications.Starter.class)
                .web(WebApplicationType.NONE)
                .run()) {
            assertThat(history(context)).extracting(JobRecord::manual).containsExactly(false, true);
        }
    }
}
