package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Registers the listeners of the single state of a {@link Replica}, and publishes its changes to them.
 *
 * @param <T> the type of the topic's values
 */
final class StateHub<T> implements ListenerCursor.Source<Object> {

    /*
     * Threads. `lock` is the monitor of the replica. The replica holds it while it changes the state and publishes the
     * change. Registration acquires it too, so a new listener starts with a state and a cursor that match.
     */

    /** The delivered state and the most recent decoding failure. */
    record Latest<T>(
            ViewValue<T> state,
            Map<String, String> headers,
            @Nullable Throwable failure,
            long failures) {}

    /** A state with the tracing headers of its change. */
    record Traced<T>(ViewValue<T> state, Map<String, String> headers) {}

    /** A change of the single state that could not be decoded, or the refusal of the view. */
    record Failure(Throwable reason, Version version) {}

    /** The state at a position, after changes that the listener has missed. */
    record Reset<T>(Version position, ViewValue<T> state, ResetCause cause) {}

    private final Object lock;
    private final String key;
    private final ReplicaState<T> state;
    private final TopicFormat<T> format;
    private final ServiceContext context;

    /** Holds {@link ViewValue} without a wrapper, to save an allocation, as well as Traced, Failure and Reset. */
    private final Broadcast<Object> states;

    private ListenerCursor.@Nullable Start<Object> start = new ListenerCursor.Start<>(); // until the first page
    private @Nullable Throwable lastFailure;
    private long failures;
    private volatile boolean loaded;

    /** @param key the key under which the store has the state */
    StateHub(Object lock, String key, ReplicaState<T> state, TopicFormat<T> format, ServiceContext context) {
        this.lock = lock;
        this.key = key;
        this.state = state;
        this.format = format;
        this.context = context;
        this.states = new Broadcast<>(context);
    }

    // Called by handles and listener tasks, on any thread.

    /** Adds a task that reads the present state, if there is one, and then every change. */
    <S extends SerialTask> S addReader(Function<ListenerCursor<Object>, S> factory) {
        synchronized (lock) {
            Version position = start == null ? state.feedPosition() : null;
            var cursor = new ListenerCursor<>(
                    format.topic().name(), this, presentState(), position, start, states.cursor(), context);
            S task = factory.apply(cursor);
            states.add(task, cursor.inBuffer());
            task.wake();
            return task;
        }
    }

    /** Adds a task that is woken after each change and then calls {@link #latest()}. */
    <S extends SerialTask> S addWatcher(Function<Latest<T>, S> factory) {
        synchronized (lock) {
            S task = factory.apply(latest());
            states.add(task, null);
            task.wake();
            return task;
        }
    }

    void remove(SerialTask task) {
        synchronized (lock) {
            states.remove(task);
        }
    }

    String key() {
        return key;
    }

    Latest<T> latest() {
        synchronized (lock) {
            return new Latest<>(state.delivered(), state.deliveredHeaders(), lastFailure, failures);
        }
    }

    /** Returns whether the state of the first load has been published. */
    boolean isLoaded() {
        return loaded;
    }

    @Override
    public ListenerCursor.Mark<Object> skip(SharedQueue<Object>.Cursor cursor) {
        synchronized (lock) {
            cursor.skip();
            return new ListenerCursor.Mark<>(state.feedPosition(), List.of());
        }
    }

    @Override
    public List<Object> reset(SharedQueue<Object>.Cursor cursor, Version from) {
        synchronized (lock) {
            cursor.skip();
            return List.of(new Reset<>(state.feedPosition(), state.delivered(), ResetCause.OVERFLOW));
        }
    }

    @Override
    public List<Object> itemsOf(List<Change> commit) {
        List<Object> items = new ArrayList<>(1);
        for (Change change : commit) {
            if (change.key().equals(key)) {
                try {
                    items.add(item(ViewValue.of(format, change), change));
                } catch (UndecodableStateException e) {
                    items.add(new Failure(TopicFormat.at(change.version(), e), change.version()));
                }
            }
        }
        return items;
    }

    @Override
    public Version positionAfter(Object item, @Nullable Version before) {
        Version version;
        if (item instanceof ViewValue<?> value) {
            version = value.version();
        } else if (item instanceof Traced<?> traced) {
            version = traced.state().version();
        } else if (item instanceof Failure failure) {
            version = failure.version();
        } else {
            return ((Reset<?>) item).position();
        }
        return before == null || version.isNewerThan(before) ? version : before;
    }

    private List<Object> presentState() {
        return state.delivered().present() ? List.of(state.delivered()) : List.of();
    }

    private Object item(ViewValue<T> next, Change change) {
        boolean traced = !change.headers().isEmpty() && context.tracing().isEnabled();
        return traced ? new Traced<>(next, change.headers()) : next;
    }

    // Called by the replica, with the lock held.

    void append(ViewValue<T> next, Change change) {
        if (states.hasReaders()) {
            states.append(item(next, change), states.bytesOf(change));
        }
    }

    void appendFailure(Throwable error, Version version) {
        lastFailure = error;
        failures++;
        states.append(new Failure(error, version), Broadcast.FAILURE_BYTES);
    }

    /** Publishes the changes of the single state from one commit together. */
    void publish() {
        states.publish();
    }

    /** @param reset the reason why the listeners have missed changes, or {@code null} for an ordinary first load */
    void publishLoaded(@Nullable ResetCause reset) {
        List<Object> items =
                reset == null ? presentState() : List.of(new Reset<>(state.feedPosition(), state.delivered(), reset));
        if (start != null) {
            start.set(state.feedPosition(), items);
            start = null;
        }
        items.forEach(states::publish);
        loaded = true;
        states.publish();
    }
}
