package io.distsync.internal.write;

import io.distsync.backend.Page;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The read of an update's entry that has started before its batch.
 *
 * @param generation the {@linkplain EntryCache#generation generation of the cache} before the request
 * @param reply completes with {@code null} if the page is not to be used
 */
record EarlyRead(int generation, CompletableFuture<@Nullable Page> reply) {}
