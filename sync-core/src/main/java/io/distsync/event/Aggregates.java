package io.distsync.event;

import io.distsync.Versioned;
import io.distsync.concurrent.Backoff;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.log.Text;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Handles the commands of a {@link Decider}, with one stream per aggregate. Thread-safe.
 *
 * @param <S> the state
 * @param <C> the commands
 * @param <E> the events
 */
public final class Aggregates<S, C, E> {

    /*
     * Threads. The caller's thread loads and decides. Striped locks queue this node's commands for a stream, because
     * all but one of them would conflict. Correctness depends only on the checks of the append.
     */

    private static final int STRIPES = 1_024;
    private static final Backoff BACKOFF = new Backoff(Duration.ofNanos(100_000), Duration.ofMillis(16));

    private final EventLog<E> log;
    private final Decider<S, C, E> decider;
    private final Map<Integer, Lock> locks = new ConcurrentHashMap<>();

    /**
     * An aggregate and its origin.
     *
     * @param replayedAfter the stream version of the snapshot that was used, or 0
     * @param snapshotEntry the version of the snapshot's entry, even if it was not used
     */
    private record Loaded<S>(Aggregate<S> aggregate, Tail tail, long replayedAfter, Version snapshotEntry) {}

    Aggregates(EventLog<E> log, Decider<S, C, E> decider) {
        this.log = log;
        this.decider = decider;
    }

    /**
     * Returns the current state of a stream.
     *
     * @throws EventsGoneException if the stream was trimmed and no snapshot covers the trimmed events
     */
    public Aggregate<S> load(String stream) {
        return loadWithOrigin(Arguments.stream(stream)).aggregate();
    }

    /**
     * Loads the state, decides and appends the events. If the stream has changed meanwhile, the command is decided
     * again. An exception from the decider reaches the caller unchanged, and nothing is appended.
     *
     * @throws DeadlineExceededException if other writers keep changing the stream until the service's timeout
     */
    public CommandResult<S, E> handle(String stream, C command) {
        return handleInTurn(stream, null, command);
    }

    /**
     * Handles a command at most once within the {@linkplain EventStore.Builder#idempotencyWindow idempotency window}, on
     * any node. The store does not remember a command that was refused or caused no events.
     *
     * @param commandId identifies the command within the stream, and becomes the causation id of its events
     */
    public CommandResult<S, E> handle(String stream, String commandId, C command) {
        return handleInTurn(stream, Arguments.name("command id", commandId), command);
    }

    /**
     * Stores a snapshot of the current state, for example before the stream is trimmed.
     *
     * @return false if the stream is empty or the snapshot was not stored
     * @throws IllegalStateException if the decider has no snapshots
     */
    public boolean snapshot(String stream) {
        Snapshots<S> snapshots = decider.snapshots();
        if (snapshots == null) {
            throw new IllegalStateException("the decider has no snapshots; use Decider.withSnapshots");
        }
        Loaded<S> loaded = loadWithOrigin(Arguments.stream(stream));
        return loaded.aggregate().version() > 0
                && snapshots.store(log.topic(), stream, loaded.aggregate(), loaded.snapshotEntry());
    }

