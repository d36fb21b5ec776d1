package io.distsync.event.internal.append;

import io.distsync.CommitOutcome;
import io.distsync.LeaseOptions;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.backend.Check;
import io.distsync.backend.Selection;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.StaleTokenException;
import io.distsync.error.SyncException;
import io.distsync.event.AppendResult;
import io.distsync.event.Expected;
import io.distsync.event.WrongVersionException;
import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.format.Tail;
import io.distsync.event.internal.format.Totals;
import io.distsync.event.internal.read.Receipt;
import io.distsync.internal.concurrent.Futures;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.Callbacks;
import io.distsync.internal.service.RawTopic;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Commits the appends of one node in batches, and preserves their order within each stream. */
public final class Appender {

    /*
     * Threads. Any thread adds to the queue. All other state belongs to the mailbox, whose thread blocks on the store
     * and never runs application code. Each call to the store ends within the service's timeout, and overdue appends
     * fail before the next call, so an append needs no timer.
     */

    /** The attempts that contended streams get before they wait for a turn. */
    private static final int ATTEMPTS_PER_TURN = 4;

    /** A trim of short streams can increase the size, so a node reads it again after each such fraction of the limit. */
    private static final int SIZE_READS_PER_LIMIT = 16;

    private final String store;
    private final RawTopic topic;
    private final long maxBytes;
    private final LeaseOptions receiptLease;
    private final Mailbox mailbox;
    private final AppendQueue queue;
    private final StreamTurns turns;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Tails tails = new Tails();
    private @Nullable Totals totals;
    private long nextSizeReadAt;

    public Appender(String store, RawTopic topic, long maxBytes, LeaseOptions receiptLease, Executor threads) {
        this.store = store;
        this.topic = topic;
        this.maxBytes = maxBytes;
        this.receiptLease = receiptLease;
        this.queue = new AppendQueue();
        this.mailbox = Mailbox.on(threads, Callbacks::logFailure);
        this.turns = new StreamTurns(topic.map(), this::schedule);
    }

    public void submit(PendingAppend append) {
        queue.add(append);
        schedule();
    }

    private void schedule() {
        if (!scheduled.get() && !scheduled.getAndSet(true)) {
            mailbox.post(this::drain);
        }
    }

    public AppendResult await(PendingAppend append) {
        return append.await();
    }

    /** Returns a future that completes when the submitted appends have been committed or have failed. */
    public CompletableFuture<Void> flush() {
        return turns.isEmpty() && !scheduled.get() && mailbox.size() == 0
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(
                        () -> {
                            turns.stop();
                            drain();
                        },
                        mailbox::post);
    }

    private void drain() {
        scheduled.set(false);
        for (List<PendingAppend> taken = nextBatch(); !taken.isEmpty(); taken = nextBatch()) {
            List<PendingAppend> batch = turns.admit(taken);
            List<PendingAppend> unfinished = List.of();
            try {
                unfinished = commitWithRetries(batch);
            } catch (RuntimeException | Error e) {
                tails.endCohort();
                batch.forEach(each -> each.fail(new OutcomeUnknownException("unexpected error during an append", e)));
            }
            turns.release(batch);
            unfinished.forEach(this::onDefeated);
            tails.evictEldest();
        }
    }

    private List<PendingAppend> nextBatch() {
        List<PendingAppend> ready = turns.takeReady();
        ready.forEach(each -> tails.onConflict(each.stream())); // Other nodes have appended in the meantime.
        queue.putBack(ready);
        return queue.take(topic.limits().maxPayloadBytes());
    }

    /** {@code Aggregates} catches the refusal of a command, and decides again within a turn of its own. */
    private void onDefeated(PendingAppend pending) {
        if (pending.isCommand()) {
            refuse(pending, tails.version(pending.stream()));
        } else {
            turns.setAside(pending);
        }
    }

    /** Returns the appends that other nodes have kept from succeeding. */
    private List<PendingAppend> commitWithRetries(List<PendingAppend> batch) {
        List<PendingAppend> unfinished = new ArrayList<>();
        List<PendingAppend> remaining = batch;
        for (int attempt = 0; attempt < ATTEMPTS_PER_TURN && !remaining.isEmpty(); attempt++) {
            // After a conflict, the commit also selects a tail, so the next attempt needs only one round trip.
            Retry retry = attempt(remaining, attempt == 0 ? null : remaining.get(0).stream());
            unfinished.addAll(commitWithRetries(retry.unaffected()));
            remaining = retry.conflicting();
        }
        unfinished.addAll(remaining);
        return unfinished;
    }

    /** The appends to send again. The unaffected appends get a commit without the conflicting streams. */
    private record Retry(List<PendingAppend> conflicting, List<PendingAppend> unaffected) {

        static final Retry NONE = new Retry(List.of(), List.of());
    }

