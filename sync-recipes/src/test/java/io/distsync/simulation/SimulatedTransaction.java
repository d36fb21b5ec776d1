package io.distsync.simulation;

import io.distsync.backend.BackendTransaction;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.support.TopicStore;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A transaction that only reads and raises one fence. It waits in virtual time if another transaction has locked that fence. */
public final class SimulatedTransaction implements BackendTransaction, AutoCloseable {

    private final Simulation world;
    private final SimulatedNode node;
    private final int restartsAtBegin;
    private final Runnable beforeFence;
    private @Nullable String lockedFence;
    private Runnable raise = () -> {};

    /** @param beforeFence runs while the fence is on its way to the store */
    public SimulatedTransaction(Simulation world, SimulatedNode node, Runnable beforeFence) {
        this.world = world;
        this.node = node;
        this.restartsAtBegin = world.store.restarts();
        this.beforeFence = beforeFence;
    }

    @Override
    public @Nullable Version raiseFence(String topic, String fence, Version token) {
        beforeFence.run();
        while (!world.store.lockedFences.add(fence)) {
            node.process.sleep(50);
        }
        lockedFence = fence;
        TopicStore store = world.store.open(topic);
        Version highest = store.image().fences().get(fence);
        if (highest != null && highest.isNewerThan(token)) {
            return highest;
        }
        raise = () -> store.commit(
                new Commit(
                        topic,
                        new RequestId(world.random.nextLong(), 1),
                        store.head(),
                        List.of(Check.fence(fence, token)),
                        List.of(),
                        Selection.none(),
                        store.image().options()),
                world.now());
        return null;
    }

    @Override
    public Page read(String topic, Selection selection) {
        return world.store.read(topic, selection);
    }

    @Override
    public void lock(Collection<String> topics) {
        throw new AssertionError("the transaction must not lock " + topics);
    }

    @Override
    public CommitResult commit(Commit commit) {
        throw new AssertionError("the transaction must not write " + commit.topic());
    }

    /** Commits, unless a restart of the store has ended the transaction. */
    public void commit() {
        if (world.store.restarts() != restartsAtBegin || !world.store.isUp()) {
            throw new IllegalStateException("the restart of the store has ended the transaction");
        }
        raise.run();
        close();
    }

    @Override
    public void afterCommit() {}

    @Override
    public void close() {
        world.store.lockedFences.remove(lockedFence);
        lockedFence = null;
    }
}
