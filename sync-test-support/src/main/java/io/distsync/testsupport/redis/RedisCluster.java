package io.distsync.testsupport.redis;

import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.Machine;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** A Redis Cluster on loopback. It starts with masters only, each with an equal share of the slots. */
public final class RedisCluster implements AutoCloseable {

    private static final int SLOTS = 16_384;

    private final Durability durability;
    private final List<String> options = new ArrayList<>(
            List.of("cluster-enabled yes", "cluster-node-timeout 1500", "cluster-config-file nodes.conf"));
    private final List<RedisServer> masters = new ArrayList<>();
    private final List<RedisServer> servers = new ArrayList<>();

    private RedisCluster(Durability durability, List<String> moreOptions) {
        this.durability = durability;
        options.addAll(moreOptions);
    }

    /**
     * Starts a cluster, and waits until the nodes have met and all slots are assigned.
     *
     * @param options further configuration lines for each server
     */
    public static RedisCluster start(int size, Durability durability, String... options) {
        RedisCluster cluster = new RedisCluster(durability, List.of(options));
        try {
            for (int i = 0; i < size; i++) {
                cluster.masters.add(cluster.startServer());
            }
            cluster.join();
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private RedisServer startServer() {
        RedisServer server = RedisServer.start(durability, options.toArray(String[]::new));
        servers.add(server);
        return server;
    }

    private void join() {
        int size = masters.size();
        for (int i = 0; i < size; i++) {
            RedisServer master = masters.get(i);
            List<String> addSlots = new ArrayList<>(List.of("CLUSTER", "ADDSLOTS")); // ADDSLOTSRANGE came with 7.0
            for (int slot = i * SLOTS / size; slot < (i + 1) * SLOTS / size; slot++) {
                addSlots.add(Integer.toString(slot));
            }
            master.call(addSlots.toArray(String[]::new));
            master.call("CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
        }
        for (RedisServer master : masters.subList(1, size)) {
            masters.get(0).call("CLUSTER", "MEET", "127.0.0.1", Integer.toString(master.port()));
        }
        for (RedisServer master : masters) {
            master.await("cluster_state:ok", "CLUSTER", "INFO");
            master.await("cluster_known_nodes:" + size, "CLUSTER", "INFO");
        }
    }

    /** Returns the servers that began as the masters. */
    public List<RedisServer> masters() {
        return List.copyOf(masters);
    }

    /** Returns the master that had the slot when the cluster started. */
    public RedisServer initialMaster(int slot) {
        int index = 0;
        while (slot >= (index + 1) * SLOTS / masters.size()) {
            index++;
        }
        return masters.get(index);
    }

    /** Adds a master without slots, like {@code redis-cli --cluster add-node}. */
    public RedisServer addMaster() {
        RedisServer added = startServer();
        added.call(
                "CLUSTER", "MEET", "127.0.0.1", Integer.toString(servers.get(0).port()));
        for (RedisServer server : servers) {
            servers.forEach(other -> server.await(id(other), "CLUSTER", "NODES"));
        }
        added.await("cluster_state:ok", "CLUSTER", "INFO");
        return added;
    }

    /** Adds a replica, and waits until it has the master's data and all servers know its role. */
    public RedisServer addReplica(RedisServer master) {
        RedisServer replica = addMaster();
        replica.call("CLUSTER", "REPLICATE", id(master));
        replica.await("master_link_status:up", "INFO", "replication");
        servers.forEach(server -> server.await(id(replica), "CLUSTER", "REPLICAS", id(master)));
        return replica;
    }

    /** Moves a slot with the commands of {@code redis-cli --cluster reshard}, but one key at a time. */
    public void moveSlot(int number, RedisServer source, RedisServer target) {
        String slot = Integer.toString(number);
        target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", id(source));
        source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", id(target));
        while (source.call("CLUSTER", "GETKEYSINSLOT", slot, "1") instanceof List<?> keys && !keys.isEmpty()) {
            source.call(
                    "MIGRATE", "127.0.0.1", Integer.toString(target.port()), String.valueOf(keys.get(0)), "0", "60000");
        }
        assign(slot, target, target);
        servers.forEach(server -> assign(slot, target, server));
    }

    private static void assign(String slot, RedisServer owner, RedisServer server) {
        try {
            server.call("CLUSTER", "SETSLOT", slot, "NODE", id(owner));
        } catch (UncheckedIOException e) {
            // A master that loses its last slot becomes a replica, and replicas reject this command.
            if (!String.valueOf(e.getMessage()).contains("SETSLOT only with masters")) {
                throw e;
            }
        }
    }

    /** Removes a server without slots, like {@code redis-cli --cluster del-node}, and stops it. */
    public void remove(RedisServer server) {
        servers.remove(server);
        try (server) {
            servers.forEach(other -> other.call("CLUSTER", "FORGET", id(server)));
            server.call("CLUSTER", "RESET", "SOFT");
        }
    }

    private static String id(RedisServer server) {
        return String.valueOf(server.call("CLUSTER", "MYID"));
    }

    /** Returns whether the servers support sharded pub/sub (7.0 and later), which the library requires in a cluster. */
    public boolean hasShardedChannels() {
        return !String.valueOf(masters.get(0).call("INFO", "server")).contains("redis_version:6.");
    }

    /** Skips the test on servers before 7.0, on which distsync does not support a cluster. */
    public void assumeShardedChannels() {
        Machine.assume(hasShardedChannels(), "Redis is older than 7.0");
    }

    @Override
    public void close() {
        servers.forEach(RedisServer::close);
    }
}
