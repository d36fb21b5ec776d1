package io.distsync.simulation;

import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Every change that the store has made to one topic, also after it has trimmed or lost them. The checks compare with it. */
public final class Journal {

    private final Map<Version, Change> all = new HashMap<>();
    private final List<Change> surviving = new ArrayList<>();
    private final Set<Version> lost = new HashSet<>();
    private final List<Consumer<Change>> observers = new ArrayList<>();
    private Version newest = Version.ABSENT;

    /** Passes each later change to the observer, which must not call the store. */
    public void observe(Consumer<Change> observer) {
        observers.add(observer);
    }

    void append(Change change) {
        all.put(change.version(), change);
        surviving.add(change);
        newest = change.version();
        observers.forEach(observer -> observer.accept(change));
    }

    void loseAfter(Version position) {
        while (surviving.size() > position.revision()) {
            lost.add(surviving.remove(surviving.size() - 1).version());
        }
    }

    public Version head() {
        return surviving.isEmpty()
                ? Version.ABSENT
                : surviving.get(surviving.size() - 1).version();
    }

    /** Returns the newest version that the topic has ever had, which may be lost. */
    Version newest() {
        return newest;
    }

    @Nullable
    Change find(Version version) {
        return all.get(version);
    }

    public boolean isLost(Version version) {
        return lost.contains(version);
    }

    /** Returns the surviving changes after a position that is not lost. */
    List<Change> after(Version position) {
        return surviving.subList((int) position.revision(), surviving.size());
    }

    public boolean hasNoEntries() {
        return entriesAt(head()).isEmpty();
    }

    /** Returns the version that each entry had at a position that is not lost. */
    Map<String, Version> entriesAt(Version position) {
        Map<String, Version> entries = new HashMap<>();
        for (Change change : surviving.subList(0, (int) position.revision())) {
            entries.compute(change.key(), (key, former) -> change.isTombstone() ? null : change.version());
        }
        return entries;
    }
}
