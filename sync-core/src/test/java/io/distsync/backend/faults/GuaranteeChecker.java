package io.distsync.backend.faults;

import static io.distsync.backend.faults.Convergence.awaitConvergence;
import static io.distsync.backend.faults.StoreReader.changes;
import static io.distsync.backend.faults.StoreReader.get;
import static io.distsync.backend.faults.StoreReader.sums;
import static io.distsync.backend.faults.StoreReader.versioned;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Entry;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Call.UnknownReason;
import io.distsync.backend.faults.FaultRun.Addition;
import io.distsync.backend.faults.LedgerModel.Input;
import io.distsync.backend.faults.LedgerModel.Output;
import io.distsync.backend.faults.LedgerModel.Stored;
import io.distsync.codec.Codec;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.history.LinearizabilityChecker;
import io.distsync.testsupport.history.Operation;
import io.distsync.testsupport.history.Verdict;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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

    private record LoggedChange(Version version, @Nullable Ledger ledger) {}

    private static final int MAX_REPORTED = 5;

    private final FaultRun run;
    private final FaultImpact impact;
    private final Map<Guarantee, List<String>> violations = new TreeMap<>();
    private final Map<String, Ledger> contents = new HashMap<>();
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
        try (SyncBackend store = run.openDirectBackend()) {
            awaitConvergence(run, store);
            GuaranteeChecker checker = new GuaranteeChecker(run, impact);
            checker.checkAll(store);
            assertThat(checker.report()).as("violated guarantees").isEmpty();
            return checker.summary();
        }
    }

    // --- checks ------------------------------------------------------------------------------------------------------

    private void checkAll(SyncBackend store) {
        for (String topic : FaultRun.topics()) {
            List<LoggedChange> log = log(store, topic);
            checkCalls(topic, log);
            for (Node node : run.nodes()) {
                node.recorders(topic).forEach(recorder -> checkListener(topic, recorder, log));
            }
            if (impact.stateKept()) {
                checkLinearizability(topic, log);
            }
        }
        checkCounts(store);
        checkSums(store);
        checkFailures();
    }

    private void checkCalls(String topic, List<LoggedChange> log) {
        Map<String, Version> applied = new HashMap<>();
        for (LoggedChange change : log) {
            checkContent(topic, change.version(), change.ledger());
            if (change.ledger() != null) {
                Version before = applied.put(change.ledger().writeId(), change.version());
                if (before != null) {
                    recordViolation(
                            Guarantee.APPLIED_ONCE,
                            change.ledger().writeId() + " as " + before + " and " + change.version());
                }
            }
        }
        Set<String> observedIds = new HashSet<>(applied.keySet());
        for (Node node : run.nodes()) {
            for (StateRecorder recorder : node.recorders(topic)) {
                recorder.events().forEach(each -> {
                    if (each instanceof StateRecorder.Event.Change change) {
                        observedIds.add(change.state().value().writeId());
                    }
                });
            }
        }
        for (Call call : calls) {
            if (!call.topic().equals(topic) || call.id().isEmpty()) {
                continue;
            }
            if (call.version() != null
                    && impact.acknowledgedKept()
                    && impact.logKept()
                    && !call.version().equals(applied.get(call.id()))) {
                recordViolation(
                        Guarantee.ACKNOWLEDGED_IS_KEPT,
                        call.id() + " was acknowledged as " + call.version() + ", the log has "
                                + applied.get(call.id()));
            }
            if (call.failure() instanceof NotAppliedException && observedIds.contains(call.id())) {
                recordViolation(
                        Guarantee.NOT_APPLIED_IS_NOT_APPLIED, call + " but the log has " + applied.get(call.id()));
            }
            if (call.version() != null && call.operation().output() instanceof Stored stored) {
                checkContent(topic, call.version(), stored.ledger());
            }
        }
    }

    /** Checks that a version has the same content everywhere it appears. */
    private void checkContent(String topic, Version version, @Nullable Ledger ledger) {
        Ledger content = ledger == null ? Ledger.EMPTY : ledger;
        Ledger before = contents.putIfAbsent(topic + " " + version, content);
        if (before != null && !before.equals(content)) {
            recordViolation(
                    Guarantee.VERSIONS_NAME_ONE_CONTENT, topic + " " + version + ": " + before + " and " + content);
        }
    }

    private void checkListener(String topic, StateRecorder recorder, List<LoggedChange> log) {
        Set<Version> logged = new HashSet<>();
        log.forEach(change -> logged.add(change.version()));
        Version last = Version.ABSENT;
        Version position = Version.ABSENT;
        boolean mayJump = !recorder.isFromStart();
        for (StateRecorder.Event event : recorder.events()) {
            if (event instanceof StateRecorder.Event.Change change) {
                Version version = change.state().version();
                checkContent(
                        topic,
                        version,
                        change.state().present() ? change.state().value() : null);
                if (!version.isNewerThan(position) || (!mayJump && version.revision() != position.revision() + 1)) {
                    recordViolation(Guarantee.NO_SILENT_GAP, recorder.name() + ": " + version + " after " + position);
                }
                if (impact.stateKept() && impact.logKept() && !logged.contains(version)) {
                    recordViolation(Guarantee.NO_SILENT_GAP, recorder.name() + ": " + version + " is not in the log");
                }
                last = version;
                position = version;
                mayJump = false;
            } else {
                StateRecorder.Event.Reset reset = (StateRecorder.Event.Reset) event;
                if (!reset.from().equals(last)) {
                    recordViolation(Guarantee.NO_SILENT_GAP, recorder.name() + ": " + reset + " after " + last);
                }
                if (!impact.resetsAllowed()) {
                    recordViolation(
                            Guarantee.NO_SILENT_GAP, recorder.name() + ": " + reset + " though nothing was lost");
                }
                last = reset.current().version();
                position = reset.to();
                mayJump = reset.to().isAbsent(); // an absent state has no version of its own
            }
        }
        for (Throwable error : recorder.errors()) {
            recordViolation(Guarantee.NO_SILENT_GAP, recorder.name() + ": " + error);
        }
    }

    private void checkLinearizability(String topic, List<LoggedChange> log) {
        Map<String, LoggedChange> applied = new HashMap<>();
        log.forEach(change -> {
            if (change.ledger() != null) {
                applied.put(change.ledger().writeId(), change);
            }
        });
        List<Operation<Input, Output>> history = new ArrayList<>();
        for (Call call : calls) {
            Operation<Input, Output> operation = call.operation();
            if (!call.topic().equals(topic)) {
                continue;
            }
            if (operation.output() != null) {
                history.add(operation);
            } else if (call.isUnknown() && (!impact.logKept() || call.id().isEmpty())) {
                history.add(operation);
            } else if (call.isUnknown()) {
                LoggedChange change = applied.get(call.id());
                if (change != null) { // the log reveals the outcome that the caller did not learn
                    history.add(Operation.answered(
                            operation.process(),
                            operation.input(),
                            new Stored(true, change.version().revision(), Objects.requireNonNull(change.ledger())),
                            operation.called(),
                            Long.MAX_VALUE - 1));
                }
            }
        }
        Verdict verdict = new LinearizabilityChecker<>(new LedgerModel()).check(history);
        if (!verdict.isLinearizable()) {
            recordViolation(Guarantee.LINEARIZABLE, topic + ": " + verdict);
        }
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
        calls.forEach(call ->
                checkFailure(call.failure(), call.elapsed(), !call.topic().equals(FaultRun.LEDGER), call));
        additions.forEach(addition -> checkFailure(addition.failure(), addition.elapsed(), false, addition));
    }

    private void checkFailure(@Nullable Throwable failure, Duration elapsed, boolean deletes, Object subject) {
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
                            && (reason != UnknownReason.ABSENCE || deletes);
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

    // --- the store --------------------------------------------------------------------------------------------------

    private static List<LoggedChange> log(SyncBackend store, String topic) {
        return changes(store, topic).stream()
                .map(change -> new LoggedChange(
                        change.version(),
                        change.payload() == null
                                ? null
                                : change.payload().value(Codec.json().format(Ledger.class))))
                .toList();
    }
}
