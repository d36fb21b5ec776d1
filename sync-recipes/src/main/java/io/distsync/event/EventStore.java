package io.distsync.event;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.ResourceKind;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Subscription;
import io.distsync.election.SyncElections;
import io.distsync.error.RejectedException;
import io.distsync.error.StaleTokenException;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.internal.append.Append;
import io.distsync.event.internal.append.Fencing;
import io.distsync.event.internal.append.PendingAppend;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.read.Cursor;
import io.distsync.event.internal.read.StoreCursor;
import io.distsync.event.internal.read.StreamCursor;
import io.distsync.event.internal.read.StreamNames;
import io.distsync.event.internal.read.StreamReader;
import io.distsync.internal.message.Ranges;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.Joinable;
import io.distsync.internal.service.RawTopic;
import io.distsync.lease.Fence;
import io.distsync.time.Scheduler;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A set of event streams with one global order. Each append is atomic, and appends and reads are linearizable. An event
 * store is one topic, so there is no order between event stores. Thread-safe.
 *
 * <p><b>Failures.</b> As in {@link SyncService}, an append fails either as not applied or with an unknown outcome.
 * After an unknown outcome, only {@link #appendOnce} and commands with an id are safe to repeat. An append may wait for
 * the commit before it, so it ends within twice the service's timeout.
 *
 * <p><b>Reading.</b> Readers omit erased events. They throw {@link EventsGoneException} instead of passing over trimmed
 * or lost events, and {@link UndecodableStateException} for an event of an unknown type, and for an event that has both an unknown and a missing property.
 *
 * <p>This class is long because it documents the whole API. Other classes do the work.
 *
 * @param <E> the common supertype of the events
 */
public final class EventStore<E> implements AutoCloseable {

    /** The maximum number of events in one append or command. */
    public static final int MAX_EVENTS_PER_APPEND = 250;

    private static final int MAX_EVENTS_PER_READ = 100_000;

    static {
        Joinable.<EventStore<?>>register(
                EventStore.class, store -> store.log.topic(), (store, joined) -> new EventStore<>(store, joined));
    }

    private final EventLog<E> log;
    private final Erasures erasures;
    private final Deciders deciders;
    private final TrimGuard trimGuard;
    private final ProjectionRegistry projections;

    private EventStore(EventLog<E> log, @Nullable Scheduler scheduler) {
        this.log = log;
        this.erasures = new Erasures(log.topic());
        this.deciders = new Deciders();
        this.trimGuard = new TrimGuard(log.topic(), deciders);
        this.projections = new ProjectionRegistry(
                log.service(),
                log.name(),
                Objects.requireNonNullElse(scheduler, log.topic().timer()));
    }

    /** Creates an event store for one append or read inside a transaction. */
    private EventStore(EventStore<E> shared, RawTopic joined) {
        this.log = new EventLog<>(shared.log, joined);
        this.erasures = shared.erasures;
        this.deciders = shared.deciders;
        this.trimGuard = shared.trimGuard;
        this.projections = shared.projections;
    }

    /** Opens an event store with default settings, without I/O. The caller closes it before the service. */
    public static <E> EventStore<E> open(SyncService service, String name, EventTypes<E> types) {
        return builder(service, name, types).build();
    }

    /** Returns a builder for the event store with the given name. */
    public static <E> Builder<E> builder(SyncService service, String name, EventTypes<E> types) {
        return new Builder<>(service, name, types);
    }

    /**
     * Returns the kind {@code projections}, which lists and commands the projections and event handlers of all event stores.
     *
     * @param elections the elections with which the projections start
     * @param local the event stores of this node. Only they know the progress of a read model in memory
     */
    public static ResourceKind inventory(
            SyncService service, SyncElections elections, Iterable<? extends EventStore<?>> local) {
        return new ProjectionInventory(
                service,
                elections.inventory(),
                () -> StreamSupport.stream(local.spliterator(), false)
                        .<EventStore<?>>map(store -> store)
                        .filter(store -> store.log.service() == service)
                        .flatMap(store -> store.projections.all().stream()));
    }

    /** Returns the name with which the event store was opened, without the topic prefix. */
    public String name() {
        return log.name();
    }

    /**
     * Appends all events or none, with generated ids. Concurrent appends of one node share a commit.
     *
     * @param stream any text of 1 to 400 characters
     * @throws WrongVersionException if the stream does not meet the expectation
     * @throws StaleTokenException if the expectation has a {@linkplain Expected#withFence fence} that is stale
     * @throws RejectedException if the event store has reached {@link Builder#maxBytes}
     * @throws IllegalArgumentException if the list is empty or too large, or an event's class has no type name
     */
    public AppendResult append(String stream, Expected expected, List<? extends E> events) {
        return log.await(submit(stream, expected, events));
    }

    /** Starts an {@link #append}. Only appends to the same stream keep the order of their calls. Cancelling succeeds only before the append is sent. */
    public CompletableFuture<AppendResult> appendAsync(String stream, Expected expected, List<? extends E> events) {
        return log.toFuture(submit(stream, expected, events));
    }

    /**
     * Performs an {@link #append} that is safe to repeat. A call with the same ids and the same expectation returns the
     * earlier result. For {@link Expected#any()} and {@link Expected#exists()}, this holds within the
     * {@linkplain Builder#idempotencyWindow idempotency window}.
     *
     * @throws IllegalArgumentException if two events have the same id
     */
    public AppendResult appendOnce(String stream, Expected expected, List<? extends NewEvent<? extends E>> events) {
        return log.await(submitOnce(stream, expected, events));
    }

    /** Starts an {@link #appendOnce}. */
    public CompletableFuture<AppendResult> appendOnceAsync(
            String stream, Expected expected, List<? extends NewEvent<? extends E>> events) {
        return log.toFuture(submitOnce(stream, expected, events));
    }

    private PendingAppend submit(String stream, Expected expected, List<? extends E> events) {
        ArgumentChecks.stream(stream);
        Objects.requireNonNull(expected, "expected");
        return log.submit(
                events,
                encoded -> new Append(stream, expected, expected.precondition(), encoded, List.of(), null, null));
    }

    private PendingAppend submitOnce(String stream, Expected expected, List<? extends NewEvent<? extends E>> events) {
        ArgumentChecks.stream(stream);
        Objects.requireNonNull(expected, "expected");
        Set<String> ids = new LinkedHashSet<>();
        for (NewEvent<?> event : events) {
            if (!ids.add(event.id())) {
                throw new IllegalArgumentException(
                        "event id '" + Text.quote(event.id()) + "' occurs twice in one append");
            }
        }
        return log.submitWithIds(events, encoded -> {
            String receiptKey = expected.precondition().exact()
                    ? null
                    : Keys.appendReceipt(stream, events.get(0).id());
            return new Append(stream, expected, expected.precondition(), encoded, List.copyOf(ids), receiptKey, null);
        });
    }

    /**
     * Records the tokens of a new holder, so that the event store refuses the {@linkplain Expected#withFence fenced appends}
     * of all earlier holders. Call this method before the first read: until then, an earlier holder can still append. It takes
     * one commit, and is safe to repeat. Appends without a fence are never refused.
     *
     * @throws StaleTokenException if the event store has already seen a newer holder
     */
    public void raiseFence(Fence fence) {
        Objects.requireNonNull(fence, "fence");
        log.requireOpen();
        Fencing.raise(log.topic(), fence);
    }

    /**
     * Returns the topic of this event store for {@link io.distsync.shard.ShardOptions#withFencedTopics}. Its entries are
     * internal, and an application must not write them.
     */
    public Topic<?> topic() {
        return log.map().topic();
    }

    /** Returns the number of the stream's last event, or 0 if the stream does not exist. */
    public long version(String stream) {
        return new StreamReader(log.map(), ArgumentChecks.stream(stream)).version();
    }

    /**
     * Returns the names of the streams that are not deleted, including trimmed streams. Their order is stable but not
     * alphabetical. A result with fewer names than the limit has reached the end.
     *
     * @param after the last name of the previous page, or {@code null} for the first page
     * @param limit from 1 to 100,000
     */
    public List<String> streams(@Nullable String after, int limit) {
        Ranges.check("limit", limit, 1, MAX_EVENTS_PER_READ);
        return new StreamNames(log.map()).list(after == null ? null : ArgumentChecks.stream(after), limit);
    }

    /** Returns the position of the last event, or {@link Version#ABSENT} if there is none. */
    public Version position() {
        return log.positions().last();
    }

    /**
     * Reads a stream forwards. A result with fewer events than the limit has reached the end.
     *
     * @param after the number to start after, or 0 for the beginning
     * @param limit from 1 to 100,000
     */
    public List<RecordedEvent<E>> read(String stream, long after, int limit) {
        return read(streamCursors(stream, after).get(), limit);
    }

    /**
     * Reads a stream backwards, down to its oldest retained event.
     *
     * @param before the number to start before, or {@link Long#MAX_VALUE} for the end
     * @param limit from 1 to 100,000
     */
    public List<RecordedEvent<E>> readBackwards(String stream, long before, int limit) {
        StreamReader reader = new StreamReader(log.map(), ArgumentChecks.stream(stream));
        long next = ArgumentChecks.notNegative("before", before) - 1;
        Ranges.check("limit", limit, 1, MAX_EVENTS_PER_READ);
        List<RecordedEvent<E>> events = new ArrayList<>();
        while (true) {
            StreamReader.Page page = reader.backwards(next, limit - events.size());
            for (StreamReader.Slice slice : page.slices()) {
                for (int i = slice.events().size() - 1; i >= 0 && events.size() < limit; i--) {
                    StoredEvent event = slice.events().get(i);
                    if (event.number() <= next && event.isLive()) {
                        events.add(log.decode(event));
                    }
                    next = Math.min(next, event.number() - 1);
                }
            }
            if (!page.more() || events.size() == limit) {
                return List.copyOf(events);
            }
        }
    }

    /**
     * Reads the events of all streams in the order of their positions.
     *
     * @param after the position of an event, or {@link Version#ABSENT} to start with the oldest retained event
     * @param limit from 1 to 100,000
     */
    public List<RecordedEvent<E>> readAll(Version after, int limit) {
        Objects.requireNonNull(after, "after");
        while (true) {
            StoreCursor cursor = new StoreCursor(log.map(), after);
            try {
                return read(cursor, limit);
            } catch (EventsGoneException e) {
                // If a trim has overtaken the read, another event is now the oldest.
                if (!after.isAbsent() || !cursor.isOvertakenByTrim()) {
                    throw e;
                }
            }
        }
    }

    private List<RecordedEvent<E>> read(Cursor cursor, int limit) {
        Ranges.check("limit", limit, 1, MAX_EVENTS_PER_READ);
        List<RecordedEvent<E>> events = new ArrayList<>();
        do {
            events.addAll(log.decode(cursor.next(limit - events.size())));
        } while (events.size() < limit && !cursor.isAtEnd());
        return List.copyOf(events);
    }

    /**
     * Returns a publisher of all stored and future events after a position. Each subscriber reads from the store at its
     * own pace, so it never overflows. A subscription outlasts outages, and completes when the event store closes.
     *
     * @param after as in {@link #readAll}; pass {@link #position()} to receive only future events
     */
    public Flow.Publisher<RecordedEvent<E>> publisher(Version after) {
        return publisher(after, EventFilter.all());
    }

    /** Returns a {@linkplain #publisher(Version) publisher} of the events that the filter does not ignore. */
    public Flow.Publisher<RecordedEvent<E>> publisher(Version after, EventFilter filter) {
        Objects.requireNonNull(after, "after");
        log.check(filter);
        return subscriber ->
                new EventSubscription<>(log, new StoreCursor(log.map(), after), null, filter, subscriber).start();
    }

    /** Returns a {@linkplain #publisher(Version) publisher} of one stream's events after the given number. Its subscribers read only when that stream changes. */
    public Flow.Publisher<RecordedEvent<E>> publisher(String stream, long after) {
        return publisher(stream, after, EventFilter.all());
    }

    /** Returns a {@linkplain #publisher(String, long) publisher} of one stream's events that the filter does not ignore. */
    public Flow.Publisher<RecordedEvent<E>> publisher(String stream, long after, EventFilter filter) {
        Supplier<Cursor> cursors = streamCursors(stream, after);
        log.check(filter);
        return subscriber -> new EventSubscription<>(log, cursors.get(), stream, filter, subscriber).start();
    }

    private Supplier<Cursor> streamCursors(String stream, long after) {
        ArgumentChecks.stream(stream);
        ArgumentChecks.notNegative("after", after);
        return () -> new StreamCursor(log.map(), stream, after, Version.ABSENT);
    }

    /**
     * Passes the events of {@link #publisher(Version)} to a callback, which may block.
     *
     * @param onError receives the failure that ends the subscription, including an exception from {@code onEvent}
     */
    public Subscription subscribe(
            Version after, Consumer<? super RecordedEvent<E>> onEvent, Consumer<? super Throwable> onError) {
        return subscribe(after, EventFilter.all(), onEvent, onError);
    }

    /** Performs a {@link #subscribe(Version, Consumer, Consumer)} for the events that the filter does not ignore. */
    public Subscription subscribe(
            Version after,
            EventFilter filter,
            Consumer<? super RecordedEvent<E>> onEvent,
            Consumer<? super Throwable> onError) {
        log.requireOpen();
        CallbackSubscriber<RecordedEvent<E>> subscriber = new CallbackSubscriber<>(log.runtime(), onEvent, onError);
        publisher(after, filter).subscribe(subscriber);
        return subscriber;
    }

    /** Returns a handler for the commands of the decider. Create it once and share it between threads. */
    public <S, C> Aggregates<S, C, E> aggregates(Decider<S, C, E> decider) {
        deciders.register(Objects.requireNonNull(decider, "decider"));
        return new Aggregates<>(log, decider, deciders);
    }

    /** Defines a projection that stops at a failing event. */
    public Projection projection(String name, ReadModel<E> model) {
        return projection(name, model, FailurePolicy.STOP);
    }

    /** Defines a projection that retries a failing event for 30 seconds before the policy applies. */
    public Projection projection(String name, ReadModel<E> model, FailurePolicy policy) {
        return projection(name, model, ProjectionOptions.defaults().withFailurePolicy(policy));
    }

    /**
     * Defines a projection. It runs after {@link Projection#start}, which the Spring Boot starter calls for beans.
     *
     * @param retryTime the {@linkplain ProjectionOptions#withRetryTime retry time}, from 0 to 1 day
     * @throws IllegalArgumentException if this object already has an open projection with that name
     */
    public Projection projection(String name, ReadModel<E> model, FailurePolicy policy, Duration retryTime) {
        return projection(
                name,
                model,
                ProjectionOptions.defaults().withFailurePolicy(policy).withRetryTime(retryTime));
    }

    /**
     * Defines a projection with options, such as a version or a filter.
     *
     * @throws IllegalArgumentException if this object already has an open projection or event handler with that name
     */
    public Projection projection(String name, ReadModel<E> model, ProjectionOptions options) {
        log.requireOpen();
        return projections.define(new ProjectionDefinition<>(log, name, model, options));
    }

    /**
     * Defines an event handler that waits for the future of each effect. It runs after {@link EventHandler#start}, which the Spring Boot starter calls for beans.
     * If the cluster does not know the name yet, this call stores the handler's start. It waits for the store, and does
     * not fail if the store is unavailable; the first owner then stores the start.
     *
     * @throws IllegalArgumentException if this object already has an open projection or event handler with that name
     */
    public EventHandler asyncHandler(String name, EventHandlerOptions options, EventHandler.AsyncAction<E> action) {
        checkHandler(name, options, action);
        return projections.defineHandler(
                log, name, options, start -> SideEffects.async(log, name, action, options, start));
    }

    /** Variant of {@link #asyncHandler} for an action that blocks until its effect is complete. */
    public EventHandler blockingHandler(String name, EventHandlerOptions options, EventHandler.Action<E> action) {
        checkHandler(name, options, action);
        if (options.concurrency() > 1) {
            throw new IllegalArgumentException("the concurrency of a blocking handler must be 1, but is "
                    + options.concurrency() + "; use asyncHandler, and run the action on an executor");
        }
        return projections.defineHandler(log, name, options, start -> SideEffects.blocking(log, name, action, start));
    }

    private void checkHandler(String name, EventHandlerOptions options, Object action) {
        ArgumentChecks.name("handler name", name);
        log.check(Objects.requireNonNull(options, "options").processing().filter());
        Objects.requireNonNull(action, "action");
        log.requireOpen();
    }

    /** Returns the open event handlers that this object has defined, sorted by name. */
    public List<EventHandler> handlers() {
        return projections.handlers();
    }

    /**
     * Removes the checkpoint of an event handler that no node runs any more, so it no longer prevents trimming. A later
     * handler with that name is a new handler.
     *
     * @return whether the checkpoint existed
     */
    public boolean removeHandler(String name) {
        return projections.remove(ProjectionDefinition.handlerKey(ArgumentChecks.name("handler name", name)));
    }

    /** Returns the open projections that this object has defined, sorted by name. */
    public List<Projection> projections() {
        return projections.projections();
    }

    /**
     * Removes the record of a projection that no node runs any more, so it no longer prevents trimming. Its read model remains.
     *
     * @return whether the record existed
     */
    public boolean removeProjection(String name) {
        return projections.remove(ArgumentChecks.name("projection name", name));
    }

    /**
     * Erases the data and metadata of an event, and the snapshot of its stream. The stream name, number, id and position
     * remain. Read models keep their copies until they are rebuilt. If later events depend on this one, {@link #redact} it.
     * A subscriber may still receive the event if its node has already fetched it.
     *
     * @return false if the event does not exist, or was already erased or trimmed
     * @throws RejectedException if the stream was trimmed and has a snapshot, which its events cannot restore. Nothing is
     *     erased; see {@link #eraseAcceptingLoss}
     */
    public boolean erase(String stream, long number) {
        return FailureCauses.of(log)
                .erasing(
                        stream,
                        () -> erasures.erase(
                                ArgumentChecks.stream(stream), ArgumentChecks.atLeast("number", number, 1), false));
    }

    /**
     * Performs an {@link #erase} even if it removes the snapshot of a trimmed stream. <b>That aggregate can never be loaded
     * again</b>, so first copy the state that you need to a new stream. The snapshot is also removed if the event itself
     * was trimmed, because the snapshot may hold its data.
     *
     * @return true if the event or the snapshot was removed, and false if no data was removed
     */
    public boolean eraseAcceptingLoss(String stream, long number) {
        return FailureCauses.of(log)
                .erasing(
                        stream,
                        () -> erasures.erase(
                                ArgumentChecks.stream(stream), ArgumentChecks.atLeast("number", number, 1), true));
    }

    /**
     * Replaces the data and metadata of an event, and removes the snapshot of its stream. The event keeps its number, id,
     * position and time. An erased event can be replaced too, and gets the current time. Subscribers do not receive the
     * event again, and read models keep their copies until they are rebuilt.
     *
     * @param metadata the complete new metadata, such as the {@link RecordedEvent#metadata()} without personal entries
     * @return false if the event does not exist, or was trimmed or deleted
     * @throws RejectedException if the stream was trimmed and has a snapshot, which its events cannot restore
     * @throws IllegalArgumentException if the replacement is too large, or its class has no type name
     */
    public boolean redact(String stream, long number, E replacement, Map<String, String> metadata) {
        return FailureCauses.of(log)
                .erasing(
                        stream,
                        () -> erasures.redact(
                                ArgumentChecks.stream(stream),
                                ArgumentChecks.atLeast("number", number, 1),
                                log.encode(
                                        Objects.requireNonNull(replacement, "replacement"),
                                        ArgumentChecks.metadata(metadata))));
    }

    /**
     * Erases all events and the snapshot of a stream. Its aggregate returns to the initial state atomically, and {@link
     * #streams} omits it. Read models keep their copies until they are rebuilt. After an unknown outcome, repeat the call.
     *
     * <p>The stream keeps its version and its event ids, so a later append continues its numbers, and a repeated append
     * or command has no effect. When a trim has passed the stream and the idempotency window has ended, its name is
     * removed too, and its version is 0.
     *
     * @return false if the stream does not exist or was already deleted
     * @throws WrongVersionException if the stream does not meet the expectation
     * @throws StaleTokenException if the stream has events to delete, and the expectation has a fence that is stale
     * @throws RejectedException if a projection or an event handler has not yet received the last event of the stream,
     *     or has parked one of its events
     */
    public boolean deleteStream(String stream, Expected expected) {
        return FailureCauses.of(log)
                .erasing(
                        stream,
                        () -> new StreamDeleter(log.topic(), projections, ArgumentChecks.stream(stream))
                                .delete(Objects.requireNonNull(expected, "expected")));
    }

    /**
     * Removes all events up to and including a position, in several commits. Streams keep their versions. After a trim,
     * {@link Projection#rebuild} is refused, and so are {@link #erase} and {@link #redact} in a trimmed stream with a snapshot.
     *
     * <p>A stream is an aggregate if a command has appended to it, or if a node has tried to store its snapshot. Each
     * aggregate needs a {@linkplain Aggregates#saveSnapshot snapshot} that covers its trimmed events. If this object has
     * {@link #aggregates} that own the stream, one of their deciders must be able to use that snapshot.
     *
     * @return the number of removed events
     * @throws RejectedException if a projection, an event handler or an aggregate still needs one of the events
     */
    public long trim(Version through) {
        return new Trimmer(log.topic(), Objects.requireNonNull(through, "through"), projections, trimGuard).run();
    }

    /**
     * Performs a {@link #trim} even if aggregates need the events. <b>An aggregate without a snapshot of its trimmed events
     * can never be loaded again.</b>
     *
     * @throws RejectedException if a projection or an event handler still needs one of the events
     */
    public long trimAcceptingLoss(Version through) {
        return new Trimmer(log.topic(), Objects.requireNonNull(through, "through"), projections, null).run();
    }

    /** Returns the last known estimate of the size of the events and the remains of trimmed streams. Does not block: the first call subscribes to the size and returns 0. */
    public long bytes() {
        return log.watch().totals().bytes();
    }

    /** Returns the size at which appends are refused, or {@link Long#MAX_VALUE} if there is no limit. */
    public long maxBytes() {
        return log.maxBytes();
    }

    /** Returns the control with which a container suspends and resumes the projections and subscriptions. */
    public EventProcessing processing() {
        return log.work();
    }

    /**
     * Closes the projections and event handlers in parallel; see {@link Projection#close()}. Then ends the subscriptions, and waits at most
     * five seconds for pending appends and the {@linkplain SyncService#shutdownGrace() shutdown grace} for running
     * subscribers.
     */
    @Override
    public void close() {
        var unused = log.work().suspend();
        log.awaitHandOver(CloseAwaiter.all(projections.all().stream().map(Projection::leave)));
        projections.close();
        log.close();
    }

    /** A builder for an {@link EventStore}. */
    public static final class Builder<E> {

        private final SyncService service;
        private final String name;
        private final EventTypes<E> types;
        private Supplier<Map<String, String>> metadata = Map::of;
        private @Nullable Long maxBytes;
        private Duration idempotencyWindow = Duration.ofHours(24);
        private @Nullable Scheduler scheduler;

        private Builder(SyncService service, String name, EventTypes<E> types) {
            this.service = Objects.requireNonNull(service, "service");
            this.name = ArgumentChecks.name("event store name", name);
            this.types = Objects.requireNonNull(types, "types");
            types.requireComplete();
        }

        /** Sets a source of metadata, such as the {@link RecordedEvent#USER}. It runs on the thread of each append. */
        public Builder<E> metadata(Supplier<Map<String, String>> value) {
            metadata = Objects.requireNonNull(value, "metadata");
            return this;
        }

        /**
         * Sets the estimated size at which appends are refused. Each node can exceed it by one commit. The default is the
         * backend's {@link BackendInfo#EVENT_CAPACITY}: no limit on PostgreSQL, 1 GiB on Redis, and otherwise a quarter of
         * the maximum heap, which is capped at 256 MiB except in local mode. The estimate excludes read models and most
         * snapshots. A trimmed stream counts until it is deleted.
         */
        public Builder<E> maxBytes(long value) {
            maxBytes = ArgumentChecks.atLeast("maxBytes", value, 1);
            return this;
        }

        /** Sets how long the store remembers command ids and appends without an exact version: 1 ms to 365 days, 24 hours by default. */
        public Builder<E> idempotencyWindow(Duration value) {
            Limits.checkLease(value);
            idempotencyWindow = value;
            return this;
        }

        /** Sets the scheduler for the back-off of projections in a test. */
        Builder<E> scheduler(Scheduler value) {
            scheduler = value;
            return this;
        }

        /** Opens the event store, which the caller closes before the service. Does not access the store. */
        public EventStore<E> build() {
            return new EventStore<>(
                    new EventLog<>(service, name, types, metadata, maxBytes, idempotencyWindow), scheduler);
        }
    }
}
