package io.distsync.boot.autoconfigure;

/** A state type without a topic annotation or an initial value. */
record Room(String name) {}
