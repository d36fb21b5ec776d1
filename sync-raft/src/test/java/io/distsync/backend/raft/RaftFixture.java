package io.distsync.backend.raft;

import static io.distsync.backend.Capability.FLUSH_CACHES;
import static io.distsync.backend.Capability.FOREIGN_DATA;
import static io.distsync.backend.Capability.LOSE_LOG;
import static io.distsync.backend.Capability.LOSE_STATE;
import static io.distsync.backend.Capability.LOSE_TOPIC;
import static io.distsync.backend.Capability.REWIND;
import static io.distsync.backend.Capability.SILENCE;
import static io.distsync.backend.Capability.UNKNOWN_LAYOUT;
import static java.util.Objects.requireNonNull;

import io.distsync.ServiceFixture;
import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.raft.internal.state.Topics;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Attaches the clients of one test to the members of a shared cluster, each through a {@link FaultyStore}. */
final class RaftFixture implements BackendFixture, ServiceFixture {

    private final SharedCluster cluster;
    private final Map<SyncBackend, FaultyStore> clients = new ConcurrentHashMap<>();

    RaftFixture(SharedCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public SyncBackend open() {
        FaultyStore store = new FaultyStore(cluster.nextStore());
        SyncBackend client = new StoreClient(store);
        clients.put(client, store);
        return client;
    }

    @Override
    public SyncBackend connect() {
        return open();
    }

    @Override
    public Map<io.distsync.backend.Capability, String> lacking() {
        String whole = "members lose or keep their directory as a whole, and a committed entry is never undone";
        String exclusive = "no other program writes to a topic; RaftStartupTest covers foreign directories";
        return Map.of(
                SILENCE,
                "a client has no connection to its member; RaftOutcomeTest silences the network between members",
                REWIND,
                whole,
                LOSE_STATE,
                whole,
                LOSE_LOG,
                whole,
                LOSE_TOPIC,
                whole,
                FLUSH_CACHES,
                "a member has no caches",
                FOREIGN_DATA,
                exclusive,
                UNKNOWN_LAYOUT,
                exclusive);
    }

    @Override
    public Map<ServiceFixture.Capability, String> missing() {
        return Map.of();
    }

    @Override
    public Duration sweep() {
        return SharedCluster.SWEEP;
    }

    @Override
    public Duration secondLook() {
        return Topics.IDLE_GRACE;
    }

    @Override
    public void advance(Duration time) {
        cluster.get().advance(cluster.clock, time);
    }

    @Override
    public void jumpWallClock(Duration time) {
        cluster.clock.jumpWallClock(time);
    }

    @Override
    public void cut(SyncBackend client) {
        store(client).cut();
    }

    @Override
    public void heal(SyncBackend client) {
        store(client).heal();
    }

    @Override
    public void holdFeeds(SyncBackend client) {
        store(client).holdFeed();
    }

    @Override
    public void releaseFeeds(SyncBackend client) {
        store(client).releaseFeed();
    }

    @Override
    public void loseNextReply(SyncBackend client) {
        store(client).loseNextReply.set(true);
    }

    @Override
    public void refuseNext(SyncBackend client) {
        store(client).refuseNext.set(true);
    }

    @Override
    public void restart() {
        cluster.get().restartServers();
        cluster.get().awaitConvergence();
    }

    private FaultyStore store(SyncBackend client) {
        return requireNonNull(clients.get(client));
    }

    @Override
    public void close() {
        clients.keySet().forEach(SyncBackend::close);
    }
}
