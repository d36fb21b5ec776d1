package io.distsync.benchmarks;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/**
 * The in-process baseline: an atomic reference and a thread that notifies listeners. Notifications are in order only
 * with a single writer.
 */
final class AtomicState implements SharedState {

    private final AtomicReference<AppState> reference = new AtomicReference<>(new AppState());
    private final List<LongConsumer> listeners = new CopyOnWriteArrayList<>();
    private final ExecutorService notifier = Executors.newSingleThreadExecutor(task -> new Thread(task, "teller"));

    @Override
    public void increment() {
        notifyListeners(reference.updateAndGet(AppState::incremented));
    }

    @Override
    public void incrementWithNote(String note) {
        notifyListeners(reference.updateAndGet(state -> state.incremented(note)));
    }

    private void notifyListeners(AppState state) {
        if (!listeners.isEmpty()) {
            notifier.execute(() -> listeners.forEach(each -> each.accept(state.counter())));
        }
    }

    @Override
    public void listen(LongConsumer listener) {
        listeners.add(listener);
    }

    @Override
    public long localCounter() {
        return Objects.requireNonNull(reference.get()).counter();
    }

    @Override
    public void check(long updates) {
        Checks.requireEqual("counter", localCounter(), updates);
    }

    @Override
    public void close() {
        notifier.shutdown();
    }
}
