package io.distsync.internal.read;

/** The steps in which a consumer moves. */
enum StepMode {
    /** Each commit, including those during a load. */
    COMMITS,
    /** Each commit after contents that equal the store at their position. */
    COMMITS_AFTER_LOAD,
    /** As {@link #COMMITS_AFTER_LOAD}, but without reading the log. */
    BUFFERED_COMMITS,
    /** Each change of the state, also within a commit. */
    STATES,
    /** The newest change of the state. */
    LATEST_STATE;

    boolean isForState() {
        return this == STATES || this == LATEST_STATE;
    }

    boolean startsAfterLoad() {
        return this == COMMITS_AFTER_LOAD || this == BUFFERED_COMMITS;
    }
}
