package io.distsync.boot.internal.lock;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.error.NotAppliedException;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.SyncLocks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.h2.Driver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that calls which reenter a lock run one at a time, even if they return before their work ends. */
class ReentrantCallsTest {

    private final TransactionTemplate transactions = new TransactionTemplate(
            new DataSourceTransactionManager(new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:")));
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class))
            .withBean(Account.class);

    enum Caller {
        WITHOUT_LOCK,
        TRANSACTION,
        LOCKED_METHOD
    }

    private void run(Caller caller, BiConsumer<Account, Consumer<Runnable>> test) {
        contexts.run(context -> {
            Account account = context.getBean(Account.class);
            test.accept(account, calls -> {
                switch (caller) {
                    case WITHOUT_LOCK -> calls.run();
                    case TRANSACTION -> transactions.executeWithoutResult(status -> calls.run());
                    case LOCKED_METHOD -> account.plain(calls);
                }
            });
            eventually().until(() -> context.getBean(SyncLocks.class).status().isEmpty());
        });
    }

    @ParameterizedTest
    @EnumSource
    void asynchronousCallsRunInTurn(Caller caller) {
        run(caller, (account, inCaller) -> {
            List<CompletableFuture<String>> bodies = new CopyOnWriteArrayList<>();
            Thread thread = new Thread(() -> inCaller.accept(() -> {
                for (int i = 0; i < 3; i++) {
                    var unused = account.patient(() -> {
                        CompletableFuture<String> body = new CompletableFuture<>();
                        bodies.add(body);
                        return body;
                    });
                }
            }));
            thread.start();

            for (int i = 1; i <= 3; i++) {
                int started = i;
                eventually().until(() -> bodies.size() >= started && thread.getState() != Thread.State.RUNNABLE);
                assertThat(bodies).hasSize(started);
                bodies.get(started - 1).completeExceptionally(new IllegalStateException("expected"));
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void lockIsBusyUntilAnAsynchronousCallCompletes(Caller caller) {
        run(
                caller,
                (account, inCaller) -> inCaller.accept(() -> {
                    CompletableFuture<String> body = new CompletableFuture<>();
                    CompletableFuture<String> first = account.impatient(() -> body);

                    assertBusy(account);

                    body.complete("first");
                    assertThat(first.join()).isEqualTo("first");
                    assertThat(account.skipped()).isEqualTo("done");
                }));
    }

    @ParameterizedTest
    @EnumSource
    void lockIsBusyWithWorkThatAReturnedCallHasStarted(Caller caller) {
        run(
                caller,
                (account, inCaller) -> inCaller.accept(() -> {
                    CompletableFuture<String> body = new CompletableFuture<>();
                    account.plain(() -> assertThat(account.impatient(() -> body).cancel(true))
                            .isTrue());

                    assertBusy(account);

                    body.complete("done");
                }));
    }

    private static void assertBusy(Account account) {
        assertThat(account.skipped()).isNull();
        assertThatThrownBy(() -> account.plain(() -> {})).isInstanceOf(LockNotAcquiredException.class);
        assertThatThrownBy(() -> account.impatient(CompletableFuture::new).getNow("running"))
                .hasCauseInstanceOf(LockNotAcquiredException.class);
    }

    @ParameterizedTest
    @EnumSource
    void nestedCallsMayWaitForTheirResults(Caller caller) {
        run(
                caller,
                (account, inCaller) -> inCaller.accept(() -> {
                    Supplier<CompletableFuture<String>> inner =
                            () -> account.impatient(() -> CompletableFuture.supplyAsync(() -> "x"));
                    CompletableFuture<String> outer = account.impatient(() -> CompletableFuture.completedFuture(
                            inner.get().join() + inner.get().join()));

                    assertThat(outer.join() + inner.get().join()).isEqualTo("xxx");
                }));
    }

    @Test
    void interruptEndsTheWaitForAnEarlierCall() {
        run(
                Caller.LOCKED_METHOD,
                (account, inCaller) -> inCaller.accept(() -> {
                    CompletableFuture<String> body = new CompletableFuture<>();
                    var unused = account.patient(() -> body);

                    Thread.currentThread().interrupt();
                    CompletableFuture<String> second = account.patient(() -> body);

                    assertThat(Thread.interrupted()).isTrue();
                    assertThatThrownBy(() -> second.getNow("running")).hasCauseInstanceOf(NotAppliedException.class);
                    body.complete("done");
                }));
    }

    @Test
    void childContextReentersTheLockOfATransaction() {
        contexts.run(parent -> contexts.withParent(parent)
                .run(child -> transactions.executeWithoutResult(status -> {
                    assertThat(parent.getBean(Account.class).skipped()).isEqualTo("done");
                    assertThat(child.getBean(Account.class).skipped()).isEqualTo("done");
                })));
    }

    static class Account {

        @SyncLocked(name = "x", waitFor = "1m")
        CompletableFuture<String> patient(Supplier<CompletableFuture<String>> body) {
            return body.get();
        }

        @SyncLocked(name = "x", waitFor = "0s")
        CompletableFuture<String> impatient(Supplier<CompletableFuture<String>> body) {
            return body.get();
        }

        @SyncLocked(name = "x", waitFor = "0s")
        void plain(Runnable body) {
            body.run();
        }

        @SyncLocked(name = "x", onBusy = OnBusy.SKIP)
        @Nullable
        String skipped() {
            return "done";
        }
    }
}
