package io.distsync.benchmarks;

import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Owns the resources of one measurement: an empty Redis server and its clients. */
final class Stage implements AutoCloseable {

    private final RedisServer redis = RedisServer.start(Durability.NONE);
    private final List<Runnable> closings = new ArrayList<>();
    private final Servers servers;

    Stage(Lasting lasting) {
        servers = new Servers(redis.uri(), lasting.kafka(), lasting.zooKeeper() + "/" + UUID.randomUUID());
    }

    /** Opens a client of one state. */
    SharedState open(Way way) {
        SharedState opened = way.open(servers);
        closings.add(opened::close);
        return opened;
    }

    /** Opens a client of many topics. */
    SharedTopics open(TopicsWay way, int topics) {
        SharedTopics opened = way.open(servers, topics);
        closings.add(opened::close);
        return opened;
    }

    /** Opens one client per receiving node. Returns only {@code first} if that client is self-contained. */
    List<SharedState> others(Way way, SharedState first, int nodes) {
        return way.isAllNodes()
                ? List.of(first)
                : Stream.generate(() -> open(way)).limit(nodes).toList();
    }

    /** Starts a client in a child process; see {@link Peer#start(List, Way, Servers, int, int)}. */
    Peer start(List<String> options, Way way, int threads, int updates) {
        Peer started = Peer.start(options, way, servers, threads, updates);
        closings.add(started::close);
        return started;
    }

    @Override
    public void close() {
        Collections.reverse(closings);
        try {
            closings.forEach(Runnable::run);
        } finally {
            redis.close();
        }
    }
}
