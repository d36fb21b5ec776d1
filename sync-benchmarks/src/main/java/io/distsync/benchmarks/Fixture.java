package io.distsync.benchmarks;

import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Owns the resources of one measurement: an empty Redis server and its clients. */
final class Fixture implements AutoCloseable {

    private final RedisServer redis = RedisServer.start(Durability.NONE);
    private final List<Runnable> cleanups = new ArrayList<>();
    private final Servers servers;

    Fixture(SharedServers sharedServers) {
        servers = new Servers(redis.uri(), sharedServers.kafka(), sharedServers.zooKeeper() + "/" + UUID.randomUUID());
    }

    /** Opens a client of one state. */
    SharedState open(Way way) {
        SharedState opened = way.open(servers);
        cleanups.add(opened::close);
        opened.awaitConnected();
        return opened;
    }

    /** Opens a client of many topics. */
    SharedTopics open(TopicsWay way, int topics) {
        SharedTopics opened = way.open(servers, topics);
        cleanups.add(opened::close);
        return opened;
    }

    /** Opens a client for locks. */
    NamedLocks open(LocksWay way, Duration lease) {
        NamedLocks opened = way.open(servers.redis(), lease);
        cleanups.add(opened::close);
        return opened;
    }

    /** Opens one client per receiving node. Returns only {@code first} if that client is self-contained. */
    List<SharedState> others(Way way, SharedState first, int nodes) {
        return way.isSelfContained()
                ? List.of(first)
                : Stream.generate(() -> open(way)).limit(nodes).toList();
    }

    /** Starts a client in a child process; see {@link Peer#start(List, Way, Servers, int, int)}. */
    Peer start(List<String> options, Way way, int threads, int updates) {
        Peer started = Peer.start(options, way, servers, threads, updates);
        cleanups.add(started::close);
        return started;
    }

    @Override
    public void close() {
        Collections.reverse(cleanups);
        try {
            cleanups.forEach(Runnable::run);
        } finally {
            redis.close();
        }
    }
}
