package io.distsync.docs;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.registry.balance.Balancer;
import io.distsync.registry.balance.NoInstanceException;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.ShardView;
import io.distsync.shard.SyncShards;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/recipes/shards.md that need no Spring. */
class ShardExamplesTest {

    private final ExampleCluster cluster = new ExampleCluster();
    private final SyncService sync = cluster.node();
    private final SyncShards shards = SyncShards.using(sync);
    private final Set<Integer> polled = ConcurrentHashMap.newKeySet();

    @AfterEach
    void close() {
        shards.close();
        cluster.close();
    }

    @Test
    void consumer() {
        ShardGroup tenants = shards.join("tenants", 16, new ShardListener() {
            @Override
            public void run(Shard shard) {
                while (shard.isActive()) {
                    pollOutbox(shard.index(), Duration.ofMillis(50));
                }
            }
        });

        eventually().until(() -> polled.size() == 16);
        assertThat(tenants.owned()).hasSize(16);
        assertThat(cluster.node(SyncShards::using).observe("tenants").owners()).hasSize(16);
    }

    private void pollOutbox(int shard, Duration timeout) {
        polled.add(shard);
        LockSupport.parkNanos(timeout.toNanos());
    }

    @Test
    void fencing() {
        ShardListener listener = new ShardListener() {};
        SyncMap<Long> offsets = sync.map(Topic.of("offsets", Long.class));
        ShardOptions options = ShardOptions.defaults().withFencedTopics(offsets.topic());
        ShardGroup tenants = shards.join("tenants", 16, options, listener);
        eventually().until(() -> tenants.owns("tenant-42"));

        boolean ran = tenants.runIfOwned("tenant-42", shard -> {
            var outcome = offsets.commit(commit -> commit.fence(shard.fence()).put("tenant-42", 7L));
            if (!outcome.isCommitted()) {
                throw new IllegalStateException("the shard has a new owner");
            }
        });

        assertThat(ran).isTrue();
        assertThat(cluster.stored(offsets)).containsEntry("tenant-42", 7L);
    }

    @Test
    @DisplayName("H6: the load balancer chooses the owner of the key, or no instance")
    void routing() {
        try (SyncRegistry registry = SyncRegistry.using(sync)) {
            Stream.of("a", "b", "c")
                    .forEach(id -> cluster.node(SyncRegistry::using)
                            .register(ServiceInstance.of("billing", "127.0.0.1", 0)
                                    .withId(id)));
            ShardGroup member = cluster.node(
                            node -> SyncShards.builder(node).owner("b").build())
                    .join("tenants", 16);
            eventually().until(() -> member.owns("tenant-42"));

            ShardView tenants = shards.observe("tenants");
            Balancer owners = Balancer.of(registry.instances("billing")::all, tenants.loadBalancer());

            String invoice = owners.call("tenant-42", instance -> fetchInvoice(instance));

            assertThat(invoice).isEqualTo("b");
            assertThatIllegalArgumentException().isThrownBy(owners::choose);
            member.close();
            eventually().until(() -> tenants.owner("tenant-42").isEmpty());
            assertThatThrownBy(() -> owners.call("tenant-42", this::fetchInvoice))
                    .isInstanceOf(NoInstanceException.class);
        }
    }

    private String fetchInvoice(ServiceInstance instance) {
        return instance.id();
    }
}
