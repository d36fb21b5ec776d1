package io.distsync.boot.internal.job;

import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A node without Spring that shares the store of the application under test. */
final class OtherNode implements AutoCloseable {

    /** A schedule that is not due during a test. */
    static final JobSchedule TOMORROW =
            JobSchedule.fixedRate(Duration.ofDays(1)).withInitialDelay(Duration.ofDays(1));

    private final SyncService service;
    final SyncJobs jobs;

    OtherNode(SyncBackend store) {
        service = SyncService.using(store);
        jobs = SyncJobs.builder(service).node("other").build();
    }

    void schedule(String name, JobTask task) {
        jobs.schedule(name, TOMORROW, task);
        awaitIdle(jobs);
    }

    static void awaitIdle(SyncJobs jobs) {
        jobs.whenIdle().orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        jobs.close();
        service.close();
    }
}
