package io.distsync.benchmarks.map;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Protocol;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.MapScanCursor;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanCursor;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.redisson.Redisson;
import org.redisson.api.RLocalCachedMap;
import org.redisson.api.RedissonClient;
import org.redisson.api.options.LocalCachedMapOptions;
import org.redisson.config.Config;

/** The server of Redis mode. */
class RedisServers implements Servers {

    private static final String PLAIN = "plain";

    private final Fixture fixture;
    private final RedisServer redis;
    private final CountingProxy proxy;
    private final RedisCommands<String, byte[]> direct;
    private final RedisCommands<String, byte[]> delayed;

    RedisServers(Fixture fixture) {
        this.fixture = fixture;
        redis = fixture.startRedis();
        proxy = fixture.own(CountingProxy.to(redis.port(), Protocol.REDIS));
        proxy.delay(DELAY);
        RedisClient client = fixture.lettuce(redis);
        RedisCodec<String, byte[]> codec = RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE);
        direct = client.connect(codec).sync();
        delayed = client.connect(codec, proxyUri()).sync();
    }

    private RedisURI proxyUri() {
        return RedisURI.create("127.0.0.1", proxy.port());
    }

    @Override
    public SyncBackend writer() {
        return connect(fixture.builder(redis));
    }

    @Override
    public SyncBackend reader() {
        return connect(RedisSyncBackend.builder(proxyUri()));
    }

    /** Returns a backend that is ready for use. */
    SyncBackend connect(RedisSyncBackend.Builder store) {
        SyncBackend backend = fixture.own(store.build());
        Checks.eventually("the backend is connected", () -> backend.info().unreachableSince() == null);
        return backend;
    }

    @Override
    public long bytesReceived() {
        return proxy.traffic().bytesReceived();
    }

    @Override
    public void storePlain(Map<String, byte[]> entries) {
        direct.hset(PLAIN, entries);
    }

    @Override
    public String scanName() {
        return "HSCAN";
    }

    @Override
    public void scanPlain(BiConsumer<String, byte[]> receiver) {
        for (ScanCursor cursor = ScanCursor.INITIAL; !cursor.isFinished(); ) {
            MapScanCursor<String, byte[]> page = delayed.hscan(PLAIN, cursor, ScanArgs.Builder.limit(PAGE_SIZE));
            page.getMap().forEach(receiver);
            cursor = page;
        }
    }

    @Override
    public List<Peer> peers() {
        return List.of(new Peer("RLocalCachedMap", this::redisson));
    }

    /** Redisson reads the values as plain strings, which is cheaper than the JSON of the other contenders. */
    private Copy redisson() {
        Config config = new Config();
        config.setCodec(org.redisson.client.codec.StringCodec.INSTANCE);
        config.useSingleServer().setAddress("redis://127.0.0.1:" + proxy.port());
        RedissonClient client = Redisson.create(config);
        fixture.onClose(client::shutdown);
        RLocalCachedMap<String, String> map = client.getLocalCachedMap(LocalCachedMapOptions.name(PLAIN));
        fixture.onClose(map::destroy);
        return new Copy(() -> map.preloadCache(PAGE_SIZE), map::getCachedMap);
    }
}
