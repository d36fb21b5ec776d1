package io.distsync.shard;

import io.distsync.registry.ServiceInstance;
import io.distsync.registry.balance.Candidates;
import io.distsync.registry.balance.LoadBalancer;
import org.jspecify.annotations.Nullable;

/** Chooses the instance that owns the key. No other instance can take the call, so there is no fallback. */
record OwnerRouting(ShardView view) implements LoadBalancer {

    @Override
    public @Nullable ServiceInstance choose(Candidates candidates, @Nullable String key) {
        if (key == null) {
            throw new IllegalArgumentException("a call to the owner of a shard needs a key");
        }
        return view.owner(key).map(owner -> find(candidates, owner.name())).orElse(null);
    }

    private static @Nullable ServiceInstance find(Candidates candidates, String id) {
        for (int i = 0; i < candidates.size(); i++) {
            if (candidates.get(i).id().equals(id)) {
                return candidates.get(i);
            }
        }
        return null;
    }
}
