package io.distsync.counter;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** The shares of all other nodes, kept current by the feed. */
final class RemoteShares implements MapListener<Long> {

    /* Threads. Only listener calls access the entries, and they never overlap. Any thread may read the totals. */

    static final char SEPARATOR = '/';

    private final String self;
    private final Consumer<Map<String, Long>> snapshotListener;
    private final Map<String, Long> entries = new HashMap<>();
    private final ConcurrentHashMap<String, AtomicLong> totals = new ConcurrentHashMap<>();
    private final AtomicLong grandTotal = new AtomicLong();

    /** @param snapshotListener receives all shares of each snapshot by entry key, including the shares of this node */
    RemoteShares(String self, Consumer<Map<String, Long>> snapshotListener) {
        this.self = SEPARATOR + self;
        this.snapshotListener = snapshotListener;
    }

    long total(String key) {
        AtomicLong total = totals.get(key);
        return total == null ? 0 : total.get();
    }

    long total() {
        return grandTotal.get();
    }

    @Override
    public void onSnapshot(List<MapEntry<Long>> snapshot, Version head) {
        Map<String, Long> stored = new HashMap<>();
        snapshot.forEach(entry -> stored.put(entry.key(), entry.value()));
        for (String entryKey : List.copyOf(entries.keySet())) {
            if (!stored.containsKey(entryKey)) {
                set(entryKey, 0);
            }
        }
        stored.forEach(this::set);
        snapshotListener.accept(stored);
    }

    @Override
    public void onChanges(List<MapChange<Long>> changes) {
        for (MapChange<Long> change : changes) {
            set(change.key(), change.versioned().present() ? change.versioned().value() : 0);
        }
    }

    private void set(String entry, long value) {
        if (entry.endsWith(self)) {
            return;
        }
        Long before = value == 0 ? entries.remove(entry) : entries.put(entry, value);
        long difference = value - (before == null ? 0 : before);
        String key = entry.substring(0, Math.max(0, entry.lastIndexOf(SEPARATOR)));
        grandTotal.addAndGet(difference);
        AtomicLong total = totals.computeIfAbsent(key, same -> new AtomicLong());
        if (total.addAndGet(difference) == 0) {
            totals.remove(key);
        }
    }
}
