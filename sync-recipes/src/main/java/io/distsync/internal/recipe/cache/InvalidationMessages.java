package io.distsync.internal.recipe.cache;

import io.distsync.backend.Payload;
import java.time.Duration;
import java.util.List;

/** A cache store whose invalidations are values of a topic, so that any node can send them later. */
public interface InvalidationMessages {

    /** Returns a message that evicts the keys, or clears the cache if there are none. This node applies it too. */
    Payload messageToAll(String cache, List<String> ids, Duration settlingTime);
}
