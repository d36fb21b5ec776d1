package io.distsync.boot.internal.shard;

import io.distsync.Topic;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.boot.internal.BackgroundWork;
import io.distsync.boot.internal.method.CallerTransaction;
import io.distsync.boot.internal.method.JobCall;
import io.distsync.boot.internal.method.ListenerCall;
import io.distsync.boot.internal.method.MissedCalls;
import io.distsync.boot.internal.method.ThreadStack;
import io.distsync.event.EventStore;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.message.Text;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Joins the configured groups while the context runs. This bean starts after the web server and the registration, and
 * stops before them, so routed requests can always reach an owner.
 */
public final class ManagedGroups extends AbstractLifecycle implements BackgroundWork, DisposableBean {

    /* Threads. The container calls start and stop. Each group stops on its own short-lived thread. */

    private static final int PHASE = DEFAULT_PHASE - 256;

    private final SyncShardsProperties properties;
    private final BeanFactory beans;
    private final Map<String, ManagedGroup> groups = new TreeMap<>();
    private final ThreadStack<Shard> currentShards = new ThreadStack<>();

    public ManagedGroups(ObjectProvider<SyncShards> shards, SyncShardsProperties properties, BeanFactory beans) {
        super(PHASE);
        this.properties = properties;
        this.beans = beans;
        properties.groups().forEach((name, group) -> {
            ShardOptions options =
                    properties.options().withWeight(group.weight()).withMaxShards(group.maxShards());
            groups.put(name, new ManagedGroup(shards.getObject(), name, group.count(), options));
        });
    }

    /** The application-facing API. It is a separate bean, so that tests can mock it. */
    public record View(ManagedGroups groups) implements SyncShardGroups {

        @Override
        public ShardGroup group(String name) {
            return groups.get(name);
        }

        @Override
        public Shard current() {
            return groups.currentShards.mine().stream()
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("the current thread is not in an @EachShard method"));
        }
    }

    Map<String, ManagedGroup> all() {
        return Collections.unmodifiableMap(groups);
    }

    public ManagedGroup get(String name) {
        ManagedGroup group = groups.get(name);
        if (group == null) {
            throw new IllegalArgumentException(
                    "sync.shards.groups defines " + groups.keySet() + ", but not '" + Text.quote(name) + "'");
        }
        return group;
    }

    public MissedCalls.Parts shardsOf(String group) {
        return new OwnedShards(get(group), currentShards);
    }

    private record OwnedShards(ManagedGroup group, ThreadStack<Shard> current) implements MissedCalls.Parts {

        @Override
        public @Nullable Object invoke(ProxyMethodInvocation call, IntPredicate filter) throws Throwable {
            Optional<Shard> ofJob = JobCall.shardOf(call);
            if (ofJob.isPresent()) {
                invoke(call, ofJob.get());
                return null;
            }
            CompletableFuture<Void> transaction = CallerTransaction.whenEnded(call);
            group.forEachOwned(shard -> {
                if (ListenerCall.isFor(call, shard) && filter.test(shard.index())) {
                    group.delayHandOver(shard, transaction);
                    invoke(call, shard);
                }
            });
            return null;
        }

        private void invoke(ProxyMethodInvocation call, Shard shard) throws Throwable {
            current.push(shard);
            try {
                call.invocableClone().proceed(); // Only a clone repeats the inner advice, such as a transaction.
            } finally {
                current.pop();
            }
        }

        @Override
        public void onArrival(IntConsumer callback) {
            group.onArrival(callback);
        }
    }

    /** Resolves the listeners only now, because they may depend on this bean. */
    @Override
    public void start() {
        setRunning(true);
        properties.groups().forEach((name, group) -> {
            ShardListener listener = group.listener() == null
                    ? new ShardListener() {}
                    : bean(name, "listener", group.listener(), ShardListener.class);
            Topic<?>[] topics = group.fencedTopics().stream()
                    .map(topic -> fencedTopic(name, topic))
                    .toArray(Topic<?>[]::new);
            get(name).start(listener, topics);
        });
    }

    private Topic<?> fencedTopic(String group, String beanName) {
        return beans.containsBean(beanName) && beans.isTypeMatch(beanName, EventStore.class)
                ? beans.getBean(beanName, EventStore.class).topic()
                : bean(group, "fenced-topics", beanName, Topic.class);
    }

    private <T> T bean(String group, String setting, String beanName, Class<T> type) {
        if (!beans.containsBean(beanName) || !beans.isTypeMatch(beanName, type)) {
            throw new InvalidSyncPropertyException(
                    SyncShardsProperties.property(group, setting),
                    beanName,
                    "must name a bean of type " + type.getSimpleName());
        }
        return beans.getBean(beanName, type);
    }

    @Override
    public void stop() {
        setRunning(false);
        CompletableFuture.allOf(groups.values().stream()
                        .map(group -> ShutdownDeadline.fork("distsync-shards-stop", group::stop))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    @Override
    public CompletableFuture<?> whenDefined() {
        return properties.groups().values().stream().anyMatch(group -> group.listener() != null)
                ? CompletableFuture.completedFuture(null)
                : new CompletableFuture<>();
    }

    @Override
    public boolean awaitsReadiness() {
        return false;
    }

    @Override
    public void destroy() {
        groups.values().forEach(ManagedGroup::destroy);
    }
}
