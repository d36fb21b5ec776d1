package io.distsync.internal.context;

import io.distsync.TopicOwner;
import io.distsync.backend.SyncBackend;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/** The application's listeners on each backend, for the starter to see whether they exist and work. It keeps neither reachable. Thread-safe. */
public final class ListenerActivity {

    /** One listener. Any thread may call its methods. */
    public interface Listener extends LoadProgress {

        /** Returns whether the listener is in a call, or has calls ahead of it. */
        boolean isBusy();

        /** Returns whether the listener still receives changes. */
        boolean isOpen();
    }

    private static final Map<SyncBackend, Set<Listener>> LISTENERS = new WeakHashMap<>();

    private ListenerActivity() {}

    /** Adds a listener, unless its topic belongs to a recipe. */
    public static void add(TopicFormat<?> format, ServiceContext context, Listener listener) {
        if (TopicOwner.of(format.topic().name()).isEmpty()) {
            add(context.backend(), listener);
        }
    }

    private static synchronized void add(SyncBackend backend, Listener listener) {
        LISTENERS
                .computeIfAbsent(backend, first -> Collections.newSetFromMap(new WeakHashMap<>()))
                .add(listener);
    }

    /** Returns the listeners on a backend, which may include closed ones. */
    public static synchronized List<Listener> on(SyncBackend backend) {
        return List.copyOf(LISTENERS.getOrDefault(backend, Set.of()));
    }
}
