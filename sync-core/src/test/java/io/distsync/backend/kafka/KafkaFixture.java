package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisFixture;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.RedisClient;
import java.util.function.Function;

/**
 * A fixture with a real Redis and a real Kafka. All clients share one Kafka proxy, so cutting off one client
 * disconnects all of them from Kafka.
 */
final class KafkaFixture extends RedisFixture {

    private final FaultProxy kafka;

    KafkaFixture(
            RedisServer redis,
            RedisClient driver,
            Function<RedisSyncBackend.Builder, SyncBackend> backendFactory,
            FaultProxy kafka) {
        super(redis, driver, backendFactory);
        this.kafka = kafka;
    }

    @Override
    public void cut(SyncBackend client) {
        kafka.refuse(true);
        kafka.cut();
        super.cut(client);
    }

    @Override
    public boolean broadcastOutlastsTheLog() {
        return true;
    }

    @Override
    public void silence(SyncBackend client) {
        kafka.hold();
        super.silence(client);
    }

    /**
     * Reconnects Redis first. Otherwise Kafka may deliver changes that the Redis log has lost, and no subscriber is
     * reset.
     */
    @Override
    public void heal(SyncBackend client) {
        super.heal(client);
        eventually().until(() -> client.info().unreachableSince() == null);
        healKafka();
    }

    private void healKafka() {
        kafka.refuse(false);
        kafka.release();
    }

    @Override
    public void close() {
        super.close();
        healKafka(); // the next test uses the same proxy
    }
}
