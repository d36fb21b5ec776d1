package io.distsync.sample;

/**
 * The shared state in an HTTP response.
 *
 * @param value the stored state, or the initial value if no state is stored
 * @param present whether a state is stored
 * @param version the revision of the change that wrote or deleted the state
 * @param epoch the epoch of that revision
 * @param status the feed status of this node's view: {@code CURRENT}, {@code STALE} or {@code RESYNCING}
 * @param node the name of the responding node
 * @param mode the mode of that node, such as {@code local} or {@code redis}
 */
record StateView(
        String topic,
        AppState value,
        boolean present,
        long version,
        long epoch,
        String status,
        String node,
        String mode) {}
