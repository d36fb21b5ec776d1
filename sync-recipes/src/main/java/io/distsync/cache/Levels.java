package io.distsync.cache;

import io.distsync.backend.CacheStore;
import io.distsync.backend.CacheStore.Address;
import io.distsync.backend.CacheStore.Claim;
import io.distsync.backend.CacheStore.Fill;
import io.distsync.backend.CacheStore.Reply;
import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.MemoryEntry.Content;
import io.distsync.cache.MemoryStripe.Stamp;
import io.distsync.cache.internal.key.KeyIds;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.recipe.cache.CacheFormat;
import io.distsync.internal.text.TopicName;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes single requests to the store and applies their replies to memory. An outage is a result, not a failure. */
final class Levels<V> {

    /* Threads. This class has no mutable state. Values are decoded on the given executor, never on an I/O thread. */

    /** Each granted claim restarts this time, so the token of a key in demand outlives any load. */
    private static final Duration TOKEN_LIFETIME = Duration.ofMinutes(5);

    private static final Duration ANY_TIME_TO_LIVE = Duration.ofMillis(Limits.MAX_INTEGER);

    final CacheContext context;
    final CacheOptions options;
    final CacheCounters counters = new CacheCounters();
    final MemoryLevel<V> memory;
    final Invalidations invalidations;
    final ValueEncoding<V> encoding;
    final long refreshWindowNanos;
    private final CacheStore store;

    Levels(String cache, CacheFormat<V> format, CacheOptions options, CacheContext context) {
        this.context = context;
        this.options = options;
        store = context.store();
        memory = new MemoryLevel<>(context, options, counters);
        invalidations = new Invalidations(cache, store, options.settlingTime(), memory, counters);
        encoding = new ValueEncoding<>(TopicName.given(cache), format, options.maxValueBytes(), counters);
        refreshWindowNanos = CacheRules.refreshWindow(options).toNanos();
    }

    /** The purpose of a read, which determines its claim. */
    enum Intent {
        /** The caller will not load the key. */
        READ,
        /** The caller may fill the key, but others should not wait for it. */
        MAY_FILL,
        /** The application loads the key, and may never report back. */
        LOOKUP,
        /** The cache runs the loader. */
        LOAD,
        /** The cache runs the loader if the value is about to expire. */
        REFRESH
    }

    /**
     * The right to fill a key.
     *
     * @param granted whether the caller should load now, instead of waiting for another load
     * @param first whether the token was created for this caller
     * @param foreign whether the store has a value that this node cannot use, such as one of another release
     * @param failure the reason why the store did not answer
     */
    record Ticket(
            CacheKey key,
            Intent intent,
            long token,
            boolean granted,
            boolean first,
            boolean settling,
            boolean foreign,
            Stamp stamp,
            long issuedAtNanos,
            @Nullable Throwable failure) {}

    /** The result of a read. The ticket is for a caller that received no value. */
    record Answer<V>(@Nullable Hit<V> hit, Ticket ticket) {}

    CompletableFuture<Answer<V>> read(CacheKey key, Intent intent, Executor executor) {
        Hit<V> unindexed = KeyIds.hasIdentityEquals(key.id()) ? memory.table.freshById(key) : null;
        if (unindexed != null) {
            return CompletableFuture.completedFuture(
                    new Answer<>(unindexed, ticket(key, intent, null, new Reply(0, false), false, null)));
        }
        Duration window = intent == Intent.REFRESH ? Duration.ofNanos(refreshWindowNanos) : Duration.ZERO;
        return read(key, intent, window, executor);
    }

    /** A value that this node cannot use needs a second request, which claims the token in spite of the value. */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose flattens the nested future
    private CompletableFuture<Answer<V>> read(CacheKey key, Intent intent, Duration window, Executor executor) {
        Exchange<V> exchange = new Exchange<>(this, key);
        Claim claim = claim(intent, window);
        boolean second = window.equals(ANY_TIME_TO_LIVE);
        return exchange.query(() -> store.read(key.address(), claim), executor, (reply, failure) -> {
                    if (reply == null) {
                        Ticket ticket = ticket(key, intent, claim, new Reply(0, true), false, failure);
                        return CompletableFuture.completedFuture(new Answer<V>(null, ticket));
                    }
                    Found<V> decoded = second && reply.granted() ? null : exchange.decode(reply);
                    boolean foreign = decoded == null && reply.value() != null;
                    Ticket ticket = ticket(key, intent, claim, reply, foreign, null);
                    boolean reloads = intent == Intent.REFRESH && (reply.granted() || foreign);
                    Hit<V> hit = reloads ? null : exchange.current(reply, decoded);
                    if (foreign && hit == null && !reply.granted() && intent != Intent.READ && !second) {
                        return read(key, intent, ANY_TIME_TO_LIVE, executor);
                    }
                    if (hit != null) {
                        hold(ticket, Duration.ZERO); // memory may have a value that the store lacks
                    }
                    return CompletableFuture.completedFuture(new Answer<>(hit, ticket));
                })
                .thenCompose(Function.identity());
    }

