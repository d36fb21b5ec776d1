package io.distsync.event;

import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.error.StaleTokenException;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.AggregateLoader.Loaded;
import io.distsync.event.internal.append.Append;
import io.distsync.event.internal.append.Fencing;
import io.distsync.event.internal.append.PendingAppend;
import io.distsync.event.internal.format.AggregateSnapshot;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Origin;
import io.distsync.event.internal.read.Receipt;
import io.distsync.event.internal.read.StreamReader;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Joinable;
import io.distsync.internal.recipe.RetryTurn;
import io.distsync.internal.service.RawTopic;
import io.distsync.internal.value.Content;
import io.distsync.internal.value.Mutability;
import io.distsync.lease.Fence;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the commands of a {@link Decider}, with one stream per aggregate. A stream that the decider does not {@linkplain
 * #owns own} is refused with {@link IllegalArgumentException}. Thread-safe.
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

    static {
        Joinable.<Aggregates<?, ?, ?>>register(
                Aggregates.class, shared -> shared.log.topic(), (shared, joined) -> new Aggregates<>(shared, joined));
    }

    private final EventLog<E> log;
    private final Decider<S, C, E> decider;
    private final Deciders deciders;
    private final AggregateLoader<S, E> loader;
    private final @Nullable SnapshotWriter<S> snapshots;
    private final Map<Integer, Lock> locks;
    private final @Nullable Fence fence;

    Aggregates(EventLog<E> log, Decider<S, C, E> decider, Deciders deciders) {
        this.log = log;
        this.decider = decider;
        this.deciders = deciders;
        this.loader =
                new AggregateLoader<>(log, decider, deciders.checkOf(decider), decider.initialStates(log.topic()));
        SnapshotSettings<S> settings = decider.snapshots();
        this.snapshots = settings == null ? null : new SnapshotWriter<>(log.topic(), settings);
        this.locks = new ConcurrentHashMap<>();
        this.fence = null;
    }

    /** Creates a handler for one call inside a transaction. It shares no stripe with commands that may wait for that transaction. */
    private Aggregates(Aggregates<S, C, E> shared, RawTopic joined) {
        this.log = new EventLog<>(shared.log, joined);
        this.decider = shared.decider;
        this.deciders = shared.deciders;
        this.loader = new AggregateLoader<>(log, decider, shared.loader.check(), shared.loader.initialStates());
        this.snapshots = shared.snapshots == null ? null : shared.snapshots.on(joined);
        this.locks = new ConcurrentHashMap<>();
        this.fence = shared.fence;
    }

    private Aggregates(Aggregates<S, C, E> shared, Fence fence) {
        this.log = shared.log;
        this.decider = shared.decider;
        this.deciders = shared.deciders;
        this.loader = shared.loader;
        this.snapshots = shared.snapshots;
        this.locks = shared.locks;
        this.fence = fence;
    }

    /**
     * Returns a handler whose commands are {@linkplain Expected#withFence fenced}. This call is cheap and performs no I/O.
     *
     * <p>With a stale fence, {@code handle} throws {@link StaleTokenException}, even if the command causes no events. A repeated
     * command id still returns its original events, and an exception from the decider still reaches the caller.
     *
     * @param value is checked together with the earlier fences of this handler
     * @throws IllegalArgumentException if the fences have more than 16 tokens together, or different tokens under one name
     */
    public Aggregates<S, C, E> withFence(Fence value) {
        return new Aggregates<>(this, Fencing.combine(fence, value));
    }

    /**
     * Returns whether the stream belongs to the decider's {@linkplain Decider#withAggregateType aggregate type}. A decider
     * without an aggregate type accepts every stream.
     */
    public boolean owns(String stream) {
        return decider.owns(ArgumentChecks.stream(stream));
    }

    /**
     * Returns the current state of a stream.
     *
     * @throws EventsGoneException if the stream was trimmed and no snapshot covers the trimmed events
     * @throws UndecodableStateException if the stream was trimmed and its snapshot no longer fits the type of the state
     */
    public Aggregate<S> load(String stream) {
        return loader.load(requireOwned(stream)).aggregate();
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
        return handleInTurn(stream, ArgumentChecks.name("command id", commandId), command);
    }

    /**
     * Stores a snapshot of the current state, for example before the stream is trimmed. A stream without events needs none.
     *
     * @return the aggregate that the snapshot holds
     * @throws RejectedException if the state does not decode to an equal state, or exceeds the payload limit, or if another
     *     aggregate type has stored a snapshot of the stream
     * @throws DeadlineExceededException if other writers keep replacing the snapshot until the service's timeout
     * @throws IllegalStateException if the decider has no snapshots or no {@linkplain Decider#withAggregateType aggregate
     *     type}, or if two aggregate types of this event store cover the stream
     */
    public Aggregate<S> saveSnapshot(String stream) {
        SnapshotWriter<S> writer = requireSnapshots();
        String type = requireSoleType(requireOwned(stream));
        long deadlineNanos = log.topic().deadlineNanos();
        do {
            Loaded<S> loaded = loader.load(stream);
            requireNoForeignSnapshot(loaded.origin(), type);
            if (loaded.isInitial() || writer.store(loaded, loaded.aggregate())) {
                return loaded.aggregate();
            }
        } while (log.topic().time().nanos() - deadlineNanos < 0);
        throw new DeadlineExceededException("the snapshot of stream '" + Text.quote(stream)
                + "' was not stored within the timeout; the store is slow or the stream is contended");
    }

    private String requireOwned(String stream) {
        if (!owns(stream)) {
            throw new IllegalArgumentException("stream '" + Text.quote(stream) + "' does not belong to aggregate type '"
                    + Text.quote(String.valueOf(decider.typeName())) + "'; select its streams with Aggregates.owns");
        }
        return stream;
    }

    /** A decider can replay the events of any stream, so only a declared type shows that the resulting state is valid. */
    private String requireSoleType(String stream) {
        String type = decider.typeName();
        if (type == null) {
            throw new IllegalStateException("the decider does not declare its streams, so it could replace the snapshot"
                    + " of another kind of aggregate; use Decider.withAggregateType for each decider");
        }
        List<String> types = deciders.typesOf(stream);
        if (types.size() > 1) {
            throw new IllegalStateException("stream '" + Text.quote(stream) + "' belongs to the aggregate types "
                    + types + "; correct their streams in Decider.withAggregateType");
        }
        return type;
    }

    private static void requireNoForeignSnapshot(Origin origin, String type) {
        AggregateSnapshot snapshot = origin.snapshot();
        if (snapshot != null && snapshot.isForeignTo(type)) {
            throw new RejectedException("the snapshot of stream '" + Text.quote(origin.stream())
                    + "' belongs to aggregate type '" + Text.quote(String.valueOf(snapshot.owner())) + "', not '"
                    + Text.quote(type) + "'; correct the name or the streams in Decider.withAggregateType");
        }
    }

    private SnapshotWriter<S> requireSnapshots() {
        if (snapshots == null) {
            throw new IllegalStateException("the decider has no snapshots; use Decider.withSnapshots");
        }
        return snapshots;
    }

    private CommandResult<S, E> handleInTurn(String stream, @Nullable String commandId, C command) {
        Objects.requireNonNull(command, "command");
        log.topic().requireNotHeld(stream);
        Lock lock = locks.computeIfAbsent(
                Math.floorMod(requireOwned(stream).hashCode(), STRIPES), stripe -> new ReentrantLock(true));
        long deadlineNanos = log.topic().deadlineNanos();
        try {
            if (!lock.tryLock(log.service().timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw contended(stream);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotAppliedException("interrupted while waiting; the command was not handled", e);
        }
        try (RetryTurn turn = new RetryTurn(log.map(), stream, deadlineNanos)) {
            for (int retry = 0; turn.awaitAttempt(); retry++) {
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
        Loaded<S> loaded = loader.load(stream);
        Aggregate<S> before = loaded.aggregate();
        // The receipt is read after the events, so the decider never sees the effect of the same command.
        String receiptKey = commandId == null ? null : Keys.commandReceipt(stream, commandId);
        Receipt receipt = receiptKey == null ? null : Receipt.find(log.map(), receiptKey);
        if (receipt != null) {
            if (receipt.first() > before.version()) {
                return null;
            }
            Fencing.raiseUnlessStale(log.topic(), fence);
            return new CommandResult<>(before, eventsOf(stream, receipt), true);
        }
        Content seen = Mutability.isImmutable(before.state()) ? null : Content.of(before.state());
        // An event may refer to a part of the state, or the reverse, and evolve may change that part in place.
        List<E> events = decider.decide(before.state(), command).stream()
                .map(this::copyOf)
                .toList();

        if (seen != null && !seen.matches(before.state())) { // Only events may change the state.
            before = loader.load(stream).aggregate();
            if (!before.position().equals(loaded.aggregate().position())) {
                return null;
            }
        }
        if (events.isEmpty()) {
            return confirm(stream, before) ? new CommandResult<>(before, events, false) : null;
        }
        S state = before.state();
        for (E event : events) {
            state = decider.evolve(state, copyOf(event));
        }
        loader.initialStates().requireIntact();
        Map<String, String> metadata = commandId == null ? Map.of() : Map.of(RecordedEvent.CAUSATION_ID, commandId);
        Expected version = Expected.version(before.version());
        Expected expected = fence == null ? version : version.withFence(fence);
        PendingAppend pending = log.submitOfCommand(
                events,
                metadata,
                encoded -> new Append(
                        stream, expected, expected.precondition(), encoded, List.of(), receiptKey, loaded.tail()));
        try {
            AppendResult appended = log.await(pending);
            Aggregate<S> after = new Aggregate<>(state, appended.version(), appended.position());
            if (snapshots != null && (loaded.usedSnapshot() || !loader.check().hasFailed())) {
                snapshots.storeIfDue(loaded, after);
            }
            return new CommandResult<>(after, events, false);
        } catch (WrongVersionException conflict) {
            return null;
        } catch (StaleTokenException stale) {
            // An earlier call of this command may have been applied since the receipt was read.
            if (receiptKey != null && Receipt.find(log.map(), receiptKey) != null) {
                return null;
            }
            throw stale;
        }
    }

    private E copyOf(E event) {
        Supplier<E> copies = Mutability.isImmutable(event) ? null : log.topic().copiesOf(event);
        return copies == null ? event : copies.get();
    }

    /** Raises the fence for a command without events. Returns false if an earlier holder has appended since the load. */
    private boolean confirm(String stream, Aggregate<S> loaded) {
        if (fence == null) {
            return true;
        }
        Fencing.raise(log.topic(), fence);
        return new StreamReader(log.map(), stream).version() == loaded.version();
    }

    private List<E> eventsOf(String stream, Receipt receipt) {
        return log.decode(receipt.read(log.map(), stream)).stream()
                .map(RecordedEvent::data)
                .toList();
    }

    private static DeadlineExceededException contended(String stream) {
        return new DeadlineExceededException("the command for stream '" + Text.quote(stream)
                + "' was not handled within the timeout; the store is slow or the stream is contended");
    }
}
