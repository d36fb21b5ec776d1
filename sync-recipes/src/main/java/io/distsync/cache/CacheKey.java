package io.distsync.cache;

import io.distsync.backend.CacheStore.Address;
import io.distsync.cache.internal.key.KeyId;
import io.distsync.cache.internal.key.KeyIds;
import java.util.Objects;

/**
 * A key as the application gave it, its hash code at that time, and its address in the store.
 *
 * @param ambiguous see {@link KeyId#ambiguous}
 * @param unstable see {@link KeyId#unstable}
 */
record CacheKey(Object given, int hash, Address address, boolean ambiguous, boolean unstable) {

    CacheKey(Object given, Address address) {
        this(given, given.hashCode(), address, false, false);
    }

    /** Returns whether equality with the given object still implies the same id. */
    boolean isIndexable() {
        return !KeyIds.hasIdentityEquals(id()) && given.hashCode() == hash;
    }

    /** Returns whether a key with the same id denotes the same entry. */
    boolean matches(CacheKey other) {
        return !(ambiguous || other.ambiguous) || (hash == other.hash && Objects.deepEquals(given, other.given));
    }

    String id() {
        return address.id();
    }
}
