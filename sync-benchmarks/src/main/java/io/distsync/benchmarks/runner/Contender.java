package io.distsync.benchmarks.runner;

import java.util.function.Function;

/**
 * One way to run the workload of a comparison.
 *
 * @param name the name in the table
 * @param setUp starts the servers and clients, and passes them to the fixture for closing
 */
public record Contender(String name, Function<Fixture, Trial> setUp) {}
