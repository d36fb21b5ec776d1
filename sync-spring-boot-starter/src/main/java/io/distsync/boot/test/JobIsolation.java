package io.distsync.boot.test;

import io.distsync.boot.internal.StoreResetListener;
import org.springframework.context.ApplicationListener;
import org.springframework.test.context.event.AfterTestExecutionEvent;

/** Keeps the runs and the failures of jobs within the test that has caused them. */
record JobIsolation(SyncTestJobs jobs, JobResults results)
        implements StoreResetListener, ApplicationListener<AfterTestExecutionEvent> {

    /** Runs before the {@code @AfterEach} methods and before mocks are reset, so a job still finds the fixture of its test. */
    @Override
    public void onApplicationEvent(AfterTestExecutionEvent event) {
        jobs.awaitIdle();
        results.throwFailures();
    }

    @Override
    public void beforeReset() {
        try {
            jobs.awaitIdle();
        } catch (AssertionError stillRunning) {
            // The reset deletes the lease of the attempt, which interrupts it.
        }
    }

    @Override
    public void afterReset() {
        jobs.awaitIdle();
        results.forgetFailures();
        jobs.restartAt(TestClock.realTime());
    }
}
