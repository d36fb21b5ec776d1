package io.distsync.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.job.StoredJobEntry.HistoryItem;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.simulation.SimulatedNode;
import io.distsync.simulation.Simulation;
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
final class JobLedger {

    private static final String TOPIC = "sync.jobs:default";
    private static final PayloadFormat<StoredJobEntry> FORMAT = Codec.json().format(StoredJobEntry.class);

    /** A node cannot detect a skew that is shorter than its read of the store's clock, which a pause can prolong. */
    private static final long MAX_EARLY_MILLIS = 5_000;

    private final Simulation world;
    private final Map<Slot, Account> accounts = new HashMap<>();
    private final Map<String, Run> claims = new HashMap<>();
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

    JobLedger(Simulation world) {
        this.world = world;
        world.store.journal(TOPIC).observe(this::onChange);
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
        Call call = new Call(run, node, world.now());
        world.log.note(TOPIC, node.name, "starts attempt %d of '%s' for %s", run.attempt(), run.job(), run.due());
        check(call.due() <= call.startMillis() + MAX_EARLY_MILLIS, "J5", run, "starts early");
        checkUnlessDataIsLost(!account.hasFinished(call.due()), "J1", run, "starts a finished due time");
        checkUnlessDataIsLost(!account.rows.contains(call.due()), "J1", run, "starts a due time that has a row");
        if (!account.calls.isEmpty()) {
            checkFollows(account.calls.get(account.calls.size() - 1), run);
        }
        account.calls.add(call);
    }

    /** An invalid attempt stays invalid, so the previous attempt is the only one to check. */
    private void checkFollows(Call previous, JobRun run) {
        if (!isFromLostHistory(previous.run()) && !isFromLostHistory(run)) {
            boolean hasEnded =
                    previous.node().process.isDead() || !previous.run().isValid();
            check(hasEnded, "J7", run, "overlaps with a valid attempt");
            check(
                    run.token().compareTo(previous.run().token()) > 0,
                    "J7",
                    run,
                    "has no larger token than the last one");
        }
    }

    private boolean isFromLostHistory(JobRun run) {
        return world.store.hasLostCommitsSince(run.token().version());
    }

    void onWorked(JobRun run) {
        of(run).worked.add(List.of(run.due().toEpochMilli(), (long) run.attempt()));
    }

    void onRow(JobRun run) {
        Account account = of(run);
        checkUnlessDataIsLost(!account.rows.contains(run.due().toEpochMilli()), "J7", run, "commits a second row");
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

    private void onChange(Change change) {
        if (change.isTombstone()) {
            return;
        }
        StoredJobEntry entry = Objects.requireNonNull(change.payload()).value(FORMAT);
        if (entry.state() != null) {
            Run run = entry.state().run();
            claims.compute(change.key(), (key, former) -> run);
        } else if (entry.record() != null) {
            onRecord(of(Slot.ofHistoryKey(change.key())), entry.record());
        }
    }

    private void onRecord(Account account, HistoryItem item) {
        account.history.add(item);
        if (item.outcome() == JobOutcome.SUCCEEDED) {
            List<Long> attempt = List.of(item.due(), (long) item.attempt());
            check(account.worked.contains(attempt), "J1", item, "succeeds without its work");
        }
        if (item.finished()) {
            checkUnlessDataIsLost(!account.hasFinished(item.due()), "J1", item, "finishes a finished due time");
            account.lastFinished = item.due();
        }
    }

    /** After a loss, finished due times may run again (J11). */
    private void checkUnlessDataIsLost(boolean holds, String guarantee, Object subject, String problem) {
        check(holds || world.store.hasLostCommitsSince(Version.ABSENT), guarantee, subject, problem);
    }

    void check(boolean holds, String guarantee, Object subject, String problem) {
        world.check(holds, TOPIC, "test", "%s: %s %s", guarantee, subject, problem);
    }
}
