package io.distsync.backend;

import io.distsync.version.Version;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The appends of a {@link BackendTransaction} to one event store that lock only their streams. After the commit, the store moves
 * their entries into the topic, before any read or commit could miss them. The rules of the transaction for threads and failures apply.
 *
 * <p>At every isolation level, the reads see all committed entries, moved or not, and the entries that this transaction has staged.
 * The heads and the versions of staged entries have no meaning.
 */
public interface StagingArea {

    /** Stands for the version that a staged entry receives when it moves. No store assigns its epoch together with its link. */
    Version UNMOVED = new Version(0, 1, Long.MIN_VALUE);

    /**
     * The state of a locked stream.
     *
     * @param last the last entry, or {@code null} if there is none
     * @param fences the recorded tokens of the requested fences
     */
    record Locked(@Nullable Entry last, Map<String, Version> fences) {}

    /**
     * Locks a stream until the transaction ends, and keeps the fences from rising. Meanwhile, an ordinary commit conflicts if it
     * checks the absence of the stream's next chunk.
     *
     * @param prefix the prefix of the stream's keys
     * @param turnKey the key whose {@linkplain Turns places} may go first
     */
    Locked lock(String prefix, String turnKey, Collection<String> fences);

    /** Returns the recorded tokens of the fences, without a lock. */
    Map<String, Version> fences(Collection<String> names);

    /** Returns whether an earlier {@link #lock} may still keep the fence from rising. */
    boolean holdsFence(String name);

    /** Reads a list of keys, or the chunks of a stream in descending order. */
    Page read(Selection selection);

    /**
     * Stages an append to the stream that was locked last.
     *
     * @param entries the chunks in their order, optionally followed by a receipt with a fixed lease
     * @param indexPart the items of these chunks in an index entry
     * @param size the estimated memory of the chunks
     */
    void add(List<Mutation.Put> entries, Payload indexPart, long size);

    /** Announces the commit. It fails if the transaction is aborted, and may wait briefly for the start of a backup. */
    void beforeCommit();

    /**
     * Returns whether a write that prepares the append to the locked stream belongs in the transaction, although it then holds the
     * head. An ordinary commit could wait for the transaction's own connection.
     */
    default boolean preparesInTransaction() {
        return false;
    }

    /**
     * Precedes the wait for an ordinary call. It returns at the latest when that call has ended.
     *
     * @throws io.distsync.error.NotAppliedException if open transactions leave no connection for the call, which may still run later
     */
    default void requireConnectionFor(CompletableFuture<?> call) {}
}
