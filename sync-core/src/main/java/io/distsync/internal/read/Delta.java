package io.distsync.internal.read;

import io.distsync.MapChange;
import io.distsync.MapListener;
import io.distsync.backend.Change;
import io.distsync.internal.value.DeferredList;
import io.distsync.version.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of one entry.
 *
 * @param previous the version that the change replaces
 * @param replaced the last value that the consumer has received, if it keeps values
 */
record Delta<T>(
        Cell<T> cell,
        Version previous,
        Change.Cause cause,
        @Nullable Cell<T> replaced) implements Tree.Keyed {

    /** Returns the write of an entry that is new to the consumer. */
    static <T> Delta<T> adding(Cell<T> cell) {
        return new Delta<>(cell, Version.ABSENT, Change.Cause.WRITE, null);
    }

    /** Returns this change for a consumer that has last received the given cell. */
    Delta<T> after(@Nullable Cell<T> last) {
        return last == replaced ? this : new Delta<>(cell, previous, cause, last);
    }

    @Override
    public String key() {
        return cell.key();
    }

    Version version() {
        return cell.version();
    }

    MapChange<T> readAs(String key) {
        return new MapChange<>(key, cell.read(), previous, cause);
    }

    MapChange<T> readIsolated() {
        return new MapChange<>(key(), cell.readIsolated(), previous, cause);
    }

    /** The previous version names the previous value, which is older than the store's if the versions in between are unknown. */
    void passTo(MapListener.WithPrevious<T> listener) throws Exception {
        if (replaced == null) {
            listener.onChange(readIsolated(), null);
        } else {
            listener.onChange(
                    new MapChange<>(key(), cell.readIsolated(), replaced.version(), cause),
                    replaced.readIsolated().value());
        }
    }

    /** Consumers share the deltas, so each receives a list that it may modify. */
    static <T> List<MapChange<T>> readAll(List<Delta<T>> changes) {
        return DeferredList.of(changes, Delta::readIsolated, change -> change.cell.bytesOfCopy());
    }
}
