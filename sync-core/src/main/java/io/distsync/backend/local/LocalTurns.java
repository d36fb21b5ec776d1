package io.distsync.backend.local;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.support.AbstractTurns;
import io.distsync.internal.backend.TurnQueues;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The turns of the services that share a local backend. */
final class LocalTurns extends AbstractTurns {

    private final SyncBackend store;
    private final WaitingWriters writers;
    private final TurnQueues queues;

    LocalTurns(SyncBackend store, WaitingWriters writers, TimeSource time, Scheduler scheduler) {
        super(scheduler);
        this.store = store;
        this.writers = writers;
        this.queues = new TurnQueues(time::nanos, place -> wake(place.id(), null));
    }

    @Override
    public boolean isContended(String topic, String key) {
        return queues.isContended(topic, key);
    }

    @Override
    protected CompletionStage<Optional<Page>> doRequest(Place place) {
        writers.add(place.topic(), place.id().sender());
        return queues.request(place)
                ? store.read(place.topic(), Selection.keys(place.keys())).thenApply(Optional::of)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public void leave(Place place) {
        writers.remove(place.topic(), place.id().sender());
        queues.leave(place);
    }

    void onReply(Commit commit, CommitResult result) {
        if (result instanceof CommitResult.Committed) {
            writers.remove(commit.topic(), commit.request().sender());
            queues.onCommitted(commit);
        }
    }
}
