package io.distsync.internal.context;

import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Which calls of a topic wait for the {@link RequestWindow} (ADR 0067). */
public enum TopicPriority {

    /** All reads and writes wait. */
    ORDINARY,

    /** Writes go ahead, and so does one read at a time. */
    COORDINATION,

    /** Like {@link #COORDINATION}, but the acquisitions of all such topics wait in one lane. */
    QUEUE;

    private static final Map<String, TopicPriority> BY_PREFIX = new ConcurrentHashMap<>();

    /** Declares an owner whose topics have this priority, whatever its traits are. */
    public TopicOwner declareOwner(String prefix, Trait... traits) {
        BY_PREFIX.put(prefix, this);
        return TopicOwner.declare(prefix, traits);
    }

    public static TopicPriority of(String topic) {
        return TopicOwner.of(topic)
                .map(owner -> BY_PREFIX.getOrDefault(owner.prefix(), ofTraits(owner)))
                .orElse(ORDINARY);
    }

    /** An application's recipe has only the traits, as {@link Trait#UNTRACED} describes. */
    private static TopicPriority ofTraits(TopicOwner owner) {
        if (!owner.has(Trait.UNTRACED)) {
            return ORDINARY;
        }
        return owner.has(Trait.SHARED_METERS) ? QUEUE : COORDINATION;
    }
}
