package io.distsync.cache;

import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.Payload;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.Levels.Answer;
import io.distsync.cache.Levels.Intent;
import io.distsync.cache.Levels.Ticket;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.SyncException;
import io.distsync.internal.concurrent.EventLoops;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.context.GrantScope;
import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.cache.CacheFormat;
import io.distsync.internal.recipe.cache.DeferrableCache;
import io.distsync.internal.recipe.cache.PinnedKey;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers memory hits, validates all other calls, and passes them to {@link Levels} and {@link LoadRunner}. The class
 * exceeds 400 lines because it implements each method of two interfaces.
 */
final class DefaultSyncCache<K, V> implements SyncCache<K, V>, DeferrableCache<V> {

    /*
     * Threads. A blocking read runs its steps on the calling thread. A blocking write ignores interrupts, because the
     * source has already changed and the store answers in bounded time. Futures never complete on an I/O thread.
     */

    final CacheKeys keyEncoder;
    private final String name;
    private final CacheContext context;
    private final Levels<V> levels;
    private final Claims<V> claims;
    private final LoadRunner<V> loads;
    private final EntryTable<V> table;
    private final HitCounter memoryHits;
    private final GrantScopes holders;
    private final Set<CompletableFuture<Void>> writesInFlight = ConcurrentHashMap.newKeySet();

