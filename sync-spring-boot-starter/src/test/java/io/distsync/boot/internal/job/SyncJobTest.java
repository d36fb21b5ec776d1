package io.distsync.boot.internal.job;

import static io.distsync.boot.internal.job.JobApplications.START;
import static io.distsync.boot.internal.job.JobApplications.history;
import static io.distsync.boot.internal.job.JobApplications.jobs;
import static io.distsync.boot.internal.job.JobApplications.outcomes;
import static io.distsync.boot.internal.job.JobApplications.trigger;
import static io.distsync.job.JobOutcome.FAILED;
import static io.distsync.job.JobOutcome.MISSED;
import static io.distsync.job.JobOutcome.SKIPPED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.EachShard;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.DeclaringBackend;
import io.distsync.boot.autoconfigure.job.JobTransactions;
import io.distsync.boot.autoconfigure.observation.JobContext;
import io.distsync.job.JobRecord;
import io.distsync.job.JobRun;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobStatus;
import io.distsync.testsupport.tier.SlowTest;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.h2.Driver;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.core.annotation.AliasFor;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@SlowTest
class SyncJobTest {

    @AutoClose
    private final JobApplications applications = new JobApplications();

    static class Nightly {

        final List<Instant> dueTimes = new CopyOnWriteArrayList<>();

        @SyncJob(
                name = "job",
                cron = "${cron:0 30 2 * * *}",
                zone = "Europe/Berlin",
                catchUp = 2,
                maxCatchUpAge = "${age:}")
        void run(JobRun run) {
            dueTimes.add(run.due());
        }

        List<Instant> dueTimes() {
            return dueTimes;
        }
    }

    @Test
    void twoNodesRunEachDueTimeOnceAndCatchUp() {
        var first = applications.start(Nightly.class);
        var second = applications.start(Nightly.class);
        assertThat(history(first)).isEmpty();

        applications.advance(first, Duration.ofDays(3)).join();

        eventually().untilAsserted(() -> assertThat(outcomes(second)).containsExactly(SUCCEEDED, SUCCEEDED, MISSED));
        assertThat(Stream.of(first, second).flatMap(node -> node.getBean(Nightly.class).dueTimes().stream()))
                .containsExactlyInAnyOrder(
                        Instant.parse("2030-01-02T01:30:00Z"), Instant.parse("2030-01-03T01:30:00Z"));
        assertThat(jobs(first).status().get(0).schedule()).isEqualTo("cron 0 30 2 * * * in Europe/Berlin");
    }

    static class WithoutZone {

        @SyncJob(name = "job", cron = "0 30 2 * * *")
        void run() {}
    }

    @ParameterizedTest
    @CsvSource({"other, singleProcess, true", "other, unrelated, false", "local, unrelated, false"})
    void cronNeedsNoZoneInASingleProcess(String name, String detail, boolean starts) {
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
        try {
            new ApplicationContextRunner()
                    .withBean(SyncBackend.class, () -> new DeclaringBackend(name, Map.of(detail, "true")))
                    .withUserConfiguration(WithoutZone.class, JobApplications.Starter.class)
                    .run(context -> {
                        if (starts) {
                            assertThat(jobs(context).status().get(0).schedule()).endsWith("in Europe/Berlin");
                        } else {
                            assertThat(context).getFailure().hasStackTraceContaining("has no zone");
                        }
                    });
        } finally {
            TimeZone.setDefault(before);
        }
    }

    @Test
    void dashDisablesTheJob() {
        assertThat(jobs(applications.start(Nightly.class, "cron=-")).fetchStatus())
                .isEmpty();
    }

    @Test
    void dashDiscardsNoDueTimeOfOtherNodes() {
        var worker = applications.start(Nightly.class);
        assertThat(history(worker)).isEmpty();
        worker.close();

        var disabled = applications.start(Nightly.class, "cron=-");
        applications.advance(disabled, Duration.ofDays(2)).join();

        assertThat(outcomes(applications.start(Nightly.class))).containsExactly(SUCCEEDED, SUCCEEDED);
    }

    @Test
    void jobThatIsEnabledAgainMissesADueTimeBeyondItsMaximumAge() {
        var worker = applications.start(Nightly.class, "cron=@monthly");
        assertThat(history(worker)).isEmpty();
        worker.close();
        applications
                .advance(applications.start(Nightly.class, "cron=-"), Duration.ofDays(31 + 27))
                .join();

        assertThat(outcomes(applications.start(Nightly.class, "cron=@monthly", "age=2d")))
                .containsExactly(MISSED);
    }

