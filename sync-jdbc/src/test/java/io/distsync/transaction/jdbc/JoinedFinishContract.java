package io.distsync.transaction.jdbc;

import static io.distsync.job.JobOutcome.FAILED;
import static io.distsync.job.JobOutcome.LOST;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.SyncService;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.error.StaleTokenException;
import io.distsync.job.JobOptions;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobRun;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Adds the rules for a transaction that finishes the run of a job. */
abstract class JoinedFinishContract extends JoinedCommitsContract {

    private static final JobSchedule ONCE = JobSchedule.fixedRate(Duration.ofDays(1_000));

    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private SyncJobs jobs(SyncService service) {
        return SyncJobs.builder(service).namespace(stock.name()).build();
    }

    private void work(SyncService service, JobRun run) {
        commit(service, tx -> {
            tx.update(stock, n -> n + 1);
            tx.finish(run);
        });
    }

    private static List<JobOutcome> outcomes(SyncJobs jobs, int count) {
        jobs.whenIdle().join();
        return eventually()
                .until(
                        () -> jobs.history("job").stream()
                                .map(JobRecord::outcome)
                                .toList(),
                        outcomes -> outcomes.size() >= count);
    }

    /** Ends the lease of the running attempt in the store, as its expiry would. */
    private void expireLease() {
        backend()
                .commit(Commit.of(
                        "sync.jobs:" + stock.name(),
                        RequestId.NONE,
                        Version.ABSENT,
                        List.of(),
                        List.of(Mutation.delete("lease/job/0/0"))))
                .toCompletableFuture()
                .join();
    }

    @Test
    @DisplayName("T13: a run whose node stops between the commit and the record is not repeated")
    void committedRunIsNotRepeated() {
        recover(
                run -> {
                    work(sync, run);
                    started.complete(null);
                    released.join();
                },
                SUCCEEDED);
    }

    @Test
    @DisplayName("T13: a finish is refused after another node has ended the attempt")
    void lateFinishIsRefused() {
        AtomicReference<Throwable> refusal = new AtomicReference<>();

        recover(
                run -> {
                    started.complete(null);
                    released.join();
                    refusal.set(catchThrowable(() -> work(sync, run)));
                },
                SUCCEEDED,
                LOST);

        assertThat(refusal.get()).isInstanceOf(StaleTokenException.class);
    }

    /** Lets a second node take over while the task of the first one waits. */
    private void recover(JobTask task, JobOutcome... expected) {
        try (SyncJobs first = jobs(sync);
                SyncJobs second = jobs(sync)) {
            first.schedule("job", ONCE, JobOptions.defaults().withLease(Duration.ofHours(1)), task);
            started.join();
            expireLease();
            second.schedule("job", ONCE, run -> work(sync, run));
            assertThat(outcomes(second, expected.length)).containsExactly(expected);
            released.complete(null);
            first.stop().join();

            assertThat(outcomes(second, 0)).containsExactly(expected);
            assertThat(stored(stock)).isOne();
        }
    }

    @Test
    @DisplayName("T13: of several transactions of one attempt, only the first commit finishes the run")
    void attemptFinishesOnce() {
        try (SyncJobs jobs = jobs(sync)) {
            jobs.schedule("job", ONCE, run -> {
                rollBack(tx -> tx.finish(run));
                commit(tx -> {
                    tx.update(stock, n -> n + 1);
                    tx.finish(run);
                    tx.finish(run);
                });
                work(sync, run);
            });

            assertThat(outcomes(jobs, 1)).containsExactly(SUCCEEDED);
            assertThat(stored(stock)).isOne();
        }
    }

    @Test
    @DisplayName("T13: a run whose finish has rolled back fails")
    void rolledBackFinishFailsTheRun() {
        try (SyncJobs jobs = jobs(sync)) {
            jobs.schedule("job", ONCE, run -> rollBack(tx -> tx.finish(run)));

            assertThat(outcomes(jobs, 1)).containsExactly(FAILED);
        }
    }
}
