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

/** Which locks are held when a transaction ends, and what retries have to do with it. */
@ExtendWith(OutputCaptureExtension.class)
class LocksAndTransactionsTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class))
            .withUserConfiguration(Application.class);

    private void run(Consumer<Scene> test) {
        contexts.run(context -> test.accept(new Scene(
                context.getBean(Ledger.class), context.getBean(Transactions.class), context.getBean(SyncLocks.class))));
    }

    private record Scene(Ledger ledger, Transactions transactions, SyncLocks locks) {

        void inTransaction(Runnable work) {
            new TransactionTemplate(transactions).executeWithoutResult(status -> work.run());
        }

        String held() {
            return LocksAndTransactionsTest.held(locks);
        }
    }

    @Test
    void lockIsKeptUntilTheCallersTransactionHasEnded() {
        run(scene -> {
            scene.inTransaction(scene.ledger()::book);
            assertThat(scene.transactions().heldAtEnd).containsExactly("x");
            assertThat(scene.held()).isEmpty();
        });
    }

    @Test
    void lockIsReleasedAfterARollback() {
        run(scene -> {
            new TransactionTemplate(scene.transactions()).executeWithoutResult(status -> {
                scene.ledger().book();
                status.setRollbackOnly();
            });
            assertThat(scene.transactions().heldAtEnd).containsExactly("x");
            assertThat(scene.held()).isEmpty();
        });
    }

    @Test
    void furtherCallsInTheTransactionEnterWithTheSameToken() {
        run(scene -> {
            scene.inTransaction(() -> {
                scene.ledger().book();
                scene.ledger().book();
            });
            assertThat(scene.ledger().tokens())
                    .hasSize(2)
                    .containsOnly(scene.ledger().tokens().get(0));
            assertThat(scene.held()).isEmpty();

            scene.inTransaction(scene.ledger()::book);
            assertThat(scene.ledger().tokens()).hasSize(3);
            assertThat(scene.ledger().tokens().get(2))
                    .isNotEqualTo(scene.ledger().tokens().get(0));
        });
    }

    @Test
    void minimalTimeCountsForFurtherCallsInTheTransaction() {
        run(scene -> scene.inTransaction(() -> {
            assertThat(scene.ledger().report()).isEqualTo("done");
            assertThat(scene.ledger().report()).isNull();
        }));
    }

    @Test
    void lockOfAMethodWithItsOwnTransactionIsReleasedWithThat() {
        run(scene -> {
            scene.inTransaction(() -> {
                scene.ledger().bookApart();
                assertThat(scene.held()).isEmpty();
            });
            assertThat(scene.transactions().heldAtEnd).containsExactly("x", "");
        });
    }

    @Test
    void lockKeptByASuspendedTransactionIsEnteredAgain() {
        run(scene -> {
            scene.inTransaction(() -> {
                scene.ledger().book();
                scene.ledger().bookApart();
                assertThat(scene.held()).isEqualTo("x");
            });
            assertThat(scene.ledger().tokens())
                    .hasSize(2)
                    .containsOnly(scene.ledger().tokens().get(0));
            assertThat(scene.held()).isEmpty();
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
        run(scene -> {
            CompletableFuture<String> work = new CompletableFuture<>();
            scene.inTransaction(() -> {
                CompletableFuture<String> called = scene.ledger().start(work);
                assertThat(called).isNotDone();
            });
            assertThat(scene.held()).isEqualTo("x");
            work.complete("done");
            await().until(() -> scene.held().isEmpty());
        });
    }

    @Test
    void eachAttemptOfSpringRetryTakesTheLockAnewAroundItsTransaction() {
        run(scene -> {
            scene.ledger().bookAtLast();
            assertThat(scene.ledger().tokens()).hasSize(2).doesNotHaveDuplicates();
            assertThat(scene.transactions().heldAtBegin).containsExactly("x", "x");
            assertThat(scene.transactions().heldAtEnd).containsExactly("x", "x");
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
        void bookApart() {
            tokens.add(grants.current().token());
        }

        @Transactional
        @Retryable
        @SyncLocked(name = "x", waitFor = "0s")
        void bookAtLast() {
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

    /** Notes the locks that are held when a transaction begins and ends. */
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