    @ParameterizedTest
    @CsvSource({"0 0 0 2 * *, 1", "0 0 0 10 * *, 0"})
    @DisplayName("J4: a job that is enabled live catches up only with its former schedule")
    void jobIsEnabledLive(String cron, int runs) {
        var worker = applications.start(Nightly.class, "cron=0 0 0 2 * *");
        assertThat(history(worker)).isEmpty();
        worker.close();
        var context = applications.start(Nightly.class, "cron=-");
        applications.advance(context, Duration.ofDays(11)).join();

        TestPropertyValues.of("cron=" + cron).applyTo(context);
        context.getBean(JobCheck.class).refresh();

        assertThat(history(context)).hasSize(runs);
    }

    @Test
    void manualJobRunsOnlyOnRequest() {
        var context = applications.start(Nightly.class, "cron=" + SyncJob.MANUAL);
        applications.advance(context, Duration.ofDays(2)).join();

        assertThat(history(context)).isEmpty();
        assertThat(trigger(context).outcome()).isEqualTo(SUCCEEDED);
    }

    @Test
    void disabledNodeOnlyCommands() {
        var worker = applications.start(Nightly.class);
        var console = applications.start(Nightly.class, "sync.jobs.enabled=false");
        assertThat(history(worker)).isEmpty();
        worker.stop();

        jobs(console).trigger("job");
        assertThat(history(console)).isEmpty();
        worker.start();

        eventually().untilAsserted(() -> assertThat(outcomes(console)).containsExactly(SUCCEEDED));
        assertThat(console.getBean(Nightly.class).dueTimes()).isEmpty();
    }

    @Test
    void namespacesSeparateJobsOfTheSameName() {
        var orders = applications.start(Nightly.class, "sync.jobs.namespace=orders");
        var billing = applications.start(Nightly.class, "sync.jobs.namespace=billing");

        assertThat(trigger(orders).outcome()).isEqualTo(SUCCEEDED);
        assertThat(history(billing)).isEmpty();
    }

    @Test
    void renamedApplicationKeepsItsJobs() {
        var before = applications.start(Nightly.class, "spring.application.name=orders");
        trigger(before);
        before.close();

        assertThat(outcomes(applications.start(Nightly.class, "spring.application.name=order")))
                .containsExactly(SUCCEEDED);
    }

    static class Periodic {

        @SyncJob(
                name = "job",
                fixedDelayString = "${delay}",
                initialDelay = 2,
                timeUnit = TimeUnit.MINUTES,
                retries = 1,
                retryDelay = "#{1 + 2}")
        void run(JobRun run) throws IOException {
            if (run.attempt() == 1) {
                throw new IOException("disk full");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"60", "1h", "PT1H"})
    void durationsAndRetriesFollowTheAttributes(String delay) {
        var context = applications.start(Periodic.class, "delay=" + delay);
        assertThat(history(context)).isEmpty();

        applications.advance(context, Duration.ofMinutes(2)).join();
        applications.advance(context, Duration.ofMinutes(2)).join();
        assertThat(history(context)).extracting(JobRecord::detail).containsExactly("java.io.IOException: disk full");
        applications.advance(context, Duration.ofMinutes(1)).join();

        assertThat(outcomes(context)).containsExactly(SUCCEEDED, FAILED);
        assertThat(jobs(context).status().get(0).nextDue()).isEqualTo(START.plus(Duration.ofMinutes(65)));
    }

    @Retention(RetentionPolicy.RUNTIME)
    @SyncJob(name = "", cron = "@daily")
    @interface Daily {

        @AliasFor(annotation = SyncJob.class, attribute = "name")
        String value();
    }

    interface Report {

        @Daily("job")
        void write(JobRun run);
    }

    /** Reports its identity as the reason for skipping the run. */
    static class Plain implements Report {

        private final String id = UUID.randomUUID().toString();

        @Override
        public void write(JobRun run) {
            run.skip(id);
        }
    }

    @Lazy
    static class Deferred extends Plain {}

    @Scope("prototype")
    static class Prototype extends Plain {}

    @RefreshScope
    static class Refreshed extends Plain {}

    @ParameterizedTest
    @CsvSource({"Plain, true, 1", "Plain, false, 1", "Deferred, true, 1", "Prototype, true, 2", "Refreshed, true, 2"})
    void eachAttemptLooksUpTheBean(String type, boolean proxyTargetClass, int instances) throws Exception {
        Class<?> bean = Class.forName(SyncJobTest.class.getName() + "$" + type);
        var scope = new org.springframework.cloud.context.scope.refresh.RefreshScope();
        var context = applications.start(
                it -> {
                    it.registerBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class, () -> scope);
                    it.register(bean);
                },
                "spring.aop.proxy-target-class=" + proxyTargetClass);

        trigger(context);
        scope.refreshAll();
        trigger(context);

        assertThat(AopUtils.isAopProxy(context.getBean(Report.class))).isEqualTo(bean == Refreshed.class);
        assertThat(outcomes(context)).containsExactly(SKIPPED, SKIPPED);
        assertThat(history(context).stream().map(JobRecord::detail).distinct()).hasSize(instances);
    }

    static class Overriding implements Report {

