package io.distsync.internal.write;

import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Mutation;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An addition to the single state of a topic. Additions share a commit only with each other. They never conflict, so they take
 * no turns.
 */
final class AddOperation<T> extends WriteOperation<T, Long> {

    /* Threads. Only the combiner accesses the mutable fields. */

    private static final String KEY = "";

    private final long delta;
    private boolean alone;
    private int mutationIndex;
    /** The sum of the later additions in the same mutation. */
    private long laterDeltas;

    AddOperation(TopicClient<T> client, long delta) {
        super(client);
        this.delta = delta;
    }

    /**
     * Merges consecutive additions of one sign into one mutation. The first addition stays separate. Each caller's sum then lies
     * between two sums whose range the store has checked.
     */
    static <T> Commit toCommit(List<WriteOperation<T, ?>> batch, RequestId request, Version known) {
        List<Mutation> mutations = new ArrayList<>();
        List<Map<String, String>> headers = new ArrayList<>();
        int from = 0;
        while (from < batch.size()) {
            int to = from + 1;
            while (from > 0 && to < batch.size() && at(batch, from).mergesWith(at(batch, to))) {
                to++;
            }
            long sum = 0;
            for (int i = to - 1; i >= from; i--) {
                AddOperation<?> addition = at(batch, i);
                addition.mutationIndex = mutations.size();
                addition.laterDeltas = sum;
                sum += addition.delta;
            }
            mutations.add(Mutation.add(KEY, sum));
            headers.add(batch.get(to - 1).headers());
            from = to;
        }
        Topic<T> topic = batch.get(0).format().topic();
        return new Commit(
                topic.name(),
                request,
                known,
                List.of(),
                mutations,
                Selection.none(),
                topic.options(),
                headers.stream().allMatch(Map::isEmpty) ? List.of() : headers);
    }

    /** Gives each addition of a rejected batch its own commit, because the store does not tell which of them is at fault. */
    static <T> void separate(List<WriteOperation<T, ?>> batch) {
        for (int i = 0; i < batch.size(); i++) {
            at(batch, i).alone = true;
            batch.get(i).markUnsent();
        }
    }

    private static <T> AddOperation<?> at(List<WriteOperation<T, ?>> batch, int index) {
        return (AddOperation<?>) batch.get(index);
    }

    /** Only deltas of 32 bits are merged, so their sum cannot overflow. */
    private boolean mergesWith(AddOperation<?> other) {
        return (delta < 0) == (other.delta < 0) && delta == (int) delta && other.delta == (int) other.delta;
    }

    @Override
    boolean sharesCommit() {
        return !alone;
    }

    @Override
    Collection<String> keys() {
        return List.of(KEY);
    }

    @Override
    String spanName() {
        return "commit";
    }

    @Override
    void complete(Committed committed) {
        Change change = Objects.requireNonNull(committed.outcome(mutationIndex));
        succeed(Objects.requireNonNull(change.payload()).integer() - laterDeltas);
    }
}
