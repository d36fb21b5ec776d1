package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Servers.Mode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Opens the topics and the outbox of release 0.1.0, which introduced their format. */
class KafkaTopicDataTest extends TopicDataConformance {

    KafkaTopicDataTest() {
        super(Mode.KAFKA);
    }

    @Override
    List<Succession> successions() {
        return List.of(Succession.from("0.1.0"));
    }

    @Override
    KilledNode storeData(Release release, Node writer) {
        KilledNode stored = super.storeData(release, writer);
        writer.incrementUnsent("unsent");
        return stored;
    }

    @Test
    void unsentCommitReachesKafka() {
        assertThat(KafkaReleaseTest.awaitRecords(servers, "unsent", 1)).isNotEmpty();
    }
}
