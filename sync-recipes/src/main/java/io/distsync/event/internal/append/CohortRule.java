package io.distsync.event.internal.append;

import io.distsync.event.internal.format.Cohort;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which streams of a commit share their chunks. The cost of a commit depends mainly on its number of entries.
 * A pointer costs one entry, so it pays off only for a stream that soon receives further small appends.
 */
public final class CohortRule {

    /** A stream is busy after this number of small additions, each within {@link #RECENT_COMMITS} of the one before. */
    static final int BUSY_ADDITIONS = 3;

    static final int RECENT_COMMITS = 8;

    /** The size at which a shared chunk takes no further run. It bounds the foreign events that a reader fetches. */
    static final int FULL_CHUNK_BYTES = 8 * 1024;

    /** Exceeds the payload of a cohort, and that of the commit which removes it. */
    static final int RESERVED_BYTES = 24 * 1024;

    // One commit removes all members and chunks of a cohort. Its last append can add up to 12 chunks.
    static final int MAX_MEMBERS = 128;
    public static final int FULL_CHUNKS = 110;

    private static final int MIN_STREAMS = 4;
    private static final int MAX_RUN_EVENTS = 8;
    private static final int MAX_RUN_BYTES = 1_024;

    /** A trim rewrites the names of up to 63 runs in one commit, which must stay within {@link #RESERVED_BYTES}. */
    private static final int MAX_NAME_LENGTH = 100;

    /** A cohort with fewer chunks has saved little or nothing. */
    private static final int WORTHWHILE_CHUNKS = 4;

    private static final int MAX_PAUSE_COMMITS = 256;

    private CohortRule() {}

    /**
     * The division of a commit.
     *
     * @param cohort the node's open cohort, which may be new
     * @param shared the members and the joining streams
     * @param separate the streams that get their own chunks
     */
    record Division(@Nullable Cohort cohort, List<Addition> shared, List<Addition> separate) {

        static Division withoutCohort(List<Addition> additions) {
            return new Division(null, List.of(), additions);
        }
    }

    /** A caller that expects an exact version usually reads the stream first, which is faster in its own chunks. */
    static boolean canShare(Addition addition) {
        return !addition.expectsVersion()
                && addition.stream().length() <= MAX_NAME_LENGTH
                && addition.events().size() <= MAX_RUN_EVENTS
                && addition.bytes() + addition.stream().length() <= MAX_RUN_BYTES;
    }

    /** Returns the number of commits in which no stream joins a cohort. It doubles while cohorts keep ending early. */
    static int pauseAfter(Cohort ended, int previousPause) {
        return ended.chunks() >= WORTHWHILE_CHUNKS ? 0 : Math.min(Math.max(1, 2 * previousPause), MAX_PAUSE_COMMITS);
    }

    static Division divide(List<Addition> additions, @Nullable Cohort open, Supplier<Cohort> newCohort) {
        Cohort cohort = open != null && canContinue(open, additions) ? open : null;
        int vacancies = MAX_MEMBERS - (cohort == null ? 0 : cohort.members());
        List<Addition> shared = new ArrayList<>(additions.size());
        List<Addition> separate = new ArrayList<>();
        for (Addition each : additions) {
            if (cohort != null && each.tail().isIn(cohort)) {
                shared.add(each);
            } else if (vacancies > 0
                    && each.isBusy()
                    && canShare(each)
                    && !each.events().isEmpty()) {
                vacancies--;
                shared.add(each);
            } else {
                separate.add(each);
            }
        }
        if (cohort != null) {
            return new Division(cohort, shared, separate);
        }
        return shared.size() < MIN_STREAMS
                ? Division.withoutCohort(additions)
                : new Division(newCohort.get(), shared, separate);
    }

    private static boolean canContinue(Cohort cohort, List<Addition> additions) {
        return cohort.chunks() < FULL_CHUNKS
                && additions.stream()
                        .allMatch(each -> canShare(each) || !each.tail().isIn(cohort));
    }
}
