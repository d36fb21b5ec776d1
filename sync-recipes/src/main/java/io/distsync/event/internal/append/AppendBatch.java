package io.distsync.event.internal.append;

import io.distsync.event.internal.format.Chunk;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the appends for one commit and groups them by stream. The appends to a stream then share their chunks, so the
 * cost of an event falls as the backlog grows.
 */
final class AppendBatch {

    private final Map<String, Backlog> streams = new LinkedHashMap<>();
    private final Set<String> receipts = new HashSet<>();
    private final Map<String, FencingToken> tokens = new HashMap<>();
    private long chunks;
    private long bytes;

    private static final class Backlog {
        final List<PendingAppend> appends = new ArrayList<>();
        long events;
        long bytes;

        /** Returns an upper bound. Each chunk but the last is full, by count or by size. */
        long chunks() {
            return Math.min(events, 1 + events / Chunk.MAX_EVENTS + bytes / Chunk.FULL_BYTES);
        }
    }

    private AppendBatch() {}

    /** Removes as many appends as fit into one commit. A repetition waits for the receipt of the original append. */
    static List<PendingAppend> take(Queue<PendingAppend> queue, int maxPayloadBytes) {
        AppendBatch batch = new AppendBatch();
        while (!queue.isEmpty() && batch.tryAdd(queue.element(), maxPayloadBytes)) {
            queue.remove();
        }
        List<PendingAppend> taken = new ArrayList<>();
        batch.streams.values().forEach(backlog -> taken.addAll(backlog.appends));
        return taken;
    }

    private boolean tryAdd(PendingAppend pending, int maxPayloadBytes) {
        Append append = pending.append();
        long size = append.payloadBytes();
        Backlog backlog = streams.computeIfAbsent(append.stream(), stream -> new Backlog());
        chunks -= backlog.chunks();
        backlog.events += append.events().size();
        backlog.bytes += size;
        chunks += backlog.chunks();
        bytes += size;
        boolean repeats = append.receiptKey() != null && !receipts.add(append.receiptKey());
        long mutations = AppendPlan.OWN_MUTATIONS
                + (long) AppendPlan.MUTATIONS_PER_STREAM * streams.size()
                + chunks
                + receipts.size();
        if (repeats || mutations > Limits.MAX_MUTATIONS || bytes > maxPayloadBytes || !tryAddChecks(append.fence())) {
            return false;
        }
        backlog.appends.add(pending);
        return true;
    }

    /**
     * Admits one token for each name. The store compares all checks with the state before the commit, so an older token
     * would pass beside a newer one.
     */
    private boolean tryAddChecks(@Nullable Fence fence) {
        if (fence != null) {
            for (Map.Entry<String, FencingToken> token : fence.tokens().entrySet()) {
                FencingToken other = tokens.putIfAbsent(token.getKey(), token.getValue());
                if (other != null && !other.equals(token.getValue())) {
                    return false;
                }
            }
        }
        int checks =
                AppendPlan.OWN_CHECKS + AppendPlan.CHECKS_PER_STREAM * streams.size() + receipts.size() + tokens.size();
        return checks <= Limits.MAX_MUTATIONS;
    }
}
