package io.distsync.backend.redis;

import io.distsync.Shared;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.lettuce.core.RedisClient;

/** A real Redis for the tests of one JVM. */
public final class RedisStore {

    public static final Shared<RedisStore> SHARED = new Shared<>(RedisStore::new);

    private final RedisServer server = RedisServer.start(Durability.NONE);
    private final RedisClient driver = RedisFixture.driver();

    RedisServer server() {
        return server;
    }

    public RedisClient driver() {
        return driver;
    }

    RedisFixture fixture() {
        return new RedisFixture(server, driver);
    }
}
