package io.distsync.shard;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.SyncMap;
import io.distsync.error.StaleTokenException;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.shard.OwnershipRule.Ownership;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The fences of a group in the application's topics. Each shard has a fence. A further fence holds the generation,
 * because a key changes its shard when the number of shards changes.
 *
 * @param groupTopic the name of the group's topic, which never contains the separator {@code #}
 * @param maps the topics that a new owner fences before it starts
 */
record Fences(String groupTopic, List<SyncMap<?>> maps) {

    Fence of(int shard, Ownership ownership) {
        return new Fence(Map.of(
                groupTopic + "#generation", ownership.generation(),
                groupTopic + "#" + shard, FencingToken.of(ownership.version())));
    }

    <V> CommitBuilder<V> addTo(CommitBuilder<V> commit, int shard, Ownership ownership) {
        of(shard, ownership).tokens().forEach((name, token) -> commit.fence(name, token.version()));
        return commit;
    }

    /** Raises the fences of at most {@link OwnershipRule#MAX_BATCH} shards, with one commit for each topic. */
    CompletableFuture<Void> raise(List<? extends Shard> shards) {
        try {
            return CompletableFuture.allOf(
                    maps.stream().map(map -> raise(map, shards)).toArray(CompletableFuture[]::new));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static <V> CompletableFuture<Void> raise(SyncMap<V> map, List<? extends Shard> shards) {
        return map.commitAsync(commit -> shards.forEach(shard -> shard.fence(commit)))
                .thenAccept(outcome -> {
                    if (outcome instanceof CommitOutcome.Conflict<V> conflict) {
                        throw new StaleTokenException(
                                "topic '" + map.topic().name() + "' has seen a newer owner",
                                Objects.requireNonNull(conflict.failed().get(0).fence()));
                    }
                });
    }

    void close() {
        maps.forEach(SyncMap::close);
    }
}