    private Retry attempt(List<PendingAppend> candidates, @Nullable String contendedStream) {
        List<PendingAppend> batch = new ArrayList<>(candidates);
        AppendPlan plan;
        CommitOutcome<byte[]> outcome;
        try {
            removeOverdue(batch);
            if (!batch.isEmpty()) {
                readMissingState(batch);
            }
            removeOverdue(batch);
            batch.removeIf(each -> !each.markSent());
            if (batch.isEmpty()) {
                return Retry.NONE;
            }
            plan = new AppendPlan(batch, tails, topic.limits().maxPayloadBytes());
            Selection selection = contendedStream == null ? Selection.none() : Tail.selection(contendedStream);
            outcome = topic.commit(commit -> {
                plan.writeTo(commit.select(selection), receiptLease);
                plan.watchTurns(commit, turns::isContended);
            });
        } catch (SyncException e) {
            tails.endCohort();
            batch.forEach(each -> each.fail(e));
            return Retry.NONE;
        }
        if (outcome instanceof CommitOutcome.Committed<byte[]> committed) {
            onCommitted(batch, plan, committed);
            return Retry.NONE;
        }
        Retry retry = onConflict(batch, plan, (CommitOutcome.Conflict<byte[]>) outcome);
        if (contendedStream != null) {
            tails.assume(contendedStream, Tail.of(outcome.selected(), Map.of()));
        }
        return retry;
    }

    private void removeOverdue(List<PendingAppend> batch) {
        long now = topic.time().nanos();
        for (PendingAppend each : batch) {
            if (each.isOverdue(now)) {
                each.fail(new DeadlineExceededException("the append to stream '" + Text.quote(each.stream())
                        + "' was not applied within the timeout; the store is slow or the stream is contended"));
            }
        }
        batch.removeIf(PendingAppend::isDone);
    }

    /** Reads the unknown tails and the size in parallel, and refuses and empties the batch if the event store is full. */
    private void readMissingState(List<PendingAppend> batch) {
        Map<String, CompletableFuture<MapPage<byte[]>>> reads = new HashMap<>();
        for (PendingAppend each : batch) {
            long known = tails.version(each.stream());
            Tail guess = each.takeGuess();
            if (guess != null && known < guess.number()) {
                tails.assume(each.stream(), guess);
            } else if (known < each.append().precondition().minimum()) {
                var unused = reads.computeIfAbsent(
                        each.stream(), stream -> topic.map().readAsync(Tail.selection(stream)));
            }
        }
        if (totals == null || totals.bytes() >= Math.min(maxBytes, nextSizeReadAt)) {
            totals = Totals.of(topic.map().read(Totals.SELECTION).entries());
            nextSizeReadAt = totals.bytes() + maxBytes / SIZE_READS_PER_LIMIT;
        }
        if (totals.bytes() >= maxBytes) {
            RejectedException full = full(store, totals.bytes(), maxBytes);
            batch.forEach(each -> failUnlessRepeated(each, full));
            batch.clear();
            return;
        }
        if (!reads.isEmpty()) {
            assumeTails(batch, reads);
        }
    }

    static RejectedException full(String store, long bytes, long maxBytes) {
        return new RejectedException("event store '" + Text.quote(store) + "' holds " + bytes
                + " bytes, and its limit is " + maxBytes + "; trim it, delete streams or raise maxBytes");
    }

    private void assumeTails(List<PendingAppend> batch, Map<String, CompletableFuture<MapPage<byte[]>>> reads) {
        List<MapEntry<byte[]>> entries = reads.values().stream()
                .flatMap(read -> Futures.join(read).entries().stream())
                .toList();
        removeOverdue(batch);
        if (!batch.isEmpty()) {
            Map<String, Cohort> cohorts = Cohort.read(topic.map(), entries);
            // If a trim has just removed a cohort, the empty tail causes a conflict and another read.
            reads.forEach((stream, read) ->
                    tails.assume(stream, Objects.requireNonNullElse(Tail.of(read.join(), cohorts), Tail.EMPTY)));
        }
    }

    private void onCommitted(List<PendingAppend> batch, AppendPlan plan, CommitOutcome.Committed<byte[]> committed) {
        List<CommitOutcome.Written<byte[]>> written = committed.written();
        if (totals != null && !written.isEmpty()) {
            Totals updated = totals.afterAppend(written.get(written.size() - 1).versioned());
            totals = updated.appendedBytes() > totals.appendedBytes() ? updated : null; // null after a loss of data
        }
        ChunkLayout.Stored stored = plan.layout().stored(committed);
        for (int i = 0; i < batch.size(); i++) {
            PendingAppend pending = batch.get(i);
            AppendPlan.Verdict verdict = plan.verdict(i);
            if (verdict.accepted()) {
                Version position = stored.position(pending.stream(), verdict.version());
                pending.succeed(new AppendResult(verdict.version(), position));
            } else {
                refuse(pending, verdict.version());
            }
        }
        tails.onCommitted(plan.division(), stored);
    }

