package io.distsync.internal.context;

import io.distsync.CasResult;
import io.distsync.CommitOutcome;
import io.distsync.SyncTracing;
import io.distsync.backend.CommitResult;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** Maps results to the outcome names of {@link SyncTracing.Span#end}. */
public final class SpanOutcomes {

    private SpanOutcomes() {}

    /** Returns the outcome of a call that has either a result or a failure. */
    public static String ofCall(@Nullable Object result, @Nullable Throwable failure) {
        if (failure == null) {
            boolean conflict = result instanceof CasResult.Conflict || result instanceof CommitOutcome.Conflict;
            return conflict ? "conflict" : "applied";
        }
        if (failure instanceof OutcomeUnknownException) {
            return "unknown";
        }
        boolean notApplied = failure instanceof NotAppliedException || failure instanceof CancellationException;
        return notApplied ? "not_applied" : "failed";
    }

    /** Returns the outcome of a commit, whose reply is {@code null} if the request failed. */
    public static String ofCommit(@Nullable CommitResult reply) {
        if (reply == null) {
            return "failed";
        }
        if (reply instanceof CommitResult.Committed) {
            return "committed";
        }
        return reply instanceof CommitResult.TooOld ? "too_old" : "conflict";
    }
}
