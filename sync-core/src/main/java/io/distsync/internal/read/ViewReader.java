package io.distsync.internal.read;

import io.distsync.DistributedSync;
import io.distsync.MapChange;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a shared view at the pace of one consumer: first its entries, and then its commits. A reader copies neither the entries nor
 * the commits, and no method waits. A consumer that does not read therefore holds no thread and little memory.
 *
 * @param <T> the type of the topic's values
 */
public final class ViewReader<T> {

    /*
     * Contents. The scan walks the live entries page by page, and skips those that have changed since its start. The commits from
     * the start to the end of the scan supply these entries, and correct those that have changed after their page. The pages and
     * these commits together equal the view at the end of the last commit.
     *
     * Threads. Any thread may call wake(). Only the consumer's step calls the other methods after start(). `lock` is the monitor of
     * the replica.
     */

    private static final int PAGE = 256;

    /**
     * The changes in scope of a commit, or a page of entries. Each value is read when the iterator returns it.
     *
     * @param end the position after the commit, or the start of the scan for a page
     * @param failure the reason why a change is missing, if the commit has an undecodable value
     */
    public record Batch<T>(
            Iterator<MapChange<T>> changes,
            Version end,
            @Nullable Throwable failure) {}

    /** The publisher of a handle. It also leads to the view of a handle that the application has wrapped in a proxy. */
    record Source<T>(Flow.Publisher<Versioned<T>> states, Supplier<ViewReader<T>> readers)
            implements Flow.Publisher<Versioned<T>> {

        @Override
        public void subscribe(Flow.Subscriber<? super Versioned<T>> subscriber) {
            states.subscribe(subscriber);
        }
    }

    /** A replica that the service has opened. */
    interface MapSource<T> extends MapReplica<T> {

        ViewReader<T> newReader();
    }

    private final Object lock;
    private final String key;
    private final ReplicaState<T> state;
    private final Replica<T> replica;
    private final TopicFormat<T> format;
    private final ServiceContext context;
    private final SerialTask task;
    private final Consumer<ViewReader<T>> onClose;

    /** The prefix of the keys in scope, or {@code null} for the single state. */
    private @Nullable String prefix;

    private @Nullable Runnable ownHandle;
    private volatile BooleanSupplier step = () -> false;
    private volatile boolean handleClosed;
    private SharedQueue<MapItem<T>>.@Nullable Cursor cursor;

    private Version start = Version.ABSENT;
    private @Nullable ViewValue<T> unscannedState;
    private @Nullable Iterator<String> unscannedKeys;
    private long itemsOfContents;
    private boolean hasGap;

    ViewReader(Replica<T> replica, ServiceContext context, Consumer<ViewReader<T>> onClose) {
        this.lock = replica;
        this.replica = replica;
        this.key = replica.stateListeners().key();
        this.state = replica.mapListeners().state();
        this.format = replica.mapListeners().format();
        this.context = context;
        this.onClose = onClose;
        this.task = new SerialTask(context.dispatcher(), context.shutdownGrace()) {
            @Override
            boolean step() {
                return step.getAsBoolean();
            }
        };
    }

    /** Opens a reader of the state or entry of a handle. The changes have the empty key. */
    public static <T> ViewReader<T> of(DistributedSync<T> handle) {
        if (handle.publisher() instanceof Source<T> source) {
            return source.readers().get();
        }
        throw foreign(handle);
    }

    /** Opens a reader of one entry. The changes have the empty key. */
    public static <T> ViewReader<T> ofEntry(SyncMap<T> map, String key) {
        DistributedSync<T> handle = map.sync(key);
        ViewReader<T> reader = of(handle);
        reader.ownHandle = handle::close;
        return reader;
    }

    /** Opens a reader of the entries whose keys begin with the prefix. */
    public static <T> ViewReader<T> ofMap(SyncMap<T> map, String prefix) {
        if (!(map.replica() instanceof MapSource<T> handle)) {
            throw foreign(map);
        }
        ViewReader<T> reader = handle.newReader();
        reader.prefix = prefix;
        reader.ownHandle = handle::close;
        return reader;
    }

    private static IllegalArgumentException foreign(@Nullable Object source) {
        return new IllegalArgumentException("a stream needs a handle or map of a SyncService, but received " + source);
    }

    /**
     * Attaches the consumer.
     *
     * @param consumer performs one unit of work, and returns false if it has none. It runs on the service's dispatcher, one call
     *     at a time, after each event of the view and each {@link #wake()}. It must not throw
     */
    public void start(BooleanSupplier consumer) {
        synchronized (lock) {
            cursor = replica.mapListeners().addReader(task);
        }
        step = consumer;
        wake();
    }

    /** Makes the consumer run. */
    public void wake() {
        task.wake();
    }

    void onHandleClosed() {
        handleClosed = true;
        wake();
    }

    /** Returns whether the handle, its map or its service has been closed. */
    public boolean isHandleClosed() {
        return handleClosed;
    }

    /** Returns the key under which the store has the state of this reader. It is empty for a map. */
    public String key() {
        return key;
    }

    /** Returns the state of the view. */
    public FeedState feedState() {
        return replica.status().state();
    }

    /** Returns why the view has given up its contents for good, or {@code null} if it has not. */
    public @Nullable Throwable refusal() {
        return replica.firstLoad().refusal();
    }

    /** Returns whether the view lacks the newest value of an entry, because it cannot be decoded. */
    public boolean lacksValues() {
        synchronized (lock) {
            return !state.contents().isComplete();
        }
    }

