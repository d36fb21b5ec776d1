package io.distsync.backend.redis;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.internal.connection.ServerInfo;
import io.distsync.cache.CacheFixture;
import io.distsync.testsupport.redis.RedisServer;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * A cache fixture on real servers that no other test class uses. Each node has its own Redis user, so the fixture can
 * disconnect it without a proxy, which the clients of a cluster would bypass.
 */
public final class RedisCacheFixture implements CacheFixture {

    private final List<RedisServer> servers;
    private final Function<RedisURI, RedisSyncBackend.Builder> builders;
    private final Function<RedisSyncBackend.Builder, SyncBackend> backends;
    private final IdentityHashMap<SyncBackend, String> users = new IdentityHashMap<>();
    /** Long, so that a busy machine does not look like an outage. */
    private Duration heartbeat = Duration.ofSeconds(10);

    public RedisCacheFixture(
            List<RedisServer> servers,
            Function<RedisURI, RedisSyncBackend.Builder> builders,
            Function<RedisSyncBackend.Builder, SyncBackend> backends) {
        this.servers = servers;
        this.builders = builders;
        this.backends = backends;
    }

    @Override
    public SyncBackend connect() {
        String user = "node" + users.size();
        allow(user);
        RedisURI uri = RedisURI.Builder.redis("127.0.0.1", servers.get(0).port())
                .withAuthentication(user, "any")
                .build();
        SyncBackend node = backends.apply(builders.apply(uri).heartbeat(heartbeat));
        users.put(node, user);
        return node;
    }

    /** Grants the documented rights. */
    private void allow(String user) {
        onAll("ACL", "SETUSER", user, "reset", "on", "nopass", "~*", "&*", "+@all", "-@admin", "-@dangerous", "+info");
    }

    @Override
    public Map<Capability, String> missing() {
        return Map.of(
                Capability.STORE_TIME, "keys expire by the real clock", Capability.FEED_DELAY, "there is no proxy");
    }

    @Override
    public void cut(SyncBackend node) {
        onAll("ACL", "DELUSER", user(node));
    }

    @Override
    public void cutFeed(SyncBackend node) {
        onAll("ACL", "SETUSER", user(node), servers.size() > 1 ? "-ssubscribe" : "-subscribe");
        // In Kafka mode, the session has a subscription too. The feed of the caches connects after the session.
        for (RedisServer server : servers) {
            String.valueOf(server.call("CLIENT", "LIST", "TYPE", "pubsub"))
                    .lines()
                    .filter(client -> client.contains(" user=" + user(node) + " "))
                    .mapToLong(client -> Long.parseLong(client.substring("id=".length(), client.indexOf(' '))))
                    .max()
                    .ifPresent(newest -> server.call("CLIENT", "KILL", "ID", Long.toString(newest)));
        }
    }

    @Override
    public void heal(SyncBackend node) {
        allow(user(node));
    }

    @Override
    public void evictSilently(String cache, String key) {
        for (RedisServer server : servers) {
            for (Object found : (List<?>) Objects.requireNonNull(server.call("KEYS", "cache:*:" + cache + "#" + key))) {
                String entry = found.toString();
                server.call("DEL", entry);
                server.call("INCR", entry.substring(0, entry.indexOf('}') + 1));
            }
        }
    }

    @Override
    public void shortenHeartbeat() {
        heartbeat = Duration.ofMillis(250);
    }

    @Override
    public Runnable snapshot() {
        onAll("SAVE");
        return () -> {
            servers.forEach(RedisServer::kill);
            servers.forEach(RedisServer::start);
            eventually().ignoreExceptions().until(this::isServing);
        };
    }

    private boolean isServing() {
        return servers.stream()
                .allMatch(server -> !Objects.equals(server.call("DBSIZE"), 0L)
                        && (servers.size() == 1
                                || String.valueOf(server.call("CLUSTER", "INFO"))
                                        .contains("cluster_state:ok")));
    }

    @Override
    public void exhaustMemory() {
        onAll("CONFIG", "SET", "maxmemory", "1");
    }

    @Override
    public void evictAbove(long bytes) {
        onAll("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
        for (RedisServer server : servers) {
            String used = ServerInfo.parse(String.valueOf(server.call("INFO", "memory")))
                    .fields()
                    .get("used_memory");
            server.call("CONFIG", "SET", "maxmemory", Long.toString(Long.parseLong(used) + bytes));
        }
    }

    private String user(SyncBackend node) {
        return Objects.requireNonNull(users.get(node));
    }

    private void onAll(String... command) {
        servers.forEach(server -> server.call(command));
    }

    @Override
    public void close() {
        users.keySet().forEach(SyncBackend::close);
        onAll("CONFIG", "SET", "maxmemory", "0");
        onAll("CONFIG", "SET", "maxmemory-policy", "noeviction");
    }
}
