package io.distsync.event;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTracing;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.StagingArea;
import io.distsync.backend.TopicOptions;
import io.distsync.error.ServiceClosedException;
import io.distsync.event.internal.append.Append;
import io.distsync.event.internal.append.Appender;
import io.distsync.event.internal.append.PendingAppend;
import io.distsync.event.internal.append.Stager;
import io.distsync.event.internal.format.EventId;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.read.AppendWatch;
import io.distsync.event.internal.read.Positions;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.message.Ranges;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.service.RawTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The topic of one event store, with the parts that its appends, aggregates, subscriptions and projections share. Thread-safe. */
final class EventLog<E> {

    /** Appends are traced. The topic's listener only wakes readers, and would start a trace per commit. */
    static final TopicOwner OWNER = TopicOwner.declare("events:", Trait.UNTRACED_LISTENERS);

    /** The topic's log only announces new chunks and recognises resent commits. The events do not depend on it. */
    private static final TopicOptions.Retention RETENTION = TopicOptions.Retention.changes(20_000);

    private static final long DEFAULT_CAPACITY = Math.min(Runtime.getRuntime().maxMemory() / 4, 256L << 20);

    /** The subscriptions share these threads for their reads, so the number of threads does not grow with theirs. */
    private static final int READ_THREADS = 8;

    private final SyncService service;
    private final String name;
    private final EventTypes<E> types;
    private final Supplier<Map<String, String>> callerMetadata;
    private final RawTopic topic;
    private final long maxBytes;
    private final Duration idempotencyWindow;
    private final RecipeRuntime runtime;
    private final Callbacks readThreads;
    private final EventWork work;
    private final Appender appender;
    private final Consumer<PendingAppend> submitter;
    private final AppendWatch watch;

    private final UUID firstId;
    private final AtomicLong generatedIds;
    private volatile boolean closed;

    EventLog(
            SyncService service,
            String name,
            EventTypes<E> types,
            Supplier<Map<String, String>> callerMetadata,
            @Nullable Long maxBytes,
            Duration idempotencyWindow) {
        this.service = service;
        this.name = name;
        this.types = types;
        this.callerMetadata = callerMetadata;
        this.topic = new RawTopic(service, OWNER.topicName(name), RETENTION);
        this.maxBytes = maxBytes == null ? capacityOf(topic.limits()) : maxBytes;
        this.runtime = RecipeRuntime.builder(service, "events")
                .time(topic.time())
                .scheduler(topic.timer())
                .callbackPool(() -> Callbacks.growingPool("distsync-events"))
                .build();
        this.readThreads =
                new Callbacks(Callbacks.limitedPool("distsync-events-read", READ_THREADS), runtime.scheduler());
        this.appender = new Appender(
                name, topic, this.maxBytes, LeaseOptions.lease("receipt", idempotencyWindow), runtime.callbacks());
        this.submitter = appender::submit;
        this.watch = new AppendWatch(topic, readThreads);
        this.idempotencyWindow = idempotencyWindow;
        this.work = new EventWork(() -> HandlerStart.now(this));
        this.firstId = Randomness.uuid();
        this.generatedIds = new AtomicLong();
    }

    /**
     * Creates a log for one call inside a transaction. Its appender runs on the caller's thread and knows no tails, so it
     * forms no cohort. Its receipts have a fixed lease, because a transaction cannot grant a renewable one.
     */
    EventLog(EventLog<E> shared, RawTopic joined) {
        shared.requireOpen();
        this.service = shared.service;
        this.name = shared.name;
        this.types = shared.types;
        this.callerMetadata = shared.callerMetadata;
        this.topic = joined;
        this.maxBytes = shared.maxBytes;
        this.runtime = shared.runtime;
        this.readThreads = shared.readThreads;
        this.appender = new Appender(name, joined, maxBytes, LeaseOptions.ttl(shared.idempotencyWindow), Runnable::run);
        StagingArea area = joined.staging();
        this.submitter = area == null
                ? appender::submit
                : new Stager(name, shared.topic, joined.map(), area, maxBytes, shared.idempotencyWindow)::submit;
        this.watch = shared.watch;
        this.idempotencyWindow = shared.idempotencyWindow;
        this.work = shared.work;
        this.firstId = shared.firstId;
        this.generatedIds = shared.generatedIds;
    }

    private static long capacityOf(BackendInfo backend) {
        String capacity = backend.details().get(BackendInfo.EVENT_CAPACITY);
        if (capacity == null) {
            return DEFAULT_CAPACITY;
        }
        return capacity.equals(BackendInfo.UNLIMITED) ? Long.MAX_VALUE : Long.parseLong(capacity);
    }

    /** Counts up from a random UUID, because a secure random number per event would serialise the callers. */
    private EventId nextId() {
        return new EventId.Generated(
                firstId.getMostSignificantBits(), firstId.getLeastSignificantBits() ^ generatedIds.getAndIncrement());
    }

    PendingAppend submit(List<? extends E> events, Function<List<byte[]>, Append> toAppend) {
        return enqueue(events, (event, common) -> StoredEvent.appended(nextId(), encode(event, common)), toAppend);
    }

