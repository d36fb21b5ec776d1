package io.distsync.backend;

import io.distsync.version.Limits;
import java.util.Set;

/** Specifies which events a subscription delivers. */
public sealed interface Scope {

    /** Delivers a snapshot of all entries, then every change. */
    record Entries() implements Scope {
        private static final Entries INSTANCE = new Entries();
    }

    /** Delivers every change, without a snapshot. */
    record Log() implements Scope {
        private static final Log INSTANCE = new Log();
    }

    /** Delivers a snapshot of the given keys, then their changes. Changes of other keys do not reach the listener. */
    record Keys(Set<String> keys) implements Scope {
        public Keys {
            keys = Set.copyOf(keys);
            keys.forEach(Limits::checkKey);
            if (keys.isEmpty() || keys.size() > Limits.MAX_PAGE) {
                throw new IllegalArgumentException(
                        "a key scope must have 1 to " + Limits.MAX_PAGE + " keys, but has " + keys.size());
            }
        }
    }

    /** Returns the scope with a snapshot of all entries and every later change. */
    static Scope entries() {
        return Entries.INSTANCE;
    }

    /** Returns the scope with every change and no snapshot. */
    static Scope log() {
        return Log.INSTANCE;
    }

    /** Returns the scope with a snapshot and the changes of 1 to {@value Limits#MAX_PAGE} keys. */
    static Scope keys(Set<String> keys) {
        return new Keys(keys);
    }
}
