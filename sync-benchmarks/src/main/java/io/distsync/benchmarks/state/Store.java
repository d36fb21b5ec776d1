package io.distsync.benchmarks.state;

/** A running system that keeps an {@link AppState} for each topic. */
public interface Store {

    /** Connects a new node. */
    Node connect();

    /** Returns this store with nodes whose threads update a state one after another. */
    default Store queued() {
        return () -> {
            Node node = connect();
            return topic -> new QueuedState(node.state(topic));
        };
    }

    /** A client with its own connections. */
    interface Node {

        SharedState state(String topic);
    }
}
