package io.distsync.boot.internal.lock;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.backend.Selection;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.lease.FencingToken;
import io.distsync.lease.HoldStatus;
import io.distsync.lock.LockGrant;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;

/** Tests how {@link SyncLocked} methods name, acquire and release their locks. */
@SlowTest
class SyncLockedTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class));

    private void run(ContextConsumer<AssertableApplicationContext> test) {
        contexts.withBean(Shop.class).withBean("till", Till.class).run(context -> {
            assertThat(context).hasNotFailed();
            test.accept(context);
        });
    }

    // --- names ------------------------------------------------------------------------------------------------------

    @Test
    void nameExpressionsAreEvaluated() {
        run(context -> {
            Shop shop = context.getBean(Shop.class);

            assertThat(shop.byName("42")).isEqualTo("order:42");
            assertThat(shop.byPosition("42", 7)).isEqualTo("order:42/7");
            assertThat(shop.byRoot("42")).isEqualTo("byRoot:42:Shop");
            assertThat(shop.byBean()).isEqualTo("till:3");
            assertThat(shop.literal()).isEqualTo("report");
        });
    }

    @Test
    void placeholdersAreReplacedInAllAttributes() {
        contexts.withBean(Configured.class)
                .withPropertyValues("tenant=acme", "patience=0s", "lease=10m")
                .run(context -> assertThat(context.getBean(Configured.class).run(context.getBean(SyncLocks.class)))
                        .isEqualTo("acme:report"));
    }

    @Test
    void nullInANameFailsTheCall() {
        run(context -> assertThatThrownBy(() -> context.getBean(Shop.class).byName(null))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'order:#{#id}'")
                .hasMessageContaining("'#id', which is null"));
    }

    @Test
    void argumentMayBeAnyText() {
        run(context -> {
            Shop shop = context.getBean(Shop.class);
            for (String id : new String[] {"ada@example.org", "a b", "a\nb", "", "x".repeat(400)}) {
                assertThat(shop.byName(id)).isEqualTo("order:" + id);
            }
        });
    }

    @Test
    void minimumHoldAcceptsAnyName() {
        run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.atLeast("nightly report");
            assertThatThrownBy(() -> shop.atLeast("nightly report"))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContaining("lock 'nightly report' is busy until");
            shop.atLeast("nightly  report");
        });
    }

    @Test
    void emptyNameFailsTheCall() {
        run(context -> assertThatThrownBy(() -> context.getBean(Shop.class).impatient(""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("empty"));
    }

    // --- busy -------------------------------------------------------------------------------------------------------

    @Test
    void busyLockWithZeroWaitThrows() {
        whileLocked(
                "x",
                shop -> assertThatThrownBy(() -> shop.impatient("x"))
                        .isInstanceOf(LockNotAcquiredException.class)
                        .hasMessageContaining("lock 'x' was not acquired within")
                        .hasMessageContaining("Shop.impatient(String) was not called"));
    }

    @Test
    void stageFailsInsteadOfTheCall() {
        whileLocked(
                "x",
                shop -> assertThat(shop.impatientStage("x"))
                        .failsWithin(BOUND)
                        .withThrowableThat()
                        .withCauseInstanceOf(LockNotAcquiredException.class));
    }

    @Test
    void skippedCallsReturnNothing() {
        whileLocked("x", shop -> {
            shop.skipVoid();
            assertThat(shop.skipObject()).isNull();
            assertThat(shop.skipOptional()).isEmpty();
            assertThat(shop.skipStage()).isCompletedWithValue(null);
            assertThat(shop.calls()).isEqualTo(0);
        });
        run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.skipVoid();
            assertThat(shop.skipObject()).isEqualTo("done");
            assertThat(shop.skipOptional()).contains("done");
            assertThat(shop.skipStage()).succeedsWithin(BOUND).isEqualTo("done");
            assertThat(shop.calls()).isEqualTo(4);
        });
    }

    @Test
    void callWaitsForLockByDefault() {
        run(context -> {
            LockGrant taken = acquire(context.getBean(SyncLocks.class), "x");
            CompletableFuture<Void> call =
                    CompletableFuture.runAsync(() -> context.getBean(Shop.class).patient("x"));
            eventually()
                    .until(() ->
                            context.getBean(SyncLocks.class).status().get(0).waiting() == 1);
            taken.close();
            assertThat(call).succeedsWithin(BOUND);
        });
    }

    private void whileLocked(String name, java.util.function.Consumer<Shop> test) {
        run(context -> {
            try (LockGrant taken = acquire(context.getBean(SyncLocks.class), name)) {
                assertThat(taken.isValid()).isTrue();
                test.accept(context.getBean(Shop.class));
            }
        });
    }

    private static LockGrant acquire(SyncLocks locks, String name) {
        return locks.tryLock(name, BOUND).orElseThrow();
    }

    // --- holding ----------------------------------------------------------------------------------------------------

    @Test
    void lockIsHeldOnlyDuringTheCall() {
        run(context -> {
            SyncLocks locks = context.getBean(SyncLocks.class);
            Shop shop = context.getBean(Shop.class);

            assertThat(shop.during(() -> held(locks))).isEqualTo("x");
            assertThat(held(locks)).isEmpty();
            assertThatThrownBy(() -> shop.during(() -> {
                        throw new IllegalStateException("expected");
                    }))
                    .hasMessage("expected");
            assertThat(held(locks)).isEmpty();
        });
    }

    @Test
    void lockIsHeldUntilTheStageCompletes() {
        run(context -> {
            SyncLocks locks = context.getBean(SyncLocks.class);
            Shop shop = context.getBean(Shop.class);
            CompletableFuture<String> work = new CompletableFuture<>();

            CompletableFuture<String> called = shop.stage(work);
            assertThat(held(locks)).isEqualTo("x");
            assertThat(called).isNotDone();

            work.complete("done");
            assertThat(called).succeedsWithin(BOUND).isEqualTo("done");
            assertThat(held(locks)).isEmpty();

            assertThat(shop.stage(CompletableFuture.failedFuture(new IllegalStateException("expected"))))
                    .failsWithin(BOUND)
                    .withThrowableThat()
                    .withCauseInstanceOf(IllegalStateException.class);
            assertThat(held(locks)).isEmpty();
        });
    }

    @Test
    void cancellationKeepsLockUntilWorkCompletes() {
        run(context -> {
            SyncLocks locks = context.getBean(SyncLocks.class);
            CompletableFuture<String> work = new CompletableFuture<>();

            assertThat(context.getBean(Shop.class).stage(work).cancel(true)).isTrue();

            assertThat(work).isNotDone();
            assertThat(held(locks)).isEqualTo("x");
            work.complete("done");
            eventually().until(() -> held(locks).isEmpty());
        });
    }

    @Test
    void grantIsAvailableOnlyInsideTheMethod() {
        run(context -> {
            SyncLockedGrants grants = context.getBean(SyncLockedGrants.class);
            ThrowingCallable outside = grants::current;

            String token = context.getBean(Shop.class)
                    .during(() -> grants.current().token().toString());

            assertThat(FencingToken.parse(token).revision()).isPositive();
            assertThatThrownBy(outside)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("not in a @SyncLocked method");
        });
    }

    @Test
    void nestedCallOfTheSameNameHasTheSameToken() {
        run(context -> {
            SyncLockedGrants grants = context.getBean(SyncLockedGrants.class);
            SyncLocks locks = context.getBean(SyncLocks.class);
            Shop shop = context.getBean(Shop.class);
            List<FencingToken> tokens = new ArrayList<>();

            shop.during(() -> {
                tokens.add(grants.current().token());
                shop.during(() -> {
                    tokens.add(grants.current().token());
                    return "";
                });
                tokens.add(grants.current().token());
                return held(locks);
            });

            assertThat(tokens).hasSize(3).containsOnly(tokens.get(0));
            assertThat(held(locks)).isEmpty();
        });
    }

    @Test
    void nestedCallOfAnotherNameHasItsOwnToken() {
        run(context -> {
            SyncLockedGrants grants = context.getBean(SyncLockedGrants.class);
            Shop shop = context.getBean(Shop.class);

            String names = shop.during(() -> {
                String inner = shop.byName("42");
                return inner + " in " + grants.current().name();
            });

            assertThat(names).isEqualTo("order:42 in x");
        });
    }

    @Test
    void lockCountsAsBusyForItsMinimumHold() {
        run(context -> {
            Shop shop = context.getBean(Shop.class);

            assertThat(shop.atLeast()).isEqualTo("done");
            assertThat(held(context.getBean(SyncLocks.class))).isEmpty();
            assertThat(shop.atLeast()).isNull();
            eventually().until(() -> shop.atLeast() != null);
        });
    }

    @Test
    void minimumHoldsAreIndependent() {
        run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.atLeastOrThrow();
            assertThat(shop.atLeast()).isEqualTo("done");

            Function<String, SyncMap<String>> times =
                    lock -> context.getBean(SyncService.class).map(MinimumHoldMarkers.topic(lock));
            eventually()
                    .until(() -> times.apply("job")
                            .read(Selection.first("", 10))
                            .entries()
                            .isEmpty());
            assertThat(times.apply("y").read(Selection.first("", 10)).entries()).hasSize(1);
        });
    }

    @Test
    void exceptionReportsActiveMinimumHold() {
        run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.atLeastOrThrow();
            assertThatThrownBy(shop::atLeastOrThrow)
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContaining("lock 'y' is busy until its minimum hold time (atLeastFor) elapses")
                    .hasMessageContaining("Shop.atLeastOrThrow() was not called");
        });
    }

    @Test
    void lockIsReleasedIfWhenCompleteThrows() {
        run(context -> {
            CompletionStage<String> broken = mock();
            given(broken.whenComplete(any())).willThrow(new UnsupportedOperationException("expected"));

            assertThatThrownBy(() -> context.getBean(Shop.class).brokenStage(broken))
                    .hasMessage("expected");

            assertThat(held(context.getBean(SyncLocks.class))).isEmpty();
        });
    }

    private static String held(SyncLocks locks) {
        return locks.status().stream()
                .filter(status -> !status.grants().isEmpty())
                .map(HoldStatus::name)
                .reduce("", String::concat);
    }

    @Test
    void onlyBeansWithTheAnnotationHaveAProxy() {
        run(context -> assertThat(AopUtils.isAopProxy(context.getBean("till"))).isFalse());
    }

    @Test
    void callFailsAfterLocksAreClosed() {
        run(context -> {
            context.getBean(SyncLocks.class).close();
            assertThatThrownBy(() -> context.getBean(Shop.class).literal()).isInstanceOf(NotAppliedException.class);
        });
    }

    // --- beans ------------------------------------------------------------------------------------------------------

    static class Till {

        public int number() {
            return 3;
        }
    }

    static class Configured {

        @SyncLocked(name = "${tenant}:report", waitFor = "${patience}", lease = "${lease}")
        String run(SyncLocks locks) {
            HoldStatus status = locks.status().get(0);
            assertThat(status.grants().get(0).remaining()).isGreaterThan(Duration.ofMinutes(5));
            return status.name();
        }
    }
}
