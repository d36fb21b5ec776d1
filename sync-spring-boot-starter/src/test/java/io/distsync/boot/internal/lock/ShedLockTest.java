package io.distsync.boot.internal.lock;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import io.distsync.LoggedEvents;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockingTaskExecutor.TaskResult;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests the ShedLock adapter with two providers that share a service. */
@SlowTest
class ShedLockTest {

    private static final Duration MINUTES = Duration.ofMinutes(5);

    private static final String LOST = "sync.lock.lost_in_call";

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    LifecycleAutoConfiguration.class, SyncAutoConfiguration.class, SyncLockAutoConfiguration.class))
            .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=0s");

    private void nodes(BiConsumer<LockProvider, LockProvider> test) {
        try (SyncService store = SyncService.local()) {
            ApplicationContextRunner node = contexts.withBean(
                    SyncService.class, () -> store, definition -> definition.setDestroyMethodName(""));
            node.run(one -> node.run(two -> test.accept(provider(one), provider(two))));
        }
    }

    private static LockProvider provider(ApplicationContext context) {
        return context.getBean(LockProvider.class);
    }

    private static LockConfiguration job(Duration atMost, Duration atLeast) {
        return new LockConfiguration(ClockProvider.now(), "job", atMost, atLeast);
    }

    private static Optional<SimpleLock> lock(LockProvider provider) {
        return provider.lock(job(MINUTES, Duration.ZERO));
    }

    @Test
    void oneNodeHasTheLockUntilItUnlocks() {
        nodes((one, two) -> {
            for (int i = 0; i < 10; i++) {
                SimpleLock lock = lock(one).orElseThrow();
                assertThat(lock(one)).isEmpty();
                assertThat(lock(two)).isEmpty();
                lock.unlock();
                lock(two).orElseThrow().unlock();
            }
        });
    }

    @Test
    void taskKeepsItsLockWithoutItsLeaseAndCanExtendIt() {
        try (LocalSyncBackend store = LocalSyncBackend.create()) {
            SyncBackend connection = mock(SyncBackend.class, delegatesTo(store));
            doReturn(new CompletableFuture<>()).when(connection).keepAlive(any());
            contexts.withBean(SyncBackend.class, () -> connection, definition -> definition.setDestroyMethodName(""))
                    .withPropertyValues("sync.lock.lease=200ms")
                    .run(context -> {
                        SimpleLock lock = lock(provider(context)).orElseThrow();
                        context.getBean(SyncLocks.class).runWithLock("shedlock:job", BOUND, leaseHasExpired -> {});
                        assertThat(lock(provider(context))).isEmpty();

                        lock.extend(MINUTES, Duration.ZERO).orElseThrow().unlock();

                        assertThat(logged.of(LOST)).noneMatch(line -> line.contains("its task"));
                        lock(provider(context)).orElseThrow().unlock();
                    });
        }
    }

    @Test
    void lockInTheRunOfAJobEndsWithItsLease() {
        contexts.run(context -> {
            try (SyncJobs jobs = SyncJobs.using(context.getBean(SyncService.class))) {
                CompletableFuture<Boolean> hasMarker = new CompletableFuture<>();
                jobs.schedule("job", JobSchedule.fixedDelay(MINUTES), run -> {
                    SimpleLock lock = lock(provider(context)).orElseThrow();
                    hasMarker.complete(context.getBean(SyncService.class)
                            .map(MinimumHoldMarkers.topic("shedlock:job"))
                            .get(MinimumHoldMarkers.KEY)
                            .isPresent());
                    lock.unlock();
                });

                assertThat(hasMarker).succeedsWithin(BOUND).isEqualTo(false);
            }
        });
    }

    @Test
    void namesAreIndependent() {
        nodes((one, two) -> {
            SimpleLock lock = lock(one).orElseThrow();
            two.lock(new LockConfiguration(ClockProvider.now(), "other", MINUTES, Duration.ZERO))
                    .orElseThrow()
                    .unlock();
            lock.unlock();
        });
    }

    @Test
    void jobNameAcceptsAnyText() {
        nodes((one, two) -> {
            for (String name : new String[] {"nightly report", "ada@example.org", "x".repeat(400)}) {
                LockConfiguration job = new LockConfiguration(ClockProvider.now(), name, MINUTES, MINUTES);
                one.lock(job).orElseThrow().unlock();
                assertThat(two.lock(job)).isEmpty();
            }
        });
    }

    @Test
    void unlockingTwiceIsRejected() {
        nodes((one, two) -> {
            SimpleLock lock = lock(one).orElseThrow();
            lock.unlock();
            assertThatThrownBy(lock::unlock).isInstanceOf(IllegalStateException.class);
        });
    }

    @Test
    void lockAtMostForReleasesLockOfLiveHolder() {
        nodes((one, two) -> {
            SimpleLock lock =
                    one.lock(job(Duration.ofMillis(50), Duration.ZERO)).orElseThrow();
            Optional<SimpleLock> next = eventually().until(() -> lock(two), Optional::isPresent);
            lock.unlock();
            assertThat(lock(one))
                    .as("a late unlock does not release the next holder's lock")
                    .isEmpty();
            next.orElseThrow().unlock();
        });
    }

    @Test
    void lockAtLeastForOutlastsUnlock() {
        nodes((one, two) -> {
            one.lock(job(MINUTES, Duration.ofMillis(400))).orElseThrow().unlock();
            assertThat(lock(one)).isEmpty();
            assertThat(lock(two)).isEmpty();
            eventually().until(() -> lock(two), Optional::isPresent);
        });
    }

    @Test
    void lockAtLeastForOutlastsNodeShutdown() {
        try (SyncService store = SyncService.local()) {
            ApplicationContextRunner node = contexts.withBean(
                    SyncService.class, () -> store, definition -> definition.setDestroyMethodName(""));
            node.run(
                    one -> assertThat(provider(one).lock(job(MINUTES, MINUTES))).isPresent());
            node.run(two -> assertThat(lock(provider(two))).isEmpty());
        }
    }

    @Test
    void extendedLockIsHeldForTheNewTime() {
        nodes((one, two) -> {
            SimpleLock lock =
                    one.lock(job(Duration.ofMillis(500), Duration.ZERO)).orElseThrow();
            SimpleLock extended = lock.extend(MINUTES, Duration.ZERO).orElseThrow();
            assertThatThrownBy(lock::unlock).isInstanceOf(IllegalStateException.class);
            // Wait longer than the original lockAtMostFor and its lease.
            eventually().during(Duration.ofSeconds(1)).until(() -> lock(two).isEmpty());
            extended.unlock();
            lock(two).orElseThrow().unlock();
        });
    }

    @Test
    void expiredLockCannotBeExtended() {
        nodes((one, two) -> {
            SimpleLock lock =
                    one.lock(job(Duration.ofMillis(50), Duration.ZERO)).orElseThrow();
            eventually().until(() -> lock(two), Optional::isPresent);
            assertThat(lock.extend(MINUTES, Duration.ZERO)).isEmpty();
        });
    }

    @Test
    void extensionReplacesTheMinimumHold() {
        nodes((one, two) -> {
            one.lock(job(MINUTES, MINUTES))
                    .orElseThrow()
                    .extend(MINUTES, Duration.ZERO)
                    .orElseThrow()
                    .unlock();
            SimpleLock lock = lock(two).orElseThrow();
            lock.extend(MINUTES, MINUTES).orElseThrow().unlock();
            assertThat(lock(one)).isEmpty();
        });
    }

    @Test
    void taskExecutorRunsOnOneNodeOnly() {
        AtomicInteger refused = new AtomicInteger();
        AtomicInteger run = new AtomicInteger();
        nodes((one, two) -> {
            LockingTaskExecutor first = new DefaultLockingTaskExecutor(one);
            LockingTaskExecutor second = new DefaultLockingTaskExecutor(two);
            TaskResult<String> result = execute(first, () -> {
                LockAssert.assertLocked();
                run.incrementAndGet();
                // Use another thread, because ShedLock's executor is reentrant.
                TaskResult<String> other = CompletableFuture.supplyAsync(() -> execute(second, () -> "second"))
                        .join();
                if (!other.wasExecuted()) {
                    refused.incrementAndGet();
                }
                return "first";
            });
            assertThat(result.getResult()).isEqualTo("first");
            assertThat(execute(second, () -> "second").getResult()).isEqualTo("second");
        });
        assertThat(run).hasValue(1);
        assertThat(refused).hasValue(1);
    }

    private static TaskResult<String> execute(
            LockingTaskExecutor executor, LockingTaskExecutor.TaskWithResult<String> task) {
        try {
            return executor.executeWithLock(task, job(MINUTES, Duration.ZERO));
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void unprotectedCounterUnderTheLockLosesNothing() {
        int[] counter = {0};
        AtomicInteger locked = new AtomicInteger();
        nodes((one, two) -> {
            ExecutorService threads = Executors.newFixedThreadPool(4);
            try {
                CompletableFuture<?>[] workers = new CompletableFuture<?>[4];
                for (int w = 0; w < workers.length; w++) {
                    LockProvider provider = w % 2 == 0 ? one : two;
                    workers[w] = CompletableFuture.runAsync(
                            () -> {
                                for (int done = 0; done < 25; ) {
                                    Optional<SimpleLock> lock = lock(provider);
                                    if (lock.isPresent()) {
                                        counter[0]++;
                                        locked.incrementAndGet();
                                        done++;
                                        lock.get().unlock();
                                    }
                                }
                            },
                            threads);
                }
                CompletableFuture.allOf(workers).join();
            } finally {
                threads.shutdown();
            }
        });
        assertThat(counter[0]).isEqualTo(locked.get()).isEqualTo(100);
    }

    @Test
    void jobNamesDoNotCollideWithOtherLocks() {
        contexts.run(context -> {
            try (LockGrant other =
                    context.getBean(SyncLocks.class).tryLock("job", BOUND).orElseThrow()) {
                assertThat(lock(provider(context))).isPresent();
                assertThat(other.isValid()).isTrue();
            }
        });
    }

    @Test
    void backsOffForCustomProvider() {
        contexts.withBean("own", LockProvider.class, () -> configuration -> Optional.empty())
                .run(context ->
                        assertThat(context).hasSingleBean(LockProvider.class).doesNotHaveBean(SyncLockProvider.class));
    }

    @Test
    void backsOffWhenDisabledOrWithoutLibrary() {
        contexts.withPropertyValues("sync.lock.shedlock.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(LockProvider.class));
        contexts.withClassLoader(new FilteredClassLoader("net.javacrumbs.shedlock"))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("syncLockProvider"));
    }
}
