package io.distsync.soak;

import io.distsync.job.JobOptions;
import io.distsync.job.JobRun;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.shard.ShardGroup;
import io.distsync.soak.Holders.Holder;
import io.distsync.soak.Worker.Action;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;

/** A job, and a job for each shard. Both make up all missed runs, so no due time may be left out. */
final class JobRecipe implements Recipe {

    private static final String SINGLE = "single";
    private static final String SHARDED = "sharded";
    private static final Duration SINGLE_PERIOD = Duration.ofSeconds(1);
    private static final Duration SHARDED_PERIOD = Duration.ofSeconds(5);

    private static final JobOptions OPTIONS = JobOptions.defaults()
            .withLease(Node.LEASE)
            .withCatchUp(JobOptions.ALL)
            .withRepeats(1_000);

    private final RunContext context;
    private final Node node;
    private final SyncJobs jobs;

    JobRecipe(RunContext context, Node node, ShardGroup group) {
        this.context = context;
        this.node = node;
        jobs = SyncJobs.builder(node.service()).node(node.toString()).build();
        jobs.schedule(SINGLE, JobSchedule.fixedRate(SINGLE_PERIOD), OPTIONS, run -> record(run, SINGLE_PERIOD));
        jobs.scheduleForEachShard(
                SHARDED, group, JobSchedule.fixedRate(SHARDED_PERIOD), OPTIONS, run -> record(run, SHARDED_PERIOD));
    }

    private void record(JobRun run, Duration period) {
        String name = run.job() + run.shard().map(shard -> "/" + shard.index()).orElse("");
        Holders attempts = context.holders("job " + name, 1);
        Holder attempt = context.enter(attempts, new Holder(run::isValid, false, 1), run.token());
        synchronized (attempts) { // keeps the next attempt from overtaking this one between the two calls
            if (run.isValid()) {
                context.dueTimes().reach(name, step(run.due(), period));
            }
        }
        context.observations().add("attempts of jobs");
        RunContext.pause(Duration.ofMillis(20));
        attempts.leave(attempt);
    }

    private static long step(Instant due, Duration period) {
        return due.toEpochMilli() / period.toMillis();
    }

    void pauseAndResume() {
        context.repeat("the job is paused", () -> jobs.pause(SINGLE));
        RunContext.pause(SINGLE_PERIOD.multipliedBy(2));
        context.repeat("the job is resumed", () -> jobs.resume(SINGLE));
    }

    @Override
    public List<Action> actions(Random random, DeferredCloser closer) {
        return List.of(new Action(1, () -> context.act("status of jobs", jobs::fetchStatus)));
    }

    @Override
    public void checkWhileIdle() {
        Instant now = Instant.now();
        awaitRun(SINGLE, step(now, SINGLE_PERIOD) - 1);
        for (int shard = 0; shard < ShardRecipe.SHARDS; shard++) {
            awaitRun(SHARDED + "/" + shard, step(now, SHARDED_PERIOD) - 1);
        }
    }

    private void awaitRun(String name, long step) {
        node.eventually(
                "sees the job " + name + " catch up", () -> context.dueTimes().highest(name) >= step);
    }

    @Override
    public void close() {
        jobs.close();
    }
}
