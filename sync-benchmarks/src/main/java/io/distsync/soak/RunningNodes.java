package io.distsync.soak;

import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** The nodes of a run. Nodes are replaced over time, but their number stays the same. */
final class RunningNodes implements AutoCloseable {

    /* Threads. One thread at a time starts and stops nodes. Any thread may read the list of nodes. */

    private final RunContext context;
    private final Random random;
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private int joined;
    private boolean working;

    RunningNodes(RunContext context, Random random) {
        this.context = context;
        this.random = random;
        for (int i = 0; i < context.plan().nodes(); i++) {
            nodes.add(join());
        }
    }

    private Node join() {
        joined++;
        return new Node(context, "m" + joined, random.nextLong());
    }

    List<Node> all() {
        return nodes;
    }

    void startWork() {
        working = true;
        nodes.forEach(Node::startWork);
    }

    void stopWork() throws InterruptedException {
        working = false;
        for (Node node : nodes) {
            node.stopWork();
        }
    }

    /** Starts a new node, then shuts down or crashes a random old node. */
    void replaceNode() throws InterruptedException {
        Node old = nodes.get(random.nextInt(nodes.size()));
        Node fresh = join();
        if (working) {
            fresh.startWork();
        }
        nodes.add(fresh);
        nodes.remove(old);
        if (random.nextInt(3) == 0) {
            old.crash();
            context.operations().add("node crash");
        } else {
            old.stopWork();
            old.close();
            context.operations().add("node shutdown");
        }
    }

    @Override
    public void close() {
        nodes.forEach(Node::close);
        nodes.clear();
    }
}
