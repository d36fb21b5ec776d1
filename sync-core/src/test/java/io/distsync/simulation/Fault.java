package io.distsync.simulation;

/** Something that goes wrong in a simulation. */
@FunctionalInterface
public interface Fault {

    /** Begins the fault on the node, or on the whole cluster if it is of that kind. */
    void strike(Simulation world, SimulatedNode node, long millis);
}
