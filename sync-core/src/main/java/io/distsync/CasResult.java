package io.distsync;

/** The result of a compare-and-set. */
public sealed interface CasResult<T> {

    /** Returns the state after the call: the written state, or the stored state that did not match. */
    Versioned<T> current();

    /** Returns whether the state was written. */
    boolean isCommitted();

    /** The version matched, and the state was written. */
    record Committed<T>(Versioned<T> current) implements CasResult<T> {
        @Override
        public boolean isCommitted() {
            return true;
        }
    }

    /** The version did not match, and nothing was written. The current state may be absent. */
    record Conflict<T>(Versioned<T> current) implements CasResult<T> {
        @Override
        public boolean isCommitted() {
            return false;
        }
    }
}
