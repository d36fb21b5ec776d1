package io.distsync.backend.raft.internal.state;

import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.TopicPart;
import io.distsync.backend.support.TopicStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The leader's limit on the size of the state. The leader decides before it appends a commit, so applying an entry never
 * depends on a member's heap or settings. Thread-safe.
 */
public final class Quota {

    /** The payloads that may accompany a release or a delete, such as the request of the next holder. */
    private static final int SMALL_COMMIT_BYTES = 64 << 10;

    // Shares of the limit. Trimming starts below the level at which StateWatch warns.
    private static final double TRIM_FROM_SHARE = 0.7;
    private static final double MIN_TRIMMED_SHARE = 0.01;
    private static final double MAX_TRIMMED_SHARE = 0.25;

    private static final int MAX_TOPICS_PER_TRIM = 10_000;

    private final long limitBytes;

    /** The growth of the commits that the leader has admitted but not applied. */
    private final AtomicLong reservedBytes = new AtomicLong();

    public Quota(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns whether a commit must pass even in a full store, because it only deletes or it ends a lease. */
    static boolean isExempt(Commit commit, TopicStore store) {
        List<Mutation> mutations = commit.mutations();
        return mutations.stream().allMatch(Mutation.Delete.class::isInstance)
                || (commit.payloadBytes() <= SMALL_COMMIT_BYTES
                        && mutations.stream().anyMatch(mutation -> deletesOrReplacesLease(mutation, store)));
    }

    private static boolean deletesOrReplacesLease(Mutation mutation, TopicStore store) {
        if (mutation instanceof Mutation.Delete delete) {
            return store.find(delete.key()) != null;
        }
        Entry replaced = mutation instanceof Mutation.Put put ? store.find(put.key()) : null;
        return replaced != null && replaced.leaseId() != null;
    }

    /**
     * Returns the trim that a nearly full state needs, if it would free a noticeable part. The history holds deleted and
     * replaced values, so deleting entries would otherwise free nothing.
     */
    public Optional<Command.Trim> dueTrim(Topics topics) {
        if (topics.bytes() < limitBytes * TRIM_FROM_SHARE) {
            return Optional.empty();
        }
        List<Map.Entry<String, Long>> largest = topics.trimmableBytes().entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(MAX_TOPICS_PER_TRIM)
                .toList();
        List<String> names = new ArrayList<>();
        long freed = 0;
        for (int i = 0; i < largest.size() && freed < limitBytes * MAX_TRIMMED_SHARE; i++) {
            names.add(largest.get(i).getKey());
            freed += largest.get(i).getValue();
        }
        return freed < limitBytes * MIN_TRIMMED_SHARE ? Optional.empty() : Optional.of(new Command.Trim(names));
    }

    public Reservation newReservation() {
        return new Reservation();
    }

    /** The part of the quota that the commits of one proposal occupy until the leader has applied them. */
    public final class Reservation {

        private long bytes;

        /** Returns {@code null} if the leader may append the command, and otherwise the reason. */
        public @Nullable String admit(Command<?> command, Topics topics, long nowMillis) {
            long reserved = reservedBytes.get(); // before the size, so that no applied commit is missing from both
            long used = reserved + topics.bytes();
            long growth = 0;
            if (command instanceof Command.Write write) {
                Commit commit = write.commit();
                growth = topics.inspect(commit.topic(), store -> store.estimateGrowth(commit, nowMillis));
                if (exceeds(used, growth) && !topics.inspect(commit.topic(), store -> isExempt(commit, store))) {
                    return refusal("the commit to", commit.topic(), used + growth) + " or delete data";
                }
            } else if (command instanceof Command.Load load) {
                TopicPart part = load.part();
                growth = topics.inspect(part.topic(), store -> store.estimateGrowth(part));
                if (exceeds(used, growth)) {
                    return refusal("the restore of", part.topic(), used + growth);
                }
            }
            if (growth > 0) {
                bytes += growth;
                reservedBytes.addAndGet(growth);
            }
            return null;
        }

        private boolean exceeds(long used, long growth) {
            return growth > 0 && used + growth > limitBytes;
        }

        private String refusal(String operation, String topic, long size) {
            return operation + " topic '" + topic + "' would raise the Raft state to " + size
                    + " bytes, above its quota of " + limitBytes + " bytes; raise the quota";
        }

        public void release() {
            reservedBytes.addAndGet(-bytes);
        }
    }
}
