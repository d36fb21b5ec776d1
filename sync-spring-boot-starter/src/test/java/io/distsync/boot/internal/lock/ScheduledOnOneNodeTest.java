package io.distsync.boot.internal.lock;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.lease.FencingToken;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Tests two applications that schedule the same jobs on one store. They use Spring Boot's scheduler, which waits for a
 * running job at shutdown. Otherwise the job's lock would stay busy until its lease expires.
 */
@SlowTest
class ScheduledOnOneNodeTest {

    private final Runs runs = new Runs();
    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncLockAutoConfiguration.class,
                    TaskSchedulingAutoConfiguration.class))
            .withUserConfiguration(Scheduling.class)
            .withBean(SyncBackend.class, () -> store, definition -> definition.setDestroyMethodName(""))
            .withBean(Runs.class, () -> runs);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void jobsOfTwoNodesNeverOverlap() {
        contexts.run(one -> contexts.run(two -> {
            assertThat(one.getBean(SyncService.class)).isNotSameAs(two.getBean(SyncService.class));
            eventually().until(() -> runs.tokens.size() >= 20);
            assertThat(runs.maxConcurrent).hasValue(1);
            assertThat(runs.tokens).doesNotHaveDuplicates().isSorted();
        }));
    }

    @Test
    void jobWithAMinimumHoldRunsOnceForBothNodes() {
        contexts.run(one -> contexts.run(two -> {
            // By then, each node has triggered its job many times.
            eventually().until(() -> runs.tokens.size() >= 20 && runs.rare.get() > 0);
            assertThat(runs.rare).hasValue(1);
        }));
        // A node that starts after the others have stopped also skips the job.
        int before = runs.tokens.size();
        contexts.run(three -> {
            eventually().until(() -> runs.tokens.size() >= before + 10);
            assertThat(runs.rare).hasValue(1);
        });
    }

    static class Runs {

        final List<FencingToken> tokens = new CopyOnWriteArrayList<>();
        final AtomicInteger running = new AtomicInteger();
        final AtomicInteger maxConcurrent = new AtomicInteger();
        final AtomicInteger rare = new AtomicInteger();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {

        @Bean
        Jobs jobs(Runs runs, SyncLockedGrants grants) {
            return new Jobs(runs, grants);
        }
    }

    static class Jobs {

        private final Runs runs;
        private final SyncLockedGrants grants;

        Jobs(Runs runs, SyncLockedGrants grants) {
            this.runs = runs;
            this.grants = grants;
        }

        @Scheduled(fixedRate = 2)
        @SyncLocked(name = "often", onBusy = OnBusy.SKIP)
        void often() {
            runs.maxConcurrent.accumulateAndGet(runs.running.incrementAndGet(), Math::max);
            runs.tokens.add(grants.current().token());
            runs.running.decrementAndGet();
        }

        @Scheduled(fixedRate = 2)
        @SyncLocked(name = "rare", onBusy = OnBusy.SKIP, atLeastFor = "1h")
        void rare() {
            runs.rare.incrementAndGet();
        }
    }
}
