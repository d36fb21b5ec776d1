package io.distsync.boot.internal.lock;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.internal.recipe.queue.Contender;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/** Tests the Spring Integration adapter with two registries that share a service. */
@Timeout(60)
@SuppressWarnings("LockNotBeforeTry") // An exception before unlock() fails the test anyway.
@SlowTest
class SpringIntegrationLocksTest {

    private final SyncService service = SyncService.local();
    private final SyncLocks locks = SyncLocks.builder(service)
            .defaults(LockOptions.defaults().withLease(Duration.ofSeconds(3)))
            .build();
    private final SyncLocks otherLocks = SyncLocks.using(service);
    private final SyncLockRegistry registry = new SyncLockRegistry(locks, new LockLifecycle());
    private final SyncLockRegistry otherNode = new SyncLockRegistry(otherLocks, new LockLifecycle());
    private final ExecutorService otherThread = Executors.newSingleThreadExecutor();
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class));

    @AfterEach
    void close() {
        otherThread.shutdownNow();
        locks.close();
        otherLocks.close();
        service.close();
    }

    private boolean freeElsewhere(Object key) {
        Lock lock = otherNode.obtain(key);
        boolean free = lock.tryLock();
        if (free) {
            lock.unlock();
        }
        return free;
    }

    @Test
    void lockExcludesOtherThreadsAndOtherNodes() throws Exception {
        Lock lock = registry.obtain("x");
        lock.lock();
        assertThat(freeElsewhere("x")).isFalse();
        assertThat(freeElsewhere("y")).isTrue();
        assertThat(otherThread.submit(() -> registry.obtain("x").tryLock()).get())
                .isFalse();
        lock.unlock();
        assertThat(freeElsewhere("x")).isTrue();
    }

    @Test
    void lockIsReentrantPerKey() {
        registry.obtain("x").lock();
        assertThat(registry.obtain("x").tryLock()).isTrue();
        registry.obtain("x").unlock();
        assertThat(freeElsewhere("x")).isFalse();
        registry.obtain("x").unlock();
        assertThat(freeElsewhere("x")).isTrue();
    }

    @Test
    void sameKeyGivesTheSameLock() {
        DistributedLock lock = registry.obtain("x");
        assertThat(registry.obtain("x")).isSameAs(lock);
        assertThat(registry.obtain("y")).isNotEqualTo(lock);
        assertThat(otherNode.obtain("x")).isNotEqualTo(lock);
    }

    @Test
    void tryLockWaitsUntilTimeout() throws Exception {
        Lock lock = registry.obtain("x");
        lock.lock();
        assertThat(otherNode.obtain("x").tryLock(20, TimeUnit.MILLISECONDS)).isFalse();
        var waiting = otherThread.submit(() -> {
            boolean taken = otherNode.obtain("x").tryLock(20, TimeUnit.SECONDS);
            otherNode.obtain("x").unlock();
            return taken;
        });
        eventually().until(() -> otherLocks.status().stream().anyMatch(it -> it.waiting() == 1));
        lock.unlock();
        assertThat(waiting.get()).isTrue();
    }

    @Test
    void negativeTimeoutDoesNotWait() throws Exception {
        Lock lock = registry.obtain("x");
        assertThat(lock.tryLock(-1, TimeUnit.SECONDS)).isTrue();
        assertThat(otherNode.obtain("x").tryLock(-1, TimeUnit.SECONDS)).isFalse();
        lock.unlock();
    }

    @Test
    void unlockByAnotherThreadIsRejected() {
        Lock lock = registry.obtain("x");
        lock.lock();
        assertThatThrownBy(() -> otherThread.submit(lock::unlock).get())
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(IllegalMonitorStateException.class);
        assertThat(freeElsewhere("x")).isFalse();
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void unlockReportsLostLock() throws Exception {
        DistributedLock lock = registry.obtain("x");
        lock.lock(Duration.ofMillis(50));
        eventually().until(() -> freeElsewhere("x"));
        assertThatThrownBy(lock::tryLock).isInstanceOf(ConcurrentModificationException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        assertThat(lock.tryLock(20, TimeUnit.SECONDS))
                .as("the lock can be acquired again")
                .isTrue();
        lock.unlock();
    }

    @Test
    void timeToLiveBoundsTheHold() throws Exception {
        DistributedLock lock = registry.obtain("x");
        assertThat(lock.tryLock(Duration.ZERO, Duration.ofMinutes(1))).isTrue();
        assertThat(otherNode.obtain("x").tryLock(Duration.ofMillis(10), Duration.ofMinutes(1)))
                .isFalse();
        lock.unlock();
    }

    @Test
    void renewedLockIsHeldForItsNewTimeToLive() throws Exception {
        DistributedLock prolonged = registry.obtain("prolonged");
        DistributedLock shortened = registry.obtain("shortened");
        prolonged.lock(Duration.ofSeconds(2));
        registry.renewLock("prolonged", Duration.ofMinutes(1));
        shortened.lock();
        registry.renewLock("shortened", Duration.ofSeconds(2));

        eventually().until(() -> freeElsewhere("shortened"));

        assertThatThrownBy(() -> registry.renewLock("shortened"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("'integration:shortened' is not held any more");
        assertThatThrownBy(shortened::unlock).isInstanceOf(ConcurrentModificationException.class);
        registry.renewLock("prolonged");
        assertThat(freeElsewhere("prolonged")).isFalse();
        prolonged.unlock();
    }

    @Test
    void lockWithoutTimeToLiveCanBeRenewedByItsThreadOnly() throws Exception {
        DistributedLock lock = registry.obtain("x");
        lock.lock();
        registry.renewLock("x");
        assertThatThrownBy(
                        () -> otherThread.submit(() -> registry.renewLock("x")).get())
                .hasCauseInstanceOf(IllegalMonitorStateException.class);
        lock.unlock();
        assertThatThrownBy(() -> registry.renewLock("x", Duration.ofMinutes(1)))
                .isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void interruptedThreadCanUnlock() {
        Lock lock = registry.obtain("x");
        lock.lock();
        Thread.currentThread().interrupt();
        lock.unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(freeElsewhere("x")).isTrue();
    }

    @Test
    void interruptEndsTheWait() throws Exception {
        Lock lock = registry.obtain("x");
        lock.lock();
        FutureTask<String> interrupted = new FutureTask<>(() -> {
            try {
                registry.obtain("x").lockInterruptibly();
                return "taken";
            } catch (InterruptedException e) {
                return "interrupted";
            }
        });
        Thread thread = new Thread(interrupted);
        thread.start();
        eventually().until(() -> locks.status().get(0).waiting() == 1);
        // A request that is interrupted while it joins the queue can leave the queue after the unlock.
        SyncMap<Contender> queue =
                service.map(Topic.of("lock:integration:x", Contender.class).withIdleExpiry(Duration.ofMinutes(1)));
        eventually()
                .until(() -> queue.read(Selection.first("", 10)).entries().size() == 2
                        && thread.getState() != Thread.State.RUNNABLE);
        thread.interrupt();
        assertThat(interrupted.get()).isEqualTo("interrupted");
        lock.unlock();
        assertThat(freeElsewhere("x")).isTrue();
    }

    @Test
    void lockWaitsThroughInterruptsAndKeepsTheFlag() throws Exception {
        Lock lock = registry.obtain("x");
        lock.lock();
        FutureTask<Boolean> waiter = new FutureTask<>(() -> {
            registry.obtain("x").lock();
            boolean flag = Thread.interrupted();
            registry.obtain("x").unlock();
            return flag;
        });
        Thread thread = new Thread(waiter);
        thread.start();
        eventually().until(() -> locks.status().get(0).waiting() == 1);
        thread.interrupt();
        lock.unlock();
        assertThat(waiter.get()).isTrue();
    }

    @Test
    void conditionsAreUnsupported() {
        assertThatThrownBy(() -> registry.obtain("x").newCondition()).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void acceptsAnyKey() throws Exception {
        assertThat(registry.obtain("a file.txt")).hasToString("lock 'integration:a file.txt'");
        registry.executeLocked(
                "a file.txt", () -> assertThat(freeElsewhere("a file.txt")).isFalse());
        registry.executeLocked(42, () -> assertThat(freeElsewhere("42")).isFalse());
    }

    @Test
    void keysWithHalfASurrogatePairDiffer() throws Exception {
        registry.executeLocked("a\ud800", () -> {
            assertThat(freeElsewhere("a\ud800")).isFalse();
            assertThat(List.of("a\ud801", "a?", "a\ufffd")).allMatch(this::freeElsewhere);
        });
    }

    @Test
    void executeLockedOfTheInterfaceWorks() throws Exception {
        assertThat(registry.<String, RuntimeException>executeLocked("x", () -> "done"))
                .isEqualTo("done");
        Lock lock = otherNode.obtain("x");
        lock.lock();
        assertThatThrownBy(() -> registry.executeLocked("x", Duration.ofMillis(10), () -> {}))
                .isInstanceOf(TimeoutException.class);
        lock.unlock();
    }

    @Test
    void unprotectedCounterUnderTheLockLosesNothing() {
        int[] counter = {0};
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            CompletableFuture<?>[] workers = new CompletableFuture<?>[4];
            for (int w = 0; w < workers.length; w++) {
                SyncLockRegistry node = w % 2 == 0 ? registry : otherNode;
                workers[w] = CompletableFuture.runAsync(
                        () -> {
                            for (int i = 0; i < 50; i++) {
                                Lock lock = node.obtain("counter");
                                lock.lock();
                                counter[0]++;
                                lock.unlock();
                            }
                        },
                        threads);
            }
            assertThat(CompletableFuture.allOf(workers)).succeedsWithin(BOUND);
        } finally {
            threads.shutdownNow();
        }
        assertThat(counter[0]).isEqualTo(200);
    }

    @Test
    void secondCandidateTakesOverFromFirst() throws Exception {
        LockRegistryLeaderInitiator first = leader(registry);
        LockRegistryLeaderInitiator second = leader(otherNode);
        try {
            first.start();
            eventually().until(() -> isLeader(first));
            second.start();
            eventually().during(Duration.ofMillis(200)).until(() -> isLeader(first) && !isLeader(second));

            first.stop();

            eventually().until(() -> isLeader(second) && !isLeader(first));
        } finally {
            first.destroy();
            second.destroy();
        }
    }

    @Test
    void leaderThatLostItsLockIsRevoked() throws Exception {
        LockRegistryLeaderInitiator first = leader(registry);
        try {
            first.start();
            eventually().until(() -> isLeader(first));

            locks.close(); // Prevent reacquisition.
            SyncMap<Contender> queue = service.map(
                    Topic.of("lock:integration:leader", Contender.class).withIdleExpiry(Duration.ofMinutes(1)));
            queue.read(Selection.first("", 10)).entries().forEach(entry -> queue.remove(entry.key()));

            eventually().until(() -> !isLeader(first));
        } finally {
            first.destroy();
        }
    }

    private static boolean isLeader(LockRegistryLeaderInitiator initiator) {
        Context context = initiator.getContext();
        return context != null && context.isLeader();
    }

    private static LockRegistryLeaderInitiator leader(LockRegistry<?> registry) {
        LockRegistryLeaderInitiator initiator =
                new LockRegistryLeaderInitiator(registry, new DefaultCandidate("node", "leader"));
        initiator.setHeartBeatMillis(20);
        initiator.setBusyWaitMillis(10);
        initiator.setLeaderEventPublisher(new NoEvents());
        return initiator;
    }

    private static final class NoEvents implements LeaderEventPublisher {

        @Override
        public void publishOnGranted(Object source, Context context, String role) {}

        @Override
        public void publishOnRevoked(Object source, Context context, String role) {}

        @Override
        public void publishOnFailedToAcquire(Object source, Context context, String role) {}
    }

    @Test
    void registryIsConfiguredUnlessCustomBeanExists() {
        contexts.run(context -> assertThat(context)
                .hasSingleBean(LockRegistry.class)
                .hasSingleBean(RenewableLockRegistry.class)
                .hasSingleBean(ExpirableLockRegistry.class));
        contexts.withBean("own", LockRegistry.class, DefaultLockRegistry::new)
                .run(context ->
                        assertThat(context).hasSingleBean(LockRegistry.class).hasBean("own"));
    }

    @Test
    void backsOffWhenDisabledOrWithoutLibrary() {
        contexts.withPropertyValues("sync.lock.integration.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(LockRegistry.class));
        contexts.withClassLoader(new FilteredClassLoader("org.springframework.integration"))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("syncLockRegistry"));
    }
}
