package io.distsync.job;

import io.distsync.ScheduledService;
import io.distsync.SyncService;
import io.distsync.backend.BackendTransaction;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.local.LocalTransaction;
import io.distsync.error.StaleTokenException;
import io.distsync.job.JobFaults.Fault;
import io.distsync.job.JobFaults.Phase;
import io.distsync.transaction.TransactionParticipant;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One life of an application: the real service and the real jobs, in a simulated process. */
final class SimulatedNode {

    static final Duration STOP_TIMEOUT = Duration.ofMillis(100);

    final String name;
    final SimulatedProcess process;
    final SimulatedLink link;
    final SyncJobs jobs;
    final Consumer<SimulatedNode> application;

    /** The wall clock minus the clock of the store. */
    long skewMillis;

    private final JobSimulation world;
    private final SyncService service;

    SimulatedNode(JobSimulation world, String name, Consumer<SimulatedNode> application) {
        this.world = world;
        this.name = name;
        this.application = application;
        process = new SimulatedProcess(world.time, world.random);
        link = new SimulatedLink(world, this);
        service = ScheduledService.create(link, world.time, process);
        jobs = SyncJobs.builder(service)
                .node(name)
                .clock(() -> Instant.ofEpochMilli(world.now() + skewMillis))
                .time(world.time)
                .scheduler(process)
                .callbackPool(process.threads())
                .stopTimeout(STOP_TIMEOUT)
                .build();
    }

    /** Returns a task that works for the given time, unless it is interrupted. */
    JobTask working(long millis) {
        return run -> {
            world.ledger.onStart(run, this);
            work(millis, true);
            world.ledger.onWorked(run);
        };
    }

    /** Returns a task that sometimes throws, outlasts its lease or ignores an interrupt. */
    JobTask erratic() {
        return run -> {
            workErratically(run);
            world.ledger.onWorked(run);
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
        world.ledger.onStart(run, this);
        reach(Phase.WORKING);
        work(world.random.nextInt(200) == 0 ? 4_000 : world.between(10, 200), world.random.nextBoolean());
        if (world.random.nextInt(50) == 0) {
            throw new IllegalStateException("the task has failed");
        }
    }

    private void work(long millis, boolean interruptible) throws InterruptedException {
        for (long left = millis; left > 0; left -= 250) {
            process.sleep(Math.min(left, 250));
            if (interruptible && Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private void insert(JobRun run) {
        int restarts = world.storeRestarts;
        try (RemoteTransaction database = new RemoteTransaction(world.store.begin());
                TransactionParticipant participant = TransactionParticipant.join(service, database)) {
            participant.transaction().finish(run);
            reach(Phase.FINISHED);
            participant.beforeCommit();
            if (world.storeRestarts != restarts) {
                world.faults.countHit(Fault.STORE_RESTART, this);
                throw new IllegalStateException("the restart of the store has ended the transaction");
            }
            participant.afterCommit();
            world.ledger.onRow(run);
        } catch (StaleTokenException e) {
            world.ledger.onLateFinish();
            throw e;
        }
    }

    private void reach(Phase phase) {
        world.faults.reach(phase, this);
        process.sleep(2);
    }

    void kill() {
        process.close();
        link.close();
    }

    /** A transaction whose fence takes time to reach the store, and waits in virtual time for the lock of another transaction. */
    private final class RemoteTransaction implements BackendTransaction, AutoCloseable {

        private final LocalTransaction transaction;
        private @Nullable String locked;

        RemoteTransaction(LocalTransaction transaction) {
            this.transaction = transaction;
        }

        @Override
        public @Nullable Version raiseFence(String topic, String fence, Version token) {
            reach(Phase.FINISHING);
            while (!world.lockedFences.add(fence)) {
                process.sleep(50);
            }
            locked = fence;
            return transaction.raiseFence(topic, fence, token);
        }

        @Override
        public Page read(String topic, Selection selection) {
            return transaction.read(topic, selection);
        }

        @Override
        public void lock(Collection<String> topics) {
            throw new AssertionError("a finish must not lock the topic of the jobs");
        }

        @Override
        public CommitResult commit(Commit commit) {
            throw new AssertionError("a finish must not write the topic of the jobs");
        }

        @Override
        public void afterCommit() {
            transaction.afterCommit();
        }

        @Override
        public void close() {
            transaction.close();
            world.lockedFences.remove(locked);
        }
    }
}
