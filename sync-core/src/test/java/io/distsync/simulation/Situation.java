package io.distsync.simulation;

/** The rare situations that checks depend on. The test fails if its seeds stop reaching one of them. */
public enum Situation {
    /** A listener receives a change that the budget of its node is too small to hold. */
    LISTENER_BEHIND_BUFFER,

    TAKE_OVER_WITH_REMOVALS,
    TAKE_OVER_BESIDE_ANOTHER_SHARD,
    RESET_OF_METHOD,
    RESET_OF_RESUMED_LISTENER,
    PREVIOUS_VALUE_IN_RESET,
    INFERRED_REMOVAL,

    /** An entry that a listener has is removed while the pages of its new contents are read. */
    REMOVAL_DURING_RELOAD,

    /** The store loses an acknowledged write, but no change that the replica of the writer has received. */
    LOST_OWN_WRITE,

    /** A consumer registers while the feed of its node has not brought an own result in its range. */
    START_BEFORE_OWN_RESULT,

    /** A replica that has opened during a write already has that write when the reply arrives. */
    LOAD_AHEAD_OF_OWN_RESULT,

    PREFIX_WITHOUT_WHOLE_VIEW,
    LAST_GOOD_VALUE,
    GAP_OF_PUBLISHER,
    STREAM_RESUMED_ON_ANOTHER_NODE,
    STREAM_REFUSED_TO_RESUME,
    GAP_OF_SLOW_STREAM,
    COMMITTED_COMPARE_AND_SET,

    /** A {@code compareAndSet} expects an absent entry, which the preceding call of its node has written. */
    COMPARE_AND_SET_REFUSED_BY_OWN_WRITE,
    COMPARE_AND_SET_REFUSED_BY_OTHER_NODE,
    COMPUTED_REMOVAL,

    /** The function of a {@code compute} runs on an entry that only the lagging view of its node still has. */
    FUNCTION_ON_LAGGING_VIEW,

    /** The function of a {@code compute} throws, and its caller receives the exception. */
    EXCEPTION_OF_FUNCTION,

    /** The feed has not brought the write of the previous holder when a node acquires the lock. */
    HOLDER_AHEAD_OF_FEED,

    /** A holder reads the write of its local predecessor without a request. */
    INHERITED_CHECK
}
