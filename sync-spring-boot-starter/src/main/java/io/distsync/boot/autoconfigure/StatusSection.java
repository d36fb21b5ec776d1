package io.distsync.boot.autoconfigure;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A bean that adds a section to the {@code sync} endpoint and to the {@code sync} health indicator. The interface
 * uses no Actuator type, so an implementation needs no class condition.
 *
 * <p>Threads. Request threads call these methods concurrently. They must answer from memory, because operators need
 * them most while the store is unreachable.
 */
public interface StatusSection {

    /** Returns the name of the section's field in both responses, such as {@code caches}. No other field may have this name. */
    String name();

    /**
     * Returns the content for the endpoint, or {@code null} to omit the section. The content must not include stored
     * values, which may be secret.
     *
     * @param limit the maximum length of each list
     */
    @Nullable
    Object describe(int limit);

    /** Returns the contribution to the health indicator, or {@code null} to omit the section. */
    default @Nullable Report health() {
        return null;
    }

    /** The health of a section, from best to worst. The indicator reports the worst level of all sections. */
    enum Level {
        /** The part works. */
        UP,
        /** The part works, but needs attention. */
        DEGRADED,
        /** The part does not work. */
        DOWN
    }

    /** The health of a section and the details that explain it. */
    record Report(Level level, Map<String, ?> details) {}
}
