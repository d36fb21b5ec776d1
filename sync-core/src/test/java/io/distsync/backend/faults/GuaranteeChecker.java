package io.distsync.backend.faults;

import static io.distsync.backend.faults.Convergence.awaitConvergence;
import static io.distsync.backend.faults.StoreReader.get;
import static io.distsync.backend.faults.StoreReader.sums;
import static io.distsync.backend.faults.StoreReader.versioned;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Entry;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Call.UnknownReason;
import io.distsync.backend.faults.FaultRun.Addition;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the call results and listener events of a {@link FaultRun} with the contents of the store. Every finding is
 * a violated guarantee.
 */
final class GuaranteeChecker {

    enum Guarantee {
        APPLIED_ONCE,
        NOT_APPLIED_IS_NOT_APPLIED,
        ACKNOWLEDGED_IS_KEPT,
        LISTENERS_CONVERGE,
        NO_SILENT_GAP,
        VERSIONS_NAME_ONE_CONTENT,
        LINEARIZABLE,
        FAILURES_HAVE_A_REASON
    }

    private static final int MAX_REPORTED = 5;

    private final FaultRun run;
    private final FaultImpact impact;
    private final Map<Guarantee, List<String>> violations = new TreeMap<>();
    private final List<Call> calls;
    private final List<Addition> additions;

    private GuaranteeChecker(FaultRun run, FaultImpact impact) {
        this.run = run;
        this.impact = impact;
        this.calls = run.calls();
        this.additions = run.additions();
    }

    /** Stops the run, waits for convergence and asserts all guarantees. Returns a one-line summary. */
    static String check(FaultRun run, FaultImpact impact) {
        run.stop();
        try (SyncBackend store = run.store().openDirect()) {
            awaitConvergence(run, store);
            GuaranteeChecker checker = new GuaranteeChecker(run, impact);
            checker.checkAll(store);
            assertThat(checker.report()).as("violated guarantees").isEmpty();
            return checker.summary();
        }
    }

    // --- checks ------------------------------------------------------------------------------------------------------

    private void checkAll(SyncBackend store) {
        LedgerChecker ledgers = new LedgerChecker(calls, impact, this::recordViolation);
        for (String topic : FaultRun.topics()) {
            List<StateRecorder> recorders = run.nodes().stream()
                    .flatMap(node -> node.recorders(topic).stream())
                    .toList();
            ledgers.check(topic, LedgerChecker.log(store, topic), recorders);
        }
        checkCounts(store);
        checkSums(store);
        checkFailures();
    }

    /** Checks the counters of the topic that is never overwritten or deleted. */
    private void checkCounts(SyncBackend store) {
        List<Entry> entries =
                get(store.read(FaultRun.LEDGER, Selection.keys(""))).entries();
        Map<String, Long> counts =
                entries.isEmpty() ? Map.of() : versioned(entries.get(0)).value().counts();
        Map<String, Integer> acknowledged = new LinkedHashMap<>();
        Map<String, Integer> unknown = new LinkedHashMap<>();
        for (Call call : calls) {
            if (call.topic().equals(FaultRun.LEDGER)) {
                acknowledged.merge(call.worker(), call.isAcknowledged() ? 1 : 0, Integer::sum);
                unknown.merge(call.worker(), call.isUnknown() ? 1 : 0, Integer::sum);
            }
        }
        acknowledged.forEach((worker, times) -> checkCount(
                "counter of " + worker,
                counts.getOrDefault(worker, 0L),
                times,
                times + unknown.getOrDefault(worker, 0)));
    }

