package io.distsync.internal.write;

import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.Budget;

/** The heap that the entries and results of one topic's writes take in the {@link Budget}. Only steps use this class. */
final class Memory {

    /** A topic always has this much room. It reports smaller changes late, so that small values cost nothing. */
    static final int GRANULE_BYTES = 16 << 10;

    /** The entries in one reply should not exceed this size. */
    static final int REPLY_BYTES = 1 << 20;

    /** The assumed size of an entry before the topic has seen one. */
    private static final int FIRST_ENTRY_BYTES = REPLY_BYTES / 16;

    private final Budget budget;
    private final Steps steps;
    private final Runnable resume;
    private final boolean isRemote;

    private long heldBytes;
    private long reportedBytes;
    private long entryBytes = -1;
    long resultBytes; // of the larger recent results

    Memory(TopicClient<?> client, Steps steps) {
        this.budget = client.context().budget();
        this.steps = steps;
        this.resume = () -> client.context().dispatcher().execute(() -> steps.step(Steps.NOTHING));
        this.isRemote = client.isRemote();
    }

    void add(long bytes) {
        heldBytes += bytes;
        long change = heldBytes - reportedBytes;
        if (change != 0 && (Math.abs(change) > GRANULE_BYTES || heldBytes == 0)) {
            budget.addWork(change);
            reportedBytes = heldBytes;
            if (change < 0) {
                steps.later(budget::resumeWaiting);
            }
        }
    }

    /** Returns whether a function may take this much. Otherwise, a step follows when the budget has more room. */
    boolean hasRoomForResult(long bytes) {
        return heldBytes + bytes <= GRANULE_BYTES || hasRoom(false);
    }

    /** Works like {@link #hasRoomForResult}, for a read of one entry. */
    boolean hasRoomForEntry() {
        return heldBytes + 2 * entryBytes() <= GRANULE_BYTES || hasRoom(true);
    }

    private boolean hasRoom(boolean isRead) {
        if (budget.hasRoomForWork(isRead)) {
            return true;
        }
        budget.awaitRoom(resume);
        return budget.hasRoomForWork(isRead); // The room may have come before the registration.
    }

    /** Returns the size of the larger recent entries. The objects of local mode are in the heap anyway. */
    long entryBytes() {
        return !isRemote ? 0 : entryBytes < 0 ? FIRST_ENTRY_BYTES : entryBytes;
    }

    /** Records the largest entry that a reply has shown. */
    void onEntries(long largestBytes) {
        entryBytes = Math.max(largestBytes, entryBytes / 2);
    }

    void onResult(long bytes) {
        resultBytes = Math.max(bytes, resultBytes - resultBytes / 8 - 1);
    }
}
