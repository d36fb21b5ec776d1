package io.distsync.event.internal.append;

import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.Tail;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The tails that a node assumes for its next commit, and its open cohort. An outdated tail only causes a conflict. Not
 * thread-safe.
 */
final class Tails {

    private static final int MAX_CACHED = 10_000;

    private final Map<String, Known> cached = new LinkedHashMap<>(16, 0.75f, true);

    /** Only this node's commits update these tails, so they are valid for the current version of the cohort. */
    private final Map<String, Known> members = new HashMap<>();

    private @Nullable Cohort cohort;
    private long commits;
    private int pause;
    private long pausedUntil;

    /**
     * The knowledge about a stream.
     *
     * @param streak the number of small additions in close succession
     * @param commit the count of commits at the last addition
     */
    private record Known(Tail tail, int streak, long commit) {}

    @Nullable
    Cohort cohort() {
        return cohort;
    }

    /** Returns the assumed version of the stream, or -1 if it is unknown. */
    long version(String stream) {
        Known known = find(stream);
        return known == null ? -1 : known.tail().number();
    }

    /** Starts an addition to a stream whose tail is known. */
    Addition startAddition(String stream) {
        Known member = members.get(stream);
        Known known = member != null ? member : Objects.requireNonNull(cached.get(stream));
        Tail tail = member != null && cohort != null ? member.tail().in(cohort) : known.tail();
        return new Addition(stream, tail, commits >= pausedUntil && streak(known) == CohortRule.BUSY_ADDITIONS);
    }

    private @Nullable Known find(String stream) {
        Known member = members.get(stream);
        return member != null ? member : cached.get(stream);
    }

    private int streak(@Nullable Known known) {
        return known == null || commits - known.commit() >= CohortRule.RECENT_COMMITS ? 0 : known.streak();
    }

    /** Replaces a tail, or forgets it for {@code null}. A member keeps its tail until the cohort ends. */
    void assume(String stream, @Nullable Tail tail) {
        if (tail == null) {
            cached.remove(stream);
        } else {
            cached.put(stream, new Known(tail, 0, commits));
        }
    }

    void onCommitted(CohortRule.Division division, ChunkLayout.Stored stored) {
        if (cohort != null
                && (division.cohort() == null || !division.cohort().key().equals(cohort.key()))) {
            endCohort();
        }
        if (stored.cohort() != null) {
            cohort = stored.cohort();
        }
        division.shared().forEach(each -> members.put(each.stream(), after(each, stored)));
        division.separate().forEach(each -> cached.put(each.stream(), after(each, stored)));
        commits++;
    }

    private Known after(Addition addition, ChunkLayout.Stored stored) {
        int streak = addition.isBusy()
                ? CohortRule.BUSY_ADDITIONS
                : Math.min(streak(find(addition.stream())) + 1, CohortRule.BUSY_ADDITIONS);
        return new Known(stored.tailAfter(addition), CohortRule.canShare(addition) ? streak : 0, commits + 1);
    }

    void onConflict(String stream) {
        if (members.containsKey(stream)) {
            endCohort();
        }
        cached.remove(stream);
    }

    /** Stops extending the open cohort. The next append to one of its members seals it. */
    void endCohort() {
        Cohort ended = cohort;
        if (ended != null) {
            pause = CohortRule.pauseAfter(ended, pause);
            pausedUntil = commits + pause;
            members.forEach((stream, known) ->
                    cached.put(stream, new Known(known.tail().in(ended), known.streak(), known.commit())));
        }
        members.clear();
        cohort = null;
    }

    void evictEldest() {
        while (cached.size() > MAX_CACHED) {
            cached.remove(cached.keySet().iterator().next());
        }
    }
}
