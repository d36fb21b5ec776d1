package io.distsync.boot.internal.lock;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.lease.FencingToken;
import io.distsync.lease.HoldStatus;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** Tests the order of the lock relative to transactions, retries and asynchronous execution. */
@SlowTest
class SyncLockedAdviceOrderTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class));

    @Test
    void lockIsReleasedAfterTheTransaction() {
        contexts.withUserConfiguration(Transactions.class).run(context -> {
            context.getBean(Ledger.class).book();
            Transactions transactions = context.getBean(Transactions.class);
            assertThat(transactions.heldAtBegin.get()).isEqualTo("x");
            assertThat(transactions.heldAtCommit.get()).isEqualTo("x");
        });
    }

    @Test
    void eachRetryAcquiresTheLockAgain() {
        contexts.withUserConfiguration(Retries.class).run(context -> {
            Retries.Flaky flaky = context.getBean(Retries.Flaky.class);
            flaky.run();
            assertThat(flaky.tokens()).hasSize(2).doesNotHaveDuplicates();
        });
    }

    @Test
    void asyncMethodAcquiresLockOnExecutorThread() {
        contexts.withUserConfiguration(Asynchronous.class).run(context -> {
            Asynchronous.Worker worker = context.getBean(Asynchronous.Worker.class);
            LockGrant taken = acquire(context.getBean(SyncLocks.class), "x");
            CompletableFuture<String> work = worker.run();
            assertThat(work).isNotDone();
            taken.close();
            assertThat(work).succeedsWithin(BOUND).isEqualTo("x");
        });
    }

    private static LockGrant acquire(SyncLocks locks, String name) {
        return locks.tryLock(name, BOUND).orElseThrow();
    }

    private static String held(SyncLocks locks) {
        return locks.status().stream()
                .filter(status -> !status.grants().isEmpty())
                .map(HoldStatus::name)
                .reduce("", String::concat);
    }

    static class Ledger {

        @Transactional
        @SyncLocked("x")
        void book() {}
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Transactions {

        final AtomicReference<String> heldAtBegin = new AtomicReference<>("");
        final AtomicReference<String> heldAtCommit = new AtomicReference<>("");

        @Bean
        Ledger ledger() {
            return new Ledger();
        }

        @Bean
        AbstractPlatformTransactionManager transactionManager(SyncLocks locks) {
            return new AbstractPlatformTransactionManager() {

                private static final long serialVersionUID = 1L;

                @Override
                protected Object doGetTransaction() {
                    return "transaction";
                }

                @Override
                protected void doBegin(Object transaction, TransactionDefinition definition) {
                    heldAtBegin.set(held(locks));
                }

                @Override
                protected void doCommit(DefaultTransactionStatus status) {
                    heldAtCommit.set(held(locks));
                }

                @Override
                protected void doRollback(DefaultTransactionStatus status) {}
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods(proxyTargetClass = true)
    static class Retries {

        @Bean
        Flaky flaky(SyncLockedGrants grants) {
            return new Flaky(grants);
        }

        static class Flaky {

            private final SyncLockedGrants grants;
            private final List<FencingToken> tokens = new ArrayList<>();

            Flaky(SyncLockedGrants grants) {
                this.grants = grants;
            }

            List<FencingToken> tokens() {
                return tokens;
            }

            @Retryable(delay = 1)
            @SyncLocked("x")
            void run() {
                tokens.add(grants.current().token());
                if (tokens.size() == 1) {
                    throw new IllegalStateException("expected");
                }
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAsync(proxyTargetClass = true)
    static class Asynchronous {

        @Bean
        Worker worker(SyncLockedGrants grants) {
            return new Worker(grants);
        }

        static class Worker {

            private final SyncLockedGrants grants;

            Worker(SyncLockedGrants grants) {
                this.grants = grants;
            }

            @Async
            @SyncLocked(name = "x", waitFor = "20s")
            CompletableFuture<String> run() {
                return CompletableFuture.completedFuture(grants.current().name());
            }
        }
    }
}