        @Override
        @Daily("job")
        @SyncJob(name = "job", cron = "@weekly", zone = "UTC")
        public void write(JobRun run) {}
    }

    @Test
    void nearestAnnotationReplacesInheritedAndComposedOnes() {
        assertThat(jobs(applications.start(Overriding.class)).status())
                .extracting(JobStatus::schedule)
                .containsExactly("cron @weekly in UTC");
    }

    @Test
    void adviceThatSkipsTheBodyFailsTheRun() {
        var context = applications.start(Nightly.class, call -> null);

        assertThat(trigger(context).detail()).contains("an advice has returned without calling");
    }

    @Test
    void adviceThatSwallowsTheExceptionDoesNotHideIt() {
        MethodInterceptor swallow = call -> {
            try {
                return call.proceed();
            } catch (IOException e) {
                return null;
            }
        };

        assertThat(trigger(applications.start(Periodic.class, swallow, "delay=1"))
                        .detail())
                .contains("disk full");
    }

    @EnableTransactionManagement
    static class Transactions {

        @Bean
        JdbcTransactionManager manager() {
            return new JdbcTransactionManager(new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:"));
        }
    }

    static class RolledBack {

        @SyncJob(name = "job", cron = "@daily")
        @Transactional
        void run() {
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        }
    }

    @Test
    void rollbackFailsTheRunInEveryMode() {
        var context = applications.start(it -> it.register(Transactions.class, RolledBack.class));

        assertThat(trigger(context).detail()).contains("has rolled back");
    }

    static class Declined {

        @SyncJob(name = "job", cron = "@daily")
        @Transactional(noRollbackFor = IllegalStateException.class)
        void run() {
            throw new IllegalStateException("declined");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void overruledRollbackRuleIsReportedAtStartupAndAtTheRollback(CapturedOutput output) {
        JobTransactions joined = mock();
        when(joined.canJoin()).thenReturn(true);
        doAnswer(call -> {
                    TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
                    return null;
                })
                .when(joined)
                .rollBack();
        var context = applications.start(it -> {
            it.register(Transactions.class, Declined.class);
            it.registerBean(JobTransactions.class, () -> joined);
        });
        assertThat(output).contains("Declined.run() ignores noRollbackFor");

        trigger(context);

        assertThat(output).contains("has rolled back, although its rules commit after java.lang.IllegalStateException");
    }

    static class Sharded {

        static final List<Integer> committed = new CopyOnWriteArrayList<>();

        private final SyncShardGroups groups;

        Sharded(SyncShardGroups groups) {
            this.groups = groups;
        }

        @SyncJob(name = "job", cron = "@daily")
        @EachShard("tenants")
        @Transactional
        void run() {
            int shard = groups.current().index();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    committed.add(shard);
                }
            });
            if (shard == 1) {
                throw new IllegalStateException("shard 1");
            }
        }
    }

    @Test
    void eachShardHasItsOwnRunAndTransaction() {
        var context = applications.start(
                it -> it.register(Transactions.class, Sharded.class), "sync.shards.groups.tenants.count=3");
        eventually()
                .until(() -> context.getBean(SyncShardGroups.class)
                                .group("tenants")
                                .owned()
                                .size()
                        == 3);

        trigger(context);

        assertThat(history(context))
                .extracting(JobRecord::shard, JobRecord::outcome)
                .containsExactlyInAnyOrder(tuple(0, SUCCEEDED), tuple(1, FAILED), tuple(2, SUCCEEDED));
        assertThat(Sharded.committed).containsExactlyInAnyOrder(0, 2);
    }

    @Test
    void eachAttemptIsAnObservation() {
        List<String> observed = new CopyOnWriteArrayList<>();
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<JobContext>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof JobContext;
            }

            @Override
            public void onStop(JobContext context) {
                observed.add(context.getName() + context.getAllKeyValues() + context.getError());
            }
        });
        var context = applications.start(
                it -> {
                    it.register(Periodic.class);
                    it.registerBean(ObservationRegistry.class, () -> registry);
                },
                "delay=60",
                "sync.observation.enabled=true");
        assertThat(history(context)).isEmpty();
        applications.advance(context, Duration.ofMinutes(2)).join();
        applications.advance(context, Duration.ofMinutes(3)).join();
        jobs(context).schedule("api", JobSchedule.fixedRate(Duration.ofDays(1)), run -> run.skip("holiday"));
        jobs(context).whenIdle().join();

        assertThat(observed).hasSize(3).allMatch(text -> text.startsWith("sync.job["));
        assertThat(observed.get(0))
                .contains("outcome=failed", "name=job", "due=2030-01-01T00:02:00Z", "attempt=1", "disk full");
        assertThat(observed.get(1)).contains("outcome=succeeded", "due=2030-01-01T00:02:00Z", "attempt=2");
        assertThat(observed.get(2)).contains("outcome=skipped", "name=api");
    }
}
