package io.distsync.backend.redis;

import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.script.Scripts;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Divides what the logs of a server may keep beyond their retention, because a script sees only its slot (ADR 0068). Thread-safe. */
final class SurplusShares {

    private final Topology topology;
    private final Map<Integer, Long> slotBytes = new ConcurrentHashMap<>();

    private volatile Map<Server, LongSummaryStatistics> serverBytes = Map.of();

    SurplusShares(Topology topology) {
        this.topology = topology;
    }

    void report(int slot, long bytes) {
        if (bytes > 0) {
            slotBytes.put(slot, bytes);
        } else {
            slotBytes.remove(slot);
        }
    }

    /** Computes the shares for the next round of sweeps. */
    void divide() {
        Map<Server, LongSummaryStatistics> sums = new HashMap<>();
        slotBytes.forEach((slot, bytes) -> {
            Server server = topology.at(slot);
            if (server != null) {
                sums.computeIfAbsent(server, unused -> new LongSummaryStatistics())
                        .accept(bytes);
            }
        });
        serverBytes = sums;
    }

    /** Returns the bytes that each slot of the server may keep. */
    long on(Server server) {
        LongSummaryStatistics slots = serverBytes.get(server);
        return Scripts.SURPLUS_BYTES / (slots != null && slots.getSum() > Scripts.SURPLUS_BYTES ? slots.getCount() : 1);
    }
}
