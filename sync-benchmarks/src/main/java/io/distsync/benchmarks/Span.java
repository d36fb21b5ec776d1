package io.distsync.benchmarks;

/** The durations of a warm-up and of the measurement that follows. */
record Span(long warmUpMillis, long millis) {}
