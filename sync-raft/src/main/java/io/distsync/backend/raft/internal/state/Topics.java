package io.distsync.backend.raft.internal.state;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicPart;
import io.distsync.backend.raft.internal.RaftLogEvent;
import io.distsync.backend.support.Epochs;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.backend.support.TopicImage;
import io.distsync.backend.support.TopicStore;
import io.distsync.backend.support.TopicStores;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated state: one {@link TopicStore} per topic, and the log time. Only {@link #apply} changes the state, and
 * it depends on nothing but the log.
 *
 * <p>Subscriptions are not in the log, so dropping an idle topic takes two sweeps. The first marks the topic. A member
 * that follows it then reads it through the log, which removes the mark. The second sweep drops a topic that has been
 * marked for {@link #IDLE_GRACE}.
 *
 * <p>The class exceeds 400 lines because all commands and queries share one monitor and one account of the memory.
 */
public final class Topics {

    /*
     * Threads. The monitor guards the state, and no callback runs under it. The methods for commands run only inside
     * apply().
     */

    public static final Duration IDLE_GRACE = Duration.ofSeconds(30);

    /** The age of the commits that a {@link Command.Trim} keeps, so that retries still find their outcome. */
    public static final Duration TRIM_GRACE = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(Topics.class);
    private static final int MAX_TOPICS_PER_SWEEP = 1_000;

    /** The estimated memory of a topic without entries. */
    private static final int TOPIC_BYTES = 500;

    // A new leader continues from the last logged time. These intervals bound the time that a leader change loses.
    private static final long LEASE_TICK_MILLIS = 1_000;
    private static final long IDLE_TICK_MILLIS = 30_000;

    /** The changes of one commit or expiry. */
    public record Published(String topic, List<Change> changes) {}

    /**
     * The effects of one log entry.
     *
     * @param index the index of the entry, or 0 if it has no commands
     * @param logMillis the log time after the entry, or 0 if it has no commands
     * @param results the result or the exception of each command
     */
    public record Effects(
            RequestId proposal,
            long index,
            long logMillis,
            List<Command<?>> commands,
            List<Object> results,
            List<Published> published,
            List<String> dropped) {

        public static Effects empty(RequestId proposal) {
            return of(proposal, 0, 0, List.of());
        }

        private static Effects of(RequestId proposal, long index, long logMillis, List<Command<?>> commands) {
            return new Effects(
                    proposal, index, logMillis, commands, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    private final TopicStores stores;
    private final Map<String, Long> idleSince;
    private volatile long index;
    private volatile long logMillis;

    /** The entries that opened an epoch, oldest first. The list is immutable. */
    private volatile List<Lineage> epochs;

    /** The estimated memory of all topics. */
    private long bytes;

    // These fields belong to the entry that is being applied.

    private long wallMillis;
    private Effects effects = Effects.empty(RequestId.NONE);

    public Topics(StateSnapshot snapshot) {
        index = snapshot.index();
        logMillis = snapshot.logMillis();
        epochs = snapshot.epochs();
        idleSince = new HashMap<>(snapshot.idleSince());
        long opened = epochs.isEmpty() ? 0 : epochs.get(epochs.size() - 1).epoch();
        stores = new TopicStores(new Epochs(opened, snapshot.droppedEpoch()), this::publish);
        for (TopicImage image : snapshot.topics()) {
            account(stores.restore(image), -TOPIC_BYTES);
        }
    }

    /**
     * Applies a log entry.
     *
     * @throws MalformedDataException if a command is unknown; skipping it would make this member diverge
     */
    public synchronized Effects apply(long entryTerm, long entryIndex, LogRecord entry) {
        Proposal proposal = entry.proposal();
        if (proposal.term() != entryTerm) {
            index = entryIndex;
            return Effects.empty(RequestId.NONE);
        }
        List<Command<?>> commands = proposal.commands().stream()
                .<Command<?>>map(CommandCodec::decode)
                .toList();
        logMillis = Math.max(logMillis, entry.logMillis());
        wallMillis = entry.wallMillis();
        effects = Effects.of(proposal.id(), entryIndex, logMillis, commands);
        commands.forEach(command -> effects.results().add(resultOf(command)));
        index = entryIndex;
        return effects;
    }

    /** Returns a failure as a value. An exception would stop every member, again after each restart. */
    private Object resultOf(Command<?> command) {
        try {
            return command.applyTo(this);
        } catch (RejectedException e) {
            return e;
        } catch (RuntimeException e) {
            RaftLogEvent.COMMAND_FAILED.on(log).setCause(e).log("Raft command after index {} failed", index);
            return new OutcomeUnknownException("the command failed while it was applied", e);
        }
    }

    // --- commands ---------------------------------------------------------------------------------------------------

    public CommitResult commit(Commit commit) {
        TopicStore existing = stores.find(commit.topic());
        TopicStore store = existing != null ? existing : stores.open(commit.topic(), wallMillis);
        long before = existing != null ? store.estimateBytes() : -TOPIC_BYTES;
        idleSince.remove(commit.topic());
        try {
            return store.commit(commit, logMillis);
        } finally {
            account(store, before);
        }
    }

    Page read(String topic, Selection selection) {
        return use(topic, Page.NOTHING, store -> store.read(selection, logMillis));
    }

    List<Lease> renew(List<Lease> leases) {
        List<Lease> gone = new ArrayList<>();
        for (Lease lease : leases) {
            if (!use(lease.topic(), false, store -> store.keepAlive(lease.key(), lease.id(), logMillis))) {
                gone.add(lease);
            }
        }
        return gone;
    }

    boolean sweep(List<String> names) {
        boolean more = names.size() >= MAX_TOPICS_PER_SWEEP;
        for (String name : names) {
            TopicStore store = stores.find(name);
            if (store != null) {
                long before = store.estimateBytes();
                store.sweep(logMillis, TopicStore.MAX_SWEEP);
                more |= store.nextDueMillis() <= logMillis;
                account(store, before);
                if (needsIdleSweep(store, logMillis)) {
                    markOrDrop(name, store);
                }
            }
        }
        return more;
    }

    /** Returns an epoch above all stored ones. The wall clock also raises it above those of a lost history. */
    long openEpoch() {
        return recordEpoch(stores.openEpoch(wallMillis));
    }

    long raiseEpoch(long minimum) {
        long opened = stores.epochs().opened();
        stores.raiseEpoch(minimum);
        return minimum > opened ? recordEpoch(minimum) : opened;
    }

    private long recordEpoch(long epoch) {
        List<Lineage> earlier = epochs;
        epochs = Stream.concat(earlier.stream(), Stream.of(new Lineage(effects.index(), epoch)))
                .toList();
        return epoch;
    }

    /**
     * Loads a part. The topic continues in the open epoch and not in that of the wall clock, because a snapshot holds only the
     * open epoch and the loaded head.
     */
    boolean load(TopicPart part) {
        TopicStore unused = stores.find(part.topic());
        if (unused != null && unused.isUnused()) {
            bytes -= TOPIC_BYTES + unused.estimateBytes();
            stores.dropIfUnused(unused);
            idleSince.remove(part.topic());
        }
        raiseEpoch(Math.max(part.head().epoch(), stores.epochs().dropped()) + 1);
        TopicStore existing = stores.find(part.topic());
        TopicStore store = existing != null ? existing : stores.open(part.topic(), 0);
        long before = existing != null ? store.estimateBytes() : -TOPIC_BYTES;
        try {
            return stores.load(store, part, logMillis);
        } finally {
            account(store, before);
        }
    }

    long trim(List<String> names) {
        long total = bytes;
        for (String name : names) {
            TopicStore store = stores.find(name);
            if (store != null) {
                long before = store.estimateBytes();
                store.trimBefore(logMillis - TRIM_GRACE.toMillis());
                account(store, before);
            }
        }
        return total - bytes;
    }

    boolean purge(String topic, Version head, long idleMillis) {
        return use(topic, false, store -> store.purge(head, idleMillis, logMillis));
    }

    private void markOrDrop(String name, TopicStore store) {
        if (idleSince.remove(name) == null) {
            idleSince.put(name, logMillis);
            return;
        }
        bytes -= TOPIC_BYTES + store.estimateBytes();
        stores.dropIfIdle(store, logMillis);
        effects.dropped().add(name);
    }

    private boolean needsIdleSweep(TopicStore store, long now) {
        if (!store.isIdle(now)) {
            return false;
        }
        Long marked = idleSince.get(store.topic());
        return marked == null || now - marked >= IDLE_GRACE.toMillis();
    }

    private <R> R use(String topic, R ifAbsent, Function<TopicStore, R> operation) {
        TopicStore store = stores.find(topic);
        if (store == null) {
            return ifAbsent;
        }
        long before = store.estimateBytes();
        R result = operation.apply(store);
        idleSince.remove(topic);
        account(store, before);
        return result;
    }

    private void publish(String topic, List<Change> changes) {
        effects.published().add(new Published(topic, changes));
    }

    /** Updates the size and the index of timed topics after an operation on a store. */
    private void account(TopicStore store, long bytesBefore) {
        bytes += store.estimateBytes() - bytesBefore;
        stores.track(store);
    }

    // --- queries ----------------------------------------------------------------------------------------------------

    /** Returns the index of the last entry with a proposal. */
    public long index() {
        return index;
    }

    public long logMillis() {
        return logMillis;
    }

    public synchronized Lineage lineage() {
        return new Lineage(index, stores.epochs().opened());
    }

    /** Returns whether this state had another epoch at the index of the lineage. */
    public synchronized boolean contradicts(Lineage other) {
        int count = epochs.size();
        while (count > 0 && epochs.get(count - 1).index() > other.index()) {
            count--;
        }
        return other.index() <= index
                && other.epoch() != (count == 0 ? 0 : epochs.get(count - 1).epoch());
    }

    /** Implements {@link io.distsync.backend.StoreAdmin#readEpochFloor}. */
    public long epochFloor() {
        Epochs current = stores.epochs();
        return Math.max(current.opened(), current.dropped());
    }

    /** Returns whether a leader has opened an epoch. */
    public boolean hasEpoch() {
        return !epochs.isEmpty();
    }

    /** Returns the estimated memory of the state. */
    public synchronized long bytes() {
        return bytes;
    }

    /** Returns the bytes that trimming can free, for each topic that has any. */
    synchronized Map<String, Long> trimmableBytes() {
        Map<String, Long> trimmable = new HashMap<>();
        for (TopicStore store : stores.all()) {
            if (store.estimateTrimmableBytes() > 0) {
                trimmable.put(store.topic(), store.estimateTrimmableBytes());
            }
        }
        return trimmable;
    }

    /** Evaluates a function that does not change the store. An absent topic is an empty store. */
    synchronized <R> R inspect(String topic, Function<TopicStore, R> function) {
        TopicStore store = stores.find(topic);
        return function.apply(store != null ? store : new TopicStore(topic, 1, Version.ABSENT, changes -> {}));
    }

    /** Evaluates a function that does not change the store, or returns the fallback if the topic is absent. */
    public synchronized <R> R inspect(String topic, R ifAbsent, Function<TopicStore, R> function) {
        TopicStore store = stores.find(topic);
        return store == null ? ifAbsent : function.apply(store);
    }

    /** Lists topics. The call may take long, but it holds the monitor for only one topic at a time. */
    public TopicListing list(TopicFilter filter, @Nullable String cursor, int limit) {
        return stores.list(filter, cursor, limit, topic -> inspect(topic, false, store -> !store.isUnused()));
    }

    public int size() {
        return stores.all().size();
    }

    /** Reads a topic at a log time. Returns nothing if a lease is due or the topic is marked, which requires a {@link Command.Read}. */
    public synchronized Optional<Page> peek(String topic, Selection selection, long now) {
        if (idleSince.containsKey(topic)) {
            return Optional.empty();
        }
        TopicStore store = stores.find(topic);
        return Optional.ofNullable(store == null ? Page.NOTHING : store.peek(selection, Math.max(now, logMillis)));
    }

    public synchronized History history(String topic, Version after, int limit) {
        TopicStore store = stores.find(topic);
        return store == null ? History.ofAbsentTopic(after) : store.history(after, limit);
    }

    /** Returns all entries of a topic that are not overdue at the last logged time. */
    public synchronized Page entries(String topic) {
        TopicStore store = stores.find(topic);
        if (store == null) {
            return Page.NOTHING;
        }
        List<Entry> entries = store.image().entries().stream()
                .filter(item -> item.deadlineMillis() > logMillis)
                .map(item -> requireNonNull(store.find(item.written().key())))
                .toList();
        return new Page(store.head(), entries, false);
    }

    /** Returns the sweep that the leader should propose at a log time, if any. */
    public synchronized Optional<Command.Sweep> dueSweep(long now) {
        List<String> due = new ArrayList<>();
        boolean leases = false;
        for (TopicStore store : stores.timed()) {
            long deadline = store.nextDueMillis();
            leases |= deadline != Long.MAX_VALUE;
            if (deadline <= now || needsIdleSweep(store, now)) {
                due.add(store.topic());
            }
            if (due.size() == MAX_TOPICS_PER_SWEEP) {
                break;
            }
        }
        boolean tick = !stores.timed().isEmpty() && now - logMillis >= (leases ? LEASE_TICK_MILLIS : IDLE_TICK_MILLIS);
        return tick || !due.isEmpty() ? Optional.of(new Command.Sweep(due)) : Optional.empty();
    }

    /** Returns the topics that a sweep has marked as idle. */
    public synchronized List<String> marked() {
        return List.copyOf(idleSince.keySet());
    }

    public synchronized StateSnapshot snapshot() {
        List<TopicImage> images = stores.all().stream().map(TopicStore::image).toList();
        return new StateSnapshot(index, logMillis, stores.epochs().dropped(), epochs, new HashMap<>(idleSince), images);
    }
}
