package io.distsync.event.internal.read;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapPage;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.error.ServiceClosedException;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Totals;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.service.RawTopic;
import io.distsync.internal.value.PayloadDemand;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the log of an event store for all readers of a node, and keeps its {@link Totals} recent. The log names the new chunks.
 * The watch fetches those that a reader waits for in one read, unless the feed has brought them, and fills each {@link Inbox}.
 */
public final class AppendWatch implements MapListener<byte[]>, PayloadDemand {

    /*
     * Threads. The dispatcher calls the listener methods, which only queue. The mailbox reads, fills the inboxes and writes the
     * totals. A gap is flagged before any later commit is queued, so no inbox receives commits from both sides of it.
     */

    private static final Logger log = LoggerFactory.getLogger(AppendWatch.class);

    private static final Duration REFRESH_DELAY = Duration.ofMillis(100);
    private static final int MAX_QUEUED_COMMITS = 256;

    // The log does not tell the sizes of the chunks, so counts limit a read.
    private static final int MAX_COMMITS_PER_READ = 16;
    private static final int ENOUGH_CHANGES_PER_READ = 64;

    private final RawTopic topic;
    private final Mailbox mailbox;
    private final Inboxes inboxes = new Inboxes();
    private final Queue<List<MapChange<byte[]>>> commits = new ArrayBlockingQueue<>(MAX_QUEUED_COMMITS);
    private final AtomicBoolean gap = new AtomicBoolean();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final AtomicBoolean refreshScheduled = new AtomicBoolean();

    private volatile boolean started;
    private volatile Version position = Version.ABSENT;
    private volatile Totals totals = Totals.EMPTY;
    /** The head at the last read of the totals, or {@code null} if they are outdated. */
    private @Nullable Version totalsReadAt;

    private boolean disconnected;

    public AppendWatch(RawTopic topic, Executor readThreads) {
        this.topic = topic;
        this.mailbox = Mailbox.on(readThreads, Callbacks::logFailure);
    }

    /**
     * Adds a reader.
     *
     * @param stream the only stream that it reads, or {@code null} for all streams
     * @param wake runs when the reader may have new events, and must not block
     */
    public Inbox open(@Nullable String stream, Runnable wake) {
        Inbox inbox = new Inbox(this, stream, wake);
        inboxes.add(stream, inbox);
        return inbox;
    }

    void remove(@Nullable String stream, Inbox inbox) {
        inboxes.remove(stream, inbox);
    }

    public Totals totals() {
        return totals;
    }

    /** Starts the watch in the background. Closing the map ends it. */
    public void startSoon() {
        if (!started && !refreshScheduled.getAndSet(true)) {
            mailbox.post(this::refresh);
        }
    }

    /** Returns a position after which the watch sees every commit. The first call reads from the store. */
    Version start() {
        if (!started) {
            follow(topic.map().read(Selection.none()).head());
        }
        return position;
    }

    private synchronized void follow(Version head) {
        if (!started) {
            position = head;
            topic.map().follow(Scope.log(), head, this);
            started = true;
            mailbox.post(
                    () -> inboxes.all().forEach(Inbox::wake)); // A rebuild reads without its inbox, and may be earlier.
        }
    }

    /** Without a reader, payloads only save the read of the totals, which is cheaper if commits are frequent. */
    @Override
    public boolean wantsPayloads() {
        return inboxes.needAnyChunk() || !refreshScheduled.get();
    }

    @Override
    public void onChanges(List<MapChange<byte[]>> changes) {
        position = changes.get(changes.size() - 1).versioned().version();
        if (commits.offer(changes)) {
            scheduleDrain();
        } else {
            onGap();
        }
    }

    @Override
    public void onReset(Version from, Version to) {
        position = to;
        onGap();
    }

    /** A failover can lose an event that a reader has received before the feed, and then no reset follows. */
    @Override
    public void onState(FeedState state) {
        if (state == FeedState.STALE || (state == FeedState.CURRENT && disconnected)) {
            disconnected = state == FeedState.STALE;
            onGap();
        }
    }

    private void onGap() {
        gap.set(true);
        scheduleDrain();
    }

    private void scheduleDrain() {
        if (!drainScheduled.getAndSet(true)) {
            mailbox.post(this::drain);
        }
    }

