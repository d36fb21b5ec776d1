package io.distsync.boot.internal.cache;

import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.FullBuildTest;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;

@FullBuildTest
class KafkaSpringCacheTest extends SpringCacheConformance {

    @Override
    void start() {
        RedisServer redis = closeLater(RedisServer.start(RedisServer.Durability.NONE));
        EmbeddedKafka kafka = closeLater(EmbeddedKafka.launch());
        addNodes(
                2,
                node -> node.register(DataRedisAutoConfiguration.class, KafkaAutoConfiguration.class),
                "sync.mode=kafka",
                "spring.data.redis.url=" + redis.uri(),
                "spring.kafka.bootstrap-servers=" + kafka.bootstrapServers());
    }
}
