package io.distsync.boot.internal.job;

import io.distsync.boot.autoconfigure.job.JobTransactions;
import io.distsync.boot.internal.method.JobResult;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.recipe.RunState;
import io.distsync.job.JobRun;
import java.util.Optional;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Ties a run to the transaction around the body of its method. Only the job's thread uses it. */
final class BodyTransaction implements MethodInterceptor {

    private static final Logger log = LoggerFactory.getLogger(BodyTransaction.class);

    private static final boolean SUPPORTED = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            BodyTransaction.class.getClassLoader());

    private final JobRun run;
    private final @Nullable JobTransactions transactions;
    private final LogLimiter logLimiter;
    private boolean uncommitted;
    private @Nullable Throwable failure;

    /** @param logLimiter the limiter that all runs of the job share */
    BodyTransaction(JobRun run, @Nullable JobTransactions transactions, LogLimiter logLimiter) {
        this.run = run;
        this.transactions = transactions;
        this.logLimiter = logLimiter;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation body) throws Throwable {
        uncommitted = SUPPORTED && Completion.register(this::onCommit);
        if (!uncommitted || transactions == null) {
            return body.proceed();
        }
        Object result;
        try {
            result = body.proceed();
        } catch (Throwable e) {
            failure = e;
            transactions.rollBack();
            throw e;
        }
        if (!JobResult.isAsynchronous(result)) {
            transactions.finishBeforeCommit(run);
        }
        return result;
    }

    private void onCommit() {
        uncommitted = false;
        warnUnlessJoined();
    }

    /** Reports once for each job that its work has committed without the finish. */
    void warnUnlessJoined() {
        if (transactions != null
                && run instanceof RunState state
                && !state.isJoined()
                && !state.isSkipped()
                && logLimiter.isFirst(LogEvent.JOBS_AT_LEAST_ONCE)) {
            LogEvent.JOBS_AT_LEAST_ONCE
                    .on(log)
                    .log(
                            "Job '{}' runs at least once, because its transaction cannot finish the run; a crash after the commit"
                                    + " repeats the work. Make the work idempotent, or use a read-write"
                                    + " transaction on the store's database, with a JDBC or JPA transaction manager bean"
                                    + " and a method that returns no asynchronous result",
                            run.job());
        }
    }

    /** Returns whether the last execution of the body had a transaction that has not committed. */
    boolean isUncommitted() {
        return uncommitted;
    }

    /** Returns the exception of the body for which the job has rolled the transaction back. */
    Optional<Throwable> rolledBackFor() {
        return Optional.ofNullable(uncommitted ? failure : null);
    }

    /** A separate class, because Spring's transaction support is optional. */
    private record Completion(Runnable onCommit) implements TransactionSynchronization {

        static boolean register(Runnable onCommit) {
            boolean active = TransactionSynchronizationManager.isActualTransactionActive()
                    && TransactionSynchronizationManager.isSynchronizationActive();
            if (active) {
                TransactionSynchronizationManager.registerSynchronization(new Completion(onCommit));
            }
            return active;
        }

        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_COMMITTED) {
                onCommit.run();
            }
        }
    }
}
