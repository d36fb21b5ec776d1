package io.distsync.election;

import io.distsync.FeedStatus;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.backend.Subscription;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.service.RecipeMap;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** An election view that reads the leader from a replica of the election's topic. */
final class DefaultElectionView implements ElectionView {

    private final SyncElections elections;
    private final String election;
    private final SyncMap<StoredCandidate> map;
    private final MapReplica<StoredCandidate> replica;

    DefaultElectionView(SyncElections elections, String election, SyncMap<StoredCandidate> map) {
        this.elections = elections;
        this.election = election;
        this.map = map;
        this.replica = RecipeMap.of(map).unfencedReplica();
        FirstLoad.of(replica).delayingReadiness();
    }

    @Override
    public Optional<Leader> leader() {
        return leaderIn(replica);
    }

    /** An undecodable leader has been reported, and must not fail a status. */
    static Optional<Leader> leaderIn(MapReplica<StoredCandidate> replica) {
        try {
            return replica.get(Succession.LEADER).map(Leader::of);
        } catch (UndecodableStateException e) {
            return Optional.empty();
        }
    }

    @Override
    public CompletableFuture<ElectionView> whenLoaded() {
        return FirstLoad.of(replica).whenLoaded(this);
    }

    @Override
    public boolean isLoaded() {
        return FirstLoad.of(replica).isLoaded();
    }

    @Override
    public FeedStatus status() {
        return replica.status();
    }

    String election() {
        return election;
    }

    ElectionStatus electionStatus() {
        return new ElectionStatus(election, isLoaded() ? leader().orElse(null) : null, null);
    }

    @Override
    public Subscription onChange(Consumer<Optional<Leader>> listener) {
        return replica.onChange(new LeaderListener(Objects.requireNonNull(listener, "listener")));
    }

    @Override
    public void close() {
        map.close();
        elections.remove(this);
    }

    /** Forwards changes of the leader entry. Calls never overlap, so the fields need no lock. */
    private static final class LeaderListener implements MapListener<StoredCandidate>, FirstLoad.NonBlockingListener {

        private final Consumer<Optional<Leader>> listener;
        private Optional<Leader> lastDelivered = Optional.empty();
        private boolean hasDelivered;

        LeaderListener(Consumer<Optional<Leader>> listener) {
            this.listener = listener;
        }

        @Override
        public void onSnapshot(List<MapEntry<StoredCandidate>> entries, Version head) {
            deliver(entries.stream()
                    .filter(entry -> entry.key().equals(Succession.LEADER))
                    .findAny()
                    .map(entry -> Leader.of(entry.versioned())));
        }

        @Override
        public void onChanges(List<MapChange<StoredCandidate>> changes) {
            changes.stream()
                    .filter(change -> change.key().equals(Succession.LEADER))
                    .reduce((earlier, later) -> later)
                    .ifPresent(change -> deliver(Optional.of(change.versioned())
                            .filter(now -> now.present())
                            .map(Leader::of)));
        }

        private void deliver(Optional<Leader> leader) {
            if (!hasDelivered || !leader.equals(lastDelivered)) {
                hasDelivered = true;
                lastDelivered = leader;
                listener.accept(leader);
            }
        }
    }
}
