package io.distsync.cache;

import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.CacheStore.Reply;
import io.distsync.backend.Payload;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.cache.InvalidationMessages;
import io.distsync.internal.text.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the evictions and clears of one cache, and keeps those that fail until the store accepts them. A stripe with
 * too many pending keys is cleared instead.
 */
final class Invalidations {

    /*
     * Threads. Any thread may call any method. Each pending invalidation is marked with a logical time. A delivery
     * removes only earlier marks, so an invalidation that is added meanwhile stays pending.
     */

    private static final Logger log = LoggerFactory.getLogger(Invalidations.class);
    private static final int MAX_PENDING_KEYS = 100_000;
    private static final int KEYS_PER_MESSAGE = 32;
    /** The id of a pending clear. No key has it. */
    private static final String ALL = "";

    private final String cache;
    private final CacheStore store;
    private final Duration settlingTime;
    private final MemoryLevel<?> memory;
    private final CacheCounters counters;
    /** The marks of each stripe that has any. They change only inside an atomic operation on this map. */
    private final ConcurrentHashMap<Integer, Map<String, Long>> pending = new ConcurrentHashMap<>();

    private final AtomicLong clock = new AtomicLong();
    private final AtomicBoolean retrying = new AtomicBoolean();

    Invalidations(
            String cache, CacheStore store, Duration settlingTime, MemoryLevel<?> memory, CacheCounters counters) {
        this.cache = cache;
        this.store = store;
        this.settlingTime = settlingTime;
        this.memory = memory;
        this.counters = counters;
    }

    /** Evicts keys of any stripes. The result never fails. */
    CompletableFuture<Void> evictAll(List<Address> keys) {
        return all(keys.stream().collect(Collectors.groupingBy(Address::stripe)).values().stream()
                .map(ofStripe -> inBatches(ofStripe, this::evict)));
    }

    /** Evicts keys that fit into one message. The result never fails. */
    CompletableFuture<Void> evict(List<Address> keys) {
        keys.forEach(memory::discard);
        return sendEviction(keys).exceptionally(failure -> {
            countFailure(failure);
            keys.forEach(this::evictLater);
            keys.forEach(memory::discard);
            return null;
        });
    }

    /** Evicts a key on the other nodes of a store without values. The result never fails. */
    CompletableFuture<Void> evictElsewhere(Address key) {
        return store.evict(List.of(key), Duration.ZERO)
                .toCompletableFuture()
                .thenRun(() -> {})
                .exceptionally(failure -> {
                    countFailure(failure);
                    evictLater(key);
                    return null;
                });
    }

    /** Clears the cache. The result never fails. */
    CompletableFuture<Void> clear() {
        List<Integer> stripes = IntStream.range(0, store.stripes()).boxed().toList();
        stripes.forEach(memory::discardAll);
        return sendClear(
                stripes,
                (stripe, sent) -> sent.exceptionally(failure -> {
                    countFailure(failure);
                    mark(stripe, ALL);
                    memory.discardAll(stripe);
                    return null;
                }));
    }

    /** Implements {@link io.distsync.internal.recipe.cache.DeferrableCache#invalidationsOf}. */
    List<Payload> messages(List<String> ids) {
        if (!(store instanceof InvalidationMessages topic)) {
            return List.of();
        }
        return IntStream.iterate(0, from -> from == 0 || from < ids.size(), from -> from + KEYS_PER_MESSAGE)
                .mapToObj(from -> ids.subList(from, Math.min(ids.size(), from + KEYS_PER_MESSAGE)))
                .map(batch -> topic.messageToAll(cache, batch, settlingTime))
                .toList();
    }

    void evictLater(Address key) {
        boolean hasRoom = marks(key.stripe()).size() < MAX_PENDING_KEYS / store.stripes();
        mark(key.stripe(), hasRoom ? key.id() : ALL);
    }

