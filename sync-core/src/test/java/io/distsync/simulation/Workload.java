package io.distsync.simulation;

/**
 * Uses one feature on every node, and checks its guarantees. Safety is checked on each event. Progress is checked at the end
 * of a run, which calls the last three methods once each, in their order.
 */
public interface Workload {

    /** Starts the work on a new node. */
    void start(SimulatedNode node);

    /** Signals that all faults have ended, and that their leases and timeouts have passed. Each call must succeed from now on. */
    void expectProgress();

    /** Checks the progress beside the traffic, and then stops the traffic. */
    void checkProgressAndStop();

    /** Checks the state after the cluster has come to rest. */
    void checkAtRest();
}
