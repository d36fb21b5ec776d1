package io.distsync.internal.concurrent;

import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

    /** A resource that a transaction keeps until it ends. */
    public interface Participant {

        /** Throws to roll a read-write transaction back. */
        void beforeCommit();

        /** Starts the release. The future does not fail. */
        CompletableFuture<?> end();
    }

    /** Adds a participant to the transaction of the calling thread, unless there is none or it has one with this key. */
    public void enlist(Object key, Supplier<@Nullable Participant> participant) {}

    /**
     * Runs an action once the read-write transaction of the calling thread has ended without a known rollback, or else now. It replaces an
     * earlier action with the same key.
     */
    public void unlessRolledBack(Object key, Runnable action) {
        action.run();
    }
}