    private void drain() {
        drainScheduled.set(false);
        List<List<MapChange<byte[]>>> batch = takeBatch();
        if (gap.getAndSet(false) || !tryDistribute(batch)) {
            commits.clear();
            totalsReadAt = null;
            inboxes.discardAll().forEach(Inbox::wake);
        } else if (!commits.isEmpty()) {
            scheduleDrain();
        }
        scheduleRefresh();
    }

    private List<List<MapChange<byte[]>>> takeBatch() {
        List<List<MapChange<byte[]>>> batch = new ArrayList<>();
        int changes = 0;
        while (!commits.isEmpty() && batch.size() < MAX_COMMITS_PER_READ && changes < ENOUGH_CHANGES_PER_READ) {
            changes += commits.element().size();
            batch.add(commits.remove());
        }
        return batch;
    }

    private boolean tryDistribute(List<List<MapChange<byte[]>>> batch) {
        try {
            batch.forEach(commit -> commit.forEach(this::updateTotals));
            Map<Version, Chunk> chunks = fetch(batch.stream()
                    .flatMap(commit -> appendedChunks(commit).stream())
                    .filter(change -> inboxes.need(change.key()))
                    .toList());
            Set<Inbox> concerned = new HashSet<>();
            for (List<MapChange<byte[]>> commit : batch) {
                List<MapChange<byte[]>> appended = appendedChunks(commit);
                for (MapChange<byte[]> change : appended) {
                    concerned.addAll(inboxes.onAppended(
                            change.key(), chunks.get(change.versioned().version())));
                }
                if (appended.isEmpty()) {
                    commit.forEach(change -> concerned.addAll(inboxes.onRewritten(change.key())));
                }
            }
            concerned.forEach(Inbox::wake);
            return true;
        } catch (RuntimeException e) {
            log.debug("Failed to read new chunks; all readers continue from the store", e);
            return false;
        }
    }

    /** An append ends with its chunks, its index entry and the size. Its cohort separates the chunks from the pointers. */
    private static List<MapChange<byte[]>> appendedChunks(List<MapChange<byte[]>> commit) {
        int index = commit.size() - 2;
        if (index < 0 || !commit.get(index + 1).key().equals(Keys.APPENDED)) {
            return List.of();
        }
        int first = index;
        while (first > 0 && Keys.mayBeChunk(commit.get(first - 1).key())) {
            first--;
        }
        return commit.subList(first, index);
    }

    /** Returns the chunks by their versions, so a change does not find a chunk that was rewritten or lost. */
    private Map<Version, Chunk> fetch(List<MapChange<byte[]>> changes) {
        List<MapEntry<byte[]>> entries = changes.stream().allMatch(AppendWatch::hasPayload)
                ? changes.stream()
                        .map(change -> new MapEntry<>(change.key(), change.versioned(), null))
                        .toList()
                : readWithTotals(changes.stream().map(MapChange::key));
        return entries.stream().map(Chunk::of).collect(Collectors.toMap(Chunk::version, chunk -> chunk));
    }

    private static boolean hasPayload(MapChange<byte[]> change) {
        return change.versioned().present() && change.versioned().value() != null;
    }

    private List<MapEntry<byte[]>> readWithTotals(Stream<String> keys) {
        MapPage<byte[]> page = topic.map()
                .read(Selection.keys(
                        Stream.concat(keys, Totals.KEYS.stream()).distinct().toList()));
        totals = Totals.of(page.entries());
        totalsReadAt = page.head();
        return page.entries().stream()
                .filter(entry -> Keys.mayBeChunk(entry.key()))
                .toList();
    }

    private void updateTotals(MapChange<byte[]> change) {
        if (totalsReadAt == null || !change.versioned().version().isNewerThan(totalsReadAt)) {
            return;
        }
        if (change.key().equals(Keys.APPENDED) && hasPayload(change)) {
            totals = totals.afterAppend(change.versioned());
        } else if (Totals.KEYS.contains(change.key())) {
            totalsReadAt = null;
        }
    }

    private void scheduleRefresh() {
        if (!refreshScheduled.getAndSet(true)) {
            topic.timer().schedule(() -> mailbox.post(this::refresh), REFRESH_DELAY);
        }
    }

    private void refresh() {
        try {
            start();
            if (totalsReadAt == null) {
                readWithTotals(Stream.empty());
            }
            refreshScheduled.set(false);
        } catch (ServiceClosedException e) {
            inboxes.all().forEach(Inbox::wake);
        } catch (RuntimeException e) {
            log.debug("Failed to read the size of the event store", e);
            refreshScheduled.set(false);
            scheduleRefresh();
        }
    }
}
