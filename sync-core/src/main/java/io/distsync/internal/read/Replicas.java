package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.LocalView;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The open replicas of one topic: that of the whole topic under the empty key, and one for each entry with a handle. */
final class Replicas<T> implements LocalView {

    /* Threads. The monitor of TopicViews guards add() and remove(). Any thread may call the rest. */

    private final Map<String, Replica<T>> ofEntries = new ConcurrentHashMap<>(0);
    private volatile @Nullable Replica<T> ofTopic;

    @Nullable
    Replica<T> get(String key) {
        return key.isEmpty() ? ofTopic : ofEntries.get(key);
    }

    void add(String key, Replica<T> replica) {
        if (key.isEmpty()) {
            ofTopic = replica;
        } else {
            ofEntries.put(key, replica);
        }
    }

    void remove(String key) {
        if (key.isEmpty()) {
            ofTopic = null;
        } else {
            ofEntries.remove(key);
        }
    }

    void forEach(Consumer<Replica<T>> action) {
        Replica<T> replica = ofTopic;
        if (replica != null) {
            action.accept(replica);
        }
        ofEntries.values().forEach(action);
    }

    boolean isEmpty() {
        return ofTopic == null && ofEntries.isEmpty();
    }

    @Override
    public Version version() {
        Replica<T> replica = ofTopic;
        return replica == null ? Version.ABSENT : replica.version();
    }

    @Override
    public @Nullable CachedEntry known() {
        Replica<T> replica = ofTopic;
        return replica == null ? null : replica.known();
    }

    @Override
    public void acknowledged(List<@Nullable Change> outcomes) {
        Replica<T> replica = ofTopic;
        if (replica != null) {
            replica.acknowledged(outcomes);
        }
        if (!ofEntries.isEmpty()) {
            showInEntries(outcomes);
        }
    }

    private void showInEntries(List<@Nullable Change> outcomes) {
        Map<Replica<T>, Change> lastChanges = new HashMap<>();
        for (Change change : outcomes) {
            Replica<T> replica = change == null ? null : ofEntries.get(change.key());
            if (replica != null) {
                lastChanges.put(replica, change);
            }
        }
        lastChanges.forEach((replica, change) -> replica.acknowledged(List.of(EntryFeed.asState(change))));
    }
}
