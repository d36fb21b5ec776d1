package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import org.junit.jupiter.api.Test;

/** Removes a topic as docs/state/maps.md describes. */
class RemovalExamplesTest {

    @Test
    void removedTopicIsEmptyOnAnotherNode() {
        try (ExampleCluster cluster = new ExampleCluster()) {
            SyncService service = cluster.node();

            Topic<String> room = Topic.of("room:42", String.class);
            service.send(room, "open");

            service.removeTopic(room);

            assertThat(cluster.stored(room)).isEmpty();
        }
    }
}
