package io.distsync.event;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.LeaseOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The commit for a batch of appends, computed from the assumed tails of their streams. The commit checks these tails,
 * so its success confirms both the accepted and the refused appends. This class performs no I/O.
 */
final class AppendPlan {

    /** The index entry and {@link Keys#APPENDED}. */
    static final int OWN_MUTATIONS = 2;

    /** The version of the last chunk and the absence of the next chunk. */
    static final int CHECKS_PER_STREAM = 2;

    private final Map<String, Tail> assumed = new HashMap<>();
    private final Map<String, Draft> lastDrafts = new HashMap<>();
    private final List<Draft> drafts = new ArrayList<>();
    private final Map<String, Receipt> receipts = new HashMap<>();

    /**
     * The fate of one append if the commit succeeds.
     *
     * @param version the version of the stream afterwards
     * @param chunk the index of the chunk with the append's last event, or -1 if the append is refused
     */
    record Verdict(long version, int chunk) {

        boolean isAccepted() {
            return chunk >= 0;
        }
    }

    /** A chunk that can still grow. */
    private final class Draft {
        final int index = drafts.size();
        final List<byte[]> events = new ArrayList<>();
        final String key;
        final long first;
        final long previous;
        long bytes;

        Draft(String stream, long first, long previous) {
            this.key = Keys.chunk(stream, first);
            this.first = first;
            this.previous = previous;
        }

        long last() {
            return first + events.size() - 1;
        }

        /** A chunk grows only while it is the newest chunk, so the events of an append stay adjacent. */
        boolean canGrow() {
            return index == drafts.size() - 1 && events.size() < Chunk.MAX_EVENTS && bytes < Chunk.FULL_BYTES;
        }
    }

    Verdict add(Append append, Tail tail) {
        String stream = append.stream();
        assumed.put(stream, tail);
        Draft draft = lastDrafts.get(stream);
        long version = draft == null ? tail.number() : draft.last();
        Tail basis = append.basis();
        // A number alone does not identify an event: after a failover, it can return with other contents.
        if (!append.expected().matches(version) || (basis != null && !basis.equals(tail))) {
            return new Verdict(version, -1);
        }
        if (append.receiptKey() != null) {
            receipts.put(
                    append.receiptKey(),
                    new Receipt(version + 1, append.events().size()));
        }
        for (byte[] event : append.events()) {
            version++;
            if (draft == null || !draft.canGrow()) {
                draft = new Draft(stream, version, draft == null ? tail.first() : draft.first);
                drafts.add(draft);
                lastDrafts.put(stream, draft);
            }
            draft.events.add(event);
            draft.bytes += event.length;
        }
        return new Verdict(version, drafts.size() - 1);
    }

    void writeTo(CommitBuilder<byte[]> commit, LeaseOptions receiptLease) {
        assumed.forEach((stream, tail) -> commit.expect(Keys.chunk(stream, tail.first()), tail.version())
                .expectAbsent(Keys.chunk(stream, tail.number() + 1)));
        if (drafts.isEmpty()) {
            return;
        }
        receipts.forEach((key, receipt) -> commit.expectAbsent(key).put(key, receipt.encode(), receiptLease));
        Map<String, List<byte[]>> index = new LinkedHashMap<>();
        long bytes = IndexItem.ENTRY_OVERHEAD;
        for (Draft draft : drafts) {
            commit.put(draft.key, Chunk.encode(null, draft.previous, draft.events));
            index.put(draft.key, draft.events);
            bytes += IndexItem.sizeOf(draft.key, draft.events);
        }
        commit.putSequential(Keys.INDEX, IndexItem.encode(index), LeaseOptions.none())
                .add(Keys.APPENDED, bytes);
    }

    /** Returns the chunk that holds the last event of an accepted append. */
    Tail tail(Verdict accepted, CommitOutcome.Committed<byte[]> committed) {
        Draft draft = drafts.get(accepted.chunk());
        return new Tail(
                draft.first,
                draft.last(),
                committed
                        .written()
                        .get(receipts.size() + draft.index)
                        .versioned()
                        .version());
    }

    boolean isReceipt(String key) {
        return receipts.containsKey(key);
    }
}
