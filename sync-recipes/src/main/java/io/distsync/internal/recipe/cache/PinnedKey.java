package io.distsync.internal.recipe.cache;

import java.util.concurrent.CompletableFuture;

/** A key of one cache as it was at one moment, for a write that takes place later. */
public interface PinnedKey {

    /** Returns an id that all keys share which a write of this key replaces or evicts. */
    String id();

    /** Returns whether a write of this key clears the cache, because an equal key may have another id. */
    boolean clearsOnWrite();

    /** Returns whether both keys denote the same entry. */
    boolean matches(PinnedKey other);

    /** Returns whether the application's object still denotes the pinned key. */
    boolean isIntact();

    /** Evicts the key as it was when it was pinned. */
    CompletableFuture<Void> evictAsync();
}
