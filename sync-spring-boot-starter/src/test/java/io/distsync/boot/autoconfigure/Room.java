package io.distsync.boot.autoconfigure;

/** A state type without a topic annotation or an initial value. */
public record Room(String name) {}
