package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.ServiceFixture;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.backend.SyncBackend;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The example of "Adding a recipe" in docs/extending.md. */
class RecipeExampleTest extends RecipeConformance {

    record IdRange(long from, long to) {

        IdRange next(int size) {
            return new IdRange(to, Math.addExact(to, size));
        }
    }

    record SyncIds(SyncService sync) {

        private static final TopicOwner OWNER = TopicOwner.declare("ids:", Trait.SHARED_METERS);

        IdRange reserve(String name, int size) {
            if (size < 1) {
                throw new IllegalArgumentException("size must be at least 1, but is " + size);
            }
            Topic<IdRange> topic =
                    Topic.of(OWNER.topicName(name), IdRange.class).withInitial(() -> new IdRange(0, 0));
            return sync.optimisticUpdate(topic, last -> last.next(size)).value();
        }
    }

    class Node extends RecipeNodes.Node {

        final SyncIds ids = new SyncIds(service());

        Node() {
            super(nodes);
        }

        @Override
        protected void closeRecipe() {}
    }

    @Test
    void nodesReserveDisjointRanges() {
        String name = nodes.unique("order numbers");
        Node first = new Node();

        assertThat(first.ids.reserve(name, 10)).isEqualTo(new IdRange(0, 10));
        assertThat(new Node().ids.reserve(name, 5)).isEqualTo(new IdRange(10, 15));
        assertThat(first.ids.reserve(name, 1)).isEqualTo(new IdRange(15, 16));
    }

    @Override
    protected ServiceFixture createFixture() {
        ExampleCluster cluster = new ExampleCluster();
        return new ServiceFixture() {
            @Override
            public SyncBackend connect() {
                return cluster.connect();
            }

            @Override
            public Map<Capability, String> missing() {
                return Map.of();
            }

            @Override
            public void close() {
                cluster.close();
            }
        };
    }
}
