package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import org.junit.jupiter.api.Test;

/** Runs the example in docs/state/maps.md. {@link DocumentationTest} checks that both copies match. */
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
