package io.distsync.internal.context;

import io.distsync.MapListener;
import org.jspecify.annotations.Nullable;

/**
 * A map listener that calls an annotated method. It receives snapshots as changes. Only calls of {@link #onChange} and {@link
 * #onChanges} count as deliveries, and each of them is traced and fails on its own.
 */
public interface MethodListener<V> extends MapListener.WithPrevious<V> {

    /** The changes that one call receives. */
    enum Calls {
        /** One change of an entry. */
        CHANGE,
        /** A whole commit or snapshot, through {@link #onChanges}. */
        COMMIT,
        /** One change of the single state. */
        STATE,
        /** The latest change of the single state. */
        LATEST_STATE
    }

    /**
     * The calls that a method asks for.
     *
     * @param prefix the start of the keys that the method receives
     * @param takesPrevious whether the method receives previous values
     * @param laterOnly whether the method skips the entries that exist when it starts
     */
    record Demand(Calls calls, String prefix, boolean takesPrevious, boolean laterOnly) {

        /** Returns whether the method listens to the single state. */
        public boolean isForState() {
            return calls == Calls.STATE || calls == Calls.LATEST_STATE;
        }

        /** Returns whether the method receives the changes of the key. */
        public boolean selects(String key) {
            return isForState() ? key.isEmpty() : key.startsWith(prefix);
        }
    }

    /** The leadership or the shards without which a method does not run. Only the listener's task uses an instance. */
    interface Duty {

        /** Receives an action that makes the task call {@link #takeOver} soon. Any thread may run it. */
        void wakeWith(Runnable wake);

        /** Runs the calls for the term or the shards that the node has gained since the last time, if there are any. */
        void takeOver(Runnable calls);

        /** Returns whether the node still has a term or a shard that a call would run for. */
        boolean isActive();
    }

    /** Returns the name in the status and the log. */
    String name();

    /** Returns the calls that the method asks for. */
    Demand demand();

    /** Returns the condition of the calls, or {@code null} if the method runs on every node. */
    @Nullable
    Duty duty();
}