    void countFailure(Throwable failure) {
        counters.storeFailures.increment();
        log.debug("A request of cache '{}' failed", cache, failure);
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    long pendingCount() {
        return pending.values().stream().mapToLong(Map::size).sum();
    }

    /** Sends a request after the pending invalidations of its key, so that it cannot find an outdated entry. */
    CompletionStage<Reply> afterPending(Address key, Supplier<CompletionStage<Reply>> request) {
        Map<String, Long> marks = marks(key.stripe());
        if (marks.containsKey(ALL)) {
            return deliverClear(List.of(key.stripe())).thenCompose(delivered -> request.get());
        }
        return marks.containsKey(key.id())
                ? deliverKeys(List.of(key)).thenCompose(delivered -> request.get())
                : request.get();
    }

    /** Starts a delivery unless one is in progress. */
    void retry() {
        if (retrying.compareAndSet(false, true)) {
            var unused = deliverAll().whenComplete((done, failure) -> retrying.set(false));
        }
    }

    CompletableFuture<Void> deliverAll() {
        List<Integer> cleared = new ArrayList<>();
        List<CompletableFuture<Void>> deliveries = new ArrayList<>();
        pending.forEach((stripe, marks) -> {
            List<String> ids = List.copyOf(marks.keySet());
            if (ids.contains(ALL)) {
                cleared.add(stripe);
            } else {
                deliveries.add(inBatches(
                        ids.stream().map(id -> new Address(cache, stripe, id)).toList(), this::deliverKeys));
            }
        });
        deliveries.add(deliverClear(cleared));
        return all(deliveries.stream());
    }

    private CompletableFuture<Void> deliverClear(List<Integer> stripes) {
        long sentAt = clock.get();
        return sendClear(
                stripes,
                (stripe, sent) -> sent.thenRun(() ->
                        unmark(stripe, marks -> marks.values().removeIf(mark -> mark <= sentAt))));
    }

    private CompletableFuture<Void> deliverKeys(List<Address> keys) {
        long sentAt = clock.get();
        return sendEviction(keys)
                .thenRun(() -> keys.forEach(key -> unmark(
                        key.stripe(),
                        marks -> marks.computeIfPresent(key.id(), (id, mark) -> mark <= sentAt ? null : mark))));
    }

    private Map<String, Long> marks(int stripe) {
        return pending.getOrDefault(stripe, Map.of());
    }

    private void mark(int stripe, String id) {

        pending.compute(stripe, (unused, existing) -> {
            Map<String, Long> marks = existing == null ? new ConcurrentHashMap<>() : existing;
            marks.put(id, clock.incrementAndGet());
            return marks;
        });
        memory.context.addUndelivered(this);
        memory.context
                .holders()
                .onUndeliveredInvalidation(
                        () -> "cache '" + Text.printable(TopicName.given(cache)) + "'", memory.context::deliverSoon);
    }

    private void unmark(int stripe, Consumer<Map<String, Long>> removal) {
        pending.computeIfPresent(stripe, (unused, marks) -> {
            removal.accept(marks);
            return marks.isEmpty() ? null : marks;
        });
    }

    private CompletableFuture<Void> sendEviction(List<Address> keys) {
        return store.evict(keys, settlingTime)
                .thenAccept(reply -> keys.forEach(key -> memory.invalidate(key, reply.position())))
                .toCompletableFuture();
    }

    /** Clears stripes, and passes each with its outcome to the last step. */
    private CompletableFuture<Void> sendClear(
            List<Integer> stripes, BiFunction<Integer, CompletableFuture<Void>, CompletableFuture<Void>> last) {
        List<CompletionStage<Reply>> replies = store.clearStripes(cache, stripes, settlingTime);
        return all(IntStream.range(0, stripes.size()).mapToObj(i -> {
            int stripe = stripes.get(i);
            CompletionStage<Void> applied = replies.get(i).thenAccept(reply -> memory.clear(stripe, reply.position()));
            return last.apply(stripe, applied.toCompletableFuture());
        }));
    }

    /** Sends one message at a time, and stops at the first failure. */
    private static CompletableFuture<Void> inBatches(
            List<Address> keys, Function<List<Address>, CompletableFuture<Void>> send) {
        CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);
        for (int from = 0; from < keys.size(); from += KEYS_PER_MESSAGE) {
            List<Address> batch = keys.subList(from, Math.min(keys.size(), from + KEYS_PER_MESSAGE));
            sent = sent.thenCompose(previous -> send.apply(batch));
        }
        return sent;
    }

    private static CompletableFuture<Void> all(Stream<CompletableFuture<Void>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
    }
}
