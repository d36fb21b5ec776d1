package io.distsync.internal.call;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Mutation;
import io.distsync.internal.context.RemovalListener;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tells the iterations and the loads of a map about the writes of their node. It costs a topic without them one read of a field. Thread-safe. */
public final class LocalWrites {

    /** A thread may abandon any number of iterators. One that drops out keeps the writes of its thread, as it keeps those of others. */
    private static final int MAX_ITERATIONS_PER_THREAD = 8;

    private final ThreadLocal<Deque<WeakReference<Iteration>>> iterations =
            ThreadLocal.withInitial(() -> new ArrayDeque<>(2));
    private volatile boolean hasIterations;
    private volatile @Nullable RemovalListener removals;

    /** The writes that each thread has deferred. The map is replaced under the monitor, and is almost always empty. */
    private volatile Map<Thread, Runnable> deferred = Map.of();

    /** Ends a registration. */
    public interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    public void setRemovalListener(RemovalListener listener) {
        removals = listener;
    }

    public void onRemoval(String key) {
        Optional.ofNullable(removals).ifPresent(listener -> listener.onRemoval(key, read -> true));
    }

    public void onRemovalOfAll(String prefix) {
        Optional.ofNullable(removals).ifPresent(listener -> listener.onRemovalOfAll(prefix));
    }

    /** A removal without a change has no position of its own, so a read at the same head may precede it. */
    public void onCommitted(Commit commit, Committed committed) {
        RemovalListener listener = removals;
        for (int i = 0; listener != null && i < commit.mutations().size(); i++) {
            if (commit.mutations().get(i) instanceof Mutation.Delete delete) {
                Change change = committed.outcome(i);
                listener.onRemoval(
                        delete.key(),
                        read -> change == null
                                ? !read.isNewerThan(committed.head())
                                : change.version().isNewerThan(read));
            }
        }
    }

    /** Makes an iteration the latest one of the calling thread. */
    void follow(Iteration iteration) {
        hasIterations = true;
        Deque<WeakReference<Iteration>> own = iterations.get();
        if (own.isEmpty() || !own.getFirst().refersTo(iteration)) {
            own.removeIf(each -> each.refersTo(iteration) || each.refersTo(null));
            own.addFirst(new WeakReference<>(iteration));
            if (own.size() > MAX_ITERATIONS_PER_THREAD) {
                own.removeLast();
            }
        }
    }

    /** Returns the receivers of the changes of a write that the calling thread starts. */
    public List<Consumer<Change>> iterationsOfCallingThread() {
        return !hasIterations || iterations.get().isEmpty()
                ? List.of()
                : iterations.get().stream()
                        .map(WeakReference::get)
                        .filter(Objects::nonNull)
                        .map(Iteration::onWrite)
                        .toList();
    }

    /** Makes each call of this thread to the topic first send the writes that the thread has deferred. */
    public Scope runBeforeEachCall(Runnable send) {
        Runnable outer = deferred.get(Thread.currentThread());
        setDeferred(send);
        return () -> setDeferred(outer);
    }

    private synchronized void setDeferred(@Nullable Runnable send) {
        Map<Thread, Runnable> changed = new HashMap<>(deferred);
        changed.compute(Thread.currentThread(), (thread, earlier) -> send);
        deferred = changed.isEmpty() ? Map.of() : changed;
    }

    void beforeCall() {
        Map<Thread, Runnable> all = deferred;
        Runnable send = all.isEmpty() ? null : all.get(Thread.currentThread());
        if (send != null) {
            send.run();
        }
    }
}
