package io.distsync;

import io.distsync.internal.value.UnreadableValue;
import io.distsync.version.Version;

/**
 * A value with the version of the change that wrote it.
 *
 * @param value the stored value. For an absent entry, the topic's initial value, or {@code null} if the topic has none
 * @param version the version of the write. For an absent entry, the version of the delete, or {@link Version#ABSENT} if
 *     no delete is known
 * @param present whether the value is stored
 */
public record Versioned<T>(T value, Version version, boolean present) {

    /**
     * Returns the value.
     *
     * @throws IllegalStateException if it belongs to the outcome of an applied commit, and this node cannot decode it
     */
    @Override
    public T value() {
        if (value instanceof UnreadableValue unreadable) {
            throw unreadable.toException();
        }
        return value;
    }

    /**
     * Returns whether the entry is absent although the node has not seen its removal. A listener receives such a state if the entry
     * has vanished while the history was lost or trimmed. The entry was then either deleted or has expired, at an unknown time. The
     * store keeps nothing of a removed entry, so the result is also {@code true} when a read finds no entry.
     */
    public boolean removalInferred() {
        return !present && version.link() == 0;
    }
}