    private void checkSums(SyncBackend store) {
        Map<String, Long> sums = sums(store);
        Map<String, Integer> acknowledged = new LinkedHashMap<>();
        Map<String, Integer> unknown = new LinkedHashMap<>();
        Map<String, Long> highest = new HashMap<>();
        for (Addition addition : additions) {
            acknowledged.merge(addition.worker(), addition.sum() == null ? 0 : 1, Integer::sum);
            unknown.merge(
                    addition.worker(), addition.failure() instanceof OutcomeUnknownException ? 1 : 0, Integer::sum);
            Long sum = addition.sum();
            if (sum != null) {
                Long before = highest.put(addition.worker(), sum);
                if (impact.acknowledgedKept() && before != null && sum <= before) {
                    recordViolation(Guarantee.ACKNOWLEDGED_IS_KEPT, addition + " after a sum of " + before);
                }
            }
        }
        acknowledged.forEach((worker, times) -> checkCount(
                "sum of " + worker, sums.getOrDefault(worker, 0L), times, times + unknown.getOrDefault(worker, 0)));
        for (Node node : run.nodes()) {
            node.sumsRecorder().gaps().forEach(gap -> recordViolation(Guarantee.NO_SILENT_GAP, gap));
            if (!impact.resetsAllowed() && node.sumsRecorder().resets() > 0) {
                recordViolation(Guarantee.NO_SILENT_GAP, node.sumsRecorder() + " was reset though nothing was lost");
            }
        }
    }

    private void checkCount(String subject, long count, int min, int max) {
        if (count > max) {
            recordViolation(Guarantee.APPLIED_ONCE, subject + " is " + count + " after at most " + max);
        }
        if (impact.acknowledgedKept() && count < min) {
            recordViolation(Guarantee.ACKNOWLEDGED_IS_KEPT, subject + " is " + count + " after " + min);
        }
    }

    private void checkFailures() {
        long ledgerCreated = calls.stream()
                .filter(call -> call.topic().equals(FaultRun.LEDGER) && call.isAcknowledged())
                .mapToLong(call -> call.operation().returned())
                .min()
                .orElse(Long.MAX_VALUE);
        for (Call call : calls) {
            boolean mayBeAbsent =
                    !call.topic().equals(FaultRun.LEDGER) || call.operation().called() < ledgerCreated;
            checkFailure(call.failure(), call.elapsed(), mayBeAbsent, call);
        }
        additions.forEach(addition -> checkFailure(addition.failure(), addition.elapsed(), false, addition));
    }

    private void checkFailure(@Nullable Throwable failure, Duration elapsed, boolean mayBeAbsent, Object subject) {
        if (failure == null) {
            return;
        }
        boolean late = impact.longOutage() && elapsed.compareTo(run.settings().timeout()) >= 0;
        boolean explained;
        if (failure instanceof OutcomeUnknownException unknown) {
            UnknownReason reason = UnknownReason.of(unknown);
            explained = reason == UnknownReason.DEADLINE
                    ? late
                    : reason != null
                            && impact.unknownReasons().contains(reason)
                            && (reason != UnknownReason.ABSENCE || mayBeAbsent);
        } else {
            explained = failure instanceof DeadlineExceededException && late;
        }
        if (!explained) {
            recordViolation(Guarantee.FAILURES_HAVE_A_REASON, subject.toString());
        }
    }

    private void recordViolation(Guarantee guarantee, String details) {
        violations.computeIfAbsent(guarantee, absent -> new ArrayList<>()).add(details);
    }

    // --- report -----------------------------------------------------------------------------------------------------

    private List<String> report() {
        List<String> lines = new ArrayList<>();
        violations.forEach((guarantee, details) -> {
            lines.add(guarantee + ": " + details.size() + " times");
            details.stream().limit(MAX_REPORTED).forEach(each -> lines.add("    " + each));
        });
        return lines;
    }

    private String summary() {
        long unknown = calls.stream().filter(Call::isUnknown).count()
                + additions.stream()
                        .filter(addition -> addition.failure() instanceof OutcomeUnknownException)
                        .count();
        long notApplied = calls.stream()
                        .filter(call -> call.failure() instanceof NotAppliedException)
                        .count()
                + additions.stream()
                        .filter(addition -> addition.failure() instanceof NotAppliedException)
                        .count();
        int faults =
                run.nodes().stream().mapToInt(node -> node.proxy().faults()).sum();
        int resets = run.nodes().stream().mapToInt(Node::resets).sum();
        return calls.size() + additions.size() + " calls, " + run.acknowledged() + " writes acknowledged, " + notApplied
                + " not applied, " + unknown + " unknown; " + faults + " connection faults; " + resets
                + " resets; violated guarantees: " + violations.size();
    }
}
