package io.distsync.sample;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The list of nodes in an HTTP response.
 *
 * @param node the name of the responding node
 * @param status the feed status of the list: {@code CURRENT}, {@code STALE} or {@code RESYNCING}
 */
record ClusterView(String node, String status, List<Node> nodes) {

    /**
     * The data that a node publishes about itself. Timestamps use that node's clock and the ISO 8601 format.
     *
     * @param status {@code UP}, {@code DRAINING} or {@code DOWN}
     * @param leaderSince the start of the term, or {@code null} if the node is not the leader
     * @param lock the latest lock activity, or {@code null} if the node has never requested the lock
     */
    record Node(
            String name,
            String host,
            int port,
            String status,
            @Nullable String startedAt,
            @Nullable String leaderSince,
            @Nullable LockActivity lock) {}

    /**
     * A node's latest activity on the demo lock.
     *
     * @param state {@code WAITING}, {@code HELD}, {@code RELEASED}, {@code LOST} or {@code NOT_GRANTED}
     * @param token the fencing token while the lock is held, otherwise empty
     * @param at the planned release time while the lock is held, otherwise the time of the state change
     */
    record LockActivity(String state, String token, String at) {}
}
