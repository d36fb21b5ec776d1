/**
 * A cluster in virtual time, whose history depends only on a seed. The service, the recipes, the followers and the rules of the store
 * are the real ones. Processes, clocks and the network are simulated.
 *
 * <p>{@link io.distsync.simulation.Simulation} is the cluster, and {@link io.distsync.simulation.ClusterFault} lists what can happen
 * to it. Each {@link io.distsync.simulation.Workload} uses one feature on every node and checks its guarantees. The workload of a
 * recipe lies in the package of that recipe. Each {@code Observer} is one view, listener or stream, and compares what it receives with
 * the {@link io.distsync.simulation.Journal}. {@code ClusterSimulationTest} runs all workloads together.
 */
@NullMarked
package io.distsync.simulation;

import org.jspecify.annotations.NullMarked;
