package io.distsync.soak;

import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.Versioned;
import io.distsync.error.SkippedChangesException;
import io.distsync.version.Version;
import java.util.concurrent.Flow;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A state listener or subscriber that verifies the order of versions. */
final class StateVerifier<T> implements SyncListenerCallbacks<T>, Flow.Subscriber<Versioned<T>>, AutoCloseable {

    /*
     * Threads. Calls for one listener never overlap, and each happens before the next; the monitor is for close().
     */

    private static final int PREFETCH = 16;

    private final RunContext context;
    private final String name;
    private final boolean every;
    private final @Nullable ToLongFunction<T> count;
    private Version last = Version.ABSENT;
    private long lastCount = -1;
    private Flow.@Nullable Subscription subscription;
    private boolean closed;

    /**
     * Creates a verifier.
     *
     * @param count extracts a counter that grows by one per revision, or {@code null} if the state has no such counter
     */
    StateVerifier(RunContext context, String name, Delivery delivery, @Nullable ToLongFunction<T> count) {
        this.context = context;
        this.name = name;
        this.every = delivery == Delivery.EVERY;
        this.count = count;
    }

    @Override
    public synchronized void onChange(Versioned<T> state) {
        context.observations().add(every ? "changes, EVERY" : "changes, LATEST");
        Version now = state.version();
        if (!now.isNewerThan(last)) {
            reportViolation(now, "not newer than");
        } else if (every && now.epoch() == last.epoch() && now.revision() != last.revision() + 1) {
            reportViolation(now, "not the direct successor of");
        }
        verifyCount(state, every && lastCount >= 0);
    }

    @Override
    public synchronized void onReset(Version from, Version to, Versioned<T> current) {
        context.observations().add("resets");
        if (last.isNewerThan(current.version())) {
            reportViolation(current.version(), "older than");
        }
        verifyCount(current, false);
    }

    private void verifyCount(Versioned<T> state, boolean next) {
        if (count != null && state.present()) {
            long now = count.applyAsLong(state.value());
            if (now < lastCount || (next && now != lastCount + 1)) {
                reportViolation(state.version(), "at count " + now + " after count " + lastCount + " at");
            }
            lastCount = now;
        }
        last = state.version();
    }

    private void reportViolation(Version now, String what) {
        context.violations().report(name + ": " + now + " is " + what + " " + last + ", which was delivered earlier");
    }

    @Override
    public void onError(Throwable error) {
        if (error instanceof SkippedChangesException) {
            context.observations().add("publishers ended by a reset"); // as documented
        } else {
            context.violations().report(name, error);
        }
    }

    @Override
    public String name() {
        return name;
    }

    // --- as a subscriber --------------------------------------------------------------------------------------------

    @Override
    public synchronized void onSubscribe(Flow.Subscription value) {
        if (closed) {
            value.cancel();
            return;
        }
        subscription = value;
        value.request(PREFETCH);
    }

    @Override
    public synchronized void onNext(Versioned<T> state) {
        onChange(state);
        if (subscription != null) {
            subscription.request(1);
        }
    }

    @Override
    public void onComplete() {}

    @Override
    public synchronized void close() {
        closed = true;
        if (subscription != null) {
            subscription.cancel();
            subscription = null;
        }
    }
}
