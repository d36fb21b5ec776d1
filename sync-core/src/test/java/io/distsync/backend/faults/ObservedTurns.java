package io.distsync.backend.faults;

import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A backend that reports each turn that the store grants, so that a test can verify that its nodes contended. */
public final class ObservedTurns extends ForwardingSyncBackend {

    private final Consumer<String> onTurn;

    private ObservedTurns(SyncBackend backend, Consumer<String> onTurn) {
        super(backend);
        this.onTurn = onTurn;
    }

    /** Wraps a backend. The callback receives the topic of each turn. */
    public static SyncBackend of(SyncBackend backend, Consumer<String> onTurn) {
        return new ObservedTurns(backend, onTurn);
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
                return store.request(place).thenApply(entries -> {
                    entries.ifPresent(page -> onTurn.accept(place.topic()));
                    return entries;
                });
            }

            @Override
            public void leave(Place place) {
                store.leave(place);
            }
        });
    }
}
