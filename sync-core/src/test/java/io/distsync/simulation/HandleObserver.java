package io.distsync.simulation;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncListenerCallbacks;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A handle on the state or on one entry, with a listener of every change and a listener of the latest state. */
final class HandleObserver extends ViewObserver implements SyncListenerCallbacks<Value> {

    private final String key;
    private @Nullable DistributedSync<Value> handle;
    private Version headAtRegistration = Version.ABSENT;
    private @Nullable Versioned<Value> delivered;
    private @Nullable Versioned<Value> latest;

    HandleObserver(
            TopicWorkload workload, SimulatedNode node, String key, CompletableFuture<DistributedSync<Value>> opening) {
        super(workload, node, key.isEmpty() ? "handle" : "handle of '" + key + "'");
        this.key = key;
        var unused = opening.thenAccept(this::listen);
    }

    private void listen(DistributedSync<Value> opened) {
        handle = opened;
        headAtRegistration = journal.head();
        opened.onChange(Delivery.EVERY, this);
        opened.onChange(Delivery.LATEST, state -> latest = state);
        onOpened(opened);
    }

    @Override
    public void onChange(Versioned<Value> state) {
        onCall(() -> {
            note("receives %s", state.version());
            ledger.checkIsStored(node, key, state);
            Change change = stored(key, state.version());
            check(change != null && change.isTombstone() != state.present(), "F24", "receives a foreign change");
            boolean isInitial = delivered == null
                    && (!state.version().isNewerThan(headAtRegistration) || journal.isLost(state.version()));
            if (change != null && !isInitial) {
                check(
                        change.previous().equals(versionOf(delivered)),
                        "F1",
                        "has missed or repeated a change: %s follows %s, not %s",
                        state.version(),
                        change.previous(),
                        versionOf(delivered));
            }
            delivered = state;
        });
    }

    @Override
    public void onReset(Version from, Version to, Versioned<Value> current) {
        onCall(() -> {
            note("is reset from %s to %s", from, current.version());
            ledger.checkIsStored(node, key, current);
            int buffer = world.sizes.listenerBuffer();
            checkResetIsNeeded(from, buffer == 0 ? world.sizes.retention() : Math.min(buffer, world.sizes.retention()));
            delivered = current;
        });
    }

    @Override
    public void onError(Throwable error) {
        check(node.process.isDead(), "F12", "receives %s", error);
    }

    @Override
    boolean isCurrent() {
        return handle != null && handle.status().isCurrent();
    }

    @Override
    @Nullable
    Version read(String readKey) {
        return handle != null && readKey.equals(key) ? versionOf(handle.versioned()) : null;
    }

    @Override
    void checkContents(int since) {
        Versioned<Value> shown = Objects.requireNonNull(handle).versioned();
        ledger.checkIsStored(node, key, shown);
        checkIsNotBehind(key, versionOf(shown), since, "F5");
    }

    @Override
    void checkAtRest() {
        checkHasReached(journal.now());
        checkEndsAsStore("listener of every change", delivered);
        checkEndsAsStore("listener of the latest state", latest);
    }

    private void checkEndsAsStore(String listener, @Nullable Versioned<Value> state) {
        Version stored = journal.entryAt(key, journal.now());
        check(
                versionOf(state).equals(stored),
                "F5",
                "has a %s that ends at %s, not %s",
                listener,
                versionOf(state),
                stored);
    }
}
