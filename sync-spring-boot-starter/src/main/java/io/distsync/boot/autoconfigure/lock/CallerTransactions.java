package io.distsync.boot.autoconfigure.lock;

import io.distsync.lock.LockGrant;
import java.lang.reflect.Method;
import java.util.Optional;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Holds the lock of a method until the caller's transaction ends, if the method joins that transaction. An earlier
 * release would allow the next holder to read the state from before the commit.
 */
final class CallerTransactions {

    private final TransactionAttributeSource attributes = new AnnotationTransactionAttributeSource(false);

    /** Re-enters the lock if a transaction of the current thread holds it. */
    Optional<LockGrant> reenter(String lock) {
        return Optional.ofNullable((LockGrant) TransactionSynchronizationManager.getResource(new Key(this, lock)))
                .map(ThreadGrants::tryReenter);
    }

    /**
     * Holds the lock until the caller's transaction completes. Does nothing if the caller has no transaction or the
     * method does not join it.
     *
     * @param place the method signature, for log messages
     */
    void holdUntilCompletion(LockGrant grant, Method method, Class<?> beanType, String place) {
        Key key = new Key(this, grant.name());
        if (!joinsTransaction(method, beanType)
                || (TransactionSynchronizationManager.getResource(key) instanceof LockGrant existing
                        && existing.isValid())) {
            return;
        }
        LockGrant kept = ThreadGrants.tryReenter(grant);
        if (kept == null) {
            return;
        }
        Object unused = TransactionSynchronizationManager.unbindResourceIfPossible(key);
        TransactionSynchronizationManager.bindResource(key, kept);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                Object unused = TransactionSynchronizationManager.unbindResourceIfPossible(key);
                LockedInterceptor.warnIfLost(kept.release(), kept, "the transaction around " + place);
            }
        });
    }

    private boolean joinsTransaction(Method method, Class<?> beanType) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            return false;
        }
        TransactionAttribute attribute = attributes.getTransactionAttribute(method, beanType);
        return attribute == null
                || (attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_REQUIRES_NEW
                        && attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
    }

    /** The key of a grant among the thread's transaction resources. The scope separates application contexts. */
    private record Key(CallerTransactions scope, String lock) {}
}
