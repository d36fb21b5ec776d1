package io.distsync.boot.internal.listener;

import io.distsync.SyncService;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.internal.context.FirstLoad;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The listeners of one context. Unknown ids are delegated to the registry of the parent context. */
final class ListenerRegistry implements SyncListenerRegistry {

    private final SyncService service;
    private final @Nullable SyncListenerRegistry parent;
    private final Map<String, ListenerContainer<?>> containers = new ConcurrentHashMap<>();

    /** @param parent the registry of the parent context, or {@code null} if there is none */
    ListenerRegistry(SyncService service, @Nullable SyncListenerRegistry parent) {
        this.service = service;
        this.parent = parent;
    }

    /** Returns the containers of this context, excluding the parent context. */
    Collection<ListenerContainer<?>> localContainers() {
        return containers.values();
    }

    void add(ListenerContainer<?> container, String location) {
        if (containers.putIfAbsent(container.id(), container) != null) {
            throw duplicate(container.id(), location);
        }
    }

    static SyncConfigurationException duplicate(String id, String location) {
        return ListenerCheck.invalid(
                location,
                "has the id '" + id + "', which another listener already uses.",
                "Give each listener a unique id.");
    }

    @Override
    public Set<String> ids() {
        Set<String> ids = new TreeSet<>(containers.keySet());
        if (parent != null) {
            ids.addAll(parent.ids());
        }
        return ids;
    }

    @Override
    public boolean isRunning(String id) {
        ListenerContainer<?> container = containers.get(id);
        return container == null ? requireInParent(id).isRunning(id) : container.isRunning();
    }

    @Override
    public void start(String id) {
        ListenerContainer<?> container = containers.get(id);
        if (container == null) {
            requireInParent(id).start(id);
        } else {
            startAll(List.of(container));
        }
    }

    /** Starts the listeners, and waits within one timeout until they are certain to receive each later change. */
    void startAll(List<ListenerContainer<?>> starting) {
        // The widest prefix goes first, so that the others share its view.
        starting.stream()
                .sorted(Comparator.comparing(ListenerContainer::prefix))
                .forEach(container -> container.start(service));
        FirstLoad.awaitAllForListeners(starting.stream()
                .flatMap(container -> container.firstLoad().stream())
                .toList());
    }

    @Override
    public void stop(String id) {
        ListenerContainer<?> container = containers.get(id);
        if (container == null) {
            requireInParent(id).stop(id);
        } else {
            container.stop();
        }
    }

    private SyncListenerRegistry requireInParent(String id) {
        if (parent == null || !parent.ids().contains(id)) {
            throw new IllegalArgumentException("no listener has the id '" + id + "'; known ids: " + ids());
        }
        return parent;
    }
}
