package io.distsync.backend;

/**
 * Identifies the lease that keeps an entry from expiring. A lease survives writes that use {@link LeaseRule#keep()}.
 * Renewing a lease does not produce a change.
 *
 * @param id an id that the holder chooses; it distinguishes successive leases on the same key
 */
public record Lease(String topic, String key, String id) {}
