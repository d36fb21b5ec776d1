package io.distsync.benchmarks;

/** The durations of a warm-up and of the measurement that follows. */
public record Timing(long warmUpMillis, long millis) {}
