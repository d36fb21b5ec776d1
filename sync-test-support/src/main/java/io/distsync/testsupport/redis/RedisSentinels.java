package io.distsync.testsupport.redis;

import io.distsync.testsupport.redis.RedisServer.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** A master, a replica of it, and three sentinels that watch them, all on loopback. */
public final class RedisSentinels implements AutoCloseable {

    /** The name under which the sentinels know the master. */
    public static final String MASTER = "distsync";

    private static final int SENTINELS = 3;
    private static final int QUORUM = 2;

    private final RedisServer first;
    private final RedisServer second;
    private final List<RedisServer> sentinels;

    private RedisSentinels(RedisServer first, RedisServer second, List<RedisServer> sentinels) {
        this.first = first;
        this.second = second;
        this.sentinels = List.copyOf(sentinels);
    }

    /** Starts the servers, and waits for replication and for the sentinels' discovery. */
    public static RedisSentinels start(Durability durability) {
        List<RedisServer> started = new ArrayList<>();
        try {
            RedisServer first = RedisServer.start(durability, "repl-diskless-sync-delay 0");
            started.add(first);
            RedisServer second =
                    RedisServer.start(durability, "repl-diskless-sync-delay 0", "replicaof 127.0.0.1 " + first.port());
            started.add(second);
            second.await("master_link_status:up", "INFO", "replication");
            List<RedisServer> sentinels = new ArrayList<>();
            for (int i = 0; i < SENTINELS; i++) {
                RedisServer sentinel = RedisServer.startSentinel(List.of(
                        "sentinel monitor " + MASTER + " 127.0.0.1 " + first.port() + " " + QUORUM,
                        "sentinel down-after-milliseconds " + MASTER + " 1000",
                        "sentinel failover-timeout " + MASTER + " 5000"));
                started.add(sentinel);
                sentinels.add(sentinel);
            }
            for (RedisServer sentinel : sentinels) {
                sentinel.await("slaves=1,sentinels=" + SENTINELS, "INFO", "sentinel");
            }
            return new RedisSentinels(first, second, sentinels);
        } catch (RuntimeException e) {
            started.forEach(RedisServer::close);
            throw e;
        }
    }

    /** The server that began as the master. */
    public RedisServer first() {
        return first;
    }

    /** The server that began as the replica. */
    public RedisServer second() {
        return second;
    }

    public List<RedisServer> sentinels() {
        return sentinels;
    }

    /** Returns the current master, according to the sentinels. */
    public RedisServer master() {
        return masterPort() == first.port() ? first : second;
    }

    /** Waits until the replica has caught up, and then swaps the roles of master and replica. */
    public void failOver() {
        RedisServer before = master();
        RedisServer after = before == first ? second : first;
        awaitReplicaSeenByAll();
        String mark = UUID.randomUUID().toString();
        before.call("SET", "test:mark", mark);
        after.await(mark, "GET", "test:mark");
        startFailover(sentinels.get(0));
        awaitMaster(after);
        before.await("master_link_status:up", "INFO", "replication");
        for (RedisServer sentinel : sentinels) {
            sentinel.await("slaves=1,sentinels=" + SENTINELS, "INFO", "sentinel");
        }
    }

    /**
     * A sentinel asks for the roles only every ten seconds. If it misses that the former master became a replica, it can
     * take the next promotion for the old role and undo it. Both servers are then replicas.
     */
    private void awaitReplicaSeenByAll() {
        for (RedisServer sentinel : sentinels) {
            sentinel.await("master-link-status, ok", "SENTINEL", "REPLICAS", MASTER);
        }
    }

    /** Sends {@code SENTINEL FAILOVER} as soon as the sentinel knows a suitable replica. Does not wait for the end. */
    public static void startFailover(RedisServer sentinel) {
        sentinel.await("OK", "SENTINEL", "FAILOVER", MASTER);
    }

    /**
     * Starts a failover that stops before the promotion, because the sentinel sends the replica an invalid command. It
     * continues after {@link #promoteReplica}, or is aborted after the {@code failover-timeout} of a minute.
     */
    public static void startStalledFailover(RedisServer sentinel) {
        sentinel.call("SENTINEL", "SET", MASTER, "failover-timeout", "60000", "rename-command", "SLAVEOF", "PING");
        startFailover(sentinel);
        sentinel.await("wait_promotion", "SENTINEL", "MASTER", MASTER);
    }

    /** Promotes the second server as soon as it has all writes of the first. */
    public void promoteReplica() {
        String mark = UUID.randomUUID().toString();
        first.call("SET", "test:mark", mark);
        second.await(mark, "GET", "test:mark");
        second.call("REPLICAOF", "NO", "ONE");
    }

    /** Returns the port of the current master, according to the sentinels. */
    public int masterPort() {
        Object address = sentinels.get(0).call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER);
        List<?> hostAndPort = (List<?>) Objects.requireNonNull(address);
        return Integer.parseInt(String.valueOf(hostAndPort.get(1)));
    }

    /** Waits until the server has become the master. */
    public void awaitMaster(RedisServer server) {
        for (RedisServer sentinel : sentinels) {
            sentinel.await(Integer.toString(server.port()), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", MASTER);
        }
        server.await("role:master", "INFO", "replication");
    }

    @Override
    public void close() {
        sentinels.forEach(RedisServer::close);
        second.close();
        first.close();
    }
}
