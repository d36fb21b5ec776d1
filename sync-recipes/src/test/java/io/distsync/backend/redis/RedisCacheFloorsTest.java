package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;
import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Shared;
import io.distsync.SyncService;
import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.CacheStore.Claim;
import io.distsync.backend.CacheStore.Fill;
import io.distsync.backend.CacheStore.Reply;
import io.distsync.backend.redis.internal.cache.CacheNames;
import io.distsync.cache.CacheMode;
import io.distsync.cache.SyncCaches;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a stripe records a bounded number of clears, and that a forgotten clear stays in effect. */
@ServerTest
@FullBuildTest
class RedisCacheFloorsTest {

    @RegisterExtension
    static final Shared<RedisStore> STORE = RedisStore.SHARED;

    private static final int LIMIT = 1_000;
    private static final int CACHES = 1_500;
    private static final Duration HOUR = Duration.ofHours(1);
    private static final byte[] VALUE = {1};
    private static final long TOKEN = 7;

    private final RedisServer server = RedisServer.start(Durability.NONE);
    private final SyncService service = SyncService.local();
    private final CacheStore store = RedisSyncBackend.builder(
                    STORE.get().driver(), RedisURI.create("127.0.0.1", server.port()))
            .heartbeat(Duration.ofSeconds(10))
            .buildCacheStore();
    private final SyncCaches caches = SyncCaches.builder(service).store(store).build();

    @BeforeEach
    void connect() {
        caches.cache("any", String.class);
        eventually().until(() -> caches.mode() == CacheMode.NORMAL);
    }

    @AfterEach
    void close() {
        caches.close();
        store.close();
        service.close();
        server.close();
    }

    @Test
    void aForgottenClearRevivesNoEntryAndNoToken() {
        forEachCache(i -> store.put(key(i, "value"), VALUE, HOUR));
        forEachCache(i -> store.read(key(i, "load"), new Claim(TOKEN, HOUR, HOUR, false, ZERO)));
        // Each entry directly precedes its clear, so a floor that is too low reveals it.
        forEachCache(i -> store.put(key(i, "last"), VALUE, HOUR).thenCompose(put -> store.clear("c" + i, 0, ZERO)));

        assertThat(recordedClears()).isEqualTo(LIMIT);
        for (String id : List.of("value", "last")) {
            assertThat(forEachCache(i -> store.read(key(i, id), null))).allMatch(reply -> reply.value() == null);
        }
        assertThat(forEachCache(i -> store.fill(key(i, "load"), new Fill(TOKEN, VALUE, HOUR, false, false))))
                .noneMatch(Reply::granted);
        forEachCache(i -> store.put(key(i, "value"), VALUE, HOUR));
        assertThat(forEachCache(i -> store.read(key(i, "value"), null))).allMatch(reply -> reply.value() != null);
    }

    @Test
    void settlingTimesOutlastForgottenClears() {
        Address evicted = new Address("evicted", 0, "key");
        join(store.evict(List.of(evicted), HOUR));
        join(store.clear("cleared", 0, HOUR));

        forEachCache(i -> store.clear("c" + i, 0, ZERO));

        assertThat(recordedClears()).isEqualTo(LIMIT);
        assertThat(join(store.read(evicted, null)).settling()).isTrue();
        assertThat(join(store.read(new Address("cleared", 0, "key"), null)).settling())
                .isTrue();
    }

    @Test
    void clearNeedsNoPermissionToForget() {
        for (String command : List.of("-hrandfield", "-hlen")) {
            server.call("ACL", "SETUSER", "default", command);

            assertThat(forEachCache(i -> store.clear("c" + i, 0, ZERO))).hasSize(CACHES);
        }
    }

    @Test
    void oneClearForgetsAtMostTwoOthers() {
        forEachCache(i -> store.clear("c" + i, 0, HOUR));
        assertThat(recordedClears()).isEqualTo(CACHES);
        // Sixteen equal bytes stand for a position and a settling time in the distant past.
        server.call(
                "EVAL",
                "for i = 0, 1499 do redis.call('HSET', KEYS[1], '#c' .. i, ARGV[1]) end",
                "1",
                floors(),
                "0".repeat(16));

        join(store.clear("c0", 0, ZERO));

        assertThat(recordedClears()).isEqualTo(CACHES - 2);
    }

    private long recordedClears() {
        return (Long) Objects.requireNonNull(server.call("HLEN", floors())) - 1;
    }

    private static String floors() {
        return new String(new CacheNames("", 0).stripe(0), StandardCharsets.US_ASCII) + ":floors";
    }

    private static Address key(int cache, String id) {
        return new Address("c" + cache, 0, id);
    }

    private static List<Reply> forEachCache(IntFunction<CompletionStage<Reply>> operation) {
        return IntStream.range(0, CACHES)
                .mapToObj(i -> join(operation.apply(i)))
                .toList();
    }

    private static Reply join(CompletionStage<Reply> reply) {
        return reply.toCompletableFuture().join();
    }
}
