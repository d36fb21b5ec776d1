package io.distsync.shard;

import io.distsync.CommitBuilder;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.shard.OwnershipRule.Ownership;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A shard that this member has acquired. It orders the listener's calls and counts the running tasks. */
final class LocalShard implements Shard {

    /*
     * Threads. The group's mailbox starts, stops and revokes the shard. The listener runs on callback threads, and tasks
     * run on the application's threads. The monitor guards all writes. It is never held during a call to the application
     * or to the lease, whose validity check can run the mailbox.
     */

    private static final Logger log = LoggerFactory.getLogger(LocalShard.class);
    private static final ThreadLocal<Boolean> IN_SHARD_WORK = ThreadLocal.withInitial(() -> false);

    /**
     * The parts that the shards of one member share.
     *
     * @param isLeaving is true as soon as the group is closed, even before its mailbox has stopped the shards
     * @param onFailed receives a shard whose listener threw in {@code started} or {@code run}
     * @param onFinished receives a stopped shard once, after all its work has ended
     */
    record Host(
            RecipeRuntime runtime,
            String group,
            int count,
            Fences fences,
            ShardListener listener,
            BooleanSupplier isLeaving,
            Consumer<LocalShard> onFailed,
            Consumer<LocalShard> onFinished) {}

    private final Host host;
    private final int index;
    private final Ownership ownership;
    private final GrantScopes.Grant grant;
    private final LeasedEntry<StoredGroupEntry> lease;

    private volatile boolean prepared;
    private volatile @Nullable Stop stop;
    private volatile boolean revoked;
    private volatile boolean listenerCalled;
    private int runningTasks;
    private @Nullable Thread listenerThread;

    private record Stop(StopReason reason, long deadlineNanos) {}

    LocalShard(Host host, int index, Ownership ownership, LeasedEntry<StoredGroupEntry> lease) {
        this.host = host;
        this.index = index;
        this.ownership = ownership;
        this.grant = host.runtime().newGrant();
        this.lease = lease;
    }

    /** Returns whether the current thread runs a listener or a task, and therefore must not wait for a stop. */
    static boolean isInShardWork() {
        return IN_SHARD_WORK.get();
    }

    Ownership ownership() {
        return ownership;
    }

    @Override
    public String group() {
        return host.group();
    }

    @Override
    public int index() {
        return index;
    }

    @Override
    public int count() {
        return host.count();
    }

    @Override
    public FencingToken token() {
        return FencingToken.of(ownership.version());
    }

    @Override
    public boolean isActive() {
        return prepared && stop == null && isValid();
    }

    @Override
    public boolean isValid() {
        return lease.isValid() && nanosUntilDeadline() > 0;
    }

    @Override
    public Duration remaining() {
        return Duration.ofNanos(Math.min(lease.remaining().toNanos(), nanosUntilDeadline()));
    }

    private long nanosUntilDeadline() {
        if (revoked) {
            return 0;
        }
        Stop current = stop;
        return current == null
                ? Long.MAX_VALUE
                : Math.max(0, current.deadlineNanos() - host.runtime().time().nanos());
    }

    @Override
    public <V> CommitBuilder<V> fence(CommitBuilder<V> commit) {
        return host.fences().addTo(commit, index, ownership);
    }

    @Override
    public Fence fence() {
        return host.fences().of(index, ownership);
    }

    /** Calls the listener asynchronously, unless the shard stops first. */
    void start() {
        host.runtime().callbacks().execute(() -> {
            if (isValid() && enter()) {
                listenerCalled = true;
                if (!callListener(shard -> prepareAndRun())) {
                    host.onFailed().accept(this);
                }
                exit();
            }
        });
    }

    private void prepareAndRun() throws Exception {
        host.listener().started(this);
        prepared = true;
        if (isActive() && !host.isLeaving().getAsBoolean()) {
            host.listener().run(this);
        }
    }

    <E extends Throwable> boolean runIfActive(ShardGroup.Task<E> task) throws E {
        if (!isActive() || !enter()) {
            return false;
        }
        try {
            runAsShardWork(task);
            return true;
        } finally {
            exit();
        }
    }

    /** Refuses new tasks, and calls {@code stopped} after the running ones. Returns false if the stop had begun. */
    synchronized boolean stop(StopReason reason, Duration timeout) {
        if (stop != null) {
            return false;
        }
        stop = new Stop(reason, host.runtime().time().nanos() + timeout.toNanos());
        finishIfDrained();
        return true;
    }

    /** Ends the validity and interrupts the listener. */
    synchronized void revoke() {
        if (!revoked) {
            revoked = true;
            if (listenerThread != null) {
                listenerThread.interrupt();
            }
        }
    }

    private synchronized boolean enter() {
        if (stop != null) {
            return false;
        }
        runningTasks++;
        return true;
    }

    private synchronized void exit() {
        runningTasks--;
        finishIfDrained();
    }

    private void finishIfDrained() {
        Stop current = stop;
        if (current != null && runningTasks == 0) {
            host.runtime().callbacks().execute(() -> {
                if (listenerCalled) {
                    callListener(shard -> host.listener().stopped(shard, current.reason()));
                }
                host.onFinished().accept(this);
            });
        }
    }

    /** Returns whether the call returned normally. */
    private boolean callListener(ShardGroup.Task<Exception> call) {
        setListenerThread(Thread.currentThread());
        try {
            runAsShardWork(call);
            return true;
        } catch (Throwable e) {
            if (!(revoked && e instanceof InterruptedException)) {
                LogEvent.SHARDS_LISTENER_FAILED
                        .on(log)
                        .setCause(e)
                        .log("Shard group '{}': the listener failed for shard {}", group(), index);
            }
            return false;
        } finally {
            setListenerThread(null);
            Thread.interrupted(); // The thread serves other shards next.
        }
    }

    private synchronized void setListenerThread(@Nullable Thread thread) {
        listenerThread = thread;
    }

    private <E extends Throwable> void runAsShardWork(ShardGroup.Task<E> task) throws E {
        boolean nested = IN_SHARD_WORK.get();
        IN_SHARD_WORK.set(true);
        // The listener of a lost shard must be able to clean up without the store.
        GrantScopes.Section reads = isValid() ? grant.enter(lease.ttl(), this::isValid) : GrantScopes.Section.NONE;
        try (reads) {
            task.run(this);
        } finally {
            IN_SHARD_WORK.set(nested);
        }
    }

    @Override
    public String toString() {
        return "shard " + index + " of group '" + Text.printable(group()) + "', token " + token();
    }
}
