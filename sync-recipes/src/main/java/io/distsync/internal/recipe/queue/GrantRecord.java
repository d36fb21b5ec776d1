package io.distsync.internal.recipe.queue;

import io.distsync.internal.recipe.lease.EntryCommitter;
import io.distsync.internal.recipe.lease.LeaseIds;
import io.distsync.internal.recipe.lease.LeasedEntry;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An entry beside the queue that tells the inventory that a request holds, and since when. A holder needs one only if its queue
 * entry does not show that: it waited before the grant, or its permits may no longer fit into a resized semaphore. No waiter reads
 * the record, and it expires after the hold has ended.
 */
final class GrantRecord {

    private static final Logger log = LoggerFactory.getLogger(GrantRecord.class);

    /** The key is this prefix and the token. It lies outside of the ranges that locks and semaphores read. */
    static final String KEY_PREFIX = "granted/";

    /** After a shorter wait, the time of the request passes for the time of the grant. */
    private static final Duration NOTABLE_WAIT = Duration.ofSeconds(1);

    private static final Duration LEASE = Duration.ofSeconds(30);

    private GrantRecord() {}

    /** Returns whether the hold began notably later than the time in the lease id of its queue entry. */
    static boolean hasWaited(LockRequest request, Hold hold) {
        return LeaseIds.timeOf(request.entry().leased().leaseId())
                .filter(requested -> requested.plus(NOTABLE_WAIT).isBefore(hold.since()))
                .isPresent();
    }

    /** Writes the record, and renews it until the hold ends. Must be called in the mailbox of the request. */
    static void write(LockRequest request, Hold hold) {
        LocalQueue queue = request.queue();
        var context = new LeasedEntry.Context<>(queue.map(), queue.runtime().keeper(), request::post);
        LeasedEntry<Contender> record = context.entry(KEY_PREFIX + hold.token(), hold.since(), LEASE, reason -> {});
        new EntryCommitter<>(context)
                .commit(
                        commit -> {},
                        List.of(record.put(request.contender())),
                        outcome -> {},
                        failure -> log.debug("Failed to record the grant of {}", queue, failure));
        var unused = hold.ended().thenRun(() -> request.post(record::release));
    }
}
