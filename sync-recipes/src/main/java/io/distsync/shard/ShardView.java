package io.distsync.shard;

import io.distsync.registry.balance.LoadBalancer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A live local view of the owners in a group. The view lags behind the store, so the receiver of a routed request must
 * confirm its ownership with {@link ShardGroup#runIfOwned}. Thread-safe; queries perform no I/O. Only the first query
 * of an owner waits for the view to load, within the timeout of the service.
 */
public interface ShardView extends AutoCloseable {

    /** Returns the owner of the key's shard. The result is empty between two owners. */
    Optional<ShardOwner> owner(String key);

    /** Returns the owners of all shards that have one, in shard order. */
    List<ShardOwner> owners();

    /**
     * Returns a strategy that chooses the instance whose id equals the name of the key's owner. The strategy chooses no
     * instance if the shard has no owner or the owner is not a candidate. It rejects a call without a key with an {@link
     * IllegalArgumentException}.
     */
    default LoadBalancer loadBalancer() {
        return new OwnerRouting(this);
    }

    /**
     * Returns a future that completes when the view has loaded, so that no read waits. It has no timeout, and
     * fails with {@link io.distsync.error.ServiceClosedException} if the view closes first.
     */
    default CompletableFuture<ShardView> whenLoaded() {
        return CompletableFuture.completedFuture(this);
    }

    /** Returns a summary for monitoring. Never waits. */
    ShardStatus status();

    @Override
    void close();
}
