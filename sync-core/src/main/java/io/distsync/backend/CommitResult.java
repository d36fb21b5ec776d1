package io.distsync.backend;

import io.distsync.internal.text.TokenFormat;
import io.distsync.version.Version;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The reply of the store to a commit. */
public sealed interface CommitResult {

    /** Returns the version of the last change of this commit, or the head of the topic if the commit made no change. */
    Version head();

    /**
     * The store applied the commit, in this attempt or in an earlier attempt.
     *
     * @param outcomes the change of each mutation, in order, or {@code null} for a mutation without effect. Callers
     *     must not modify the list. It is not copied, because a list with nulls has no cheap immutable form
     * @param selected the entries of the commit's selection, read after the mutations
     */
    record Committed(Version head, List<@Nullable Change> outcomes, Page selected) implements CommitResult {

        /** Returns the change of the mutation at the given index, or {@code null} if the mutation had no effect. */
        public @Nullable Change outcome(int mutation) {
            return outcomes.get(mutation);
        }
    }

    /**
     * At least one check failed, so the store did not apply the commit.
     *
     * @param failed every failed check, with the state that made it fail
     * @param selected the entries of the commit's selection
     */
    record Conflict(Version head, List<FailedCheck> failed, Page selected) implements CommitResult {

        public Conflict {
            failed = List.copyOf(failed);
        }
    }

    /**
     * The store has skipped the {@linkplain Commit#parts() parts} with a failed check, and has applied the others.
     *
     * @param applied the result of the commit {@linkplain Commit#without without} the skipped parts
     * @param skipped the skipped parts, which may be all
     * @param failed every failed check, or none if an earlier attempt has applied the other parts
     */
    record Partial(Committed applied, Set<Integer> skipped, List<FailedCheck> failed) implements CommitResult {

        public Partial {
            skipped = Set.copyOf(skipped);
            failed = List.copyOf(failed);
        }

        @Override
        public Version head() {
            return applied.head();
        }
    }

    /**
     * The request memory does not reach back to {@link Commit#known()}, so the store cannot determine whether it has
     * already applied this request. This attempt had no effect. If it was the first attempt, the commit was not
     * applied. If it was a retry, the outcome is unknown.
     */
    record TooOld(Version head) implements CommitResult {}

    /**
     * A failed check and the state that made it fail.
     *
     * @param entry the current entry for the checked key; {@code null} if there is none or the check is a fence
     * @param fence the highest recorded token if the check is a fence, otherwise {@code null}
     */
    record FailedCheck(
            Check check, @Nullable Entry entry, @Nullable Version fence) {

        @Override
        public String toString() {
            String token = fence == null ? null : TokenFormat.format(fence);
            return "FailedCheck[check=" + check + ", entry=" + entry + ", fence=" + token + "]";
        }
    }
}
