package io.distsync.internal.backend;

import io.distsync.backend.Commit;
import io.distsync.backend.Turns;
import io.distsync.backend.Turns.Place;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The queues of {@link Turns} for a store in memory. Thread-safe. */
public final class TurnQueues {

    /* Threads. A queue is an immutable list that is replaced atomically. A topic without places has no queue. */

    private record Kept(Place place, long deadlineNanos) {}

    private final LongSupplier nanos;
    private final Consumer<Place> onTurn;
    private final Map<String, List<Kept>> queues = new ConcurrentHashMap<>();

    /** Creates empty queues. The callback receives each place that gets the turn because another place has ended. */
    public TurnQueues(LongSupplier nanos, Consumer<Place> onTurn) {
        this.nanos = nanos;
        this.onTurn = onTurn;
    }

    public boolean isContended(String topic, String key) {
        List<Kept> queue = queues.get(topic);
        return queue != null
                && queue.stream().anyMatch(kept -> kept.place().keys().contains(key) && !isExpired(kept));
    }

    /** Appends or renews the place, and returns whether it has the turn. */
    public boolean request(Place place) {
        Kept renewed = new Kept(place, nanos.getAsLong() + Turns.PLACE_LIFETIME.toNanos());
        change(place.topic(), queue -> {
            queue.replaceAll(kept -> kept.place().id().equals(place.id()) ? renewed : kept);
            if (!queue.contains(renewed)) {
                queue.add(renewed);
            }
        });
        return hasTurn(place);
    }

    public boolean contains(Place place) {
        return queues.getOrDefault(place.topic(), List.of()).stream()
                .anyMatch(kept -> kept.place().id().equals(place.id()) && !isExpired(kept));
    }

    public boolean hasTurn(Place place) {
        return holders(queues.getOrDefault(place.topic(), List.of())).contains(place);
    }

    public void leave(Place place) {
        change(place.topic(), queue -> queue.removeIf(kept -> kept.place().id().equals(place.id())));
    }

    /** Ends the turns that a successful commit has used. */
    public void onCommitted(Commit commit) {
        if (queues.containsKey(commit.topic())) {
            Set<String> keys = commit.keys();
            change(commit.topic(), queue -> {
                List<Place> used = holders(queue);
                used.removeIf(place ->
                        place.id().sender() != commit.request().sender() || Collections.disjoint(keys, place.keys()));
                queue.removeIf(kept -> used.contains(kept.place()));
            });
        }
    }

    /** Ends the expired places of all topics. */
    public void sweep() {
        queues.keySet().forEach(topic -> change(topic, queue -> {}));
    }

    public void clear() {
        queues.clear();
    }

    private void change(String topic, Consumer<List<Kept>> edit) {
        List<Place> granted = new ArrayList<>();
        queues.compute(topic, (name, stored) -> {
            List<Kept> queue = new ArrayList<>(stored == null ? List.of() : stored);
            Set<Place> waiting = new HashSet<>();
            queue.forEach(kept -> waiting.add(kept.place()));
            holders(queue).forEach(waiting::remove);
            queue.removeIf(this::isExpired);
            edit.accept(queue);
            holders(queue).stream().filter(waiting::contains).forEach(granted::add);
            return queue.isEmpty() ? null : queue;
        });
        granted.forEach(onTurn);
    }

    private boolean isExpired(Kept kept) {
        return nanos.getAsLong() - kept.deadlineNanos() >= 0;
    }

    /** Returns the places that share no key with an earlier place. */
    private static List<Place> holders(List<Kept> queue) {
        List<Place> holders = new ArrayList<>();
        Set<String> taken = new HashSet<>();
        for (Kept kept : queue) {
            if (Collections.disjoint(taken, kept.place().keys())) {
                holders.add(kept.place());
            }
            taken.addAll(kept.place().keys());
        }
        return holders;
    }
}
