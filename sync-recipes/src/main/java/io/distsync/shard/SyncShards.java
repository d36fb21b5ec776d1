package io.distsync.shard;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.admin.ResourceKind;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.RecipeBuilder;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.XxHash64;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.text.TopicName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Divides work among processes. A group has a fixed number of shards, each key belongs to one shard, and each shard
 * belongs to at most one member. Thread-safe.
 *
 * <pre>{@code
 * ShardGroup tenants = shards.join("tenants", 64, listener);
 * }</pre>
 *
 * <p><b>Guarantees.</b> At most one member has a {@linkplain Shard#isValid valid} shard for a key. The next owner starts
 * after the previous owner has stopped, exceeded its stop timeout or lost its lease. Neither guarantee holds if the
 * store loses data or its clock jumps. A paused process can also resume its work after it has lost a shard, so writes
 * must use {@link Shard#fence} or {@link Shard#token()}.
 *
 * <p>A name is any non-empty string. Every member receives every change of its group, so a group should have at most a
 * few hundred members. The store removes a group that has had no members or observers for an hour.
 */
public final class SyncShards implements AutoCloseable {

    /*
     * Threads. The scheduler runs timers, and listeners run on callback threads. Both start with the first member. The
     * monitor orders the opening of groups with close().
     */

    private static final TopicOwner OWNER =
            TopicPriority.COORDINATION.declareOwner("shards:", Trait.UNTRACED, Trait.KEPT_ON_RESET);

    /** The maximum number of shards in a group. */
    public static final int MAX_SHARDS = 10_000;

    private static final Duration IDLE_EXPIRY = Duration.ofHours(1);

    private final RecipeRuntime runtime;
    private final Supplier<String> owner;
    private final ShardOptions defaults;
    private final Set<ShardView> views = ConcurrentHashMap.newKeySet();
    private boolean closed;

    private SyncShards(RecipeRuntime runtime, Builder builder) {
        this.runtime = runtime;
        owner = builder.owner;
        defaults = builder.defaults;
    }

    /** Creates shards with default settings. The caller closes the shards first and then the service. */
    public static SyncShards using(SyncService service) {
        return builder(service).build();
    }

    /** Returns a builder for shards that use the service. */
    public static Builder builder(SyncService service) {
        return new Builder(service);
    }

    /**
     * Returns the shard of a key: the unsigned XXH64 hash of its UTF-16LE code units, with the seed 0, modulo the count.
     * The result is the same on every JVM and in every release, so an application may store it.
     *
     * @throws IllegalArgumentException if the count is not from 1 to {@value #MAX_SHARDS}
     */
    public static int shardOf(String key, int count) {
        ShardMember.checkCount("count", count);
        return (int) Long.remainderUnsigned(XxHash64.hash(Objects.requireNonNull(key, "key"), 0), count);
    }

    /** Joins with the default options and without a listener, for work that runs as {@linkplain ShardGroup.Task tasks}. */
    public ShardGroup join(String name, int count) {
        return join(name, count, new ShardListener() {});
    }

    /** Calls {@link #join(String, int, ShardOptions, ShardListener)} with the default options. */
    public ShardGroup join(String name, int count, ShardListener listener) {
        return join(name, count, defaults, listener);
    }

    /**
     * Adds a member to a group until the result is closed. Returns immediately, and retries in the background while the
     * store is unavailable.
     *
     * @param count the number of shards. The group uses the number that most members have; other members own nothing
     * @throws IllegalArgumentException if the name is empty or the count is not from 1 to {@value #MAX_SHARDS}
     * @throws ServiceClosedException if the shards or the service are closed
     */
    public synchronized ShardGroup join(String name, int count, ShardOptions options, ShardListener listener) {
        Objects.requireNonNull(options, "options");
        Objects.requireNonNull(listener, "listener");
        ShardMember member = new ShardMember(owner.get(), count, options.weight(), options.maxShards());
        Topic<StoredGroupEntry> topic = topic(name);
        Fences fences = new Fences(
                topic.name(),
                options.fencedTopics().stream()
                        .<SyncMap<?>>map(runtime.service()::map)
                        .toList());
        GroupView view = new GroupView(name, runtime.service().map(topic), views::remove);
        DefaultShardGroup group = new DefaultShardGroup(
                runtime, view, new GroupSettings(member, options, fences, listener), views::remove);
        views.add(group);
        group.start();
        return group;
    }

    /**
     * Opens a view of the owners, which has no entry and no lease. Returns immediately.
     *
     * @throws IllegalArgumentException if the name is empty
     * @throws ServiceClosedException if the shards or the service are closed
     */
    public synchronized ShardView observe(String name) {
        GroupView view = new GroupView(name, runtime.service().map(topic(name)), views::remove);
        view.start(() -> {});
        views.add(view);
        return view;
    }

    private Topic<StoredGroupEntry> topic(String name) {
        if (closed) {
            throw new ServiceClosedException(
                    "the shards are closed; '" + Text.quote(name) + "' was not joined or observed");
        }
        return topicNamed(TopicName.of(runtime.prefix(), name));
    }

    private static Topic<StoredGroupEntry> topicNamed(String topicName) {
        return Topic.of(topicName, StoredGroupEntry.class).withIdleExpiry(IDLE_EXPIRY);
    }

    /** Returns the status of each open group and view, sorted by name. Performs no I/O. */
    public List<ShardStatus> status() {
        return views.stream()
                .map(ShardView::status)
                .sorted(Comparator.comparing(ShardStatus::group))
                .toList();
    }

    /**
     * Returns the kind {@code shards} for a {@link io.distsync.admin.SyncAdmin}. It lists the groups of the whole cluster that have
     * this prefix, with the owner of each shard. Performs no I/O.
     */
    public ResourceKind inventory() {
        return new ShardInventory(
                new NamedTopics<>(runtime.service(), runtime.prefix(), StoredGroupEntry.class, SyncShards::topicNamed));
    }

    /**
     * Closes all views, and all groups in parallel; see {@link ShardGroup#close()}. A shard whose work is still running
     * afterwards moves when the lease expires.
     */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        forEachGroup(DefaultShardGroup::leave);
        if (LocalShard.isInShardWork()) {
            runtime.callbacks().execute(this::close);
            return;
        }
        views.forEach(ShardView::close);
        forEachGroup(DefaultShardGroup::abandon);
        runtime.close();
    }

    private void forEachGroup(Consumer<DefaultShardGroup> action) {
        for (ShardView view : views) {
            if (view instanceof DefaultShardGroup group) {
                action.accept(group);
            }
        }
    }

    /** A builder for {@link SyncShards}. */
    public static final class Builder extends RecipeBuilder<Builder> {

        private Supplier<String> owner = () -> Randomness.uuid().toString();
        private ShardOptions defaults = ShardOptions.defaults();

        private Builder(SyncService service) {
            super(RecipeRuntime.builder(service, "shards").prefix(OWNER.prefix()));
        }

        /** Sets the prefix of the topic names. The default is {@code shards:}. */
        public Builder prefix(String value) {
            runtime.prefix(value);
            return this;
        }

        /**
         * Sets the name under which other nodes see this process. {@link ShardView#loadBalancer()} needs the id of its
         * instance in the registry. The default is random. Ownership does not depend on the name.
         */
        public Builder owner(String value) {
            Objects.requireNonNull(value, "owner");
            return owner(() -> value);
        }

        /** Sets a name that is known only later, such as an address. Each {@code join} calls the supplier once. */
        public Builder owner(Supplier<String> value) {
            owner = Objects.requireNonNull(value, "owner");
            return this;
        }

        /** Sets the options for members that join without options. */
        public Builder defaults(ShardOptions value) {
            defaults = Objects.requireNonNull(value, "defaults");
            return this;
        }

        /** Creates the shards, which the caller closes before the service. Does not access the store. */
        public SyncShards build() {
            return new SyncShards(runtime.build(), this);
        }
    }
}
