package io.distsync.cache;

import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.CacheStore.State;
import io.distsync.backend.PayloadFormat;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.cache.CacheFormat;
import io.distsync.internal.text.TopicName;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open caches of a node. It passes the feed to them and runs their periodic work. */
final class OpenCaches implements CacheStore.Listener {

    /* Threads. The feed calls the listener one event at a time. Invalidations take only the lock of a stripe. */

    private static final Logger log = LoggerFactory.getLogger(SyncCaches.class);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);
    /** A store may start after the caches, as a Raft cluster does. This is the time in which that is no outage. */
    private static final Duration STARTUP_TIME = Duration.ofSeconds(30);

    private final CacheContext context;
    private final Map<String, DefaultSyncCache<?, ?>> byStoredName = new ConcurrentHashMap<>();
    private final BitSet reportedStripes = new BitSet();
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();
    /** Only the scheduler thread accesses this field and the next. */
    private CacheMode loggedMode = CacheMode.NORMAL;

    private boolean started;

    OpenCaches(CacheContext context) {
        this.context = context;
    }

    void start() {
        context.store().start(this);
        context.startClock();
        context.repeat(SWEEP_INTERVAL, () -> context.execute(this::sweep));
        context.repeat(RETRY_INTERVAL, () -> context.undelivered().forEach(each -> context.execute(each::retry)));
        context.repeat(RETRY_INTERVAL, this::logMode);
    }

    private void sweep() {
        byStoredName.values().forEach(cache -> cache.levels().memory.sweep());
    }

    /** Waits until the state of each stripe is known, so that the first reads do not find a degraded cache. */
    void awaitFirstAttempt(Duration timeout) {
        try {
            firstAttempt.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            firstAttempt.complete(null);
        }
    }

    <V> SyncCache<?, V> open(String name, PayloadFormat<V> format, CacheOptions options) {
        CacheFormat<V> exact = CheckedFormat.of(format);
        if (!options.copiesMutableValues()) {
            return register(name, exact, options);
        }
        ValueSnapshotFormat<V> snapshots = new ValueSnapshotFormat<>(name, exact, options);
        return new CopyingCache<>(register(name, snapshots, options), snapshots);
    }

    private <V> DefaultSyncCache<?, V> register(String name, CacheFormat<V> format, CacheOptions options) {
        String storedName = TopicName.of("", name);
        DefaultSyncCache<?, V> cache = new DefaultSyncCache<>(name, storedName, format, options, context);
        byStoredName.put(storedName, cache);
        return cache;
    }

    /** Clears a cache, which need not be open, and returns the outcome of each stripe. Nothing repeats a failed clear. */
    List<CompletableFuture<Void>> clear(String name, Duration settlingTime) {
        String storedName = TopicName.of("", name);
        List<Integer> stripes =
                IntStream.range(0, context.store().stripes()).boxed().toList();
        List<CompletionStage<CacheStore.Reply>> replies =
                context.store().clearStripes(storedName, stripes, settlingTime);
        return stripes.stream()
                .map(stripe -> replies.get(stripe)
                        .thenAccept(reply -> onClear(storedName, stripe, reply.position()))
                        .toCompletableFuture())
                .toList();
    }

    @Override
    public void onInvalidation(Address key, long position) {
        DefaultSyncCache<?, ?> cache = byStoredName.get(key.cache());
        if (cache != null) {
            cache.levels().memory.invalidate(key, position);
            cache.keyEncoder.classes.onInvalidation(key.id());
        }
    }

    @Override
    public void onClear(String storedName, int stripe, long position) {
        DefaultSyncCache<?, ?> cache = byStoredName.get(storedName);
        if (cache != null) {
            cache.levels().memory.clear(stripe, position);
        }
    }

    @Override
    public void onGap(int stripe) {
        byStoredName.values().forEach(cache -> cache.levels().memory.discardAll(stripe));
    }

    @Override
    public void onState(int stripe, State state, Duration silence) {
        context.feed()
                .change(
                        stripe,
                        state,
                        context.nanos() - silence.toNanos(),
                        next -> byStoredName
                                .values()
                                .forEach(cache -> cache.levels().memory.changeState(stripe, next)));
        reportedStripes.set(stripe);
        if (reportedStripes.cardinality() == context.store().stripes()) {
            firstAttempt.complete(null);
        }
    }

    CacheMode mode() {
        if (byStoredName.isEmpty()) {
            return CacheMode.NORMAL;
        }
        return context.undelivered().isEmpty() ? context.feed().mode() : CacheMode.LOCAL_ONLY;
    }

    private void logMode() {
        if (byStoredName.isEmpty()) {
            return;
        }
        CacheMode mode = mode();
        started |= mode == CacheMode.NORMAL || context.nanos() >= STARTUP_TIME.toNanos();
        if (!started || mode == loggedMode) {
            return;
        }
        loggedMode = mode;
        if (mode == CacheMode.NORMAL) {
            LogEvent.CACHE_RECOVERED.on(log).log("The caches are in mode NORMAL again");
        } else {
            LogEvent.CACHE_DEGRADED
                    .on(log)
                    .log("The caches are in mode {}, so reads may be slower, or outdated within max-stale", mode);
        }
    }

    void close() {
        context.rejectNewCalls();
        firstAttempt.complete(null);
        Map<String, CompletableFuture<Void>> deliveries = new HashMap<>();
        byStoredName.values().forEach(cache -> deliveries.put(cache.name(), cache.close()));
        CloseAwaiter.await(CloseAwaiter.all(deliveries.values().stream()));
        deliveries.forEach((name, delivery) -> {
            if (!delivery.isDone() || delivery.isCompletedExceptionally()) {
                LogEvent.CACHE_INVALIDATIONS_LOST
                        .on(log)
                        .log(
                                "Cache '{}' closed with undelivered invalidations;"
                                        + " other nodes may serve old values until they expire or the cache is cleared",
                                name);
            }
        });
        context.close();
    }
}
