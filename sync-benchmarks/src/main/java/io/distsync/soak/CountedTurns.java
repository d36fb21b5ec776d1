package io.distsync.soak;

import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A backend that counts the turns that the store grants. Only contending nodes ask for a turn (rule S40). */
final class CountedTurns extends ForwardingSyncBackend {

    private final EventCounts observations;

    CountedTurns(SyncBackend backend, EventCounts observations) {
        super(backend);
        this.observations = observations;
    }

    @Override
    public Optional<Turns> turns() {
        return super.turns().map(store -> new Turns() {
            @Override
            public boolean isContended(String topic, String key) {
                return store.isContended(topic, key);
            }

            @Override
            public CompletionStage<Optional<Page>> request(Place place) {
                String kind = place.topic().equals(Names.BASKET.name()) ? Coverage.TURNS : "turns on other topics";
                return store.request(place).thenApply(entries -> {
                    entries.ifPresent(page -> observations.add(kind));
                    return entries;
                });
            }

            @Override
            public Optional<CompletionStage<Optional<Page>>> awaitRemovals(QueuedEntry entry) {
                return store.awaitRemovals(entry);
            }

            @Override
            public void leave(Place place) {
                store.leave(place);
            }
        });
    }
}
