package io.distsync.backend;

import io.distsync.version.Version;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a store inside a transaction that the application controls. Their effects commit or roll back with
 * that transaction.
 *
 * <p>The methods block, and only the thread that owns the transaction may call them. A method that fails throws a {@link
 * io.distsync.error.NotAppliedException}, and the application must then roll back. A conflict is a result, not a failure.
 * Every version is provisional until the transaction has committed.
 */
public interface BackendTransaction {

    /**
     * Locks the heads of the topics in name order, until the transaction ends. Other writers of these topics wait.
     * Readers do not wait.
     */
    void lock(Collection<String> topics);

    /**
     * Locks the head of a topic in order to change the selected entries. A store with {@link Turns} may first let the places of
     * these entries have their turn, for at most a second.
     */
    default void lock(String topic, Selection selection) {
        lock(List.of(topic));
    }

    /** Reads entries, including the earlier writes of this transaction. A read locks nothing. */
    Page read(String topic, Selection selection);

    /**
     * Performs a {@link #read} for a caller that needs no positions. A staged entry may have the version {@link
     * StagingArea#UNMOVED}, and the head has no meaning.
     */
    default Page readWithoutMoving(String topic, Selection selection) {
        return read(topic, selection);
    }

    /**
     * Locks the head of the topic and evaluates the commit. The commit is never a retry, so the store ignores {@link
     * Commit#known()} and never replies with {@link CommitResult.TooOld}.
     *
     * @throws io.distsync.error.RejectedException if the commit grants a renewable lease or writes an entry that has one
     */
    CommitResult commit(Commit commit);

    /**
     * Raises a fence to the token and locks the fence until the transaction ends. The head of the topic stays unlocked.
     *
     * @return {@code null} if the token is valid, or else the newer token that the topic has recorded
     */
    @Nullable
    Version raiseFence(String topic, String name, Version token);

    /**
     * Reports that the transaction has committed, so that subscribers receive its changes at once. Without this call,
     * they receive the changes with the next heartbeat.
     */
    void afterCommit();

    /**
     * Returns the staging area of an event store, whose reads are valid until the next rollback to a savepoint. If the result is
     * empty, the caller locks the head and commits instead.
     */
    default Optional<StagingArea> staging(String topic) {
        return Optional.empty();
    }
}
