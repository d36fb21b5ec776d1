package io.distsync.internal.recipe;

import io.distsync.internal.context.GrantScopes;

/** The state of a job's run that the code around its task needs, without a public method in that run. */
public interface RunState extends GrantScopes.Granted {

    /** Returns whether the task has skipped the run. */
    boolean isSkipped();

    /** Returns whether a shutdown has begun, so that an exception hands the run over instead of failing it. */
    boolean isDraining();

    /** Returns whether a transaction has tried to finish the run. */
    boolean isJoined();

    /** Records that an error handler has received the exception of the task, so that the log need not repeat its stack trace. */
    void markFailureHandled();
}