    private Ticket ticket(
            CacheKey key,
            Intent intent,
            @Nullable Claim claim,
            Reply reply,
            boolean foreign,
            @Nullable Throwable failure) {
        if (failure == null && reply.granted() && reply.token() == CacheStore.NO_TOKEN) {
            counters.storeFailures.increment();
        }
        return new Ticket(
                key,
                intent,
                reply.token(),
                reply.granted(),
                claim != null && claim.token() == reply.token(),
                reply.settling(),
                foreign,
                memory.stripe(key.address()).stamp(key.id()),
                context.nanos(),
                failure);
    }

    private @Nullable Claim claim(Intent intent, Duration refreshWindow) {
        if (intent == Intent.READ) {
            return null;
        }
        return new Claim(
                Randomness.current().nextLong(1, Limits.MAX_INTEGER),
                TOKEN_LIFETIME.plus(options.hardTimeout()),
                intent == Intent.MAY_FILL ? Duration.ZERO : options.loadWait(),
                intent == Intent.LOAD || intent == Intent.REFRESH,
                refreshWindow);
    }

    /** Makes other readers wait for the given time from now. A failure costs at most another load. */
    void hold(Ticket ticket, Duration time) {
        if (ticket.granted() && ticket.token() != CacheStore.NO_TOKEN && ticket.intent() != Intent.MAY_FILL) {
            var unused = store.hold(ticket.key().address(), ticket.token(), time);
        }
    }

    /** Stores a loaded value if the ticket is still valid. The caller uses the current value, or else its own. */
    CompletableFuture<Filled<V>> fill(Ticket ticket, @Nullable V value, Executor executor) {
        return fill(ticket, value, isExclusive(ticket), executor);
    }

