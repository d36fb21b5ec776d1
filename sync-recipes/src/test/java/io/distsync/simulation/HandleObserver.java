package io.distsync.simulation;

import io.distsync.DistributedSync;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A handle on the state or on one entry. */
final class HandleObserver extends ViewObserver {

    private final String key;
    private @Nullable DistributedSync<Value> handle;

    HandleObserver(TopicWorkload workload, SimulatedNode node, String key) {
        super(workload, node, "handle of '" + key + "'");
        this.key = key;
        var unused = workload.openHandle(node, key).thenAccept(opened -> {
            handle = opened;
            onOpened(opened);
        });
    }

    /** The state belongs to the view of the whole topic. */
    @Override
    boolean isAwaitedDuringReload() {
        return !key.isEmpty();
    }

    @Override
    @Nullable
    Change lastChangeFromFeed() {
        Version shown = Objects.requireNonNull(handle).versioned().version();
        return peers.feed.hasRequestSince(key, journal.momentOf(shown)) ? null : madeWhileCurrent(shown);
    }

    @Override
    void checkShowsCommit(Change change, String guarantee) {
        checkIsNotBehind(
                key, Objects.requireNonNull(read(key)), journal.momentOf(journal.endOfCommit(change)), guarantee);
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
    }
}
