package io.distsync.benchmarks.page;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.List;

/** A fixture whose connections can be slowed down, so that a small machine can overload its store. Its services have the default timeout. */
final class SlowLinks extends Fixture {

    private static final long BITS_PER_SECOND = 400_000;

    private final List<CountingProxy> proxies = new ArrayList<>();

    void slowDown() {
        proxies.forEach(proxy -> proxy.bandwidth(BITS_PER_SECOND));
    }

    void speedUp() {
        proxies.forEach(proxy -> proxy.bandwidth(Long.MAX_VALUE));
    }

    @Override
    public int route(int port, Protocol protocol) {
        CountingProxy proxy = own(CountingProxy.to(port, protocol));
        proxies.add(proxy);
        return proxy.port();
    }

    RedisURI route(RedisServer redis) {
        return RedisURI.create("127.0.0.1", route(redis.port(), Protocol.REDIS));
    }

    @Override
    public RedisSyncBackend.Builder builder(RedisServer redis) {
        return RedisSyncBackend.builder(route(redis));
    }

    @Override
    public SyncService service(SyncBackend backend) {
        return own(SyncService.using(backend));
    }
}
