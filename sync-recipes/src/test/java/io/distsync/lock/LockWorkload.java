package io.distsync.lock;

import io.distsync.lease.Release;
import io.distsync.simulation.Holders;
import io.distsync.simulation.SimulatedNode;
import io.distsync.simulation.Simulation;
import io.distsync.simulation.Workload;
import java.time.Duration;

/** Two callers on each node of a simulation contend for one lock. A holder writes to a guarded topic before it releases the lock. */
public final class LockWorkload implements Workload {

    private static final String NAME = "main";
    private static final String TOPIC = "lock:" + NAME;
    private static final Duration LEASE = Duration.ofSeconds(3);

    /** Longer than the holds of all other callers together, while the store is healthy. */
    private static final Duration PATIENT_WAIT = Duration.ofSeconds(6);

    private final Simulation world;
    private final Holders holders;
    private long healthySince = Long.MAX_VALUE;
    private boolean stopped;

    public LockWorkload(Simulation world) {
        this.world = world;
        this.holders = new Holders(world, TOPIC, "L1", "L3");
    }

    public static SyncLocks locksOf(Simulation world, SimulatedNode node) {
        return locksOf(world, node, LockOptions.defaults().withLease(LEASE));
    }

    public static SyncLocks locksOf(Simulation world, SimulatedNode node, LockOptions options) {
        return SyncLocks.builder(node.service)
                .defaults(options)
                .time(world.time)
                .scheduler(node.process)
                .callbackPool(node.process.threads())
                .build();
    }

    @Override
    public void start(SimulatedNode node) {
        SyncLocks locks = locksOf(world, node);
        acquire(node, locks);
        acquire(node, locks);
    }

    private void acquire(SimulatedNode node, SyncLocks locks) {
        if (stopped) {
            return;
        }
        boolean mustSucceed = world.now() >= healthySince;
        Duration wait = mustSucceed ? PATIENT_WAIT : Duration.ofMillis(world.between(0, 3_000));
        var unused = locks.tryLockAsync(NAME, wait).whenComplete((grant, failure) -> {
            if (failure == null && grant.isPresent()) {
                hold(node, locks, grant.get(), mustSucceed);
            } else {
                world.log.note(TOPIC, node.name, "does not acquire within %s: %s", wait, String.valueOf(failure));
                world.check(!mustSucceed, TOPIC, node.name, "L2: a waiter starves on a healthy store");
                acquireLater(node, locks);
            }
        });
    }

    private void hold(SimulatedNode node, SyncLocks locks, LockGrant grant, boolean mustLast) {
        holders.onAcquired(node, grant);
        boolean outlastsLease = world.now() < healthySince && world.random.nextInt(50) == 0;
        node.process.after(outlastsLease ? LEASE.toMillis() + 500 : world.between(1, 200), () -> {
            holders.writeGuarded(node, grant);
            world.log.note(TOPIC, node.name, "releases token %s", grant.token().version());
            var unused = grant.releaseAsync().whenComplete((release, failure) -> {
                world.check(failure == null, TOPIC, node.name, "L4: the release fails with %s", failure);
                world.check(
                        !mustLast || release == Release.RELEASED,
                        TOPIC,
                        node.name,
                        "L10: the lock is lost on a healthy store");
                acquireLater(node, locks);
            });
        });
    }

    private void acquireLater(SimulatedNode node, SyncLocks locks) {
        node.process.after(world.between(0, 1_500), () -> acquire(node, locks));
    }

    @Override
    public void expectProgress() {
        healthySince = world.now();
    }

    @Override
    public void checkProgressAndStop() {
        stopped = true;
        for (SimulatedNode node : world.nodes) {
            world.check(
                    holders.hasAcquiredSince(node, healthySince),
                    TOPIC,
                    node.name,
                    "L14: a call hangs on a healthy store");
        }
    }

    @Override
    public void checkAtRest() {
        world.check(world.store.journal(TOPIC).hasNoEntries(), TOPIC, "store", "L7: an entry stays in the queue");
    }
}
