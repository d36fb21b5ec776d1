package io.distsync.cache;

import io.distsync.cache.CacheLookup.Hit;
import io.distsync.cache.Levels.Answer;
import io.distsync.cache.Levels.Intent;
import io.distsync.cache.Levels.Ticket;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * One call of {@link SyncCache#getAll}, on the calling thread. It fills its own keys before it waits for the loads of
 * other callers, so overlapping calls never wait for each other.
 */
final class BulkLoad<K, V> {

    private static final int MAX_REQUESTS_IN_FLIGHT = 1_000;

    private final Levels<V> levels;
    private final Claims<V> claims;
    private final Function<? super Set<K>, ? extends Map<? extends K, ? extends V>> loader;
    private final Map<K, Hit<V>> results = new HashMap<>();

    BulkLoad(
            Levels<V> levels,
            Claims<V> claims,
            Function<? super Set<K>, ? extends Map<? extends K, ? extends V>> loader) {
        this.levels = levels;
        this.claims = claims;
        this.loader = loader;
    }

    Map<K, Hit<V>> run(Map<K, CacheKey> keys) {
        Map<K, Ticket> granted = misses(pipeline(keys, (key, caller) -> levels.read(key, Intent.LOOKUP, caller)));
        Map<K, Ticket> held = new LinkedHashMap<>(granted);
        held.values().removeIf(Ticket::granted);
        granted.keySet().removeAll(held.keySet());
        load(granted);
        load(misses(pipeline(held, (ticket, caller) -> claims.claim(ticket.key(), Intent.LOOKUP, caller, () -> {}))));
        return results;
    }

    /** Records the hits, and returns the tickets of the other keys. */
    private Map<K, Ticket> misses(Map<K, Answer<V>> answers) {
        Map<K, Ticket> tickets = new LinkedHashMap<>();
        answers.forEach((key, answer) -> {
            Hit<V> hit = answer.hit();
            if (hit == null) {
                tickets.put(key, answer.ticket());
            } else {
                levels.counters.storeHits.increment();
                results.put(key, hit);
            }
        });
        return tickets;
    }

    private void load(Map<K, Ticket> tickets) {
        if (tickets.isEmpty()) {
            return;
        }
        levels.counters.misses.add(tickets.size());
        Map<? extends K, ? extends V> loaded = callLoader(tickets);
        pipeline(
                        tickets,
                        (ticket, caller) ->
                                levels.fill(ticket, loaded.get(ticket.key().given()), caller))
                .forEach((key, filled) ->
                        results.put(key, Objects.requireNonNullElse(filled.current(), new Found<V>(loaded.get(key)))));
    }

    private Map<? extends K, ? extends V> callLoader(Map<K, Ticket> tickets) {
        long startNanos = levels.context.nanos();
        try {
            Map<? extends K, ? extends V> loaded = Objects.requireNonNull(
                    loader.apply(Collections.unmodifiableSet(tickets.keySet())), "the loader returned null");
            levels.counters.loads.increment();
            return loaded;
        } catch (RuntimeException e) {
            levels.counters.loadFailures.increment();
            tickets.values().forEach(ticket -> levels.hold(ticket, Duration.ZERO));
            throw e;
        } finally {
            levels.counters.loadNanos.add(levels.context.nanos() - startNanos);
        }
    }

    private <T, R> Map<K, R> pipeline(Map<K, T> inputs, BiFunction<T, Executor, CompletableFuture<R>> request) {
        Map<K, R> replies = new LinkedHashMap<>();
        Iterator<Map.Entry<K, T>> remaining = inputs.entrySet().iterator();
        while (remaining.hasNext()) {
            Map<K, CompletableFuture<R>> sent = new LinkedHashMap<>();
            levels.context.await(caller -> {
                while (remaining.hasNext() && sent.size() < MAX_REQUESTS_IN_FLIGHT) {
                    Map.Entry<K, T> input = remaining.next();
                    sent.put(input.getKey(), request.apply(input.getValue(), caller));
                }
                return CompletableFuture.allOf(sent.values().toArray(CompletableFuture[]::new));
            });
            sent.forEach((key, reply) -> replies.put(key, reply.join()));
        }
        return replies;
    }
}