    /** Implements {@link CacheLookup.Miss#fillOrEvictAsync}. */
    CompletableFuture<Void> fillOrEvict(Ticket ticket, @Nullable V value) {
        Address address = ticket.key().address();
        boolean exclusive = isExclusive(ticket);
        return fill(ticket, value, exclusive, context::execute).thenCompose(filled -> {
            if (exclusive && filled.current() != null && !filled.has(value)) {
                if (store.holdsValues()) {
                    return CacheContext.resumeOn(context::execute, invalidations.evict(List.of(address)));
                }
                memory.discard(address);
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Loads that no longer exclude each other must not reject each other, or none of them would ever be stored. */
    private boolean isExclusive(Ticket ticket) {
        return switch (ticket.intent()) {
            case LOAD -> mayHold(ticket);
            case LOOKUP -> ticket.first() && isYoungerThan(ticket, options.loadWait());
            case READ, MAY_FILL, REFRESH -> false;
        };
    }

    CompletableFuture<Filled<V>> fill(Ticket ticket, @Nullable V value, boolean exclusive, Executor executor) {
        Duration timeToLive = timeToLive(ticket, value);
        CompletableFuture<Filled<V>> confirmed;
        if (ticket.token() == CacheStore.NO_TOKEN) {
            confirmed = CompletableFuture.completedFuture(new Filled<>(false, null, ticket.failure()));
        } else {
            // Encoding also precedes keepBeside, because a format may learn from it to decode the stored value.
            Fill fill = new Fill(ticket.token(), encode(ticket.key(), value, timeToLive), timeToLive, exclusive, false);
            confirmed = ticket.foreign() && options.maximumSize() > 0
                    ? keepBeside(ticket, value, fill, executor)
                    : sendFill(ticket, value, fill, executor);
        }
        return confirmed.thenApply(filled -> {
            Address address = ticket.key().address();
            if (filled.failure() != null && store.holdsValues()) {
                invalidations.evictLater(address); // the store may have an older value than the caller has seen
            }
            boolean undecided = filled.failure() != null || ticket.token() == CacheStore.NO_TOKEN;
            if (undecided && keepUnconfirmed(ticket, value, timeToLive)) {
                return new Filled<>(true, null, filled.failure());
            }
            if (filled.current() == null && (exclusive || ticket.intent() == Intent.LOAD)) {
                memory.stripe(address).discard(address.id()); // so may memory
            }
            return filled;
        });
    }

    /** Stores a value that no loader has read, so the settling time does not apply. */
    CompletableFuture<Filled<V>> insert(Ticket ticket, @Nullable V value, Executor executor) {
        Duration timeToLive = timeToLive(value);
        Fill fill = new Fill(ticket.token(), encode(ticket.key(), value, timeToLive), timeToLive, false, false);
        return sendFill(ticket, value, fill, executor);
    }

    /**
     * Keeps a loaded value in memory and leaves the foreign value in the store, so that two releases do not displace
     * each other. A write voids the token, so a read that still finds the token proves that the load is current.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose flattens the nested future
    private CompletableFuture<Filled<V>> keepBeside(Ticket ticket, @Nullable V value, Fill fill, Executor executor) {
        Exchange<V> exchange = new Exchange<>(this, ticket.key());
        return exchange.query(() -> store.read(ticket.key().address(), null), executor, (reply, failure) -> {
                    if (reply == null) {
                        return CompletableFuture.completedFuture(new Filled<V>(false, null, failure));
                    }
                    if (reply.token() != ticket.token() || reply.value() == null) {
                        return sendFill(ticket, value, fill, executor);
                    }
                    Hit<V> earlier = ticket.intent() == Intent.REFRESH ? null : memory.table.freshById(ticket.key());
                    if (earlier == null) {
                        exchange.keep(reply, value, fill.timeToLive(), ticket.settling());
                    }
                    hold(ticket, Duration.ZERO);
                    return CompletableFuture.completedFuture(
                            new Filled<V>(earlier == null, earlier == null ? new Found<>(value) : earlier, null));
                })
                .thenCompose(Function.identity());
    }

    private CompletableFuture<Filled<V>> sendFill(Ticket ticket, @Nullable V value, Fill fill, Executor executor) {
        Exchange<V> exchange = new Exchange<>(this, ticket.key());
        return exchange.query(() -> store.fill(ticket.key().address(), fill), executor, (reply, failure) -> {
            if (reply == null) {
                return new Filled<>(false, null, failure);
            }
            if (!reply.granted()) {
                counters.rejectedFills.increment();
                Hit<V> current = exchange.current(reply, exchange.decode(reply));
                boolean same = fill.value() != null && Arrays.equals(fill.value(), reply.value());
                return new Filled<>(false, same ? new Found<>(value) : current, null); // V may lack equals
            }
            counters.puts.increment();
            exchange.keep(reply, value, fill.timeToLive(), ticket.settling());
            return new Filled<>(true, new Found<>(value), null);
        });
    }

    /** Returns whether a load may still keep other readers waiting. */
    boolean mayHold(Ticket ticket) {
        return isYoungerThan(ticket, CacheRules.maxHold(options));
    }

    private boolean isYoungerThan(Ticket ticket, Duration age) {
        return context.nanos() - ticket.issuedAtNanos() < age.toNanos();
    }

    private boolean keepUnconfirmed(Ticket ticket, @Nullable V value, Duration timeToLive) {
        long end = ticket.issuedAtNanos()
                + CacheRules.min(timeToLive, options.maxStale()).toNanos();
        return end > context.nanos()
                && memory.stripe(ticket.key().address())
                        .keepUnconfirmed(ticket.key(), ticket.stamp(), new Content<>(value, Long.MAX_VALUE, end, end));
    }

    /** Implements {@link CacheLookup.Miss#putAsync}. */
    CompletableFuture<Void> fillOrPut(Ticket ticket, @Nullable V value) {
        if (ticket.token() == CacheStore.NO_TOKEN) {
            return put(ticket.key(), value, shortTimeToLive(value));
        }
        Duration timeToLive = timeToLive(ticket, value);
        Fill fill = new Fill(ticket.token(), encode(ticket.key(), value, timeToLive), timeToLive, false, true);
        return sendFill(ticket, value, fill, context::execute).thenCompose(filled -> {
            if (!filled.has(value)) {
                return put(ticket.key(), value, shortTimeToLive(value));
            }
            return store.holdsValues()
                    ? CompletableFuture.completedFuture(null)
                    : invalidations.evictElsewhere(ticket.key().address());
        });
    }

    /** Overwrites a key. The result may complete on an I/O thread, and never fails. */
    CompletableFuture<Void> put(CacheKey key, @Nullable V value) {
        return put(key, value, timeToLive(value));
    }

    private CompletableFuture<Void> put(CacheKey key, @Nullable V value, Duration timeToLive) {
        Address address = key.address();
        byte[] encoded = encode(key, value, timeToLive);
        counters.puts.increment();
        memory.loads.remove(address);
        memory.stripe(address).remove(key.id());
        Exchange<V> exchange = new Exchange<>(this, key);
        CompletionStage<Reply> sent = encoded == null
                ? store.evict(List.of(address), options.settlingTime())
                : store.put(address, encoded, timeToLive);
        return exchange.handle(sent.toCompletableFuture(), (reply, failure) -> {
                    if (reply == null) {
                        invalidations.evictLater(address);
                        memory.discard(address);
                    } else if (reply.granted() || encoded == null) {
                        exchange.keep(reply, value, timeToLive, false);
                    } else {
                        counters.storeFailures.increment();
                        memory.invalidate(address, reply.position());
                    }
                    return address;
                })
                .thenRun(() -> {});
    }

    private Duration timeToLive(@Nullable V value) {
        return CacheRules.timeToLive(options, value, Randomness.current().nextDouble());
    }

    private Duration timeToLive(Ticket ticket, @Nullable V value) {
        return ticket.settling() ? shortTimeToLive(value) : timeToLive(value);
    }

    private Duration shortTimeToLive(@Nullable V value) {
        return CacheRules.min(timeToLive(value), options.settlingTimeToLive());
    }

    private byte @Nullable [] encode(CacheKey key, @Nullable V value, Duration timeToLive) {
        return store.holdsValues() && !key.ambiguous() && !timeToLive.isZero() ? encoding.encode(value) : null;
    }
}
