package io.distsync.cache;

import org.jspecify.annotations.Nullable;

/** A value that came from the store or from a loader. */
record Found<V>(@Nullable V value) implements CacheLookup.Hit<V> {}
