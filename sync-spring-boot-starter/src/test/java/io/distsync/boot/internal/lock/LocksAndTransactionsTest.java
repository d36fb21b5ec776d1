package io.distsync.boot.internal.lock;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.error.NotAppliedException;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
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
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Tests how locked methods interact with transactions and retries. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class LocksAndTransactionsTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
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
    @DisplayName("L21: the caller's transaction rolls back if the lock is lost after the method has returned")
    void lossBeforeTheEndOfTheTransactionRollsItBack(CapturedOutput output) {
        run(fixture -> {
            assertThatThrownBy(() -> fixture.inTransaction(() -> {
                        List<LockGrant> grants = new ArrayList<>();
                        fixture.ledger().book(grant -> grants.add(grant.reenter()));
                        lose(grants.get(0));
                    }))
                    .isInstanceOf(NotAppliedException.class);
            assertThat(fixture.transactions().commits).isZero();
        });
        assertThat(output).containsOnlyOnce("Lock 'x' was lost while the transaction that kept it");
    }

    @Test
    @DisplayName("L21: the transaction of a method that has lost its lock rolls back")
    void lossRollsBackTheMethodsOwnTransaction(CapturedOutput output) {
        run(fixture -> {
            assertThatThrownBy(() -> fixture.ledger().book(LocksAndTransactionsTest::lose))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("lock 'x' was lost");
            assertThat(fixture.transactions().commits).isZero();
        });
        assertThat(output).containsOnlyOnce("Lock 'x' was lost");
    }

    @Test
    void methodThatReleasesItsLockItselfCommits() {
        run(fixture -> {
            fixture.ledger().book(LockGrant::close);
            assertThat(fixture.transactions().commits).isOne();
        });
    }

    @Test
    void lossInAnActionIsReportedOnce(CapturedOutput output) {
        run(fixture -> {
            fixture.locks().runWithLock("kept", Duration.ZERO, LockGrant::close);
            fixture.locks().runWithLock("y", Duration.ZERO, grant -> {
                try (LockGrant inner = grant.reenter()) {
                    lose(inner);
                }
            });
        });
        assertThat(output).containsOnlyOnce("was lost").contains("Lock 'y'", "fence");
    }

    private static void lose(LockGrant grant) {
        grant.limitHold(Duration.ofMillis(1));
        eventually().until(() -> !grant.isValid());
    }

    @Test
    @DisplayName("L25: a transaction keeps only the exclusive locks that it has acquired with a blocking call")
    void locksThatATransactionKeeps() {
        run(fixture -> {
            SyncLocks locks = fixture.locks();
            fixture.inTransaction(() -> {
                locks.runWithLock("a", Duration.ZERO, grant -> fixture.ledger().bookInNewTransaction());
                locks.runWithLock("shared", Duration.ZERO, locks.defaults().shared(), grant -> {});
                locks.runWithLock("at once", Duration.ZERO, locks.defaults().releasedAtOnce(), grant -> {});
                locks.tryLockAsync("asynchronous", BOUND).join().orElseThrow().close();
            });
            TransactionTemplate reading = new TransactionTemplate(fixture.transactions());
            reading.setReadOnly(true);
            reading.executeWithoutResult(status -> {
                locks.runWithLock("b", Duration.ZERO, grant -> {});
                fixture.ledger().book();
            });

            assertThat(fixture.transactions().heldAtEnd).containsExactly("ax", "a", "x");
            assertThat(fixture.held()).isEmpty();
        });
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @Test
    @DisplayName("L25: another thread learns that a transaction of its node keeps the lock")
    void workerLearnsWhoKeepsTheLock() {
        run(fixture -> fixture.inTransaction(() -> {
            SyncLocks locks = fixture.locks();
            locks.runWithLock("a", Duration.ZERO, grant -> {});

            assertThat(CompletableFuture.runAsync(
                            () -> locks.runWithLock("a", Duration.ZERO, grant -> {}), task -> new Thread(task).start()))
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withMessageContaining("the open transaction of thread '"
                            + Thread.currentThread().getName() + "'");
        }));
    }

    @Test
    @DisplayName("L25: a kept lock is busy for its thread only while a grant is open")
    void threadAcquiresAKeptLockAgain() {
        run(fixture -> fixture.inTransaction(() -> {
            SyncLocks locks = fixture.locks();
            CompletableFuture<String> work = new CompletableFuture<>();
            var unused = locks.withLock("x", Duration.ZERO, grant -> work);
            assertThat(locks.tryLock("x", Duration.ZERO)).isEmpty();
            work.completeAsync(() -> "done");

            locks.runWithLock("x", BOUND, grant -> assertThat(work).isDone());
            locks.tryLockAsync("x", Duration.ZERO).join().orElseThrow().close();
            fixture.ledger().book();
            LockOptions shared = locks.defaults().shared();
            locks.runWithLock("x", Duration.ZERO, shared, reader -> {
                locks.runWithLock("x", Duration.ZERO, shared, second -> {});
                assertThat(locks.tryLock("x", Duration.ZERO)).isEmpty();
            });
            assertThat(fixture.held()).isEqualTo("x");
        }));
    }

    @Test
    @DisplayName("L26: a maximum hold ends at the release, and a long wait beside a kept lock ends after 30 seconds")
    void timeLimitsOfATransaction() {
        VirtualTime time = new VirtualTime();
        run(fixture -> {
            try (SyncService service = SyncService.local();
                    SyncLocks locks = SyncLocks.builder(service)
                            .time(time)
                            .scheduler(time)
                            .build();
                    LockGrant busy = locks.tryLock("busy", Duration.ZERO).orElseThrow()) {
                LockOptions limited = locks.defaults().withMaximumHold(Duration.ofSeconds(1));
                var transaction = CompletableFuture.runAsync(() -> fixture.inTransaction(() -> {
                    locks.runWithLock("kept", Duration.ZERO, limited, grant -> {});
                    assertThatThrownBy(() -> locks.tryLock(busy.name(), Duration.ofDays(1)))
                            .isInstanceOf(LockNotAcquiredException.class)
                            .hasMessageContainingAll("'busy'", "30 s", "keeps 'kept'");
                }));
                eventually().until(() -> locks.status().stream().anyMatch(status -> status.waiting() > 0));

                eventually().until(() -> {
                    time.advance(Duration.ofSeconds(1));
                    return transaction.isDone();
                });

                transaction.join();
                assertThat(fixture.transactions().commits).isOne();
            }
        });
    }

    @Test
    void refusedMinimumHoldReleasesAtOnce() {
        run(fixture -> {
            fixture.ledger().report();
            fixture.inTransaction(() -> assertThat(fixture.ledger().report()).isNull());
            assertThat(fixture.transactions().heldAtEnd).containsExactly("");
        });
    }

    @Test
    void rollbackReleasesTenThousandLocks() {
        run(fixture -> {
            new TransactionTemplate(fixture.transactions()).executeWithoutResult(status -> {
                for (int i = 0; i < 10_000; i++) {
                    fixture.locks().runWithLock("n" + i, Duration.ZERO, grant -> {});
                }
                assertThat(fixture.locks().status()).hasSize(10_000);
                status.setRollbackOnly();
            });
            assertThat(fixture.held()).isEmpty();
        });
    }

    @Test
    void workThatWouldFollowTheReleaseIsRefused() {
        run(fixture -> {
            assertThatThrownBy(() -> fixture.locks().withLock("x", Duration.ZERO, grant -> Mono.just(1)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("toFuture");
            assertThat(fixture.held()).isEmpty();
        });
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
            eventually().until(() -> fixture.held().isEmpty());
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

        @Transactional
        @SyncLocked(name = "x", waitFor = "0s")
        void book(Consumer<LockGrant> work) {
            work.accept(grants.current());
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
        private int commits;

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
            commits++;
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
