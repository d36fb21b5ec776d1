package io.distsync.internal.recipe.queue;

import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.internal.concurrent.HelpingWaiter;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.service.RecipeMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of one queue that belongs to this node: the entries of the local requests and the batcher that commits them. */
public final class LocalQueue {

    /*
     * Threads. The batcher adds and removes entries. Any thread may look them up.
     */

    private static final Logger log = LoggerFactory.getLogger(LocalQueue.class);

    private final RecipeRuntime runtime;
    private final String kind;
    private final String name;
    private final RecipeMap<Contender> map;
    private final QueueCommitBatcher batcher;
    private final Map<String, QueueEntry> entriesByKey = new ConcurrentHashMap<>();

    LocalQueue(RecipeRuntime runtime, String kind, String name, SyncMap<Contender> map) {
        this.runtime = runtime;
        this.kind = kind;
        this.name = name;
        this.map = RecipeMap.of(map);
        this.batcher = new QueueCommitBatcher(this);
    }

    public RecipeMap<Contender> map() {
        return map;
    }

    /**
     * Returns the local entry for a stored entry, or {@code null} if there is none. The versions must match, because a store
     * that has lost its data assigns the same keys again.
     */
    public @Nullable QueueEntry find(MapEntry<Contender> stored) {
        QueueEntry entry = entriesByKey.get(stored.key());
        return entry != null
                        && entry.leased().version().equals(stored.versioned().version())
                ? entry
                : null;
    }

    /** Returns whether an exclusive holder on this node has released the entry and its delete is still pending. */
    public boolean isHandedOff(MapEntry<Contender> stored) {
        QueueEntry entry = find(stored);
        return entry != null && entry.isHandedOff();
    }

    void add(QueueEntry entry) {
        entriesByKey.put(entry.leased().key(), entry);
    }

    void remove(QueueEntry entry) {
        entriesByKey.remove(entry.leased().key(), entry);
    }

    /** Returns an executor that lets the current thread process replies while it blocks. */
    HelpingWaiter blockingCaller() {
        return new HelpingWaiter(runtime.callbacks());
    }

    String name() {
        return name;
    }

    RecipeRuntime runtime() {
        return runtime;
    }

    QueueCommitBatcher batcher() {
        return batcher;
    }

    long now() {
        return runtime.time().nanos();
    }

    void logUnexpected(Throwable failure) {
        LogEvent.QUEUE_EVENT_FAILED.on(log).setCause(failure).log("Failed to process a queue event of {}", this);
    }

    @Override
    public String toString() {
        return describe(kind, name);
    }

    /** Returns the name of a queue as it appears in messages. */
    static String describe(String kind, String name) {
        return kind + " '" + Text.printable(name) + "'";
    }
}
