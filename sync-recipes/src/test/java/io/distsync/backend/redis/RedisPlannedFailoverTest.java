package io.distsync.backend.redis;

import static io.distsync.testsupport.redis.RedisSentinels.MASTER;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.SyncBackend;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests {@code SENTINEL FAILOVER} under load while all servers are healthy. */
@ServerTest
class RedisPlannedFailoverTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    /** The test promotes the replica itself, so that the result does not depend on the speed of the machine. */
    @Test
    void nodesWaitForThePromotionAndLoseNothing() {
        try (RedisSentinels sentinels = RedisSentinels.start(Durability.NONE);
                FailoverLoad load = new FailoverLoad()) {
            load.add(connect(sentinels));
            load.add(connect(sentinels));
            load.awaitProgress();

            RedisSentinels.startStalledFailover(sentinels.sentinels().get(2));
            load.awaitOutageOfAllNodes();
            sentinels.promoteReplica();
            sentinels.awaitMaster(sentinels.second());
            load.add(connect(sentinels));
            load.awaitProgress();

            load.assertNothingLost();
        }
    }

    @Test
    @FullBuildTest
    @Timeout(600)
    void tenFailoversLoseNothing(TestReporter reporter) {
        try (RedisSentinels sentinels = RedisSentinels.start(Durability.NONE);
                FailoverLoad load = new FailoverLoad()) {
            sentinels
                    .sentinels()
                    .forEach(each -> each.call("SENTINEL", "SET", MASTER, "down-after-milliseconds", "5000"));
            for (int node = 0; node < 3; node++) {
                load.add(connect(sentinels));
            }
            load.awaitProgress();

            for (int failover = 0; failover < 10; failover++) {
                sentinels.failOver();
                load.awaitProgress();
            }

            load.assertNothingLost();
            reporter.publishEntry("load", load.toString());
        }
    }

    static SyncBackend connect(RedisSentinels sentinels) {
        RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(MASTER);
        sentinels.sentinels().forEach(sentinel -> uri.withSentinel("127.0.0.1", sentinel.port()));
        return RedisSyncBackend.builder(uri.build()).build();
    }
}
