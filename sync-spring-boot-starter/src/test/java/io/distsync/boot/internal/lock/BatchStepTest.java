package io.distsync.boot.internal.lock;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.cache.SyncCacheAutoConfiguration;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.ResourcelessJobRepository;
import org.springframework.batch.core.step.Step;
import org.springframework.batch.core.step.StepExecution;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.ExecutionContext;
import org.springframework.batch.infrastructure.item.support.ListItemReader;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.batch.infrastructure.support.transaction.ResourcelessTransactionManager;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests when a lock ends that a step of Spring Batch releases. */
@SlowTest
class BatchStepTest {

    private final SyncService service = SyncService.local();
    private final SyncLocks locks = SyncLocks.using(service);
    private final JobRepository repository = new ResourcelessJobRepository();
    private final DriverManagerDataSource database = new DriverManagerDataSource("jdbc:h2:mem:");
    private final List<Boolean> freeAfterRelease = new ArrayList<>();

    /** Binds no resource, as a manager for JTA does. */
    private static final class Unbound extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1L;

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @AfterEach
    void close() {
        locks.close();
        service.close();
    }

    @Test
    @DisplayName(
            "L25: a step without resources keeps no lock, also if it uses a connection that commits each statement")
    void resourcelessStepKeepsNoLock() throws Exception {
        runTasklet(new ResourcelessTransactionManager(), this::useLock);
        runTasklet(new ResourcelessTransactionManager(), () -> {
            new JdbcTemplate(database).execute("select 1");
            useLock();
        });
        run(new StepBuilder("chunks", repository)
                .<Integer, Integer>chunk(2)
                .transactionManager(new ResourcelessTransactionManager())
                .reader(new ListItemReader<>(List.of(1)))
                .writer(chunk -> useLock())
                .build());

        assertThat(freeAfterRelease).containsExactly(true, true, true);
    }

    @Test
    @DisplayName("L25: any other manager keeps the lock, also inside a step without resources")
    void otherManagersKeepTheLock() throws Exception {
        PlatformTransactionManager jdbc = new DataSourceTransactionManager(database);
        for (PlatformTransactionManager manager : List.of(jdbc, new Unbound())) {
            runTasklet(manager, this::useLock);
            runTasklet(
                    new ResourcelessTransactionManager(),
                    () -> new TransactionTemplate(manager).executeWithoutResult(status -> useLock()));
        }
        runTasklet(new ResourcelessTransactionManager(), () -> {
            TransactionStatus byHand = jdbc.getTransaction(null);
            useLock();
            jdbc.commit(byHand);
        });

        assertThat(freeAfterRelease).hasSize(5).containsOnly(false);
    }

    @Test
    void stepKeepsNoLockAfterAnInnerTransactionHasReleasedItsConnection() throws Exception {
        runTasklet(new ResourcelessTransactionManager(), () -> {
            new JdbcTemplate(database).execute("select 1");
            new TransactionTemplate(new Unbound()).executeWithoutResult(status -> {});
            useLock();
        });

        assertThat(freeAfterRelease).containsExactly(true);
    }

    @EnableCaching
    static class Caching {}

    @Test
    void nextHolderSeesTheEvictionOfAStepWithoutResources() {
        new ApplicationContextRunner()
                .withPropertyValues("sync.mode=local", "sync.cache.enabled=true")
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncCacheAutoConfiguration.class))
                .withUserConfiguration(Caching.class)
                .run(context -> {
                    Cache stock =
                            requireNonNull(context.getBean(CacheManager.class).getCache("stock"));
                    stock.put("item", 1);

                    runTasklet(new ResourcelessTransactionManager(), () -> {
                        stock.evict("item");
                        assertThat(CompletableFuture.supplyAsync(
                                                () -> stock.get("item"), task -> new Thread(task).start())
                                        .join())
                                .isNull();
                    });
                });
    }

    private void useLock() {
        locks.tryLock("item", Duration.ofSeconds(10)).orElseThrow().release();
        Optional<LockGrant> other = CompletableFuture.supplyAsync(
                        () -> locks.tryLock("item", Duration.ZERO), task -> new Thread(task).start())
                .join();
        other.ifPresent(LockGrant::release);
        freeAfterRelease.add(other.isPresent());
    }

    private void runTasklet(PlatformTransactionManager manager, Runnable work) throws Exception {
        run(new StepBuilder("tasklet", repository)
                .tasklet(
                        (contribution, context) -> {
                            work.run();
                            return RepeatStatus.FINISHED;
                        },
                        manager)
                .build());
    }

    private void run(Step step) throws Exception {
        JobParameters none = new JobParameters();
        JobExecution job =
                repository.createJobExecution(repository.createJobInstance("job", none), none, new ExecutionContext());
        StepExecution execution = repository.createStepExecution(step.getName(), job);

        step.execute(execution);

        assertThat(execution.getFailureExceptions()).isEmpty();
    }
}
