package io.distsync.transaction;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.event.Aggregate;
import io.distsync.event.Aggregates;
import io.distsync.event.AppendResult;
import io.distsync.event.CommandResult;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.event.RecordedEvent;
import io.distsync.job.JobRun;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The states, maps and event stores of a service inside a database transaction of the application. All writes commit or roll
 * back with that transaction. They store the same data as the ordinary calls of the service.
 *
 * <p><b>Visibility.</b> Reads through this object see the transaction's earlier writes. Other readers, views and listeners
 * see them only after the commit. Every returned version and position is provisional until then: after a rollback, another
 * change receives the same revision.
 *
 * <p><b>Locks.</b> {@link #stage} locks one stream, and any other write its whole topic or event store,
 * until the transaction ends. Other writers wait. A reader waits only for staged events that cannot enter a locked event store.
 * A read locks nothing, unless it must expire an overdue entry or needs the positions of events that this transaction has staged.
 * Write rows first and topics last, and {@link #lock} several topics together. Before it locks a topic, a
 * transaction waits up to a second for ordinary updates of the same keys. It then waits as a row update does, until
 * the timeout of the transaction or the {@code lock_timeout} of the session.
 *
 * <p><b>Failures.</b> Each call is atomic, and nothing is retried. A refusal, such as a stale token, a wrong version or an
 * exception from an update function, writes nothing and leaves the transaction usable. After a failure of the database, such
 * as a deadlock, the transaction can only roll back. After the idle timeout has ended the session, the next joined call
 * or the commit throws {@link io.distsync.error.NotAppliedException}. If a statement of the application comes first,
 * Spring reports a failed rollback instead.
 *
 * <p>A method throws {@link IllegalStateException} if another thread calls it, or if the transaction has ended. It throws
 * {@link IllegalArgumentException} for a topic that belongs to a recipe such as a lock, and for an event store of another
 * service. Applications do not implement this interface, so it may gain methods.
 */
public interface SyncTransaction {

    /** Reads the state. The result is empty if nothing is stored. */
    default <T> Optional<Versioned<T>> get(Class<T> type) {
        return get(Topic.of(type));
    }

    /** Reads the state of an explicit topic, as {@link #get(Class)} does. */
    default <T> Optional<Versioned<T>> get(Topic<T> topic) {
        return map(topic).get("");
    }

    /**
     * Locks the topic and replaces the state with the result of a function, as {@link SyncService#optimisticUpdate} does. The
     * function runs on the calling thread. It runs once, unless the state expires during the call.
     */
    default <T> Versioned<T> update(Class<T> type, UnaryOperator<T> update) {
        return update(Topic.of(type), update);
    }

    /** Updates the state of an explicit topic, as {@link #update(Class, UnaryOperator)} does. */
    default <T> Versioned<T> update(Topic<T> topic, UnaryOperator<T> update) {
        return map(topic).update("", update);
    }

    /** Locks the topic and overwrites the state unconditionally. */
    default <T> Versioned<T> send(Class<T> type, T state) {
        return send(Topic.of(type), state);
    }

    /** Overwrites the state of an explicit topic, as {@link #send(Class, Object)} does. */
    default <T> Versioned<T> send(Topic<T> topic, T state) {
        return map(topic).put("", state);
    }

    /** Locks the topic, deletes the state and returns whether it existed. */
    default boolean delete(Class<?> type) {
        return delete(Topic.of(type));
    }

    /** Deletes the state of an explicit topic, as {@link #delete(Class)} does. */
    default boolean delete(Topic<?> topic) {
        return map(topic).remove("");
    }

    /** Returns the entries of the topic inside this transaction. This call locks nothing. */
    <V> TransactionalMap<V> map(Topic<V> topic);

    /**
     * Locks one stream and performs an {@link EventStore#append} whose events receive their positions after the commit. Every read
     * that starts after the commit sees them. At each isolation level, the expectation applies to the latest version of the stream.
     *
     * <p>A newer holder of the expectation's {@linkplain Expected#withFence fence} waits for this transaction. The fence may stay
     * raised after a rollback. Reading the staged events in the same transaction needs their positions, so it locks the whole event
     * store; {@link #version} does not, nor does {@link #load} at {@code READ COMMITTED}. A store that cannot stage, such as that of a test,
     * performs an {@link #append}.
     *
     * @return the version of the stream after these events
     * @throws IllegalStateException if this transaction has staged with an older token of the same fence
     * @throws io.distsync.event.WrongVersionException if the stream does not meet the expectation
     */
    default <E> long stage(EventStore<E> store, String stream, Expected expected, List<? extends E> events) {
        return append(store, stream, expected, events).version();
    }

    /** Performs a {@link #stage} that is safe to repeat, as {@link EventStore#appendOnce} is. A rollback also forgets the event ids. */
    default <E> long stageOnce(
            EventStore<E> store, String stream, Expected expected, List<? extends NewEvent<? extends E>> events) {
        return appendOnce(store, stream, expected, events).version();
    }

    /**
     * Locks the event store and performs an {@link EventStore#append}. A {@linkplain Expected#withFence fence} is checked
     * immediately, and a rollback leaves it unchanged. Prefer {@link #stage} unless you need the position.
     *
     * @throws io.distsync.event.WrongVersionException if the stream does not meet the expectation
     */
    <E> AppendResult append(EventStore<E> store, String stream, Expected expected, List<? extends E> events);

    /** Locks the event store and performs an {@link EventStore#appendOnce}. A rollback also forgets the event ids. */
    <E> AppendResult appendOnce(
            EventStore<E> store, String stream, Expected expected, List<? extends NewEvent<? extends E>> events);

    /** Reads a stream forwards, as {@link EventStore#read} does. */
    <E> List<RecordedEvent<E>> read(EventStore<E> store, String stream, long after, int limit);

    /** Reads a stream backwards, as {@link EventStore#readBackwards} does. */
    <E> List<RecordedEvent<E>> readBackwards(EventStore<E> store, String stream, long before, int limit);

    /** Returns the number of the stream's last event, or 0 if the stream does not exist. */
    long version(EventStore<?> store, String stream);

    /**
     * Returns the current state of a stream, as {@link Aggregates#load} does. The position is absent if a transaction has
     * {@linkplain #stage staged} the last event, and that event has no position yet.
     */
    <S> Aggregate<S> load(Aggregates<S, ?, ?> aggregates, String stream);

    /**
     * Locks the event store and handles a command, as {@link Aggregates#handle(String, Object)} does. A snapshot that becomes
     * due is part of the transaction.
     */
    <S, C, E> CommandResult<S, E> handle(Aggregates<S, C, E> aggregates, String stream, C command);

    /**
     * Locks the event store and handles a command at most once, as {@link Aggregates#handle(String, String, Object)} does. A
     * rollback also forgets the command id.
     */
    <S, C, E> CommandResult<S, E> handle(Aggregates<S, C, E> aggregates, String stream, String commandId, C command);

    /**
     * Checks the fencing token of a lock holder or a leader, and raises the fence to it. The fence stays locked until the
     * transaction ends, so the transaction of a newer holder starts its work after this one. Call this method before the first
     * read of the data that the lock protects.
     *
     * <p>This fence belongs to no topic of the application, so only transactions check it. If ordinary fenced writes use the
     * same lock, call {@link #fence(Topic, String, FencingToken)}.
     *
     * @param name the name of the token's source, such as a lock
     * @throws io.distsync.error.StaleTokenException if the fence has seen a newer token
     */
    void fence(String name, FencingToken token);

    /**
     * Checks and raises a fence of a topic, as {@link #fence(String, FencingToken)} does. {@link SyncService#fencedUpdate} and
     * {@link io.distsync.CommitBuilder#fence} check the same fence. The topic itself stays unlocked.
     */
    void fence(Topic<?> topic, String name, FencingToken token);

    /**
     * Checks and raises each token of a holder's fence, as {@link #fence(String, FencingToken)} does. If a token is stale, the
     * tokens before it stay raised until the transaction rolls back. The shards of a group share one token, so their transactions
     * wait for each other.
     *
     * @throws io.distsync.error.StaleTokenException if a newer holder has raised the fence
     */
    default void fence(Fence fence) {
        fence.tokens().forEach(this::fence);
    }

    /**
     * Checks and raises a holder's fence in a topic, as {@link #fence(Fence)} does. Ordinary fenced writes to the topic check the
     * same fence.
     */
    default void fence(Topic<?> topic, Fence fence) {
        fence.tokens().forEach((name, token) -> fence(topic, name, token));
    }

    /**
     * Finishes the run of a job together with this transaction. If the transaction commits, the run has succeeded and is never
     * repeated, whatever happens to the node. If it rolls back, the attempt has failed. Call this method last, on the task's
     * thread or before the task returns. It locks no topic, so it works at every isolation level.
     *
     * @throws io.distsync.error.NotAppliedException if the attempt is no longer valid, or if another node or an earlier
     *     transaction has ended it. The caller must roll back
     * @throws IllegalArgumentException if the run does not come from the jobs of this transaction's service
     */
    void finish(JobRun run);

    /**
     * Locks the topics until the transaction ends. All transactions lock in the same order, so those that start with this call
     * cannot deadlock on these topics.
     */
    default void lock(Topic<?>... topics) {
        lock(List.of(topics), List.of());
    }

    /** Locks topics and event stores in one order, as {@link #lock(Topic...)} does. */
    void lock(Collection<? extends Topic<?>> topics, Collection<? extends EventStore<?>> stores);
}
