package io.distsync.shard;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The membership of this process in a group. Thread-safe; only {@link #close()} and the first query of an owner wait for the store. */
public interface ShardGroup extends ShardView {

    /** Returns the shard of the key, for the number of shards with which this member joined. */
    int shardOf(String key);

    /**
     * Returns whether the key's shard is {@linkplain Shard#isActive active} on this member. The shard can move right
     * after this call; {@link #runIfOwned} delays the move.
     */
    boolean owns(String key);

    /** Returns the active shards of this member, in shard order. */
    List<Shard> owned();

    /**
     * Runs the task on the calling thread if the key's shard is active on this member. A hand-over waits for the task,
     * at most for the stop timeout. Tasks of several threads may run on one shard at the same time.
     *
     * @return whether the task ran
     */
    <E extends Throwable> boolean runIfOwned(String key, Task<E> task) throws E;

    /**
     * Runs the task as {@link #runIfOwned(String, Task)} does, for a shard that {@link #owned()} has returned.
     *
     * @return whether the task ran. It does not if that ownership has ended, even if this member owns the shard again
     */
    default <E extends Throwable> boolean runIfActive(Shard shard, Task<E> task) throws E {
        AtomicBoolean ran = new AtomicBoolean();
        forEachOwned(owned -> {
            if (owned.equals(shard)) {
                ran.set(true);
                task.run(owned);
            }
        });
        return ran.get();
    }

    /**
     * Runs the task for each active shard in turn, as {@link #runIfOwned} does. A failure does not skip the remaining
     * shards, unless it is an {@link Error} or an interrupt.
     *
     * @throws E the first failure, with later failures as suppressed exceptions
     */
    <E extends Throwable> void forEachOwned(Task<E> task) throws E;

    /**
     * Changes the {@linkplain ShardOptions#withWeight weight} in the background. The weight 0 hands over all shards.
     *
     * @throws IllegalArgumentException if the weight is out of range
     */
    void setWeight(int weight);

    /**
     * Hands over all shards and leaves the group. Waits at most for the stop timeout, and then at most five seconds for
     * the store. A shard whose work outlasts the stop timeout becomes invalid, but moves only when that work ends. Does
     * not wait if a listener or a task calls it. Never throws.
     */
    @Override
    void close();

    /** Work on one shard. */
    @FunctionalInterface
    interface Task<E extends Throwable> {
        /** Does the work for a shard that this node owns. */
        void run(Shard shard) throws E;
    }
}
