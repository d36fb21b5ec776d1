package io.distsync.benchmarks.state;

/** A running system that keeps an {@link AppState} for each topic. */
public interface Store {

    /** Connects a new node. */
    Node connect();

    /** A client with its own connections. */
    interface Node {

        SharedState state(String topic);
    }
}
