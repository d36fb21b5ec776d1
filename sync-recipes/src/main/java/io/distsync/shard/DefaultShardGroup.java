package io.distsync.shard;

import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeRuntime;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The application's side of a member: queries, tasks and closing. {@link MemberDriver} makes all changes. */
final class DefaultShardGroup implements ShardGroup {

    /* Threads. All methods run on the application's threads, except closeMaps(), which runs on a callback thread. */

    private final Consumer<ShardView> onClosed;
    private final GroupView view;
    private final GroupSettings settings;
    private final MemberDriver driver;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private volatile boolean closeTimedOut;

    DefaultShardGroup(RecipeRuntime runtime, GroupView view, GroupSettings settings, Consumer<ShardView> onClosed) {
        this.onClosed = onClosed;
        this.view = view;
        this.settings = settings;
        this.driver = new MemberDriver(runtime, view, settings, this::closeMaps);
    }

    void start() {
        driver.start();
    }

    @Override
    public int shardOf(String key) {
        return SyncShards.shardOf(key, settings.member().count());
    }

    @Override
    public Optional<ShardOwner> owner(String key) {
        return view.owner(key);
    }

    @Override
    public List<ShardOwner> owners() {
        return view.owners();
    }

    @Override
    public boolean owns(String key) {
        Shard shard = driver.shards().get(shardOf(key));
        return shard != null && shard.isActive();
    }

    @Override
    public List<Shard> owned() {
        return List.copyOf(driver.shards().active());
    }

    @Override
    public <E extends Throwable> boolean runIfOwned(String key, Task<E> task) throws E {
        Objects.requireNonNull(task, "task");
        LocalShard shard = driver.shards().get(shardOf(key));
        return shard != null && shard.runIfActive(task);
    }

    @Override
    public <E extends Throwable> boolean runIfActive(Shard shard, Task<E> task) throws E {
        Objects.requireNonNull(task, "task");
        LocalShard local = driver.shards().get(shard.index());
        return local != null && local.equals(shard) && local.runIfActive(task);
    }

    @Override
    public <E extends Throwable> void forEachOwned(Task<E> task) throws E {
        Objects.requireNonNull(task, "task");
        Iterator<LocalShard> shards = driver.shards().active().iterator();
        try {
            while (shards.hasNext()) {
                shards.next().runIfActive(task);
            }
        } catch (Throwable first) {
            runRemaining(shards, task, first);
            throw first;
        }
    }

    private static void runRemaining(Iterator<LocalShard> shards, Task<?> task, Throwable first) {
        Throwable last = first;
        while (shards.hasNext() && !endsIteration(last)) {
            try {
                shards.next().runIfActive(task);
            } catch (Throwable e) {
                last = e;
                if (e != first) {
                    first.addSuppressed(e);
                }
                if (e instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private static boolean endsIteration(Throwable failure) {
        return failure instanceof Error
                || failure instanceof InterruptedException
                || Thread.currentThread().isInterrupted();
    }

    @Override
    public void setWeight(int weight) {
        ShardMember.checkWeight(weight);
        driver.setWeight(weight);
    }

    @Override
    public CompletableFuture<ShardView> whenLoaded() {
        return view.whenLoaded().thenApply(loaded -> this);
    }

    @Override
    public ShardStatus status() {
        return view.status(driver.role(), driver.shards().active().size());
    }

    /** Begins to close without waiting. */
    void leave() {
        driver.leave();
    }

    @Override
    public void close() {
        leave();
        if (!LocalShard.isInShardWork()
                && !closeTimedOut
                && !CloseAwaiter.awaitHandOver(
                        closed,
                        settings.options().stopTimeout().plus(CloseAwaiter.STORE_TIMEOUT),
                        () -> !driver.shards().isEmpty())) {
            closeTimedOut = true;
            if (driver.shards().isEmpty()) {
                abandon();
            }
        }
    }

    /** Stops renewing the lease, so that the shards whose work still runs move when it expires. */
    void abandon() {
        driver.abandon();
    }

    private void closeMaps() {
        view.close();
        settings.fences().close();
        onClosed.accept(this);
        closed.complete(null);
    }
}
