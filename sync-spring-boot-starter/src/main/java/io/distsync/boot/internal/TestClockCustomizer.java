package io.distsync.boot.internal;

/** The bean that gives jobs the clock of a test. Minimum holds of locks follow the real time, so jobs need to know of it. */
@FunctionalInterface
public interface TestClockCustomizer extends JobsCustomizer {}
