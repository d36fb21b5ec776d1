package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A listener that records every callback and verifies the listener contract: callbacks do not overlap, and versions
 * strictly increase between resets.
 */
public final class Recorder<T> implements SyncListenerCallbacks<T> {

    /** One call of {@link SyncListenerCallbacks#onReset}. */
    record Reset<T>(Version from, Version to, Versioned<T> current) {}

    private final List<Versioned<T>> changes = new ArrayList<>();
    private final List<Reset<T>> resets = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final AtomicInteger runningCallbacks = new AtomicInteger();
    private final Consumer<Versioned<T>> reaction;
    private @Nullable Version last;

    public Recorder() {
        this(change -> {});
    }

    /** Creates a recorder that runs the reaction inside each callback, after recording it. */
    public Recorder(Consumer<Versioned<T>> reaction) {
        this.reaction = reaction;
    }

    @Override
    public void onChange(Versioned<T> state) {
        enter();
        try {
            synchronized (this) {
                if (last != null && !state.version().isNewerThan(last)) {
                    violations.add(state + " after " + last);
                }
                last = state.version();
                changes.add(state);
            }
            reaction.accept(state);
        } finally {
            runningCallbacks.decrementAndGet();
        }
    }

    @Override
    public void onReset(Version from, Version to, Versioned<T> current) {
        enter();
        try {
            synchronized (this) {
                last = to;
                resets.add(new Reset<>(from, to, current));
            }
            reaction.accept(current);
        } finally {
            runningCallbacks.decrementAndGet();
        }
    }

    @Override
    public synchronized void onError(Throwable error) {
        errors.add(error);
    }

    synchronized List<Versioned<T>> changes() {
        assertNoViolations();
        return List.copyOf(changes);
    }

    synchronized List<Reset<T>> resets() {
        assertNoViolations();
        return List.copyOf(resets);
    }

    synchronized List<Throwable> errors() {
        assertNoViolations();
        return List.copyOf(errors);
    }

    /** Returns the values of the recorded changes. */
    public List<T> values() {
        return changes().stream().map(Versioned::value).toList();
    }

    /** Returns the number of recorded changes and resets. */
    synchronized int calls() {
        return changes.size() + resets.size();
    }

    /** Asserts that the revisions are consecutive. */
    static void assertConsecutive(List<? extends Versioned<?>> changes) {
        for (int i = 1; i < changes.size(); i++) {
            assertThat(changes.get(i).version().revision())
                    .as("after %s", changes.get(i - 1))
                    .isEqualTo(changes.get(i - 1).version().revision() + 1);
        }
    }

    private void enter() {
        if (runningCallbacks.incrementAndGet() != 1) {
            synchronized (this) {
                violations.add("overlapping callbacks");
            }
        }
    }

    private void assertNoViolations() {
        assertThat(violations).as("violations of the listener contract").isEmpty();
    }
}
