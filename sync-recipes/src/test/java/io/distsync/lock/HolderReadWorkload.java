package io.distsync.lock;

import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.context.GrantScopes;
import io.distsync.simulation.SimulatedNode;
import io.distsync.simulation.Simulation;
import io.distsync.simulation.Situation;
import io.distsync.simulation.Workload;
import io.distsync.version.Version;
import java.time.Duration;

/** Two callers on each node of a simulation read an entry from a handle or a replica, and replace it under a lock. */
public final class HolderReadWorkload implements Workload {

    private static final Topic<Long> TOPIC = Topic.of("under-lock", Long.class);
    private static final String KEY = "key";
    private static final long MAX_WAIT_MILLIS = 2_000;

    private final Simulation world;

    /** The newest write that the store has acknowledged to a valid holder. */
    private Version acknowledged = Version.ABSENT;

    private long writes;
    private long writesBeforeHealthy = Long.MAX_VALUE;
    private boolean stopped;

    public HolderReadWorkload(Simulation world) {
        this.world = world;
    }

    @Override
    public void start(SimulatedNode node) {
        SyncMap<Long> map = node.service.map(TOPIC);
        var unused = map.syncAsync(KEY).thenAcceptBoth(map.replicaAsync(), (handle, replica) -> {
            Callers callers = new Callers(node, handle, replica);
            callers.acquireLater();
            callers.acquireLater();
        });
    }

    private final class Callers {

        private final SimulatedNode node;
        private final SyncLocks locks;
        private final DistributedSync<Long> handle;
        private final MapReplica<Long> replica;

        Callers(SimulatedNode node, DistributedSync<Long> handle, MapReplica<Long> replica) {
            this.node = node;
            this.locks = LockWorkload.locksOf(world, node);
            this.handle = handle;
            this.replica = replica;
        }

        /** The callers of a node start at full seconds, so that they are often neighbours in the queue. */
        void acquireLater() {
            if (!stopped) {
                node.process.after(1_000 * world.between(1, 2) - world.now() % 1_000, this::acquire);
            }
        }

        private void acquire() {
            var unused = locks.tryLockAsync(TOPIC.name(), Duration.ofSeconds(3)).whenComplete((grant, failure) -> {
                try {
                    if (failure == null) {
                        grant.ifPresent(this::hold);
                    }
                } catch (NotAppliedException e) {
                    world.check(
                            writes <= writesBeforeHealthy,
                            TOPIC.name(),
                            node.name,
                            "L23: a check fails on a healthy store");
                    var unusedToo = grant.orElseThrow().releaseAsync();
                } catch (RuntimeException e) {
                    world.check(node.process.isDead(), TOPIC.name(), node.name, "L23: a holder's read throws %s", e);
                }
                acquireLater();
            });
        }

        private void hold(LockGrant grant) {
            read(grant, world.random.nextBoolean());
            var write = handle.putAsync(++writes);
            node.process.await(write, Duration.ofMinutes(1).toNanos());
            if (write.isDone() && !write.isCompletedExceptionally() && isHeld(grant)) {
                acknowledged = write.join().version();
            }
            var unused = grant.releaseAsync();
        }

        private void read(LockGrant grant, boolean fromHandle) {
            Version expected = acknowledged;
            GrantScopes.Section outsideCallback =
                    GrantScopes.of(node.service.backend()).suspend();
            boolean wasBehind = expected.isNewerThan(version(fromHandle));
            long startMillis = world.now();
            Version found;
            try {
                grant.handle.bindToCaller(); // A blocking acquisition would stop the virtual time.
                found = version(fromHandle);
            } finally {
                outsideCallback.close();
            }

            long waitedMillis = world.now() - startMillis;
            world.log.note(TOPIC.name(), node.name, "reads %s under the lock after %d ms", found, waitedMillis);
            boolean isHealthy = writes > writesBeforeHealthy;
            world.check(
                    !isHealthy || waitedMillis < MAX_WAIT_MILLIS,
                    TOPIC.name(),
                    node.name,
                    "L23: a check takes too long");
            if (!expected.isNewerThan(found)) {
                if (wasBehind) {
                    world.reach(Situation.HOLDER_AHEAD_OF_FEED);
                } else if (isHealthy && waitedMillis == 0) {
                    world.reach(Situation.INHERITED_CHECK);
                }
            } else if (isHeld(grant) && !world.store.hasLostCommitsSince(expected)) {
                world.check(false, TOPIC.name(), node.name, "L22: the holder misses %s", expected);
            }
        }

        /** A node whose grant the store has lost works beside the next holder, not before it. */
        private boolean isHeld(LockGrant grant) {
            return grant.isValid()
                    && !world.store.hasLostCommitsSince(grant.token().version());
        }

        private Version version(boolean fromHandle) {
            return fromHandle
                    ? handle.versioned().version()
                    : replica.get(KEY).map(Versioned::version).orElse(Version.ABSENT);
        }
    }

    @Override
    public void expectProgress() {
        writesBeforeHealthy = writes;
    }

    @Override
    public void checkProgressAndStop() {
        stopped = true;
        world.check(writes > writesBeforeHealthy, TOPIC.name(), "test", "no holder writes on a healthy store");
    }

    @Override
    public void checkAtRest() {
        for (SimulatedNode node : world.nodes) {
            world.check(!node.link.isCatchingUp(), TOPIC.name(), node.name, "a check never ends");
        }
    }
}
