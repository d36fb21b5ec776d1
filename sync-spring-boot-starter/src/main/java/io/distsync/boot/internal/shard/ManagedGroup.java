package io.distsync.boot.internal.shard;

import io.distsync.Topic;
import io.distsync.boot.internal.method.Ownership;
import io.distsync.boot.internal.method.RunningWork;
import io.distsync.error.ServiceClosedException;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.ShardOwner;
import io.distsync.shard.ShardStatus;
import io.distsync.shard.ShardView;
import io.distsync.shard.StopReason;
import io.distsync.shard.SyncShards;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * A group that outlives the starts and stops of its context. It delegates to a member while the context runs, and
 * otherwise to a member with the weight 0, which only observes.
 */
final class ManagedGroup implements ShardGroup, Ownership {

    /*
     * Threads. The container never overlaps start, stop and destroy. The monitor orders them with changes of the
     * weight, and is not held while a member closes.
     */

    private final SyncShards shards;
    private final String name;
    private final int count;
    private final Map<StopReason, Long> stops = new ConcurrentHashMap<>();
    private final Map<Shard, RunningWork> transactions = new ConcurrentHashMap<>();
    private final List<IntConsumer> arrivalCallbacks = new CopyOnWriteArrayList<>();

    private volatile ShardGroup delegate;
    private ShardOptions options;
    private boolean running;

    ManagedGroup(SyncShards shards, String name, int count, ShardOptions options) {
        this.shards = shards;
        this.name = name;
        this.count = count;
        this.options = options;
        this.delegate = observer();
    }

    private ShardGroup observer() {
        return shards.join(name, count, ShardOptions.defaults().withWeight(0), new ShardListener() {});
    }

    void start(ShardListener listener, Topic<?>[] fencedTopics) {
        ShardGroup previous = delegate;
        synchronized (this) {
            delegate = shards.join(name, count, options.withFencedTopics(fencedTopics), new Listener(listener));
            running = true;
        }
        previous.close();
    }

    void stop() {
        ShardGroup previous = delegate;
        try {
            synchronized (this) {
                running = false;
                delegate = observer();
            }
        } finally {
            previous.close();
        }
    }

    void destroy() {
        delegate.close();
    }

    /** Registers a callback that receives the index of each shard that has become active. */
    void onArrival(IntConsumer callback) {
        arrivalCallbacks.add(callback);
    }

    @Override
    public void onGain(Runnable callback) {
        onArrival(shard -> callback.run());
    }

    /** Takes the monitor, because a shard can arrive before {@link #start} has stored the new member. */
    @Override
    public synchronized List<Shard> held() {
        return delegate.owned();
    }

    /** Delays a hand-over like a running task until the transaction has ended. A task on the shard must call this. */
    void delayHandOver(Shard shard, CompletableFuture<Void> transaction) {
        transactions.computeIfAbsent(shard, it -> new RunningWork()).add(transaction);
    }

    long stops(StopReason reason) {
        return stops.getOrDefault(reason, 0L);
    }

    @Override
    public synchronized void setWeight(int weight) {
        options = options.withWeight(weight);
        if (running) {
            delegate.setWeight(weight);
        }
    }

    @Override
    public int shardOf(String key) {
        return delegate.shardOf(key);
    }

    @Override
    public boolean owns(String key) {
        return delegate.owns(key);
    }

    @Override
    public List<Shard> owned() {
        return delegate.owned();
    }

    @Override
    public <E extends Throwable> boolean runIfOwned(String key, ShardGroup.Task<E> task) throws E {
        return delegate.runIfOwned(key, task);
    }

    @Override
    public <E extends Throwable> void forEachOwned(ShardGroup.Task<E> task) throws E {
        delegate.forEachOwned(task);
    }

    @Override
    public Optional<ShardOwner> owner(String key) {
        return read(member -> member.owner(key));
    }

    @Override
    public List<ShardOwner> owners() {
        return read(ShardGroup::owners);
    }

    /** Reads again if a start or a stop has replaced the member, which may have closed before it had loaded. */
    private <T> T read(Function<ShardGroup, T> query) {
        ShardGroup member = delegate;
        try {
            return query.apply(member);
        } catch (ServiceClosedException e) {
            if (member == delegate) {
                throw e;
            }
            return read(query);
        }
    }

    @Override
    public CompletableFuture<ShardView> whenLoaded() {
        ShardGroup member = delegate;
        return member.whenLoaded()
                .<ShardView>thenApply(loaded -> this)
                .exceptionallyCompose(
                        closed -> member == delegate ? CompletableFuture.failedFuture(closed) : whenLoaded());
    }

    @Override
    public ShardStatus status() {
        return delegate.status();
    }

    @Override
    public void close() {
        // All beans share this group, so only the context closes it.
    }

    private final class Listener implements ShardListener {

        private final ShardListener listener;

        Listener(ShardListener listener) {
            this.listener = listener;
        }

        @Override
        public void started(Shard shard) throws Exception {
            listener.started(shard);
        }

        @Override
        public void run(Shard shard) throws Exception {
            arrivalCallbacks.forEach(callback -> callback.accept(shard.index()));
            listener.run(shard);
        }

        @Override
        public void stopped(Shard shard, StopReason reason) throws Exception {
            stops.merge(reason, 1L, Long::sum);
            RunningWork open = transactions.remove(shard);
            if (open != null) {
                open.whenEnded().join();
            }
            listener.stopped(shard, reason);
        }
    }
}
