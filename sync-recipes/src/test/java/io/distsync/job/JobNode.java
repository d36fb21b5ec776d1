package io.distsync.job;

import io.distsync.error.StaleTokenException;
import io.distsync.job.JobFaults.Phase;
import io.distsync.simulation.SimulatedNode;
import io.distsync.simulation.SimulatedTransaction;
import io.distsync.simulation.Simulation;
import io.distsync.transaction.TransactionParticipant;
import java.time.Duration;
import java.time.Instant;

/** The jobs of one simulated node, and the tasks that they can run. */
final class JobNode {

    static final Duration STOP_TIMEOUT = Duration.ofMillis(100);

    final SyncJobs jobs;

    private final Simulation world;
    private final SimulatedNode node;
    private final JobLedger ledger;
    private final JobFaults faults;

    JobNode(Simulation world, SimulatedNode node, JobLedger ledger, JobFaults faults) {
        this.world = world;
        this.node = node;
        this.ledger = ledger;
        this.faults = faults;
        jobs = SyncJobs.builder(node.service)
                .node(node.name)
                .clock(() -> Instant.ofEpochMilli(world.now() + node.skewMillis))
                .time(world.time)
                .scheduler(node.process)
                .callbackPool(node.process.threads())
                .stopTimeout(STOP_TIMEOUT)
                .build();
        node.shutdownHook = jobs::stop;
        faults.watchClaims(node);
    }

    /** Returns a task that works for the given time, unless it is interrupted. */
    JobTask working(long millis) {
        return run -> {
            ledger.onStart(run, node);
            work(millis, true);
            ledger.onWorked(run);
        };
    }

    /** Returns a task that sometimes throws, outlasts its lease or ignores an interrupt. */
    JobTask erratic() {
        return run -> {
            workErratically(run);
            ledger.onWorked(run);
            reach(Phase.WORKED);
        };
    }

    /** Returns an erratic task that inserts a row and finishes its run in one transaction. */
    JobTask inserting() {
        return run -> {
            workErratically(run);
            insert(run);
            reach(Phase.WORKED);
        };
    }

    private void workErratically(JobRun run) throws InterruptedException {
        ledger.onStart(run, node);
        reach(Phase.WORKING);
        work(world.random.nextInt(200) == 0 ? 4_000 : world.between(10, 200), world.random.nextBoolean());
        if (world.random.nextInt(50) == 0) {
            throw new IllegalStateException("the task has failed");
        }
    }

    private void work(long millis, boolean interruptible) throws InterruptedException {
        for (long left = millis; left > 0; left -= 250) {
            node.process.sleep(Math.min(left, 250));
            if (interruptible && Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private void insert(JobRun run) {
        try (SimulatedTransaction database = new SimulatedTransaction(world, node, () -> reach(Phase.FINISHING));
                TransactionParticipant participant = TransactionParticipant.join(node.service, database)) {
            participant.transaction().finish(run);
            reach(Phase.FINISHED);
            participant.beforeCommit();
            database.commit();
            participant.afterCommit();
            ledger.onRow(run);
        } catch (StaleTokenException e) {
            ledger.onLateFinish();
            throw e;
        }
    }

    private void reach(Phase phase) {
        faults.reach(phase, node);
        node.process.sleep(2);
    }
}
