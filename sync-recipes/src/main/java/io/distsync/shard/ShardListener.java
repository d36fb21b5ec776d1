package io.distsync.shard;

/**
 * The application's work on its shards. The calls for one {@link Shard} never overlap and have the order {@link
 * #started}, {@link #run}, {@link #stopped}. Calls for different shards run concurrently, and any call may block.
 *
 * <p>The next owner starts after {@code stopped} has returned, or after the {@linkplain ShardOptions#withStopTimeout
 * stop timeout} unless the group is {@linkplain ShardGroup#close closing}. A call that is running when the stop times
 * out or the lease is lost is interrupted. If {@code started} or {@code run} throws, the shard stops, and starts again
 * on this member after a back-off of up to a minute.
 */
public interface ShardListener {

    /** Prepares the shard, for example by loading its state. The shard becomes active when this method returns. */
    default void started(Shard shard) throws Exception {}

    /**
     * Performs continuous work, typically in a loop on {@link Shard#isActive()}. The shard stays active if this method
     * returns early. The call is omitted if the shard never becomes active.
     */
    default void run(Shard shard) throws Exception {}

    /**
     * Ends the work. This method runs once for each call of {@link #started}, after all tasks on the shard have
     * returned. It can save state with the shard's token while the shard {@linkplain Shard#isValid is valid}.
     */
    default void stopped(Shard shard, StopReason reason) throws Exception {}
}
