package io.distsync.internal.write;

import io.distsync.backend.Check;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;

/**
 * The state of a commit, with its transitions as pure functions.
 *
 * <p>The transitions keep one invariant: the state returns to {@link #UNSENT} only if the store can never apply the previous
 * commit. No operation is therefore applied twice.
 */
enum CommitState {

    /** No commit can take effect. The next commit is planned from scratch and gets a new request id. */
    UNSENT,

    /** The commit was sent once, and the reply is outstanding. */
    IN_FLIGHT,

    /** The commit may have been applied. It is resent unchanged, so the store recognizes its request id. */
    UNCERTAIN,

    /** Final: the store applied the commit. */
    COMMITTED,

    /** Final: the commit was not applied, and a retry would not help. */
    REJECTED,

    /** Final: the attempt ended without learning the outcome. */
    ABANDONED;

    /** Returns the state after the store has replied to the commit. */
    CommitState afterReply(CommitResult reply) {
        if (reply instanceof Committed) {
            return COMMITTED;
        }
        boolean neverApplied = this != UNCERTAIN || (reply instanceof Conflict conflict && isPermanent(conflict));
        return neverApplied ? UNSENT : ABANDONED;
    }

    /** Returns the state after a backend call has failed. In state {@link #UNSENT}, the call was a read. */
    CommitState afterFailure(Throwable failure) {
        if (failure instanceof OutcomeUnknownException) {
            return this == UNSENT ? UNSENT : UNCERTAIN;
        }
        if (failure instanceof BackendUnavailableException) {
            return this == UNCERTAIN ? UNCERTAIN : UNSENT;
        }
        boolean rejection = failure instanceof NotAppliedException || failure instanceof IllegalArgumentException;
        return this == UNSENT || (this == IN_FLIGHT && rejection) ? REJECTED : ABANDONED;
    }

    /**
     * Returns whether a delayed copy of the commit must fail too. A replaced version never returns and a fence never decreases.
     * In contrast, a failed check for absence or existence can pass later.
     */
    private static boolean isPermanent(Conflict conflict) {
        return conflict.failed().stream()
                .map(FailedCheck::check)
                .anyMatch(check -> check instanceof Check.Fence
                        || (check instanceof Check.VersionIs versionIs
                                && !versionIs.version().isAbsent()));
    }
}
