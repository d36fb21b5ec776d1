package io.distsync.soak;

import io.distsync.MapChange;
import io.distsync.MapListener;
import io.distsync.Versioned;
import io.distsync.version.Version;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A listener that builds a copy of a map from changes alone, and verifies that each change continues that copy. */
class MapCopy<V> implements MapListener.WithPrevious<V> {

    /* Threads. The calls of the listener never overlap. Any thread may read the entries. */

    private final RunContext context;
    private final String node;
    private final String subject;
    private final Map<String, Versioned<V>> entries = new ConcurrentHashMap<>();

    MapCopy(RunContext context, String node, String subject) {
        this.context = context;
        this.node = node;
        this.subject = subject;
    }

    @Override
    public void onChange(MapChange<V> change, @Nullable V previous) {
        Versioned<V> now = change.versioned();
        Versioned<V> held = now.present() ? entries.put(change.key(), now) : entries.remove(change.key());
        if (held != null && !now.version().isNewerThan(held.version())) {
            report(change.key() + " has " + now.version() + " after " + held.version());
        }
        // A change during a load can replace a value that the listener never receives.
        V expected = held != null && held.version().equals(change.previous()) ? held.value() : null;
        if (!Objects.equals(previous, expected)) {
            report(change + " came with the previous value " + previous + ", but the copy had " + held);
        }
    }

    @Override
    public void onReset(Version from, Version to) {
        context.observations().add("resets of " + subject);
    }

    @Override
    public void onError(Throwable error) {
        context.violations().report(node + ", " + subject, error);
    }

    Map<String, Versioned<V>> entries() {
        return entries;
    }

    void report(String violation) {
        context.violations().report(node + ", " + subject + ": " + violation);
    }
}
