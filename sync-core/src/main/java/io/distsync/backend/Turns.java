package io.distsync.backend;

import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Lets the nodes that contend for a key write one after the other. A turn is only advice: the store evaluates each commit by its
 * checks alone, and it may lose all places at any time.
 *
 * <p>The store keeps a queue of places for each topic. A place <em>has the turn</em> if no earlier place shares a key with it. A
 * place ends in one of three ways:
 *
 * <ul>
 *   <li>It has the turn, and its sender makes a successful commit that checks or writes one of its keys. The commit need not have
 *       an effect.
 *   <li>Its sender {@linkplain #leave leaves}.
 *   <li>Its latest {@linkplain #request request} is older than {@link #PLACE_LIFETIME}.
 * </ul>
 *
 * <p>Locks and semaphores keep their queues in entries instead. A store may let them {@linkplain #awaitRemovals wait} as places do.
 *
 * <p>Places are not entries: they use no revision, and no read, feed or backup shows them. The methods are thread-safe and do not
 * block. To implement this interface, extend {@code io.distsync.backend.support.AbstractTurns}.
 */
public interface Turns {

    /** The time for which a request keeps its place. */
    Duration PLACE_LIFETIME = Duration.ofMillis(700);

    /** The longest time that a request waits for the turn. */
    Duration MAX_WAIT = Duration.ofMillis(200);

    /**
     * Returns whether a place has the key. The answer needs no I/O. It is at least as recent as the latest reply that this backend
     * has received to a commit that checked or wrote the key, whether that commit succeeded or conflicted.
     */
    boolean isContended(String topic, String key);

    /**
     * Appends the place to the queue, or renews it without changing its position, and waits for its turn.
     *
     * @return the stored entries of the keys, read during the turn. The result is empty if the place does not have the turn after
     *     at most {@link #MAX_WAIT}. The caller then repeats the request immediately, or leaves
     */
    CompletionStage<Optional<Page>> request(Place place);

    /** Ends the place if it exists. A failure is not reported, because the place expires anyway. */
    void leave(Place place);

    /**
     * Waits in the store until the entry of a lock or a semaphore may be able to proceed, and then reads its selection. This call
     * replaces a subscription and a read. The wait is only advice, and the caller decides by the page. The wait ends when:
     *
     * <ul>
     *   <li>the range of the blockers has fewer entries than its limit, or the waiting entry is gone;
     *   <li>a selected entry that sorts before that range, such as a capacity, is newer than the known head; or
     *   <li>a time of the backend's choice has passed, which is at most about a second.
     * </ul>
     *
     * <p>The call also declares that the followers of the topic are waiters, which only await the removal of earlier entries. They
     * may then receive sequential puts, and the deletes that none of them awaits, as late as after a lost notification.
     *
     * @return empty if the backend cannot wait at present, which is the default. The stage does not fail, but has no page if the wait
     *     or the read has failed
     */
    default Optional<CompletionStage<Optional<Page>>> awaitRemovals(QueuedEntry entry) {
        return Optional.empty();
    }

    /**
     * An entry that waits in a queue of sequential keys.
     *
     * @param known the head of the page that has shown the blockers
     * @param blockers a range of earlier entries, whose limit is the number of them that certainly blocks this entry
     * @param exclusive whether all later entries wait for this one, so that none of them watches an earlier one
     * @param selection the entries to read after the wait
     */
    record QueuedEntry(
            String topic,
            String key,
            Version known,
            Selection.Range blockers,
            boolean exclusive,
            Selection.Range selection) {

        public QueuedEntry {
            Limits.checkTopic(topic);
            Limits.checkKey(key);
        }
    }

    /**
     * A position in the queue of a topic.
     *
     * @param id identifies the place. Its sender is that of the commit that will use the turn. A sender may have several places
     * @param keys from 1 to {@link Limits#MAX_MUTATIONS} distinct keys
     */
    record Place(String topic, RequestId id, List<String> keys) {

        public Place {
            Limits.checkTopic(topic);
            Objects.requireNonNull(id, "id");
            keys = List.copyOf(keys);
            keys.forEach(Limits::checkKey);
            if (keys.isEmpty() || keys.size() > Limits.MAX_MUTATIONS) {
                throw new IllegalArgumentException("a place needs from 1 to " + Limits.MAX_MUTATIONS
                        + " keys, but the place in topic '" + topic + "' has " + keys.size());
            }
        }
    }
}
