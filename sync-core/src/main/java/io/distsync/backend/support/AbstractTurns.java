package io.distsync.backend.support;

import io.distsync.backend.Commit;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Turns;
import io.distsync.time.Scheduler;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The node's side of {@link Turns}. It keeps requests waiting until the store announces their turn, and remembers which keys are
 * contended. A subclass makes the calls to the store. Thread-safe.
 */
public abstract class AbstractTurns implements Turns {

    /** Forgetting a key only costs a conflict. */
    private static final int MAX_CONTENDED_KEYS = 4_096;

    private record TopicKey(String topic, String key) {}

    private final Scheduler scheduler;
    private final Set<TopicKey> contended = ConcurrentHashMap.newKeySet();
    private final Map<RequestId, CompletableFuture<Optional<Page>>> waiting = new ConcurrentHashMap<>();

    /** Creates the turns of a backend. The scheduler ends the waits, and this class does not close it. */
    protected AbstractTurns(Scheduler scheduler) {
        this.scheduler = Objects.requireNonNull(scheduler, "scheduler");
    }

    /** Appends or renews the place, and returns its entries if it has the turn. Does not wait for the turn. */
    protected abstract CompletionStage<Optional<Page>> doRequest(Place place);

    @Override
    public final CompletionStage<Optional<Page>> request(Place place) {
        CompletableFuture<Optional<Page>> announced = new CompletableFuture<>();
        waiting.put(place.id(), announced); // The announcement may arrive before the reply.
        Scheduler.Cancellable timer = scheduler.schedule(() -> announced.complete(Optional.empty()), MAX_WAIT);
        return CompletableFuture.completedFuture(place)
                .thenCompose(this::doRequest)
                .thenCompose(page -> page.isPresent() ? CompletableFuture.completedFuture(page) : announced)
                .whenComplete((page, failure) -> {
                    timer.cancel();
                    waiting.remove(place.id(), announced);
                });
    }

    /**
     * Ends the wait of a place, if it belongs to this backend.
     *
     * @param entries the entries that came with the turn, or {@code null} to have the request repeated
     */
    protected final void wake(RequestId place, @Nullable Page entries) {
        CompletableFuture<Optional<Page>> announced = waiting.get(place);
        if (announced != null) {
            announced.complete(Optional.ofNullable(entries));
        }
    }

    /** Has all waiting requests repeated. A backend can call it when it closes, so that they fail at once. */
    protected final void wakeAll() {
        waiting.keySet().forEach(place -> wake(place, null));
    }

    @Override
    public boolean isContended(String topic, String key) {
        return !contended.isEmpty() && contended.contains(new TopicKey(topic, key));
    }

    /** Records which keys of a commit have a place according to its reply. Call it before the stage of the commit completes. */
    protected final void recordContention(Commit commit, Collection<String> contendedKeys) {
        if (contended.isEmpty() && contendedKeys.isEmpty()) {
            return;
        }
        if (contended.size() >= MAX_CONTENDED_KEYS) {
            contended.clear();
        }
        for (String key : commit.keys()) {
            if (contendedKeys.contains(key)) {
                contended.add(new TopicKey(commit.topic(), key));
            } else {
                contended.remove(new TopicKey(commit.topic(), key));
            }
        }
    }
}
