package io.distsync.boot.internal.method;

import io.distsync.internal.concurrent.TransactionWatch;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The transaction that an annotated method joins. The method's lease must last until that transaction ends. Otherwise,
 * the next holder could read the state from before the commit.
 */
public final class CallerTransaction {

    private static final boolean SUPPORTED = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            CallerTransaction.class.getClassLoader());

    private CallerTransaction() {}

    /** Returns a future that completes when the caller's transaction ends. It is done if the call joins none. */
    public static CompletableFuture<Void> whenEnded(MethodInvocation call) {
        return SUPPORTED && Completion.isJoinedBy(call)
                ? Completion.register()
                : CompletableFuture.completedFuture(null);
    }

    /** Runs a check before the current read-write transaction commits, if there is one. An exception rolls it back. */
    public static void checkBeforeCommit(Runnable check) {
        if (isWriting()) {
            WatchedTransaction.current().addCheck(check);
        }
    }

    private static boolean isWriting() {
        return SUPPORTED && WatchedTransaction.isWriting();
    }

    /** Passes the calls of the core to the current transaction. */
    public static final class Watch extends TransactionWatch {

        @Override
        public boolean isInTransaction() {
            return isWriting();
        }

        @Override
        public void onWrite(String target) {
            if (isWriting()) {
                WatchedTransaction.current().addWrite(target);
            }
        }

        @Override
        public void enlist(Object key, Supplier<@Nullable Participant> participant) {
            if (SUPPORTED && WatchedTransaction.isActive() && !ResourcelessTransactions.isCurrent()) {
                WatchedTransaction.current().enlist(key, participant);
            }
        }

        @Override
        public void unlessRolledBack(Object key, Runnable action) {
            if (isWriting()) {
                WatchedTransaction.current().addFollowUp(key, action);
            } else {
                action.run();
            }
        }
    }

    /** A separate class, because Spring's transaction support is optional. */
    private record Completion(CompletableFuture<Void> ended) implements TransactionSynchronization {

        private static final TransactionAttributeSource ATTRIBUTES = new AnnotationTransactionAttributeSource(false);

        static boolean isJoinedBy(MethodInvocation call) {
            if (!WatchedTransaction.isActive()) {
                return false;
            }
            TransactionAttribute attribute =
                    ATTRIBUTES.getTransactionAttribute(call.getMethod(), BeanMethods.classOf(BeanMethods.beanOf(call)));
            return attribute == null
                    || (attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_REQUIRES_NEW
                            && attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
        }

        static CompletableFuture<Void> register() {
            Completion completion = new Completion(new CompletableFuture<>());
            TransactionSynchronizationManager.registerSynchronization(completion);
            return completion.ended();
        }

        @Override
        public void afterCompletion(int status) {
            ended.complete(null);
        }
    }
}
