package io.distsync.event.internal.read;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.ServiceClosedException;
import io.distsync.event.internal.format.Totals;
import io.distsync.internal.service.RawTopic;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Wakes the readers of a whole event store after each append, and keeps its {@link Totals} recent. All readers share one
 * subscription, which starts with the first use. Readers fetch the events themselves, so a slow reader buffers nothing.
 */
public final class AppendWatch implements MapListener<byte[]> {

    /* Threads. The dispatcher calls the listener methods. At most one read of the totals is scheduled or in flight. */

    private static final Duration REFRESH_DELAY = Duration.ofMillis(100);

    private final RawTopic topic;
    private final Set<Runnable> readers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicLong unreadChanges = new AtomicLong();
    private volatile Totals totals = Totals.EMPTY;

    public AppendWatch(RawTopic topic) {
        this.topic = topic;
    }

    /** Closing the map ends the subscription. */
    public void start() {
        if (!started.getAndSet(true)) {
            topic.map().follow(Scope.keys(Set.copyOf(Totals.KEYS)), Version.ABSENT, this);
        }
    }

    /** Adds a callback that must not block. */
    public Subscription onAppend(Runnable reader) {
        readers.add(reader);
        return () -> readers.remove(reader);
    }

    public Totals totals() {
        return totals;
    }

    private void wakeReaders() {
        readers.forEach(Runnable::run);
    }

    @Override
    public void onSnapshot(List<MapEntry<byte[]>> entries, Version head) {
        onChanges(List.of());
    }

    @Override
    public void onChanges(List<MapChange<byte[]>> changes) {
        wakeReaders();
        if (unreadChanges.getAndIncrement() == 0) {
            topic.timer().schedule(this::refresh, REFRESH_DELAY);
        }
    }

    private void refresh() {
        long covered = unreadChanges.get();
        try {
            var unused = topic.map()
                    .readAsync(Totals.SELECTION)
                    .thenAccept(page -> totals = Totals.of(page.entries()))
                    .whenComplete((ignored, failure) -> {
                        if (failure != null || unreadChanges.addAndGet(-covered) > 0) {
                            topic.timer().schedule(this::refresh, REFRESH_DELAY);
                        }
                    });
        } catch (ServiceClosedException e) {
            wakeReaders();
        }
    }
}
