package io.distsync.boot.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.ControllableBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** Tests that exactly one of three applications acquires a lock without waiting, even if the store responds slowly. */
@SlowTest
class LocksOnSlowStoreTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final ControllableBackend store = new ControllableBackend();
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    LifecycleAutoConfiguration.class, SyncAutoConfiguration.class, SyncLockAutoConfiguration.class))
            .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=0s")
            .withBean(SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""))
            .withBean(Nightly.class);

    @AfterEach
    void close() {
        store.close();
    }

    /** Counts the nodes on which an attempt succeeds. */
    private int successes(Predicate<ApplicationContext> attempt) {
        AtomicInteger successes = new AtomicInteger();
        contexts.run(one -> contexts.run(two -> contexts.run(three -> {
            List<ApplicationContext> nodes = List.of(one, two, three);
            store.delay(Duration.ofMillis(200));
            List<CompletableFuture<Boolean>> attempts = nodes.stream()
                    .map(node -> CompletableFuture.supplyAsync(
                            () -> attempt.test(node), command -> new Thread(command).start()))
                    .toList();
            attempts.stream().filter(CompletableFuture::join).forEach(success -> successes.incrementAndGet());
            store.delay(Duration.ZERO);
        })));
        return successes.get();
    }

    @Test
    void annotatedMethodThatSkipsRunsOnExactlyOneNode() {
        assertThat(successes(node -> node.getBean(Nightly.class).run() != null)).isEqualTo(1);
    }

    @Test
    void jobOfShedLockRunsOnExactlyOneNode() {
        assertThat(successes(node -> node.getBean(LockProvider.class)
                        .lock(new LockConfiguration(Instant.now(), "nightly", MINUTE, MINUTE))
                        .isPresent()))
                .isEqualTo(1);
    }

    @Test
    void lockOfSpringIntegrationIsAcquiredByExactlyOneNode() {
        assertThat(successes(node ->
                        node.getBean(LockRegistry.class).obtain("nightly").tryLock()))
                .isEqualTo(1);
    }

    static class Nightly {

        @SyncLocked(name = "nightly", onBusy = OnBusy.SKIP, atLeastFor = "1m")
        public String run() {
            return "done";
        }
    }
}
