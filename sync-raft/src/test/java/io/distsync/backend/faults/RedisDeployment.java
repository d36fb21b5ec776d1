package io.distsync.backend.faults;

import io.distsync.backend.faults.NodeSettings.Setting;
import io.distsync.testsupport.redis.RedisCluster;
import io.distsync.testsupport.redis.RedisSentinels;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Nodes in Redis mode, with the servers of one topology. The prefix is that of the runbook's examples. */
final class RedisDeployment extends Deployment {

    static final List<String> NODES = List.of("a", "b");

    /** A common setting, and long enough that a slow machine causes no failover. */
    static final String DOWN_AFTER_MILLIS = "5000";

    enum Topology {
        /** One server with {@code appendonly yes}. */
        SERVER,
        /** One server that does not save by itself. */
        NO_PERSISTENCE,
        /** A primary, a replica and three sentinels. */
        SENTINEL,
        /** A Redis Cluster of three primaries. */
        CLUSTER
    }

    private final List<RedisServer> servers = new ArrayList<>();
    private final List<RedisServer> sentinels = new ArrayList<>();
    private final List<Runnable> closing = new ArrayList<>();
    private @Nullable RedisCluster cluster;
    private NodeSettings settings = NodeSettings.of(RedisNodeStore.class).with(Setting.PREFIX, "shop:");

    /** Starts the servers, but no node. */
    RedisDeployment(Path directory, Topology topology) {
        super(directory);
        switch (topology) {
            case SERVER -> startServer(Durability.EVERY_SECOND);
            case NO_PERSISTENCE -> startServer(Durability.NONE);
            case SENTINEL -> startSentinels();
            case CLUSTER -> startCluster();
        }
    }

    private void startServer(Durability durability) {
        RedisServer server = RedisServer.start(durability);
        closing.add(server::close);
        servers.add(server);
        settings = settings.with(Setting.REDIS_URI, server.uri());
    }

    private void startSentinels() {
        RedisSentinels group = RedisSentinels.start(Durability.EVERY_SECOND);
        closing.add(group::close);
        servers.addAll(List.of(group.first(), group.second()));
        sentinels.addAll(group.sentinels());
        sentinels.forEach(sentinel ->
                sentinel.call("SENTINEL", "SET", RedisSentinels.MASTER, "down-after-milliseconds", DOWN_AFTER_MILLIS));
        String addresses =
                sentinels.stream().map(each -> "127.0.0.1:" + each.port()).collect(Collectors.joining(","));
        settings = settings.with(Setting.REDIS_URI, "redis-sentinel://" + addresses + "#" + RedisSentinels.MASTER);
    }

    private void startCluster() {
        cluster = RedisCluster.start(
                3, Durability.EVERY_SECOND, "cluster-node-timeout " + DOWN_AFTER_MILLIS, "repl-diskless-sync-delay 0");
        closing.add(cluster::close);
        servers.addAll(cluster.masters());
        settings = settings.with(Setting.REDIS_URI, servers.get(0).uri()).with(Setting.REDIS_CLUSTER, true);
    }

    RedisCluster cluster() {
        return Objects.requireNonNull(cluster, "no cluster was started");
    }

    List<RedisServer> sentinels() {
        return List.copyOf(sentinels);
    }

    List<RedisServer> primaries() {
        return withRole("master");
    }

    List<RedisServer> replicas() {
        return withRole("slave");
    }

    private List<RedisServer> withRole(String role) {
        return servers.stream()
                .filter(server ->
                        String.valueOf(server.call("INFO", "replication")).contains("role:" + role))
                .toList();
    }

    /** Changes the configuration for all later starts. */
    void configure(UnaryOperator<NodeSettings> change) {
        settings = change.apply(settings);
    }

    @Override
    NodeSettings settings(String name) {
        return settings;
    }

    @Override
    public void close() {
        super.close();
        closing.forEach(Runnable::run);
    }
}
