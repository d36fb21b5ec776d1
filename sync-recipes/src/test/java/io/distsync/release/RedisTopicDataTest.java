package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.internal.recipe.inventory.StoreAccess;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Opens the topics in Redis of release 0.1.0, which introduced their format. */
class RedisTopicDataTest extends TopicDataConformance {

    RedisTopicDataTest() {
        super(Mode.REDIS);
    }

    @Override
    List<Succession> successions() {
        return List.of(Succession.from("0.1.0"));
    }

    @Test
    @Order(0) // before the other cases continue the topics
    void topicsAreListedAndDescribed() {
        try (SyncBackend backend = servers.openDirect()) {
            StoreAccess store = new StoreAccess(backend, BOUND);
            for (Sample sample : Sample.values()) {
                Topic<Document> topic = sample.topic(killed.release().name());
                Contents contents = requireNonNull(killed.topics().get(sample));

                TopicDetails details = store.describe(topic.name()).orElseThrow();

                assertThat(store.listTopics(TopicFilter.prefix(topic.name()), null, 10)
                                .topics())
                        .contains(topic.name());
                assertThat(details.head()).isEqualTo(contents.head());
                assertThat(details.entries()).isEqualTo(contents.entries().size());
                assertThat(details.oldest().link())
                        .isEqualTo(contents.log().get(0).previousLink());
                // The releases before 0.3.0 store no retention, so it is estimated until the next write.
                assertThat(details.options().retention())
                        .satisfiesAnyOf(
                                stored -> assertThat(stored)
                                        .isEqualTo(topic.options().retention()),
                                estimated -> assertThat(estimated.changes())
                                        .isGreaterThanOrEqualTo(contents.log().size()));
                assertThat(details.options().withRetention(topic.options().retention()))
                        .isEqualTo(topic.options());
            }
        }
    }
}
