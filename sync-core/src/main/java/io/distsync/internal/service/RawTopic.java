package io.distsync.internal.service;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTracing;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.StagingArea;
import io.distsync.backend.TopicOptions;
import io.distsync.internal.codec.ExactFormat;
import io.distsync.internal.codec.RoundTrips;
import io.distsync.internal.concurrent.LockedTopics;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.internal.context.PropagatedHeaders;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.SpanOutcomes;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A map of byte arrays for a recipe that keeps values of several types in one topic. The recipe encodes, batches and
 * traces its own calls, so this class also provides the service's codec, dispatcher and tracing.
 */
public final class RawTopic {

    private final RecipeMap<byte[]> map;
    private final ServiceContext context;
    private final Map<Type, ExactFormat<?>> exactFormats;
    private final Executor completions;
    private final @Nullable StagingArea staging;

    /** Opens the topic. Its log records keys only, so the store keeps each value once. */
    public RawTopic(SyncService service, String topic, TopicOptions.Retention retention) {
        map = RecipeMap.of(service.map(Topic.<byte[]>ofGeneric(topic, RawFormat.class)
                .withKeysOnlyLog()
                .withRetention(retention)));
        context = map.context();
        exactFormats = new ConcurrentHashMap<>();
        completions = context.dispatcher()::complete;
        staging = null;
    }

    private RawTopic(RecipeMap<byte[]> map, Map<Type, ExactFormat<?>> exactFormats, @Nullable StagingArea staging) {
        this.map = map;
        this.context = map.context();
        this.exactFormats = exactFormats;
        this.completions = Runnable::run;
        this.staging = staging;
    }

    /** Returns the topic on a map from {@link RecipeMap#through}. All its work runs on the caller's thread. */
    public RawTopic on(RecipeMap<byte[]> joined, @Nullable StagingArea area) {
        return new RawTopic(joined, exactFormats, area);
    }

    /** Returns the area for the appends of a joined call, if that call stages them. */
    public @Nullable StagingArea staging() {
        return staging;
    }

    /** Rejects a write to a stream that would wait for a transaction of the calling thread. */
    public void requireNotHeld(String stream) {
        if (context.lockedTopics().isUsed()) {
            context.lockedTopics()
                    .requireFree(LockedTopics.Lock.head(map.topic().name()));
            context.lockedTopics()
                    .requireFree(LockedTopics.Lock.stream(map.topic().name(), stream));
        }
    }

    /** Records an append for the transaction of the calling thread, whose rollback does not undo it. */
    public void watchForRollback() {
        if (TransactionWatch.get().isInTransaction() && !(context.backend() instanceof TransactionWatch.Joined)) {
            String name = map.givenName();
            TransactionWatch.get().onWrite("event store '" + name.substring(name.indexOf(':') + 1) + "'");
        }
    }

    /** Returns the entries of the topic. */
    public SyncMap<byte[]> map() {
        return map;
    }

    /** Commits as {@link SyncMap#commit} does, but starts no trace. */
    public CommitOutcome<byte[]> commit(Consumer<CommitBuilder<byte[]>> commit) {
        return map.commitUntraced(commit);
    }

    /** Returns the format that the service's codec uses for the type. */
    public <T> PayloadFormat<T> format(Class<T> type) {
        return context.formats().format(type);
    }

    /** Returns the format of the type with the checks that reveal a loss. The caller must ensure that {@code T} is that type. */
    @SuppressWarnings("unchecked") // each format is stored under its own type
    public <T> ExactFormat<T> exactFormat(Type type) {
        ExactFormat<?> known = exactFormats.get(type);
        if (known == null) {
            known = ExactFormat.of(context.formats().format(type));
            exactFormats.put(type, known);
        }
        return (ExactFormat<T>) known;
    }

    /** Returns a source of exact copies of the value, or {@code null} if the codec cannot copy it without loss. */
    public <T> @Nullable Supplier<T> copiesOf(T value) {
        try {
            PayloadFormat<T> format = context.formats().format(value.getClass());
            byte[] bytes = RoundTrips.encodeWithoutLoss(format, value);
            return bytes == null ? null : () -> format.decode(bytes);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns the service's tracing. */
    public SyncTracing tracing() {
        return context.tracing();
    }

    /** Starts the span of a write on the caller's thread. */
    public SyncTracing.Span startSpan() {
        return context.tracing().call(map.givenName(), "commit");
    }

    /** Returns the headers of the span that fit the limits of a change. */
    public static Map<String, String> headers(SyncTracing.Span span) {
        return PropagatedHeaders.of(span.headers());
    }

    /** Ends the span with the outcome that corresponds to the failure. */
    public static void endSpan(SyncTracing.Span span, @Nullable Throwable failure) {
        span.end(SpanOutcomes.ofCall(null, failure), failure);
    }

    /** Completes an application's future on a dispatcher thread. */
    public void complete(Runnable completion) {
        completions.execute(completion);
    }

    /** Returns the deadline of an operation that starts now, on the clock of {@link #time()}. */
    public long deadlineNanos() {
        return context.deadlineNanos();
    }

    /** Returns the service's clock. */
    public TimeSource time() {
        return context.time();
    }

    /** Returns the service's timer, whose tasks must not block. */
    public Scheduler timer() {
        return context.timer();
    }

    /** Returns the backend's description at startup. */
    public BackendInfo limits() {
        return context.limits();
    }
}
