package io.distsync.cache;

import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.admin.Action;
import io.distsync.admin.KindUnderTest;
import io.distsync.cache.CacheNodes.Node;
import io.distsync.error.NotAppliedException;
import io.distsync.internal.recipe.node.NodeEntry;
import io.distsync.internal.recipe.node.StoredNode;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.time.VirtualTime;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for the kind {@code caches}. */
@Needs(ADMIN)
abstract class CacheInventoryCases extends CacheTestCase {

    private static KindUnderTest inventory(Node node) {
        return KindUnderTest.of(node.service, node.caches.inventory(Map::of));
    }

    @Test
    @DisplayName("O42: a clear reaches every node, including the one that sends it")
    void clearReachesEveryNode() {
        Node first = node();
        Node second = node();
        KindUnderTest caches = inventory(first);
        awaitValue("old", first, second);
        rows.put(KEY, "new");

        caches.perform(nodes().cacheName, "clear");

        assertThat(read(first)).isEqualTo("new");
        awaitValue("new", second);
        assertThat(caches.get(nodes().cacheName).details())
                .containsEntry("mode", "NORMAL")
                .containsKey("misses");
    }

    @Test
    @DisplayName("O42: a node without caches lists and clears the cache of a listed node")
    void nodeWithoutTheCache() {
        Node user = node();
        StoredNode.Contributor opened = (StoredNode.Contributor) inventory(user).kind();
        StoredNode plain = new StoredNode("user", "", "", "", "", 0, null, Map.of(), null);
        try (SyncCaches none = SyncCaches.using(node().service);
                NodeEntry entry = new NodeEntry(user.service, () -> opened.addTo(plain), new VirtualTime())) {
            KindUnderTest caches = new KindUnderTest(none.inventory(Map::of));
            caches.assertStale(new Action("caches", nodes().cacheName, "clear", "", "", Map.of()));
            entry.rewrite();
            awaitValue("old", user);
            rows.put(KEY, "new");

            caches.perform(nodes().cacheName, "clear");

            awaitValue("new", user);
            assertThat(caches.get(nodes().cacheName).details())
                    .containsEntry("nodeCount", 1)
                    .doesNotContainKey("misses");
        }
    }

    @Test
    @DisplayName("O42: a clear that does not reach the store fails")
    @Needs(CONNECTION)
    void clearDuringOutage() {
        Node node = node();
        KindUnderTest caches = inventory(node);
        Action clear = caches.offered(nodes().cacheName, "clear");
        node.cut();

        assertThatThrownBy(() -> caches.kind().perform(clear)).isInstanceOf(NotAppliedException.class);
    }
}
