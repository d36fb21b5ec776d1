package io.distsync.boot.internal.job;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.SyncJob;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;

@SlowTest
class ShedLockJobTest extends FormerLockContract {

    static class NotEnabled extends Work {

        @Override
        @SyncJob(name = "job", fixedRate = 1)
        @SchedulerLock(name = "report")
        void run() {
            super.run();
        }
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "2h", defaultLockAtLeastFor = "${hold}")
    static class Enabled extends NotEnabled {}

    @Override
    Class<?> bean() {
        return Enabled.class;
    }

    @Override
    Runnable lock(ApplicationContext oldNode) {
        var configuration = new LockConfiguration(Instant.now(), "report", Duration.ofHours(1), Duration.ZERO);
        return oldNode.getBean(LockProvider.class).lock(configuration).orElseThrow()::unlock;
    }

    @Test
    void lockThatShedLockDoesNotTakeFailsTheStart() {
        assertThatThrownBy(() -> applications.start(NotEnabled.class))
                .hasMessageContainingAll("NotEnabled.run()", "ShedLock does not intercept it");
    }
}
