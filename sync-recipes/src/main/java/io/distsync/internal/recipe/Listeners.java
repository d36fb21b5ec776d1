package io.distsync.internal.recipe;

import io.distsync.backend.Subscription;
import io.distsync.internal.concurrent.Mailbox;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The listeners of one changing value. Each listener has its own queue, so it receives the values in order, one at a
 * time and independently of the other listeners. It never receives the same object twice in a row. Thread-safe.
 *
 * @param <T> the type of the value
 */
public final class Listeners<T> {

    /*
     * Threads. The monitor guards the recipients and their backlogs. The value is read under the monitor, so concurrent
     * changes cannot reach a backlog in the wrong order. A recipient's mailbox has one task for each value in its backlog,
     * runs the listener on a callback thread, and guards "delivered".
     */

    private final RecipeRuntime runtime;
    private final Supplier<T> current;
    private final int maxBacklog;
    private final Consumer<Throwable> onFailure;
    private final Set<Recipient> recipients = new LinkedHashSet<>();

    /**
     * Creates an empty set of listeners.
     *
     * @param current returns the value, without blocking or locking
     * @param maxBacklog the number of values that wait for a busy listener. Older values are skipped, so 1 delivers only
     *     the latest value
     * @param onFailure logs the exception of a listener, which still receives the next value
     */
    public Listeners(RecipeRuntime runtime, Supplier<T> current, int maxBacklog, Consumer<Throwable> onFailure) {
        this.runtime = runtime;
        this.current = current;
        this.maxBacklog = maxBacklog;
        this.onFailure = onFailure;
    }

    /** Adds a listener that receives the current value and then each change. */
    public Subscription add(Consumer<? super T> listener) {
        return add(null, (before, after) -> listener.accept(after));
    }

    /**
     * Adds a listener that receives the previously delivered value together with each value.
     *
     * @param initial the previous value of the first call
     */
    public synchronized Subscription add(@Nullable T initial, BiConsumer<? super T, ? super T> listener) {
        Recipient recipient = new Recipient(initial, listener);
        recipients.add(recipient);
        recipient.offer(current.get());
        return () -> runtime.awaitCallbacks(remove(recipient));
    }

    /** Queues the current value for each listener. The owner of the value calls this method after each change. */
    public synchronized void publish() {
        T value = current.get();
        recipients.forEach(recipient -> recipient.offer(value));
    }

    /** Removes all listeners without waiting, and returns the future for {@link RecipeRuntime#awaitCallbacks}. */
    public synchronized CompletableFuture<Void> removeAll() {
        return CloseAwaiter.all(Set.copyOf(recipients).stream().map(this::remove));
    }

    private synchronized CompletableFuture<Void> remove(Recipient recipient) {
        recipients.remove(recipient);
        return recipient.gate.close();
    }

    private final class Recipient {

        private final BiConsumer<? super T, ? super T> listener;
        private final Mailbox mailbox = Mailbox.on(runtime.callbacks(), onFailure);
        private final Queue<T> backlog = new ArrayDeque<>();
        private final CallbackGate gate = new CallbackGate();
        private @Nullable T delivered;

        Recipient(@Nullable T initial, BiConsumer<? super T, ? super T> listener) {
            this.delivered = initial;
            this.listener = listener;
        }

        void offer(T value) {
            backlog.add(value);
            if (backlog.size() > maxBacklog) {
                backlog.remove();
            } else {
                mailbox.post(this::deliver);
            }
        }

        private void deliver() {
            @Nullable T before = delivered;
            T after = take();
            delivered = after;
            if (after != before) {
                gate.run(() -> listener.accept(before, after));
            }
        }

        private T take() {
            synchronized (Listeners.this) {
                return backlog.remove();
            }
        }
    }
}
