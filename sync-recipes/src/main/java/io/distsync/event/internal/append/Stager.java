package io.distsync.event.internal.append;

import io.distsync.CommitBuilder;
import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.StagingArea;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.event.AppendResult;
import io.distsync.event.WrongVersionException;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.CohortPointer;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Tail;
import io.distsync.event.internal.format.Totals;
import io.distsync.event.internal.read.Receipt;
import io.distsync.event.internal.read.StreamReader;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.RetryTurn;
import io.distsync.internal.service.RawTopic;
import io.distsync.internal.service.RecipeMap;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stages one append in a transaction, with the same results as the {@link Appender}. It makes every decision under the lock of the
 * stream, so the store can move the entries later without any check (ADR 0056).
 *
 * @param shared the topic outside the transaction, for the writes that need its head and need not roll back
 * @param staged the entries as the staging area shows them
 */
public record Stager(
        String store,
        RawTopic shared,
        SyncMap<byte[]> staged,
        StagingArea area,
        long maxBytes,
        Duration idempotencyWindow) {

    /** Completes the append without a position, or throws its failure. */
    public void submit(PendingAppend pending) {
        pending.succeed(new AppendResult(stage(pending.append()), Version.ABSENT));
    }

    private long stage(Append append) {
        String stream = append.stream();
        Fence fence = append.fence();
        Map<String, FencingToken> tokens = fence == null ? Map.of() : fence.tokens();
        if (fence != null) {
            raise(fence);
        }
        StagingArea.Locked locked = area.lock(Keys.stream(stream), RetryTurn.keyOf(stream), tokens.keySet());
        Addition addition = new Addition(stream, tailOf(stream, locked.last()), false);

        Receipt earlier = findEarlier(append, addition.version());
        if (earlier != null && idsOf(stream, earlier).equals(append.ids())) {
            return earlier.first() + earlier.count() - 1;
        }
        requireRoom();
        requireCurrent(tokens, locked.fences());
        if (earlier != null && append.receiptKey() != null) {
            throw append.reusedId();
        }
        if (!addition.tryAdd(append)) {
            throw new WrongVersionException(stream, append.expected(), addition.version());
        }
        new ChunkLayout(CohortRule.Division.withoutCohort(List.of(addition)))
                .stageIn(area, receiptOf(append, addition));
        return addition.version();
    }

    /** An ordinary commit waits for the transactions of earlier holders, and moves their events. Later appends only share the fence. */
    private void raise(Fence fence) {
        List<String> lower =
                lowerFences(fence.tokens(), area.fences(fence.tokens().keySet()));
        for (String name : lower) {
            if (area.holdsFence(name)) {
                throw new IllegalStateException(
                        "this transaction has used an older token of fence '" + Text.quote(name)
                                + "', so the newer holder would wait for its own transaction; use one transaction for each token");
            }
        }
        if (!lower.isEmpty()) {
            prepare(commit -> Fencing.addTo(commit, fence.tokens()));
        }
    }

    private static List<String> lowerFences(Map<String, FencingToken> tokens, Map<String, Version> recorded) {
        return tokens.entrySet().stream()
                .filter(token ->
                        token.getValue().version().isNewerThan(recorded.getOrDefault(token.getKey(), Version.ABSENT)))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void requireCurrent(Map<String, FencingToken> tokens, Map<String, Version> recorded) {
        tokens.forEach((name, token) -> {
            Version newest = recorded.getOrDefault(name, Version.ABSENT);
            if (newest.isNewerThan(token.version())) {
                throw Fencing.stale(name, token.version(), newest);
            }
        });
        if (!lowerFences(tokens, recorded).isEmpty()) {
            throw new BackendUnavailableException("the append was not staged, because the store has lost its fence");
        }
    }

    private void requireRoom() {
        long bytes = maxBytes == Long.MAX_VALUE
                ? 0
                : Totals.of(staged.read(Totals.SELECTION).entries()).bytes();
        if (bytes >= maxBytes) {
            throw Appender.full(store, bytes, maxBytes);
        }
    }

    /** The commits of a cohort do not name its members, so only a seal keeps them from extending a locked stream. */
    private Tail tailOf(String stream, @Nullable Entry last) {
        if (last == null) {
            return Tail.EMPTY;
        }
        MapEntry<byte[]> entry =
                new MapEntry<>(last.key(), new Versioned<>(last.payload().bytes(), last.version(), true), null);
        if (!CohortPointer.matches(entry)) {
            return Chunk.of(entry).tail();
        }
        String cohort = CohortPointer.of(entry).cohort();
        if (staged.get(Keys.seal(cohort)).isEmpty()) {
            Consumer<CommitBuilder<byte[]>> seal = commit -> Cohort.seal(commit.expectExists(cohort), cohort);
            if (area.preparesInTransaction()) {
                var unused = RecipeMap.of(staged).commitUntraced(seal);
            } else {
                prepare(seal);
            }
        }
        return new StreamReader(staged, stream).entryAt(Long.MAX_VALUE);
    }

    /** Whatever the outcome of a preparing commit is, the append has not happened. */
    private void prepare(Consumer<CommitBuilder<byte[]>> commit) {
        try {
            CompletableFuture<?> outcome = shared.map().commitAsync(commit);
            area.requireConnectionFor(outcome);
            Futures.join(outcome);
        } catch (OutcomeUnknownException e) {
            throw NotAppliedException.transientFailure("the append was not staged, because the store did not reply", e);
        }
    }

    /** Returns the numbers that an earlier call of the same append would have used. */
    private @Nullable Receipt findEarlier(Append append, long version) {
        if (append.receiptKey() != null) {
            return Receipt.find(staged, append.receiptKey());
        }
        long expected = append.precondition().minimum();
        return append.ids().isEmpty() || version <= expected
                ? null
                : new Receipt(expected + 1, append.ids().size());
    }

    /** Reads backwards, because a cursor would depend on the positions. */
    private List<String> idsOf(String stream, Receipt numbers) {
        NavigableMap<Long, String> ids = new TreeMap<>();
        long end = numbers.first() + numbers.count();
        for (long next = end - 1; next >= numbers.first(); next = ids.firstKey() - 1) {
            new StreamReader(staged, stream)
                    .backwards(next, 1)
                    .slices()
                    .forEach(slice -> slice.events().forEach(event -> ids.put(event.number(), event.id())));
            if (!ids.containsKey(next)) {
                return List.of();
            }
        }
        return List.copyOf(ids.subMap(numbers.first(), end).values());
    }

    private List<Mutation.Put> receiptOf(Append append, Addition addition) {
        if (append.receiptKey() == null) {
            return List.of();
        }
        Receipt receipt =
                new Receipt(addition.tail().number() + 1, append.events().size());
        return List.of(new Mutation.Put(
                append.receiptKey(), Payload.ofBytes(receipt.encode()), LeaseRule.fixed(idempotencyWindow)));
    }
}
