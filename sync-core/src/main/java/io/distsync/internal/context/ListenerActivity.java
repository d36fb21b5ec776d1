package io.distsync.internal.context;

import io.distsync.TopicOwner;
import io.distsync.backend.SyncBackend;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/** The application's listeners and views on each backend, for the starter to see whether they exist and work. It keeps none of them reachable. Thread-safe. */
public final class ListenerActivity {

    /** One listener. Any thread may call its methods. */
    public interface Listener extends LoadProgress {

        /** Returns whether the listener is in a call, or has calls ahead of it. */
        boolean isBusy();

        /** Returns whether the listener still receives changes. */
        boolean isOpen();

        /** Returns a description of the listener if its present call has exceeded {@link CallWatch#LIMIT}. */
        Optional<Blocked> blocked();
    }

    /** A listener whose call does not return. */
    public record Blocked(String topic, String listener, long lag) {}

    private static final Map<SyncBackend, Set<Listener>> LISTENERS = new WeakHashMap<>();
    private static final Map<SyncBackend, Set<FirstLoad>> LOADS = new WeakHashMap<>();

    private ListenerActivity() {}

    /** Adds a listener, unless its topic belongs to a recipe. */
    public static void add(TopicFormat<?> format, ServiceContext context, Listener listener) {
        add(LISTENERS, format, context, listener);
    }

    /** Adds the load of a view, unless its topic belongs to a recipe. */
    public static void addLoad(TopicFormat<?> format, ServiceContext context, FirstLoad load) {
        if (!load.isDone()) {
            add(LOADS, format, context, load);
        }
    }

    private static <E> void add(
            Map<SyncBackend, Set<E>> all, TopicFormat<?> format, ServiceContext context, E element) {
        if (TopicOwner.of(format.topic().name()).isEmpty()) {
            synchronized (ListenerActivity.class) {
                all.computeIfAbsent(context.backend(), first -> Collections.newSetFromMap(new WeakHashMap<>()))
                        .add(element);
            }
        }
    }

    /** Returns the unfinished loads of the views on a backend. */
    public static synchronized List<FirstLoad> loadsOn(SyncBackend backend) {
        return LOADS.getOrDefault(backend, Set.of()).stream()
                .filter(load -> !load.isDone())
                .toList();
    }

    /** Returns the listeners on a backend, which may include closed ones. */
    public static synchronized List<Listener> on(SyncBackend backend) {
        return List.copyOf(LISTENERS.getOrDefault(backend, Set.of()));
    }
}