    PendingAppend submitOfCommand(
            List<? extends E> events, Map<String, String> metadata, Function<List<byte[]>, Append> toAppend) {
        return enqueue(
                events,
                (event, common) -> StoredEvent.commanded(nextId(), encode(event, merge(common, metadata))),
                toAppend);
    }

    PendingAppend submitWithIds(List<? extends NewEvent<? extends E>> events, Function<List<byte[]>, Append> toAppend) {
        return enqueue(
                events,
                (event, common) -> StoredEvent.appended(
                        new EventId.Chosen(event.id()), encode(event.data(), merge(common, event.metadata()))),
                toAppend);
    }

    StoredEvent.Content encode(E event, Map<String, String> metadata) {
        return types.encode(topic, Objects.requireNonNull(event, "event"), metadata);
    }

    AppendResult await(PendingAppend append) {
        AppendResult result = appender.await(append);
        topic.watchForRollback();
        return result;
    }

    CompletableFuture<AppendResult> toFuture(PendingAppend append) {
        topic.watchForRollback();
        return append.toFuture(topic::complete);
    }

    /** Encodes the events on the caller's thread, and queues the append that the function creates from them. */
    private <T> PendingAppend enqueue(
            List<T> events,
            BiFunction<T, Map<String, String>, byte[]> encoder,
            Function<List<byte[]>, Append> toAppend) {
        Ranges.check("the number of events in an append", events.size(), 1, EventStore.MAX_EVENTS_PER_APPEND);
        requireOpen();
        SyncTracing.Span span = topic.startSpan();
        try {
            Map<String, String> common = merge(RawTopic.headers(span), ArgumentChecks.metadata(callerMetadata.get()));
            List<byte[]> encoded = new ArrayList<>(events.size());
            for (T event : events) {
                encoded.add(encoder.apply(event, common));
            }
            Append append = requireFitsCommit(toAppend.apply(encoded));
            topic.requireNotHeld(append.stream());
            PendingAppend pending = new PendingAppend(append, topic.deadlineNanos(), span);
            submitter.accept(pending);
            return pending;
        } catch (RuntimeException e) {
            RawTopic.endSpan(span, e);
            throw e;
        }
    }

    private Append requireFitsCommit(Append append) {
        int limit = topic.limits().maxPayloadBytes();
        if (append.payloadBytes() > limit) {
            throw new IllegalArgumentException(
                    "the append to stream '" + Text.quote(append.stream()) + "' has " + append.payloadBytes()
                            + " bytes, but a commit may have at most " + limit + " (sync.max-payload-size)");
        }
        return append;
    }

    private static Map<String, String> merge(Map<String, String> defaults, Map<String, String> overrides) {
        if (overrides.isEmpty()) {
            return defaults;
        }
        Map<String, String> merged = new HashMap<>(defaults);
        merged.putAll(overrides);
        return merged;
    }

    RecordedEvent<E> decode(StoredEvent event) {
        return types.decode(topic, event);
    }

    /** Omits tombstones. */
    List<RecordedEvent<E>> decode(List<StoredEvent> events) {
        return decode(events, EventFilter.all());
    }

    /** Omits tombstones and the events that the filter ignores. */
    List<RecordedEvent<E>> decode(List<StoredEvent> events, EventFilter filter) {
        return events.stream()
                .filter(event -> mayAccept(event, filter))
                .map(this::decode)
                .filter(filter::accepts)
                .toList();
    }

    boolean mayAccept(StoredEvent event, EventFilter filter) {
        return event.isLive() && filter.mayAccept(event, types);
    }

    EventFilter check(EventFilter filter) {
        return Objects.requireNonNull(filter, "filter").checkedAgainst(types);
    }

    Positions positions() {
        return new Positions(name, map());
    }

    SyncService service() {
        return service;
    }

    String name() {
        return name;
    }

    long maxBytes() {
        return maxBytes;
    }

    RawTopic topic() {
        return topic;
    }

    SyncMap<byte[]> map() {
        return topic.map();
    }

    RecipeRuntime runtime() {
        return runtime;
    }

    Executor threads() {
        return runtime.callbacks();
    }

    /** Returns the threads for tasks that read from the store and call no application code. */
    Executor readThreads() {
        return readThreads;
    }

    EventWork work() {
        return work;
    }

    /** Returns the watch, and starts it unless the event store is closed. */
    synchronized AppendWatch watch() {
        if (!isClosed()) {
            watch.startSoon();
        }
        return watch;
    }

    boolean isClosed() {
        return closed || service.isClosed();
    }

    void requireOpen() {
        if (isClosed()) {
            throw new ServiceClosedException("event store '" + Text.quote(name) + "' is closed");
        }
    }

    /** Waits until projections have stopped and left their elections, unless the caller is a handler. */
    void awaitHandOver(CompletableFuture<Void> left) {
        if (!work.isHandlerThread()) {
            runtime.awaitHandOver(left, work::isBusy);
        }
    }

    void close() {
        synchronized (this) {
            closed = true;
        }
        CloseAwaiter.await(appender.flush());
        topic.map().close();
        CompletableFuture<Void> delivered = work.suspend();
        if (!work.isHandlerThread()) {
            runtime.awaitCallbacks(delivered, work::isBusy);
        }
        readThreads.close();
        runtime.close();
    }
}
