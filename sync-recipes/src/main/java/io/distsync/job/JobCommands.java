package io.distsync.job;

import io.distsync.CommitBuilder;
import io.distsync.CommitOutcome;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.concurrent.TransactionWatch;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RetryTurn;
import io.distsync.job.SlotWriter.Context;
import io.distsync.job.StoredJobEntry.Definition;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The blocking operations on stored jobs. They work on any node, whether or not it has scheduled the job. Thread-safe. */
final class JobCommands {

    private static final Logger log = LoggerFactory.getLogger(JobCommands.class);

    /** Leaves room for the check of the definition. */
    private static final int DELETES_PER_COMMIT = Limits.MAX_MUTATIONS - 1;

    static final Consumer<Version> ANY_VERSION = version -> {};

    private final Context context;
    private final JobDriver driver;

    JobCommands(Context context, JobDriver driver) {
        this.context = context;
        this.driver = driver;
    }

    static ServiceClosedException closed() {
        return new ServiceClosedException("the jobs are closed");
    }

    /** Changes the definition, and returns its new entry when the local view shows the change. */
    Versioned<StoredJobEntry> update(String name, UnaryOperator<Definition> change) {
        return update(name, ANY_VERSION, change);
    }

    /** @param guard receives the version of the definition that the change would replace, and throws to prevent the change */
    Versioned<StoredJobEntry> update(String name, Consumer<Version> guard, UnaryOperator<Definition> change) {
        String key = Slot.DEFINITION + name;
        await(inMailbox(done -> driver.when(() -> !driver.willRegister(name), done)));
        try (RetryTurn turn = new RetryTurn(context.map(), key)) {
            while (turn.awaitAttempt()) {
                Versioned<StoredJobEntry> entry =
                        context.map().get(key).orElseThrow(() -> new UnknownJobException(name));
                guard.accept(entry.version());
                Definition changed =
                        change.apply(Objects.requireNonNull(entry.value().definition()));
                CommitOutcome<StoredJobEntry> outcome = context.map()
                        .commit(commit -> commit.expect(key, entry.version())
                                .put(key, StoredJobEntry.of(changed))
                                .expectAbsent(RetryTurn.keyOf(key)));
                if (outcome instanceof CommitOutcome.Committed<StoredJobEntry> committed) {
                    await(whenViewHas(outcome.head()));
                    return committed.written().get(0).versioned();
                }
            }
        }
        throw new DeadlineExceededException("job '" + Text.quote(name)
                + "' was not changed within the timeout; the store is slow or the job is contended");
    }

    /** Requests a manual run, and returns its due time. */
    Instant trigger(String name, Consumer<Version> guard) {
        return trigger(name, guard, storeTime());
    }

    /** Checks the name now, and requests the run once the transaction of the caller has committed. */
    Instant triggerAfterCommit(String name) {
        requireStored(name);
        long now = storeTime();
        TransactionWatch.get().unlessRolledBack(List.of(this, name), () -> {
            try {
                var unused = trigger(name, ANY_VERSION, now);
            } catch (RuntimeException e) {
                LogEvent.JOBS_TRIGGER_FAILED
                        .on(log)
                        .setCause(e)
                        .log(
                                "A triggered run of job '{}' may not start, because the store has not confirmed the request",
                                Text.quote(name));
            }
        });
        return Instant.ofEpochMilli(now);
    }

    private Instant trigger(String name, Consumer<Version> guard, long now) {
        context.mailbox().post(() -> driver.onTrigger(name));
        StoredJobEntry entry =
                update(name, guard, stored -> stored.withRequest(now)).value();
        return Instant.ofEpochMilli(Objects.requireNonNull(entry.definition()).requested());
    }

    void acceptRepeat(String name, Consumer<Version> guard) {
        long now = storeTime();
        var unused = update(name, guard, stored -> stored.withRepeatsUpTo(now));
    }

    private long storeTime() {
        if (!learnClockOffset()) {
            throw new BackendUnavailableException("cannot read the clock of the store");
        }
        return context.clock().stamp();
    }

    /** A node that runs no job has not compared its clock with that of the store. Returns whether the offset is known. */
    private boolean learnClockOffset() {
        JobClock clock = context.clock();
        AtomicBoolean known = new AtomicBoolean();
        await(inMailbox(done -> {
            if (clock.isConfirmed()) {
                known.set(true);
                done.complete(null);
                return;
            }
            ClockCheck.compare(context, failure -> {
                known.set(failure == null && (clock.isSteady() || clock.problem() != null));
                done.complete(null);
            });
        }));
        return known.get();
    }

    List<JobRecord> history(String name) {
        List<JobRecord> records = entries(Slot.HISTORY, name, Slot::ofHistoryKey).stream()
                .sorted(Comparator.comparing((MapEntry<StoredJobEntry> entry) ->
                                entry.versioned().version())
                        .reversed())
                .map(entry -> Objects.requireNonNull(entry.value().record()).toRecord(Slot.ofHistoryKey(entry.key())))
                .toList();
        if (records.isEmpty()) {
            requireStored(name);
        }
        return records;
    }

    private void requireStored(String name) {
        await(inMailbox(done -> driver.when(() -> !driver.willRegister(name), done)));
        if (context.map().get(Slot.DEFINITION + name).isEmpty()) {
            throw new UnknownJobException(name);
        }
    }

