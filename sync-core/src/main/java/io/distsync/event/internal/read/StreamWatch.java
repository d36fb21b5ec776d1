package io.distsync.event.internal.read;

import io.distsync.MapChange;
import io.distsync.MapListener;
import io.distsync.SyncMap;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.Keys;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wakes the readers of the streams that have changed. The topic's log names a stream in the key of its own chunks. The
 * key of a shared chunk names no stream, so the watch reads that chunk once for all readers. If the watch cannot tell
 * which streams have changed, it wakes all readers.
 */
public final class StreamWatch implements MapListener<byte[]> {

    /* Threads. The dispatcher calls the listener methods, and the mailbox reads the shared chunks. */

    private static final Logger log = LoggerFactory.getLogger(StreamWatch.class);
    private static final int MAX_UNREAD_CHUNKS = 64;

    private final SyncMap<byte[]> map;
    private final Mailbox mailbox;
    private final Map<String, Set<Runnable>> readers = new ConcurrentHashMap<>();
    private final BlockingQueue<String> unreadChunks = new ArrayBlockingQueue<>(MAX_UNREAD_CHUNKS);
    private final AtomicBoolean readScheduled = new AtomicBoolean();
    private volatile boolean started;
    private boolean disconnected;

    public StreamWatch(SyncMap<byte[]> map, Executor readThreads) {
        this.map = map;
        this.mailbox = Mailbox.on(readThreads, Callbacks::logFailure);
    }

    /** Ensures that the watch sees every later commit. The first call reads from the store. Closing the map ends the watch. */
    public void start() {
        if (started) {
            return;
        }
        Version head = map.read(Selection.none()).head();
        synchronized (this) {
            if (!started) {
                map.follow(Scope.log(), head, this);
                started = true;
            }
        }
    }

    /** Adds a callback that must not block. */
    public Subscription onChange(String stream, Runnable reader) {
        readers.compute(stream, (name, known) -> {
            Set<Runnable> all = known == null ? ConcurrentHashMap.newKeySet() : known;
            all.add(reader);
            return all;
        });
        return () -> readers.computeIfPresent(stream, (name, all) -> all.remove(reader) && all.isEmpty() ? null : all);
    }

    @Override
    public void onChanges(List<MapChange<byte[]>> changes) {
        if (readers.isEmpty()) {
            return;
        }
        for (MapChange<byte[]> change : changes) {
            String key = change.key();
            if (key.startsWith(Keys.STREAMS)) {
                wake(Keys.streamOf(key));
            } else if (Keys.isSharedChunk(key) && change.versioned().present() && !unreadChunks.offer(key)) {
                unreadChunks.clear();
                wakeAll();
            }
        }
        if (!unreadChunks.isEmpty() && !readScheduled.getAndSet(true)) {
            mailbox.post(this::readSharedChunks);
        }
    }

    @Override
    public void onReset(Version from, Version to) {
        wakeAll();
    }

    /** A failover can lose an event that a reader has received before the feed, and then no reset follows. */
    @Override
    public void onState(FeedState state) {
        if (state == FeedState.STALE) {
            disconnected = true;
        } else if (state == FeedState.CURRENT && disconnected) {
            disconnected = false;
            wakeAll();
        }
    }

    private void readSharedChunks() {
        readScheduled.set(false);
        List<String> polled = new ArrayList<>();
        unreadChunks.drainTo(polled);
        List<String> keys = polled.stream().distinct().toList();
        try {
            List<Chunk> chunks = Chunk.read(map, keys);
            chunks.forEach(chunk -> chunk.runs().forEach(run -> wake(run.stream())));
            if (chunks.size() < keys.size()) {
                wakeAll();
            }
        } catch (RuntimeException e) {
            log.debug("Failed to read shared chunks; waking all readers", e);
            wakeAll();
        }
    }

    private void wake(String stream) {
        readers.getOrDefault(stream, Set.of()).forEach(Runnable::run);
    }

    private void wakeAll() {
        readers.keySet().forEach(this::wake);
    }
}
