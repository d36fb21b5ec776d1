package io.distsync.boot.test;

import io.distsync.TopicOwner.Trait;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.internal.StoreResetListener;
import io.distsync.internal.backend.SimulatedConnection;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationListener;
import org.springframework.test.context.event.BeforeTestMethodEvent;

/**
 * The store of an {@link AutoConfigureSync} test. Spring caches application contexts between tests, so data would leak
 * from one test to the next unless the store is cleared.
 *
 * <p>The store is cleared before each test method and its {@code @BeforeEach} methods. To clear it at another time,
 * inject this bean and call {@link #reset()}.
 */
public final class SyncTestStore implements ApplicationListener<BeforeTestMethodEvent> {

    private final LocalSyncBackend backend;
    private final SimulatedConnection connection;
    private final ObjectProvider<SyncListenerRegistry> listeners;
    private final Iterable<StoreResetListener> recipes;

    SyncTestStore(
            LocalSyncBackend backend,
            SimulatedConnection connection,
            ObjectProvider<SyncListenerRegistry> listeners,
            Iterable<StoreResetListener> recipes) {
        this.backend = backend;
        this.connection = connection;
        this.listeners = listeners;
        this.recipes = recipes;
    }

    /**
     * Deletes all states, entries, fences, locks, permits, counters, cached values, configuration, jobs and events, but keeps
     * elections, registrations, shards and other topics with {@link Trait#KEPT_ON_RESET}. Waits for listener calls in
     * progress. After this method returns, listener methods receive no earlier change.
     */
    public void reset() {
        List<String> stopped = new ArrayList<>();
        listeners.ifAvailable(
                registry -> registry.ids().stream().filter(registry::isRunning).forEach(id -> {
                    registry.stop(id);
                    stopped.add(id);
                }));
        recipes.forEach(StoreResetListener::beforeReset);
        backend.clear(topic -> !Trait.KEPT_ON_RESET.appliesTo(topic));
        connection.whenDelivered().join();
        recipes.forEach(StoreResetListener::afterReset);
        connection.whenDelivered().join();
        listeners.ifAvailable(registry -> stopped.forEach(registry::start));
        connection.whenDelivered().join();
    }

    @Override
    public void onApplicationEvent(BeforeTestMethodEvent event) {
        reset();
    }
}
