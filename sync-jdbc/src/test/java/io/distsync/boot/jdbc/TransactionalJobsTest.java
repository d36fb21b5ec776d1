package io.distsync.boot.jdbc;

import static io.distsync.job.JobOutcome.FAILED;
import static io.distsync.job.JobOutcome.SKIPPED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.job.JobOutcome.TIMED_OUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.jdbc.SyncTransactionsTest.Note;
import io.distsync.job.JobRecord;
import io.distsync.job.JobRun;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs {@link SyncJob} methods with {@link Transactional} on PostgreSQL. */
@ServerTest
@ExtendWith(OutputCaptureExtension.class)
class TransactionalJobsTest {

    private static final String NEVER = "0 0 0 29 2 MON";
    private static final Map<String, JobTask> BODIES = new ConcurrentHashMap<>();

    @SuppressWarnings("NullAway.Init") // JUnit starts the context before it creates an instance.
    private static AnnotationConfigApplicationContext context;

    private final String id = UUID.randomUUID().toString();
    private final SyncJobs jobs = context.getBean(SyncJobs.class);
    private final JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));

    @Transactional
    static class Jobs {

        private static void body(JobRun run) throws Exception {
            requireNonNull(BODIES.get(run.job())).run(run);
        }

        @SyncJob(name = "jdbc", cron = NEVER)
        void ofClass(JobRun run) throws Exception {
            body(run);
        }

        @SyncJob(name = "jpa", cron = NEVER)
        @Transactional("jpa")
        void jpa(JobRun run) throws Exception {
            body(run);
        }

        @SyncJob(name = "repeatable", cron = NEVER)
        @Transactional(isolation = Isolation.REPEATABLE_READ)
        void repeatable(JobRun run) throws Exception {
            body(run);
        }

        @SyncJob(name = "serializable", cron = NEVER)
        @Transactional(isolation = Isolation.SERIALIZABLE)
        void serializable(JobRun run) throws Exception {
            body(run);
        }

        @SyncJob(name = "readOnly", cron = NEVER)
        @Transactional(readOnly = true)
        void readOnly(JobRun run) throws Exception {
            body(run);
        }

        @SyncJob(name = "otherDatabase", cron = NEVER)
        @Transactional("otherDatabase")
        void otherDatabase(JobRun run) throws Exception {
            body(run);
        }

        @SyncJob(name = "none", cron = NEVER)
        @Transactional(propagation = Propagation.SUPPORTS)
        void none(JobRun run) throws Exception {
            body(run);
        }

        @SyncJob(name = "limited", cron = NEVER, timeLimit = "500ms")
        void limited(JobRun run) throws Exception {
            body(run);
        }

        @SyncJob(name = "retried", cron = NEVER)
        @Retryable(maxRetries = 2, delay = 0)
        void retried(JobRun run) throws Exception {
            body(run);
        }
    }

    @EnableTransactionManagement
    @EnableResilientMethods
    @ImportAutoConfiguration(SyncJobsAutoConfiguration.class)
    static class Application {

        @Bean
        @Primary
        JdbcTransactionManager primary(DataSource source) {
            return new JdbcTransactionManager(source);
        }
    }

    @BeforeAll
    static void start() {
        PostgresServer server = PostgresServer.shared();
        String database = server.createDatabase();
        server.execute(database, "CREATE TABLE note (id varchar(255) PRIMARY KEY)");
        context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(
                        "sync.mode=jdbc",
                        "sync.timeout=1m",
                        "sync.jobs.zone=UTC",
                        "spring.datasource.url=" + server.url(database))
                .applyTo(context);
        context.register(SyncTransactionsTest.Managers.class, Application.class, Jobs.class);
        context.refresh();
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    private JobRecord run(String job, JobTask body) {
        BODIES.put(job, body);
        jobs.trigger(job);
        jobs.whenIdle().join();
        return jobs.history(job).get(0);
    }

    private void insert() {
        jdbc.update("INSERT INTO note VALUES (?)", id + UUID.randomUUID());
    }

    private int rows() {
        return jdbc.queryForList("SELECT id FROM note WHERE id LIKE ?", id + "%")
                .size();
    }

    private static void beforeCommit(Runnable action) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                action.run();
            }
        });
    }

    /** The method then throws although its rows are stored, so the run succeeds only if the finish is stored too. */
    private static void failAfterCommit() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                throw new IllegalStateException("after the commit");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa", "repeatable", "serializable"})
    @DisplayName("T14: the transaction of a job's method finishes the run while other jobs run")
    void finishCommitsWithTheRows(String job) {
        CountDownLatch other = new CountDownLatch(1);
        BODIES.put("none", run -> other.countDown());

        JobRecord record = run(job, run -> {
            insert();
            CompletableFuture.runAsync(() -> jobs.trigger("none")).join();
            other.await();
            failAfterCommit();
        });

        assertThat(record.outcome()).isEqualTo(SUCCEEDED);
        assertThat(rows()).isOne();
    }

    @Test
    void serializableJobsDoNotConflictOverTheirFinish() {
        CyclicBarrier both = new CyclicBarrier(2);
        JobTask body = run -> {
            insert();
            both.await();
        };
        BODIES.put("repeatable", body);
        jobs.trigger("repeatable");

        assertThat(run("serializable", body).outcome()).isEqualTo(SUCCEEDED);
        assertThat(rows()).isEqualTo(2);
    }

    @Test
    void entityThatFailsAtTheFlushFailsTheRun() {
        var entities =
                SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
        JobTask persist = run -> entities.persist(new Note(id));

        assertThat(run("jpa", persist).outcome()).isEqualTo(SUCCEEDED);
        assertThat(run("jpa", persist).outcome()).isEqualTo(FAILED);
        assertThat(rows()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa"})
    @DisplayName("T14: a checked exception rolls the rows of a job back and fails the run")
    void checkedExceptionRollsBack(String job) {
        JobRecord record = run(job, run -> {
            insert();
            throw new IOException("disk full");
        });

        assertThat(record.detail()).isEqualTo("java.io.IOException: disk full");
        assertThat(rows()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "jpa"})
    void rollbackWithoutAnExceptionFailsTheRun(String job) {
        JobRecord marked = run(job, run -> {
            insert();
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        });
        JobRecord aborted = run(job, run -> {
            insert();
            assertThatThrownBy(() -> jdbc.execute("SELECT 1 / 0"));
        });

        assertThat(List.of(marked.outcome(), aborted.outcome())).containsOnly(FAILED);
        assertThat(aborted.detail())
                .contains("an earlier statement has aborted the transaction")
                .doesNotContain("Unavailable");
        assertThat(rows()).isZero();
    }

    @Test
    void skippedRunStaysSkipped() {
        assertThat(run("jdbc", run -> run.skip("holiday")))
                .extracting(JobRecord::outcome, JobRecord::detail)
                .containsExactly(SKIPPED, "holiday");
    }

    @ParameterizedTest
    @ValueSource(strings = {"readOnly", "otherDatabase"})
    void transactionThatCannotBeJoinedFinishesNothing(String job, CapturedOutput output) {
        assertThat(run(job, run -> {}).outcome()).isEqualTo(SUCCEEDED);
        assertThat(run(job, run -> failAfterCommit()).outcome()).isEqualTo(FAILED);
        assertThat(run(job, run -> {}).outcome()).isEqualTo(SUCCEEDED);
        assertThat(output).containsOnlyOnce("Job '" + job + "' runs at least once");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc", "none"})
    void innerTransactionFinishesNothing(String job) {
        TransactionTemplate inner = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

        JobRecord record = run(job, run -> {
            inner.executeWithoutResult(status -> insert());
            throw new IllegalStateException("after the inner commit");
        });

        assertThat(record.outcome()).isEqualTo(FAILED);
        assertThat(rows()).isOne();
    }

    @Test
    void idleTimeoutAppliesNeitherToTheBodyNorToItsCallbacks() {
        List<String> timeouts = new CopyOnWriteArrayList<>();
        Runnable read =
                () -> timeouts.addAll(jdbc.queryForList("SHOW idle_in_transaction_session_timeout", String.class));

        run("jdbc", run -> {
            read.run();
            beforeCommit(read);
        });

        assertThat(timeouts).containsExactly("0", "0");
    }

    @Test
    @DisplayName("T14: the rows of an attempt that is no longer valid roll back")
    void deposedAttemptRollsBack() {
        JobRecord record = run("limited", run -> {
            insert();
            assertThatThrownBy(new CountDownLatch(1)::await);
        });

        assertThat(record.outcome()).isEqualTo(TIMED_OUT);
        assertThat(rows()).isZero();
    }

    @Test
    void retryAroundTheTransactionCommitsOnce() {
        AtomicInteger calls = new AtomicInteger();

        JobRecord record = run("retried", run -> {
            insert();
            if (calls.incrementAndGet() == 1) {
                throw new ConcurrencyFailureException("before the commit");
            }
            if (calls.get() == 2) {
                failAfterCommit();
            }
        });

        assertThat(record.outcome()).isEqualTo(SUCCEEDED);
        assertThat(calls).hasValue(3);
        assertThat(rows()).isOne();
    }
}
