package io.distsync.boot.internal.job;

import static io.distsync.boot.internal.job.JobApplications.outcomes;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncLocked;
import io.distsync.job.JobOutcome;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationContext;

@SlowTest
class SyncLockedJobTest extends FormerLockContract {

    static class Skipping extends Work {

        @Override
        @SyncJob(name = "job", fixedRate = 1)
        @SyncLocked(name = "report", onBusy = OnBusy.SKIP, atLeastFor = "${hold}")
        void run() {
            super.run();
        }
    }

    static class Throwing {

        @SyncJob(name = "job", fixedRate = 1)
        @SyncLocked(name = "${lock}", waitFor = "0s")
        void run() {
            throw new LockNotAcquiredException("a lock of the body");
        }
    }

    @Override
    Class<?> bean() {
        return Skipping.class;
    }

    @Override
    Runnable lock(ApplicationContext oldNode) {
        return oldNode.getBean(SyncLocks.class).tryLock("report", Duration.ZERO).orElseThrow()::close;
    }

    @ParameterizedTest
    @CsvSource({"report, SKIPPED", "other, FAILED"})
    void onlyTheExceptionOfTheMethodsOwnLockSkipsTheRun(String lock, JobOutcome outcome) {
        var unused = lock(applications.start(Work.class));

        assertThat(outcomes(applications.start(Throwing.class, "lock=" + lock))).containsExactly(outcome);
    }
}
