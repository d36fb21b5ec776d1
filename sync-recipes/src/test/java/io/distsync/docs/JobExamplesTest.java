package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.job.JobOptions;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class JobExamplesTest {

    private static final Instant START = Instant.parse("2026-03-01T00:00:00Z");

    @Test
    void hourlyJobMakesUpEveryMissedHour() {
        AtomicReference<Instant> now = new AtomicReference<>(START);
        List<Instant> billed = new CopyOnWriteArrayList<>();
        try (ExampleCluster cluster = new ExampleCluster();
                SyncService sync = cluster.node();
                SyncJobs jobs = SyncJobs.builder(sync).clock(now::get).build()) {
            jobs.schedule(
                    "billing",
                    JobSchedule.fixedRate(Duration.ofHours(1)),
                    JobOptions.defaults().withCatchUp(JobOptions.ALL).withRetries(3),
                    run -> billed.add(run.due()));
            jobs.whenIdle().join();

            now.set(START.plus(Duration.ofHours(3)));
            jobs.whenIdle().join();

            Instant first = billed.get(0);
            assertThat(billed)
                    .containsExactly(
                            first, first.plusSeconds(3_600), first.plusSeconds(7_200), first.plusSeconds(10_800));
            assertThat(cluster.node(node -> SyncJobs.builder(node).build()).history("billing"))
                    .extracting(JobRecord::outcome)
                    .containsOnly(JobOutcome.SUCCEEDED);
        }
    }
}
