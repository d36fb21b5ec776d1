package io.distsync.backend;

/**
 * A snapshot of a server that has turned read-only. It has every commit that this server has acknowledged, but another server may
 * have accepted later ones.
 */
public interface StaleSnapshot extends StoreSnapshot {

    /** Returns the higher of the {@linkplain StoreAdmin#readEpochFloor epoch floor} and the server's clock in milliseconds. */
    long readEpochFloor();
}
