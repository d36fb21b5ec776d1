package io.distsync.internal.concurrent;

import java.util.ServiceLoader;
import java.util.concurrent.CompletionStage;

/**
 * Observes the calls that a thread makes inside a transaction of its framework, but that do not take part in it. The starter
 * provides a subclass as a service, because Spring binds a transaction to a thread and not to an application context.
 */
public class TransactionWatch {

    private static final class Provided {
        static final TransactionWatch INSTANCE = ServiceLoader.load(
                        TransactionWatch.class, TransactionWatch.class.getClassLoader())
                .findFirst()
                .orElseGet(TransactionWatch::new);
    }

    /** Returns the provided subclass, or else a watch that sees no transactions. */
    public static TransactionWatch get() {
        return Provided.INSTANCE;
    }

    /** Marks a backend whose commits belong to the caller's transaction. */
    public interface Joined {}

    /** Returns whether the calling thread has a read-write transaction. */
    public boolean isInTransaction() {
        return false;
    }

    /** Records a write of the calling thread that a rollback does not undo, such as one to "topic 'stock'". */
    public void onWrite(String target) {}

    /** Records a lock that the calling thread has acquired. */
    public void onLock(String name, CompletionStage<?> released) {}
}
