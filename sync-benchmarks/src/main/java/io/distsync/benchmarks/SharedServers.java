package io.distsync.benchmarks;

/**
 * The servers that all measurements of an {@link Overview} share because they start slowly.
 *
 * @param kafka {@code host:port}
 * @param zooKeeper {@code host:port}
 */
record SharedServers(String kafka, String zooKeeper) {}
