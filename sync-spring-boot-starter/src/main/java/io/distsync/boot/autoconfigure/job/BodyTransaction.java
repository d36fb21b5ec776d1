package io.distsync.boot.autoconfigure.job;

import io.distsync.job.JobRun;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Ties a run to the transaction around the body of its method. Only the job's thread uses it. */
final class BodyTransaction implements MethodInterceptor {

    private static final boolean SUPPORTED = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            BodyTransaction.class.getClassLoader());

    private final JobRun run;
    private final @Nullable JobTransactions transactions;
    private boolean uncommitted;

    BodyTransaction(JobRun run, @Nullable JobTransactions transactions) {
        this.run = run;
        this.transactions = transactions;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation body) throws Throwable {
        uncommitted = SUPPORTED && Completion.register(() -> uncommitted = false);
        if (!uncommitted || transactions == null) {
            return body.proceed();
        }
        try {
            body.proceed();
        } catch (Throwable e) {
            transactions.rollBack();
            throw e;
        }
        transactions.finishBeforeCommit(run);
        return null;
    }

    /** Returns whether the last execution of the body had a transaction that has not committed. */
    boolean isUncommitted() {
        return uncommitted;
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
