package io.distsync.boot.autoconfigure.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.SyncService;
import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.retry.imitation.RetryAdvisor;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests how locked methods interact with transactions and retries. */
@ExtendWith(OutputCaptureExtension.class)
class LocksAndTransactionsTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class))
            .withUserConfiguration(Application.class);

    private void run(Consumer<Fixture> test) {
        contexts.run(context -> test.accept(new Fixture(
                context.getBean(Ledger.class), context.getBean(Transactions.class), context.getBean(SyncLocks.class))));
    }

    private record Fixture(Ledger ledger, Transactions transactions, SyncLocks locks) {

        void inTransaction(Runnable work) {
            new TransactionTemplate(transactions).executeWithoutResult(status -> work.run());
        }

        String held() {
            return LocksAndTransactionsTest.held(locks);
        }
    }

    @Test
    void lockIsKeptUntilTheCallersTransactionHasEnded() {
        run(fixture -> {
            fixture.inTransaction(fixture.ledger()::book);
            assertThat(fixture.transactions().heldAtEnd).containsExactly("x");
            assertThat(fixture.held()).isEmpty();
        });
    }

    @Test
    void lockIsReleasedAfterARollback() {
        run(fixture -> {
            new TransactionTemplate(fixture.transactions()).executeWithoutResult(status -> {
                fixture.ledger().book();
                status.setRollbackOnly();
            });
            assertThat(fixture.transactions().heldAtEnd).containsExactly("x");
            assertThat(fixture.held()).isEmpty();
        });
    }

    @Test
    void furtherCallsInTheTransactionEnterWithTheSameToken() {
        run(fixture -> {
            fixture.inTransaction(() -> {
                fixture.ledger().book();
                fixture.ledger().book();
            });
            assertThat(fixture.ledger().tokens())
                    .hasSize(2)
                    .containsOnly(fixture.ledger().tokens().get(0));
            assertThat(fixture.held()).isEmpty();

            fixture.inTransaction(fixture.ledger()::book);
            assertThat(fixture.ledger().tokens()).hasSize(3);
            assertThat(fixture.ledger().tokens().get(2))
                    .isNotEqualTo(fixture.ledger().tokens().get(0));
        });
    }

    @Test
    void minimumHoldAppliesWithinTransaction() {
        run(fixture -> fixture.inTransaction(() -> {
            assertThat(fixture.ledger().report()).isEqualTo("done");
            assertThat(fixture.ledger().report()).isNull();
        }));
    }

    @Test
    void requiresNewReleasesLockAfterInnerTransaction() {
        run(fixture -> {
            fixture.inTransaction(() -> {
                fixture.ledger().bookInNewTransaction();
                assertThat(fixture.held()).isEmpty();
            });
            assertThat(fixture.transactions().heldAtEnd).containsExactly("x", "");
        });
    }

    @Test
    void lockKeptByASuspendedTransactionIsEnteredAgain() {
        run(fixture -> {
            fixture.inTransaction(() -> {
                fixture.ledger().book();
                fixture.ledger().bookInNewTransaction();
                assertThat(fixture.held()).isEqualTo("x");
            });
            assertThat(fixture.ledger().tokens())
                    .hasSize(2)
                    .containsOnly(fixture.ledger().tokens().get(0));
            assertThat(fixture.held()).isEmpty();
        });
    }

    @Test
    void lossBeforeTheEndOfTheTransactionIsLogged(CapturedOutput output) {
        contexts.withUserConfiguration(BriefLocks.class).run(context -> {
            SyncLocks locks = context.getBean(SyncLocks.class);
            new TransactionTemplate(context.getBean(Transactions.class)).executeWithoutResult(status -> {
                context.getBean(Ledger.class).book();
                await().until(() -> held(locks).isEmpty());
            });
        });
        assertThat(output)
                .contains("Lock 'x' was lost while the transaction around")
                .contains("Ledger.book() was running");
    }

    @Test
    void lockIsKeptForAStageAndForTheTransaction() {
        run(fixture -> {
            CompletableFuture<String> work = new CompletableFuture<>();
            fixture.inTransaction(() -> {
                CompletableFuture<String> called = fixture.ledger().start(work);
                assertThat(called).isNotDone();
            });
            assertThat(fixture.held()).isEqualTo("x");
            work.complete("done");
            await().until(() -> fixture.held().isEmpty());
        });
    }

    @Test
    void eachSpringRetryAttemptAcquiresLockAroundTransaction() {
        run(fixture -> {
            fixture.ledger().bookOnSecondAttempt();
            assertThat(fixture.ledger().tokens()).hasSize(2).doesNotHaveDuplicates();
            assertThat(fixture.transactions().heldAtBegin).containsExactly("x", "x");
            assertThat(fixture.transactions().heldAtEnd).containsExactly("x", "x");
        });
    }

    private static String held(SyncLocks locks) {
        return locks.status().stream()
                .filter(status -> !status.grants().isEmpty())
                .map(status -> status.name())
                .reduce("", String::concat);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {

        @Bean
        Ledger ledger(SyncLockedGrants grants) {
            return new Ledger(grants);
        }

        @Bean
        Transactions transactionManager(SyncLocks locks) {
            return new Transactions(locks);
        }

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static RetryAdvisor retryAdvisor() {
            RetryAdvisor advisor = new RetryAdvisor();
            advisor.setOrder(Ordered.LOWEST_PRECEDENCE - 1);
            return advisor;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class BriefLocks {

        @Bean
        SyncLocks briefLocks(SyncService service) {
            return SyncLocks.builder(service)
                    .defaults(LockOptions.defaults().withMaximumHold(Duration.ofMillis(200)))
                    .build();
        }
    }

    static class Ledger {

        private final SyncLockedGrants grants;
        private final List<FencingToken> tokens = new ArrayList<>();

        Ledger(SyncLockedGrants grants) {
            this.grants = grants;
        }

        List<FencingToken> tokens() {
            return tokens;
        }

        @Transactional
        @SyncLocked(name = "x", waitFor = "0s")
        void book() {
            tokens.add(grants.current().token());
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        @SyncLocked(name = "x", waitFor = "0s")
        void bookInNewTransaction() {
            tokens.add(grants.current().token());
        }

        @Transactional
        @Retryable
        @SyncLocked(name = "x", waitFor = "0s")
        void bookOnSecondAttempt() {
            tokens.add(grants.current().token());
            if (tokens.size() == 1) {
                throw new IllegalStateException("expected");
            }
        }

        @SyncLocked(name = "x", waitFor = "0s")
        CompletableFuture<String> start(CompletableFuture<String> work) {
            return work;
        }

        @SyncLocked(name = "report", onBusy = OnBusy.SKIP, atLeastFor = "1m")
        @Nullable
        String report() {
            return "done";
        }
    }

    /** Records the locks that are held when a transaction begins and ends. */
    static class Transactions extends AbstractPlatformTransactionManager {

        private static final long serialVersionUID = 1L;

        final transient List<String> heldAtBegin = new ArrayList<>();
        final transient List<String> heldAtEnd = new ArrayList<>();
        private final transient SyncLocks locks;
        private int depth;

        Transactions(SyncLocks locks) {
            this.locks = locks;
        }

        @Override
        protected Object doGetTransaction() {
            return "transaction";
        }

        @Override
        protected boolean isExistingTransaction(Object transaction) {
            return depth > 0;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {
            depth++;
            heldAtBegin.add(held(locks));
        }

        @Override
        protected Object doSuspend(Object transaction) {
            return transaction;
        }

        @Override
        protected void doResume(@Nullable Object transaction, Object suspendedResources) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            end();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {
            end();
        }

        private void end() {
            depth--;
            heldAtEnd.add(held(locks));
        }
    }
}
