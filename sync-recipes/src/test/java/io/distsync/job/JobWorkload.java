package io.distsync.job;

import io.distsync.simulation.SimulatedNode;
import io.distsync.simulation.Simulation;
import io.distsync.simulation.Workload;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The nodes of a simulation run two jobs each second. One of them finishes its runs in a transaction. */
public final class JobWorkload implements Workload {

    static final JobSchedule EACH_SECOND = JobSchedule.of(
            "each second", time -> time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1));

    /** Options that give up no due time. */
    static final JobOptions PERSISTENT = JobOptions.defaults()
            .withCatchUp(JobOptions.ALL)
            .withRepeats(1_000)
            .withRetries(1_000)
            .withRetryDelay(Duration.ofMillis(10))
            .withTimeLimit(Duration.ofSeconds(6))
            .withLease(Duration.ofSeconds(3));

    private static final String ERRATIC = "erratic";
    private static final String INSERTING = "inserting";

    /** The time in which the nodes make up for the due times that the faults have delayed. */
    private static final long CATCH_UP_MILLIS = 60_000;

    final JobLedger ledger;
    final JobFaults faults;

    private final Simulation world;
    private final Map<SimulatedNode, JobNode> nodes = new HashMap<>();
    private long lastDue;

    public JobWorkload(Simulation world) {
        this.world = world;
        ledger = new JobLedger(world);
        faults = new JobFaults(world, ledger);
    }

    /** Returns the jobs of the node. A test of one situation schedules its own jobs there, instead of starting this workload. */
    JobNode on(SimulatedNode node) {
        return nodes.computeIfAbsent(node, absent -> new JobNode(world, node, ledger, faults));
    }

    @Override
    public void start(SimulatedNode node) {
        JobNode own = on(node);
        own.jobs.schedule(ERRATIC, EACH_SECOND, PERSISTENT, own.erratic());
        own.jobs.schedule(INSERTING, EACH_SECOND, PERSISTENT, own.inserting());
    }

    @Override
    public void expectProgress() {}

    @Override
    public void checkProgressAndStop() {
        lastDue = world.now();
        stopOnceCaughtUp(lastDue + CATCH_UP_MILLIS);
    }

    private void stopOnceCaughtUp(long deadline) {
        if (ledger.of(ERRATIC).hasFinished(lastDue) && ledger.of(INSERTING).hasFinished(lastDue)) {
            world.nodes.forEach(node -> {
                var unused = on(node).jobs.stop();
            });
        } else {
            ledger.check(world.now() < deadline, "J1", "a job", "does not catch up on a healthy store");
            world.after(1_000, () -> stopOnceCaughtUp(deadline));
        }
    }

    @Override
    public void checkAtRest() {
        for (String job : List.of(ERRATIC, INSERTING)) {
            List<Long> succeeded = ledger.of(job).succeeded();
            for (int i = 1; i < succeeded.size() && !world.sizes.losesCommits(); i++) {
                ledger.check(succeeded.get(i) == succeeded.get(i - 1) + 1_000, "J1", job, "has skipped a due time");
            }
        }
    }
}
