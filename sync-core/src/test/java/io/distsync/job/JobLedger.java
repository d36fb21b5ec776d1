package io.distsync.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.job.StoredJobEntry.HistoryItem;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;

/** Checks the guarantees of jobs against the calls of their tasks and the commits in the store. */
final class JobLedger implements ChangeListener {

    private static final PayloadFormat<StoredJobEntry> FORMAT = Codec.json().format(StoredJobEntry.class);

    /** A node cannot detect a skew that is shorter than its read of the store's clock, which a pause can prolong. */
    private static final long MAX_EARLY_MILLIS = 5_000;

    private final TimeSource time;
    private final Map<Slot, Account> accounts = new HashMap<>();
    private final Map<String, Run> claims = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private int lateFinishes;

    /** The call of a task, at a time of the store's clock. */
    record Call(JobRun run, SimulatedNode node, long startMillis) {

        long due() {
            return run.due().toEpochMilli();
        }
    }

    /** The events of one slot, each kind in its order. */
    static final class Account {

        final List<Call> calls = new ArrayList<>();
        final List<HistoryItem> history = new ArrayList<>();
        final List<Long> rows = new ArrayList<>();

        /** The due time and the number of each attempt that has completed its work. */
        private final Set<List<Long>> worked = new HashSet<>();

        private long lastFinished;

        List<Long> succeeded() {
            return history.stream()
                    .filter(item -> item.outcome() == JobOutcome.SUCCEEDED)
                    .map(HistoryItem::due)
                    .toList();
        }

        List<JobOutcome> outcomes() {
            return history.stream().map(HistoryItem::outcome).toList();
        }

        /** Asserts that each full second after the first time has succeeded once and in order, at least up to the second time. */
        void assertEachSecondSucceeded(long after, long upTo) {
            List<Long> expected = LongStream.rangeClosed(after / 1_000 + 1, Math.max(upTo, lastFinished) / 1_000)
                    .mapToObj(second -> second * 1_000)
                    .toList();
            assertThat(succeeded()).isEqualTo(expected);
        }

        boolean hasFinished(long due) {
            return lastFinished >= due;
        }
    }

    JobLedger(TimeSource time) {
        this.time = time;
    }

    Account of(String job) {
        return of(new Slot(job, 0, 0));
    }

    Account of(Slot slot) {
        return accounts.computeIfAbsent(slot, absent -> new Account());
    }

    private Account of(JobRun run) {
        return run.shard()
                .map(shard -> of(new Slot(run.job(), shard.count(), shard.index())))
                .orElseGet(() -> of(run.job()));
    }

    void onStart(JobRun run, SimulatedNode node) {
        Account account = of(run);
        Call call = new Call(run, node, time.epochMillis());
        check(!account.hasFinished(call.due()), run, "starts a finished due time");
        check(!account.rows.contains(call.due()), run, "starts a due time that has a row");
        check(call.due() <= call.startMillis() + MAX_EARLY_MILLIS, run, "starts early");
        if (!account.calls.isEmpty()) {
            // An invalid attempt stays invalid, so the previous attempt is the only one to check.
            Call previous = account.calls.get(account.calls.size() - 1);
            check(previous.node().process.isDead() || !previous.run().isValid(), run, "overlaps with a valid attempt");
            check(run.token().compareTo(previous.run().token()) > 0, run, "has no larger token than its predecessor");
        }
        account.calls.add(call);
    }

    void onWorked(JobRun run) {
        of(run).worked.add(List.of(run.due().toEpochMilli(), (long) run.attempt()));
    }

    void onRow(JobRun run) {
        Account account = of(run);
        check(!account.rows.contains(run.due().toEpochMilli()), run, "commits a second row");
        account.rows.add(run.due().toEpochMilli());
        onWorked(run);
    }

    void onLateFinish() {
        lateFinishes++;
    }

    /** Returns the number of transactions that the store has refused, although their node had allowed them. */
    int lateFinishes() {
        return lateFinishes;
    }

    boolean hasClaim(String node) {
        return claims.values().stream().anyMatch(run -> node.equals(run.node()));
    }

    @Override
    public void onChanges(List<Change> changes) {
        for (Change change : changes) {
            if (change.isTombstone()) {
                continue;
            }
            StoredJobEntry entry = Objects.requireNonNull(change.payload()).value(FORMAT);
            if (entry.state() != null) {
                Run run = entry.state().run();
                claims.compute(change.key(), (key, former) -> run);
            } else if (entry.record() != null) {
                onRecord(of(Slot.ofHistoryKey(change.key())), entry.record());
            }
        }
    }

    private void onRecord(Account account, HistoryItem item) {
        account.history.add(item);
        if (item.outcome() == JobOutcome.SUCCEEDED) {
            List<Long> attempt = List.of(item.due(), (long) item.attempt());
            check(account.worked.contains(attempt), item, "succeeds without its work");
        }
        if (item.finished()) {
            check(!account.hasFinished(item.due()), item, "finishes a finished due time");
            account.lastFinished = item.due();
        }
    }

    private void check(boolean holds, Object subject, String problem) {
        if (!holds) {
            violation(subject + " " + problem);
        }
    }

    /** Keeps the violation for later, because the jobs would treat an exception as the failure of a task. */
    void violation(String text) {
        violations.add("at " + time.instant() + ": " + text);
    }

    void assertNoViolation() {
        assertThat(violations.stream().limit(5)).as("violations").isEmpty();
    }

    @Override
    public void onSnapshot(Page page) {}

    @Override
    public void onReset(Version from, Version to) {
        violation("the ledger has missed commits");
    }

    @Override
    public void onState(FeedState state) {}
}