    private Retry onConflict(List<PendingAppend> batch, AppendPlan plan, CommitOutcome.Conflict<byte[]> conflict) {
        Set<String> staleStreams = new HashSet<>();
        Map<String, Receipt> receipts = new HashMap<>();
        for (CommitOutcome.Failed<byte[]> failed : conflict.failed()) {
            if (!(failed.check() instanceof Check.VersionIs check)) {
                continue; // A fence concerns appends, not streams.
            }
            String key = check.key();
            if (plan.isReceipt(key)) {
                receipts.put(
                        key,
                        Receipt.of(key, Objects.requireNonNull(failed.current()).value()));
            } else if (Keys.isOfCohort(key)) {
                staleStreams.addAll(plan.membersOf(Keys.cohortOf(key)));
                stopCohort(Keys.cohortOf(key));
            } else {
                staleStreams.add(Keys.streamOf(key));
                if (check.version().isAbsent()
                        && !Objects.requireNonNull(failed.current()).present()) { // See StagingArea.lock.
                    batch.stream()
                            .filter(each -> each.stream().equals(Keys.streamOf(key)))
                            .forEach(PendingAppend::markLockedOut);
                }
            }
        }
        staleStreams.forEach(tails::onConflict);
        Retry retry = new Retry(new ArrayList<>(), new ArrayList<>());
        for (PendingAppend pending : batch) {
            pending.markUnsent();
            Receipt receipt = receipts.get(pending.append().receiptKey());
            StaleTokenException stale = Fencing.failureOf(pending.append().fence(), conflict);
            if (stale != null) {
                failUnlessRepeated(pending, stale);
            } else if (receipt != null) {
                onReceipt(pending, receipt);
            } else {
                (staleStreams.contains(pending.stream()) ? retry.conflicting() : retry.unaffected()).add(pending);
            }
        }
        return retry;
    }

    /** Keeps a cohort from growing, because appends to its other members could defeat every retry. */
    private void stopCohort(String key) {
        Cohort open = tails.cohort();
        if (open != null && open.key().equals(key)) {
            tails.endCohort();
            return;
        }
        try {
            var unused = topic.map().commitAsync(commit -> Cohort.seal(commit.expectExists(key), key));
        } catch (SyncException closed) {
            // The next attempt reports the failure as not applied.
        }
    }

    private void onReceipt(PendingAppend pending, Receipt receipt) {
        List<String> ids = pending.append().ids();
        if (ids.isEmpty()) {
            refuse(pending, receipt.first() + receipt.count() - 1); // The command finds its receipt when it retries.
        } else {
            succeedIfRepeated(
                    pending,
                    () -> receipt.read(topic.map(), pending.stream()),
                    pending.append().reusedId());
        }
    }

    private void refuse(PendingAppend pending, long actualVersion) {
        Expected expected = pending.append().expected();
        WrongVersionException failure = new WrongVersionException(pending.stream(), expected, actualVersion);
        if (pending.append().precondition().minimum() < actualVersion) {
            failUnlessRepeated(pending, failure);
        } else {
            pending.fail(failure);
        }
    }

    private void failUnlessRepeated(PendingAppend pending, SyncException failure) {
        if (pending.append().ids().isEmpty()) {
            pending.fail(failure);
        } else {
            succeedIfRepeated(pending, () -> readEarlierEvents(pending.append()), failure);
        }
    }

    /** Reads the events at the numbers that an earlier call of the same append would have used. */
    private List<StoredEvent> readEarlierEvents(Append append) {
        Receipt numbers = append.receiptKey() == null
                ? new Receipt(append.precondition().minimum() + 1, append.ids().size())
                : Receipt.find(topic.map(), append.receiptKey());
        return numbers == null ? List.of() : numbers.read(topic.map(), append.stream());
    }

    /** Returns the earlier result if the stored events have the ids of the append. The dispatcher reads them. */
    private void succeedIfRepeated(
            PendingAppend pending, Supplier<List<StoredEvent>> earlier, SyncException otherwise) {
        var unused = CompletableFuture.supplyAsync(() -> repeat(pending.append(), earlier.get()), topic::complete)
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        pending.fail(Objects.requireNonNullElse(failure.getCause(), failure));
                    } else {
                        result.ifPresentOrElse(pending::succeed, () -> pending.fail(otherwise));
                    }
                });
    }

    private Optional<AppendResult> repeat(Append append, List<StoredEvent> stored) {
        if (!stored.stream().map(StoredEvent::id).toList().equals(append.ids())) {
            return Optional.empty();
        }
        Fencing.raiseUnlessStale(topic, append.fence());
        StoredEvent last = stored.get(stored.size() - 1);
        return Optional.of(new AppendResult(last.number(), last.position()));
    }
}
