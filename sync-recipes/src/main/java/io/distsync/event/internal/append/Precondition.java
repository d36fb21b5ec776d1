package io.distsync.event.internal.append;

import io.distsync.lease.Fence;
import org.jspecify.annotations.Nullable;

/**
 * The checks of an {@code Expected}.
 *
 * @param minimum the lowest version of the stream that passes
 * @param exact whether higher versions fail
 */
public record Precondition(
        long minimum, boolean exact, @Nullable Fence fence) {

    boolean isAbsent() {
        return exact && minimum == 0;
    }

    public boolean matches(long version) {
        return exact ? version == minimum : version >= minimum;
    }
}
