package io.distsync.release;

import io.distsync.backend.faults.Servers.Mode;
import io.distsync.testsupport.tier.FullBuildTest;

/** Runs the release compatibility suite of the log in Kafka mode. */
@FullBuildTest
class KafkaLogReleaseTest extends LogReleaseConformance {

    KafkaLogReleaseTest() {
        super(Mode.KAFKA);
    }

    @Override
    String prefix() {
        return "shop:";
    }

    /** A node that cannot read a record falls back to the Redis log. */
    @Override
    boolean hasUsedItsFeed(Node reader, String topic) {
        return reader.deliveryThreads(topic).contains(KafkaReleaseTest.FEED_THREAD);
    }
}