    DefaultSyncCache(
            String name, String storedName, CacheFormat<V> format, CacheOptions options, CacheContext context) {
        this.name = name;
        keyEncoder = new CacheKeys(
                name, storedName, context.store().stripes(), options.keyMapper(), context.disagreements());
        this.context = context;
        levels = new Levels<>(storedName, format, options, context);
        claims = new Claims<>(levels);
        loads = new LoadRunner<>(name, levels, claims);
        table = levels.memory.table;
        memoryHits = levels.counters.memoryHits;
        holders = context.holders();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public CacheOptions options() {
        return levels.options;
    }

    @Override
    public @Nullable V getIfPresent(K key) {
        MemoryEntry<V> entry = fromConfirmedMemory(key);
        if (entry != null) {
            return entry.value();
        }
        return fromStore(key, Intent.READ) instanceof Hit<V> hit ? hit.value() : null;
    }

    @Override
    public @Nullable Hit<V> getEntry(K key) {
        MemoryEntry<V> entry = fromConfirmedMemory(key);
        if (entry != null) {
            return entry;
        }
        return fromStore(key, Intent.READ) instanceof Hit<V> hit ? hit : null;
    }

    @Override
    public @Nullable V get(K key, Function<? super K, ? extends @Nullable V> loader) {
        Objects.requireNonNull(loader, "loader");
        MemoryEntry<V> entry = fromConfirmedMemory(key);
        if (entry == null) {
            return loads.get(forRead(key), () -> CompletableFuture.completedFuture(loader.apply(key)))
                    .value();
        }
        if (context.coarseNanos() >= entry.refreshAtNanos) {
            loads.refresh(entry, () -> CompletableFuture.completedFuture(loader.apply(key)));
        }
        return entry.value();
    }

    @Override
    public CompletableFuture<@Nullable V> getAsync(
            K key, Function<? super K, ? extends CompletionStage<? extends @Nullable V>> loader) {
        Objects.requireNonNull(loader, "loader");
        return getAsync(key, () -> loader.apply(key), false);
    }

    @Override
    @SuppressWarnings("unchecked") // The caller has a key of this cache.
    public CompletableFuture<@Nullable V> getForCaller(
            Object key, Supplier<? extends CompletionStage<? extends @Nullable V>> loader) {
        return getAsync((K) key, loader::get, true);
    }

    CompletableFuture<@Nullable V> getAsync(K key, LoadRunner.Loader<V> loader, boolean prefersCaller) {
        MemoryEntry<V> entry = fromMemory(key);
        if (entry == null) {
            return async(() -> prefersCaller && EventLoops.mayBlock()
                            ? loads.startOnCaller(forRead(key), loader)
                            : loads.getAsync(forRead(key), loader))
                    .<@Nullable V>thenApply(Hit::value);
        }
        if (context.coarseNanos() >= entry.refreshAtNanos) {
            loads.refresh(entry, loader);
        }
        return CompletableFuture.<@Nullable V>completedFuture(entry.value());
    }

    @Override
    public Map<K, V> getAll(
            Collection<? extends K> keys, Function<? super Set<K>, ? extends Map<? extends K, ? extends V>> loader) {
        Objects.requireNonNull(loader, "loader");
        Map<K, @Nullable Hit<V>> hits = new LinkedHashMap<>();
        Map<K, CacheKey> missing = new LinkedHashMap<>();
        for (K key : keys) {
            MemoryEntry<V> entry = fromConfirmedMemory(key);
            hits.put(key, entry);
            if (entry == null) {
                missing.put(key, forRead(key));
            }
        }
        hits.putAll(new BulkLoad<K, V>(levels, claims, loader).run(missing));
        Map<K, V> values = new LinkedHashMap<>();
        hits.forEach((key, hit) -> {
            if (hit != null && hit.value() != null) {
                values.put(key, hit.value());
            }
        });
        return Collections.unmodifiableMap(values);
    }

    @Override
    public CacheLookup<V> lookup(K key) {
        MemoryEntry<V> entry = fromConfirmedMemory(key);
        return entry != null ? entry : context.await(caller -> claim(key, caller));
    }

    @Override
    public CompletableFuture<CacheLookup<V>> lookupAsync(K key) {
        MemoryEntry<V> entry = fromMemory(key);
        return entry != null ? CompletableFuture.completedFuture(entry) : async(() -> claim(key, context::execute));
    }

    @Override
    public CacheLookup<V> lookupNow(K key) {
        MemoryEntry<V> entry = fromConfirmedMemory(key);
        return entry != null ? entry : fromStore(key, Intent.MAY_FILL);
    }

    /** Counts and returns a memory hit that needs neither a copy nor a refresh. Counts nothing otherwise. */
    @Nullable
    MemoryEntry<V> plainHit(K key) {
        MemoryEntry<V> entry = table.fresh(Objects.requireNonNull(key, "key"));
        if (entry == null || ValueSnapshot.isSnapshot(entry.value()) || context.coarseNanos() >= entry.refreshAtNanos) {

            return null;
        }
        memoryHits.increment();
        return entry;
    }

    private @Nullable MemoryEntry<V> fromConfirmedMemory(K key) {
        confirmIfHolding(key);
        return fromMemory(key);
    }

    /** Precedes each blocking read of memory. */
    void confirmIfHolding(K key) {
        GrantScope holder = holders.current();
        if (holder != null && !context.isConfirmedFor(holder)) {
            confirm(holder, key);
        }
    }

    /** Removes the entries that earlier holders have invalidated, or else the key, which may be one of them. */
    private void confirm(GrantScope holder, K key) {
        Objects.requireNonNull(key, "key");
        boolean isConfirmed = context.catchUp(holder, () -> {
            MemoryEntry<V> entry = table.fresh(key);
            return entry != null && levels.memory.state(entry.key.address().stripe()) != CacheStore.State.CONNECTED;
        });
        if (!isConfirmed) {
            forget(key);
        }
    }

    private @Nullable MemoryEntry<V> fromMemory(K key) {
        MemoryEntry<V> entry = table.fresh(Objects.requireNonNull(key, "key"));
        if (entry == null && table.hasCollisions()) {
            entry = table.freshById(keyEncoder.encode(key));
        }
        if (entry != null) {
            memoryHits.increment();
        }
        return entry;
    }

    private CacheLookup<V> fromStore(K key, Intent intent) {
        return toLookup(context.await(caller -> levels.read(forRead(key), intent, caller)));
    }

    private CompletableFuture<CacheLookup<V>> claim(K key, Executor executor) {
        return claims.claim(forRead(key), Intent.LOOKUP, executor, () -> {}).thenApply(this::toLookup);
    }

    private CacheLookup<V> toLookup(Answer<V> answer) {
        Hit<V> hit = answer.hit();
        (hit == null ? levels.counters.misses : levels.counters.storeHits).increment();
        return hit == null ? new TicketMiss(answer.ticket()) : hit;
    }

    @Override
    public void put(K key, @Nullable V value) {
        startPut(encode(key), value).join();
    }

    @Override
    public CompletableFuture<Void> putAsync(K key, @Nullable V value) {
        return writeAsync(() -> startPut(encode(key), value));
    }

    private CompletableFuture<Void> startPut(CacheKey key, @Nullable V value) {
        return key.unstable()
                ? CacheContext.resumeOn(context::execute, startClear()).thenCompose(done -> levels.put(key, value))
                : withTwinsEvicted(key, levels.put(key, value));
    }

    private CompletableFuture<Void> withTwinsEvicted(CacheKey key, CompletableFuture<Void> put) {
        List<Address> twins = keyEncoder.affectedBy(key).stream()
                .filter(twin -> !twin.equals(key.address()))
                .toList();
        return twins.isEmpty() ? put : CompletableFuture.allOf(put, levels.invalidations.evictAll(twins));
    }

    @Override
    public void joinKeyTypes() {
        keyEncoder.joinTypes();
    }

    @Override
    public @Nullable Hit<V> putIfAbsent(K key, @Nullable V value) {
        CacheKey encoded = encode(key);
        confirmIfHolding(key);
        while (true) { // each repetition means that another write has succeeded
            Answer<V> answer = context.await(caller -> levels.read(encoded, Intent.MAY_FILL, caller));
            if (answer.hit() != null) {
                return answer.hit();
            }
            Filled<V> filled = levels.insert(requireToken(answer.ticket()), value, context::execute)
                    .join();
            Throwable failure = filled.failure();
            if (failure != null) {
                throw CallerThread.unchecked(Futures.unwrap(failure));
            }
            if (filled.accepted()) {
                return null;
            }
        }
    }

    private Ticket requireToken(Ticket ticket) {
        if (ticket.token() != CacheStore.NO_TOKEN) {
            return ticket;
        }
        Throwable failure = ticket.failure();
        String store = "the store of cache " + Text.quote(name);
        throw failure == null
                ? new BackendUnavailableException(store + " is full")
                : new BackendUnavailableException(store + " cannot be reached", failure);
    }

    @Override
    public void evict(K key) {
        startEviction(encode(key)).join();
    }

    @Override
    public CompletableFuture<Void> evictAsync(K key) {
        return writeAsync(() -> startEviction(encode(key)));
    }

    @Override
    public PinnedKey pin(Object key) {
        return new DefaultPinnedKey(this, key);
    }

    @Override
    public Optional<Copy<V>> copy(V value) {
        return Optional.of(new Copy<>(value, () -> true));
    }

    @Override
    public List<Payload> invalidationsOf(List<String> ids) {
        return levels.invalidations.messages(
                ids.stream().flatMap(id -> keyEncoder.twinsOf(id).stream()).toList());
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> inCallerContext(
            CompletableFuture<T> lookup, Predicate<T> isMiss) {
        return loads.callers.carryTo(lookup, isMiss);
    }

    @Override
    public boolean hasUndelivered() {
        return levels.invalidations.hasPending();
    }

    CompletableFuture<Void> evictEncoded(CacheKey key) {
        return writeAsync(() -> startEviction(key));
    }

    private CompletableFuture<Void> startEviction(CacheKey encoded) {
        context.requireOpen();
        levels.counters.removals.increment();
        return encoded.unstable() ? startClear() : levels.invalidations.evictAll(keyEncoder.affectedBy(encoded));
    }

    @Override
    public void evictAll(Collection<? extends K> keys) {
        List<CacheKey> encoded = keys.stream().map(this::encode).toList();
        levels.counters.removals.add(encoded.size());
        if (encoded.stream().anyMatch(CacheKey::unstable)) {
            clear();
        } else {
            levels.invalidations
                    .evictAll(encoded.stream()
                            .flatMap(key -> keyEncoder.affectedBy(key).stream())
                            .toList())
                    .join();
        }
    }

    @Override
    public void clear() {
        startClear().join();
    }

    @Override
    public CompletableFuture<Void> clearAsync() {
        return writeAsync(this::startClear);
    }

    private CompletableFuture<Void> startClear() {
        context.requireOpen();
        return levels.invalidations.clear();
    }

    @Override
    public CacheMode mode() {
        return levels.invalidations.hasPending()
                ? CacheMode.LOCAL_ONLY
                : context.feed().mode();
    }

    @Override
    public CacheStatistics statistics() {
        return levels.counters.snapshot(table.size(), levels.invalidations.pendingCount());
    }

    @Override
    public String toString() {
        return "SyncCache[" + Text.printable(name) + "]";
    }

    /** Removes a key from the memory of this node only. */
    void forget(K key) {
        levels.memory.discard(encode(key).address());
    }

    Levels<V> levels() {
        return levels;
    }

    /** Waits for asynchronous writes, and makes a last attempt to deliver pending invalidations. */
    CompletableFuture<Void> close() {
        levels.memory.close();
        return CompletableFuture.allOf(writesInFlight.toArray(CompletableFuture[]::new))
                .thenCompose(written -> levels.invalidations.deliverAll());
    }

    private CacheKey encode(K key) {
        context.requireOpen();
        CacheKey known = table.knownKey(Objects.requireNonNull(key, "key"));
        return known != null ? known : keyEncoder.encode(key);
    }

    private CacheKey forRead(K key) {
        CacheKey encoded = encode(key);
        if (levels.options.feedLossPolicy() == FeedLossPolicy.FAIL
                && levels.memory.state(encoded.address().stripe()) != CacheStore.State.CONNECTED) {
            throw new BackendUnavailableException(
                    "cache " + Text.quote(name) + " receives no invalidations, and its feed loss policy is FAIL");
        }
        return encoded;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private CompletableFuture<Void> writeAsync(Supplier<CompletableFuture<Void>> write) {
        CompletableFuture<Void> written = async(write);
        writesInFlight.add(written);
        var unused = written.whenComplete((done, failure) -> writesInFlight.remove(written));
        return CacheContext.resumeOn(context::execute, written);
    }

    /** Throws for invalid arguments, and reports all other failures through the future. */
    private static <T> CompletableFuture<T> async(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (SyncException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private final class TicketMiss implements CacheLookup.Miss<V> {

        private final Ticket ticket;
        private volatile boolean abandoned;

        TicketMiss(Ticket ticket) {
            this.ticket = ticket;
        }

        @Override
        public boolean fill(@Nullable V value) {
            return fillAsync(value).join();
        }

        @Override
        public CompletableFuture<Boolean> fillAsync(@Nullable V value) {
            return levels.fill(ticket, value, false, context::execute).thenApply(Filled::accepted);
        }

        @Override
        public CompletableFuture<Void> fillOrEvictAsync(@Nullable V value) {
            return abandoned ? fillAsync(value).thenRun(() -> {}) : levels.fillOrEvict(ticket, value);
        }

        @Override
        public CompletableFuture<Void> putAsync(@Nullable V value) {
            return writeAsync(() -> ticket.key().unstable()
                    ? startPut(ticket.key(), value)
                    : withTwinsEvicted(ticket.key(), levels.fillOrPut(ticket, value)));
        }

        @Override
        public void abandon() {
            abandoned = true;
            levels.hold(ticket, Duration.ZERO);
        }
    }
}
