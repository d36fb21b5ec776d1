package io.distsync.soak;

import io.distsync.backend.SyncBackend;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** The nodes of a run. The first one runs throughout, so that its leaks add up. The others are replaced over time. */
final class RunningNodes implements AutoCloseable {

    /* Threads. One thread at a time starts and stops nodes. Any thread may read the list of nodes. */

    private final RunContext context;
    private final Random random;
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private int joined;

    RunningNodes(RunContext context, Random random) {
        this.context = context;
        this.random = random;
        // Raft members need each other to start, so all of them connect before the first node uses the store.
        List<SyncBackend> backends = IntStream.range(0, Plan.NODES)
                .mapToObj(context.store()::connect)
                .toList();
        for (int slot = 0; slot < Plan.NODES; slot++) {
            nodes.add(join(slot, backends.get(slot)));
        }
    }

    private Node join(int slot, SyncBackend backend) {
        joined++;
        return new Node(
                context, "m" + joined, slot == 0, backend, context.store().database(slot), random.nextLong());
    }

    /** Returns the nodes, of which one may be stopping or closed. */
    List<Node> all() {
        return nodes;
    }

    Node first() {
        return nodes.get(0);
    }

    void startWork() {
        nodes.forEach(Node::startWork);
    }

    void stopWork() throws InterruptedException {
        for (Node node : nodes) {
            node.stopWork();
        }
    }

    /** Shuts down or crashes a node under load, and starts another one in its place. */
    void replaceNode() throws InterruptedException {
        int slot = 1 + random.nextInt(nodes.size() - 1);
        Node old = nodes.get(slot);
        if (random.nextInt(3) == 0) {
            old.crash();
            context.faults().add("a node crashes");
        } else {
            old.stopWork();
            old.close();
            context.procedures().add("restart of a node");
        }
        Node fresh = join(slot, context.store().connect(slot));
        fresh.startWork();
        nodes.set(slot, fresh);
    }

    /** Closes the recipes of all nodes before any backend, because Raft members release leases only with a majority. */
    @Override
    public void close() {
        nodes.forEach(Node::closeRecipes);
        nodes.forEach(Node::close);
    }
}
