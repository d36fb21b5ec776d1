/**
 * The demonstration that {@code mvn -Pcluster} starts. It is among the test sources, which keeps its servers and controls out of
 * the sample's jar.
 *
 * <p>{@link io.distsync.cluster.ClusterMain} serves the page, and starts one JVM for each node and one for the servers. These JVMs
 * keep their data below one temporary directory. Each of them ends when its standard input closes, so none outlives a killed
 * launcher.
 */
@NullMarked
package io.distsync.cluster;

import org.jspecify.annotations.NullMarked;
