package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.Peer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Replaces the connections of Ratis to a member that has returned. These connections have no keep-alive and back off
 * for up to two minutes. They could otherwise delay replication or the next election long after the outage. The
 * probes also return the digests of the members, for the {@link StateWatch}.
 */
final class Reconnector {

    /* Threads. The supervisor polls, and I/O threads report replies. Reconnecting blocks, so the executor does it. */

    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Transport transport;
    private final Executor executor;
    private final StateWatch states;
    private final Map<Peer, CompletableFuture<Reply>> probes = new HashMap<>();
    private final Set<Peer> absent = ConcurrentHashMap.newKeySet();
    private long probedNanos;

    Reconnector(Transport transport, Executor executor, StateWatch states, long nowNanos) {
        this.transport = transport;
        this.executor = executor;
        this.states = states;
        this.probedNanos = nowNanos;
    }

    void poll(RunningGroup group, long nowNanos) {
        if (!group.self().voter() || nowNanos - probedNanos < INTERVAL_NANOS) {
            return;
        }
        probedNanos = nowNanos;
        List<Peer> others = group.membership().without(group.self().name()).peers();
        probes.keySet().retainAll(others);
        absent.retainAll(others);
        for (Peer peer : others) {
            CompletableFuture<Reply> probe = probes.get(peer);
            if (probe == null || probe.isDone()) {
                probes.put(
                        peer,
                        transport
                                .call(peer, new Request.Term())
                                .whenComplete((reply, failure) -> onReply(group, peer, reply)));
            }
        }
    }

    private void onReply(RunningGroup group, Peer peer, Reply reply) {
        if (!(reply instanceof Reply.Term term)) {
            absent.add(peer);
            return;
        }
        states.compare(group.machine().digest(), peer, term.digest());
        if (absent.remove(peer)) {
            executor.execute(() -> group.reconnectUnlessReplicating(peer));
        }
    }
}
