package io.distsync.internal.context;

import io.distsync.TopicOwner;
import io.distsync.backend.SyncBackend;
import io.distsync.internal.deployment.NodeState;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/** The application's listeners and views on one node, for the starter to see whether they exist and work. It keeps none of them reachable. Thread-safe. */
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

    private final Set<Listener> listeners = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private ListenerActivity() {}

    /** Adds a listener, unless its topic belongs to a recipe. */
    public static void add(TopicFormat<?> format, ServiceContext context, Listener listener) {
        if (belongsToApplication(format)) {
            of(context.backend()).listeners.add(listener);
        }
    }

    /** Makes the readiness wait for the load of a view, unless its topic belongs to a recipe. */
    public static void addLoad(TopicFormat<?> format, FirstLoad load) {
        if (belongsToApplication(format)) {
            load.delayingReadiness();
        }
    }

    /** Returns the listeners on a backend, which may include closed ones. */
    public static List<Listener> on(SyncBackend backend) {
        return List.copyOf(of(backend).listeners);
    }

    private static ListenerActivity of(SyncBackend backend) {
        return NodeState.of(backend).part(ListenerActivity.class, ListenerActivity::new);
    }

    private static boolean belongsToApplication(TopicFormat<?> format) {
        return TopicOwner.of(format.topic().name()).isEmpty();
    }
}
