package io.distsync.boot.test;

import io.distsync.TopicOwner.Trait;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.internal.RequiredLibraries;
import io.distsync.boot.internal.StoreResetListener;
import io.distsync.internal.backend.SimulatedConnection;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.test.context.event.BeforeTestMethodEvent;

/**
 * The store of an {@link AutoConfigureSync} test. Spring caches application contexts between tests, so data would leak
 * from one test to the next unless the store is cleared.
 *
 * <p>The store is cleared before each test method and its {@code @BeforeEach} methods. To clear it at another time,
 * inject this bean and call {@link #reset()}. The calls that listeners make during the automatic reset do not count as
 * interactions with a mock bean that the test has not used yet.
 */
public final class SyncTestStore implements ApplicationListener<BeforeTestMethodEvent> {

    /** Ends the reset if a listener answers each removal with a write. */
    private static final int MAX_ROUNDS = 10;

    private static final Map<String, List<String>> MOCKITO = Map.of("mockito-core", List.of("org.mockito.Mockito"));

    private final LocalSyncBackend backend;
    private final SimulatedConnection connection;
    private final ObjectProvider<SyncListenerRegistry> listeners;
    private final Iterable<StoreResetListener> recipes;
    private final ListenerCalls calls;
    private final ConfigurableListableBeanFactory beans;

    SyncTestStore(LocalSyncBackend backend, SimulatedConnection connection, ConfigurableListableBeanFactory beans) {
        this.backend = backend;
        this.connection = connection;
        this.listeners = beans.getBeanProvider(SyncListenerRegistry.class);
        this.recipes = beans.getBeanProvider(StoreResetListener.class);
        this.calls = new ListenerCalls(beans.getBeanProvider(ActiveService.class));
        this.beans = beans;
    }

    /**
     * Deletes all states, entries, fences, locks, permits, counters, cached values, configuration, jobs and events, but keeps
     * elections, registrations, shards and other topics with {@link Trait#KEPT_ON_RESET}. Waits until the listeners have received the
     * removals, and also deletes what they write in response. After this method returns, listener methods receive no earlier change.
     *
     * <p>Projections become empty. A {@code LeasedCounter} keeps the amount that this node has added.
     */
    public void reset() {
        SyncListenerRegistry registry = listeners.getIfAvailable();
        List<String> running = registry == null
                ? List.of()
                : registry.ids().stream().filter(registry::isRunning).toList();
        boolean settled = clearUntilSettled();
        if (registry == null) {
            return;
        }
        if (!settled) {
            running.forEach(registry::stop);
            clear();
        }
        running.forEach(registry::start); // also those that a failure on a removal has stopped
        connection.whenDelivered().join();
    }

    /** Returns whether a round has passed without a call of a listener. */
    private boolean clearUntilSettled() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            var before = calls.steps();
            clear();
            if (!calls.awaitIdle()) {
                return false;
            }
            if (calls.steps().equals(before)) {
                return true;
            }
        }
        return false;
    }

    private void clear() {
        recipes.forEach(StoreResetListener::beforeReset);
        backend.clear(topic -> !Trait.KEPT_ON_RESET.appliesTo(topic));
        connection.whenDelivered().join();
        recipes.forEach(StoreResetListener::afterReset);
        connection.whenDelivered().join();
    }

    @Override
    public void onApplicationEvent(BeforeTestMethodEvent event) {
        if (RequiredLibraries.missingClass(MOCKITO, beans.getBeanClassLoader()).isEmpty()) {
            UnusedMocks.preserve(beans, this::reset);
        } else {
            reset();
        }
    }
}