    /**
     * A job with shards can have more entries than a commit. The first commit therefore pauses the job and ends its past, so that no
     * node starts a slot whose memory is gone, even if this call fails half way.
     */
    void delete(String name, Consumer<Version> guard) {
        if (hasAttempt(name)) {
            throw running(name);
        }
        long now = storeTime();
        AtomicReference<Definition> before = new AtomicReference<>();
        Versioned<StoredJobEntry> paused = update(name, guard, stored -> {
            before.set(stored);
            return new Definition(stored.schedule(), now, now, true, 0);
        });
        try {
            List<MapEntry<StoredJobEntry>> states = entries(Slot.STATE, name, key -> Slot.parse(Slot.STATE, key));
            if (!hasAttempt(name)) {
                deleteEntries(name, paused, states);
                return;
            }
            update(name, stored -> Objects.requireNonNull(before.get()));
        } catch (NotAppliedException e) {
            throw new OutcomeUnknownException(
                    "job '" + Text.quote(name) + "' may be paused and partly deleted; delete it again", e);
        }
        throw running(name);
    }

    /** A pause does not prevent manual runs. Each commit therefore checks that no request or claim has overtaken it. */
    private void deleteEntries(
            String name, Versioned<StoredJobEntry> definition, List<MapEntry<StoredJobEntry>> states) {
        String key = Slot.DEFINITION + name;
        List<Consumer<CommitBuilder<StoredJobEntry>>> deletes = new ArrayList<>();
        for (MapEntry<StoredJobEntry> state : states) {
            deletes.add(commit ->
                    commit.expect(state.key(), state.versioned().version()).delete(state.key()));
        }
        entries(Slot.HISTORY, name, Slot::ofHistoryKey)
                .forEach(item -> deletes.add(commit -> commit.delete(item.key())));
        deletes.add(commit -> commit.delete(key));
        Version head = Version.ABSENT;
        for (int from = 0; from < deletes.size(); from += DELETES_PER_COMMIT) {
            var batch = deletes.subList(from, Math.min(deletes.size(), from + DELETES_PER_COMMIT));
            CommitOutcome<StoredJobEntry> outcome = context.map().commit(commit -> {
                commit.expect(key, definition.version());
                batch.forEach(delete -> delete.accept(commit));
            });
            if (!outcome.isCommitted()) {
                throw new RejectedException("a run or another command has changed the job");
            }
            head = outcome.head();
        }
        await(whenViewHas(head));
    }

    private boolean hasAttempt(String name) {
        return !entries(Slot.LEASE, name, key -> Slot.parse(Slot.LEASE, key)).isEmpty();
    }

    private static RejectedException running(String name) {
        return new RejectedException(
                "job '" + Text.quote(name) + "' is running; pause it, and delete it when the run has ended");
    }

    private List<MapEntry<StoredJobEntry>> entries(String kind, String name, Function<String, Slot> slotOfKey) {
        List<MapEntry<StoredJobEntry>> entries = new ArrayList<>();
        String after = null;
        MapPage<StoredJobEntry> page;
        do {
            page = context.map()
                    .read(new Selection.Range(kind + name + "/", after, Limits.MAX_PAGE, Selection.Order.ASCENDING));
            entries.addAll(page.entries());
            after = entries.isEmpty() ? null : entries.get(entries.size() - 1).key();
        } while (page.more());
        entries.removeIf(entry -> !slotOfKey.apply(entry.key()).job().equals(name));
        return entries;
    }

    List<JobStatus> status() {
        CompletableFuture<List<JobStatus>> status = new CompletableFuture<>();
        Runnable report = () -> status.completeAsync(driver::status, Runnable::run);
        context.mailbox().post(report);
        return status.join();
    }

    List<JobStatus> fetchStatus() {
        if (!await(whenViewHas(context.map().read(Selection.none()).head()))) {
            throw new DeadlineExceededException("the jobs were not loaded within "
                    + Text.of(context.runtime().service().timeout()));
        }
        learnClockOffset();
        return status();
    }

    /** The view can lag behind the commits of a step, so only a node that stays idle while its view catches up is idle. */
    CompletableFuture<Void> whenIdle() {
        return stepCountWhenIdle()
                .thenCompose(before -> context.map()
                        .readAsync(Selection.none())
                        .thenCompose(page -> whenViewHas(page.head()))
                        .thenCompose(reached -> stepCountWhenIdle())
                        .thenCompose(
                                after -> after.equals(before) ? CompletableFuture.completedFuture(null) : whenIdle()));
    }

    private CompletableFuture<Long> stepCountWhenIdle() {
        AtomicLong count = new AtomicLong();
        return inMailbox(done -> {
                    driver.refreshShards();
                    driver.when(
                            () -> {
                                count.set(driver.stepCount());
                                return driver.isIdle();
                            },
                            done);
                })
                .thenApply(idle -> count.get());
    }

    private CompletableFuture<Void> whenViewHas(Version head) {
        return inMailbox(done -> driver.view().whenReached(head, done));
    }

    /** Runs the action in the mailbox. Dependent stages of the result run outside it, so they may block. */
    CompletableFuture<Void> inMailbox(Consumer<CompletableFuture<Void>> action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> outside = done.whenCompleteAsync(
                (result, failure) -> {}, context.runtime().callbacks());
        context.mailbox().post(() -> action.accept(done));
        return outside;
    }

    private boolean await(CompletableFuture<Void> future) {
        return CloseAwaiter.await(future, context.runtime().service().timeout());
    }
}