    /**
     * Drops the unread commits and starts a scan.
     *
     * @return the position after which the commits follow, or {@code null} while the view is loading or cannot decode the state
     */
    public @Nullable Version restart() {
        synchronized (lock) {
            cursor().skip();
            ViewContents<T> contents = state.contents();
            if (!replica.mapListeners().hasContents()
                    || (prefix == null && contents.undecodableKeys().contains(""))) {
                return null;
            }
            start = state.position();
            hasGap = false;
            itemsOfContents = 0;
            unscannedKeys = prefix == null ? Collections.emptyIterator() : contents.keyIterator();
            unscannedState = prefix == null || state.delivered().present() ? state.delivered() : null;
            return start;
        }
    }

    /** Returns the next page, which may be empty, or {@code null} after the last. A single state is returned even if it is absent. */
    public @Nullable Batch<T> scan() {
        Iterator<String> keys = unscannedKeys;
        if (keys == null) {
            return null;
        }
        List<MapItem.Changed<T>> page = new ArrayList<>();
        addEntry(page, "", unscannedState);
        unscannedState = null;
        synchronized (lock) {
            for (int i = 0; i < PAGE && keys.hasNext(); i++) {
                String next = keys.next();
                ViewValue<T> value = state.contents().ofFeed(next);
                addEntry(page, next, value == null || value.version().isNewerThan(start) ? null : value);
            }
            if (!keys.hasNext()) {
                unscannedKeys = null;
                itemsOfContents = prefix == null ? 0 : cursor().lag();
            }
        }
        return batch(page, start, List.of());
    }

    private void addEntry(List<MapItem.Changed<T>> page, String entryKey, @Nullable ViewValue<T> value) {
        if (value != null) {
            page.add(new MapItem.Changed<>(entryKey, value, Version.ABSENT, Change.Cause.WRITE));
        }
    }

    /** Ends the scan, so that the commits continue contents that the consumer already has. */
    public void skipContents() {
        unscannedKeys = null;
        unscannedState = null;
        itemsOfContents = 0;
    }

    /** Returns whether the pages and the commits so far make up the complete contents. */
    public boolean isConsistent() {
        return unscannedKeys == null && itemsOfContents == 0 && !hasGap;
    }

    /** Returns the next commit, or {@code null} if there is none at present or after a {@linkplain #hasGap gap}. */
    public @Nullable Batch<T> poll() {
        SharedQueue<MapItem<T>>.Cursor unread = cursor();
        while (!hasGap && unread.hasNext()) {
            MapItem<T> item = unread.next();
            itemsOfContents = Math.max(0, itemsOfContents - 1);
            if (item instanceof MapItem.Changes<T> commit) {
                return batch(commit.changes(), commit.end(), commit.failures());
            }
            hasGap = !(item instanceof MapItem.State);
        }
        return null;
    }

    /** Returns whether the buffer has dropped an unread commit, or the view was reset or refused. Only a restart ends a gap. */
    public boolean hasGap() {
        return hasGap;
    }

    /** Returns the position of the view, which may be ahead of this reader. */
    public Version head() {
        return replica.position();
    }

    /** Returns the state of an entry that was removed by the change with the given version. */
    public Versioned<T> absent(Version version) {
        return format.absent(version);
    }

    /** Starts to read the commits between two positions from the store's log. */
    public Replay replay(Version after, Version end) {
        return new Replay(new LogReplay(format.topic().name(), after, end, task::wake, context));
    }

    /** A range of the log. A reply of the store wakes the consumer. */
    public final class Replay {

        private final LogReplay log;

        private Replay(LogReplay log) {
            this.log = log;
        }

        /** Returns the next commit, or {@code null} if the replay has ended or waits for the store. */
        public @Nullable Batch<T> poll() {
            List<Change> commit = log.poll();
            if (commit == null) {
                return null;
            }
            List<MapItem.Changed<T>> changes = new ArrayList<>();
            List<Throwable> failures = List.of();
            List<Change> own = key.isEmpty()
                    ? commit
                    : commit.stream()
                            .filter(change -> change.key().equals(key))
                            .map(EntryFeed::asState)
                            .toList();
            if (!own.isEmpty()) {
                MapItem.Changes<T> decoded = MapItem.Changes.decode(format, own, (change, reason) -> {});
                changes = decoded.changes();
                failures = decoded.failures();
            }
            return batch(changes, commit.get(commit.size() - 1).version(), failures);
        }

        /** Returns whether the replay has reached its end. */
        public boolean isComplete() {
            return log.isComplete();
        }

        /** Returns whether the log lacks a part of the range. */
        public boolean hasFailed() {
            return log.hasFailed();
        }
    }

    private Batch<T> batch(List<MapItem.Changed<T>> changes, Version end, List<Throwable> failures) {
        String scope = prefix;
        return new Batch<>(
                changes.stream()
                        .filter(change -> scope == null
                                ? change.key().isEmpty()
                                : change.key().startsWith(scope))
                        .map(MapItem.Changed::read)
                        .iterator(),
                end,
                failures.isEmpty() ? null : failures.get(0));
    }

    private SharedQueue<MapItem<T>>.Cursor cursor() {
        return Objects.requireNonNull(cursor, "the reader is not started");
    }

    /** Detaches the consumer, and closes the handle if this reader has opened it. */
    public void close() {
        task.close();
        replica.mapListeners().remove(task);
        onClose.accept(this);
        if (ownHandle != null) {
            ownHandle.run();
        }
    }
}