    private CommandResult<S, E> handleInTurn(String stream, @Nullable String commandId, C command) {
        Objects.requireNonNull(command, "command");
        Lock lock = locks.computeIfAbsent(
                Math.floorMod(Arguments.stream(stream).hashCode(), STRIPES), stripe -> new ReentrantLock(true));
        long deadlineNanos = log.topic().deadlineNanos();
        try {
            if (!lock.tryLock(log.service().timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw contended(stream);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotAppliedException("interrupted while waiting; the command was not handled", e);
        }
        try {
            for (int retry = 0; log.topic().time().nanos() - deadlineNanos < 0; retry++) {
                CommandResult<S, E> result = attempt(stream, commandId, command);
                if (result != null) {
                    return result;
                }
                LockSupport.parkNanos(BACKOFF.delay(retry).toNanos());
            }
            throw contended(stream);
        } finally {
            lock.unlock();
        }
    }

    /** Returns {@code null} after a conflict. */
    private @Nullable CommandResult<S, E> attempt(String stream, @Nullable String commandId, C command) {
        Loaded<S> loaded = loadWithOrigin(stream);
        Aggregate<S> before = loaded.aggregate();
        // The receipt is read after the events, so the decider never sees the effect of the same command.
        String receiptKey = commandId == null ? null : Keys.commandReceipt(stream, commandId);
        Receipt receipt = receiptKey == null ? null : Receipt.find(log.map(), receiptKey);
        if (receipt != null) {
            return receipt.first() > before.version()
                    ? null
                    : new CommandResult<>(before, eventsOf(stream, receipt), true);
        }
        List<E> events = decider.decide(before.state(), command);
        if (events.isEmpty()) {
            return new CommandResult<>(before, events, false);
        }
        S state = before.state();
        for (E event : events) {
            state = decider.evolve(state, event);
        }
        Map<String, String> metadata = commandId == null ? Map.of() : Map.of(RecordedEvent.CAUSATION_ID, commandId);
        Expected expected = Expected.version(before.version());
        PendingAppend pending = log.submit(
                events,
                metadata,
                encoded -> new Append(stream, expected, encoded, List.of(), receiptKey, loaded.tail()));
        try {
            AppendResult appended = log.await(pending);
            Aggregate<S> after = new Aggregate<>(state, appended.version(), appended.position());
            snapshotIfDue(stream, loaded, after);
            return new CommandResult<>(after, events, false);
        } catch (WrongVersionException conflict) {
            return null;
        }
    }

    private List<E> eventsOf(String stream, Receipt receipt) {
        return log.decode(receipt.read(log.map(), stream)).stream()
                .map(RecordedEvent::data)
                .toList();
    }

    private void snapshotIfDue(String stream, Loaded<S> loaded, Aggregate<S> current) {
        Snapshots<S> snapshots = decider.snapshots();
        if (snapshots != null && current.version() - loaded.replayedAfter() >= snapshots.everyEvents()) {
            snapshots.store(log.topic(), stream, current, loaded.snapshotEntry());
        }
    }

    private Loaded<S> loadWithOrigin(String stream) {
        Aggregate<S> initial = new Aggregate<>(decider.initial(), 0, Version.ABSENT);
        Snapshots<S> snapshots = decider.snapshots();
        if (snapshots == null) {
            return replay(stream, initial, Version.ABSENT);
        }
        Optional<Versioned<byte[]>> stored = log.map().get(Keys.snapshot(stream));
        Version entry = stored.map(Versioned::version).orElse(Version.ABSENT);
        try {
            return replay(
                    stream,
                    stored.flatMap(each -> snapshots.decode(log.topic(), stream, each.value()))
                            .orElse(initial),
                    entry);
        } catch (EventsGoneException snapshotDoesNotMatch) {
            return replay(stream, initial, entry);
        }
    }

    private Loaded<S> replay(String stream, Aggregate<S> start, Version snapshotEntry) {
        StreamCursor cursor = new StreamCursor(log.map(), stream, start.version(), start.position());
        S state = start.state();
        do {
            for (RecordedEvent<E> event : log.decode(cursor.next(StoreCursor.MAX_PAGE_EVENTS))) {
                state = decider.evolve(state, event.data());
            }
        } while (!cursor.isAtEnd());
        return new Loaded<>(
                new Aggregate<>(state, cursor.tail().number(), cursor.position()),
                cursor.tail(),
                start.version(),
                snapshotEntry);
    }

    private static DeadlineExceededException contended(String stream) {
        return new DeadlineExceededException("the command for stream '" + Text.quote(stream)
                + "' was not handled within the timeout; the store is slow or the stream is contended");
    }
}
