package io.distsync.cache;

import io.distsync.backend.CacheStore.Address;

/** A key as the application gave it, its hash code at that time, and its address in the store. */
record CacheKey(Object given, int hash, Address address) {

    CacheKey(Object given, Address address) {
        this(given, given.hashCode(), address);
    }

    /** Returns whether equality with the given object still implies the same id. */
    boolean isIndexable() {
        return !KeyIds.hasIdentityEquals(id()) && given.hashCode() == hash;
    }

    String id() {
        return address.id();
    }
}
