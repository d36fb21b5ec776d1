package io.distsync.backend.faults;

import static io.distsync.backend.faults.StoreReader.changes;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.GuaranteeChecker.Guarantee;
import io.distsync.backend.faults.LedgerModel.Input;
import io.distsync.backend.faults.LedgerModel.Output;
import io.distsync.backend.faults.LedgerModel.Stored;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.history.LinearizabilityChecker;
import io.distsync.testsupport.history.Operation;
import io.distsync.testsupport.history.Verdict;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Compares the calls and listener events of a topic that holds a {@link Ledger} with the topic's log. */
final class LedgerChecker {

    /** One change in the log. A delete has no ledger. */
    record LoggedChange(Version version, @Nullable Ledger ledger) {}

    private final List<Call> calls;
    private final FaultImpact impact;
    private final BiConsumer<Guarantee, String> violations;
    private final Map<String, Ledger> contents = new HashMap<>();

    LedgerChecker(List<Call> calls, FaultImpact impact, BiConsumer<Guarantee, String> violations) {
        this.calls = calls;
        this.impact = impact;
        this.violations = violations;
    }

    /** Reports every violated guarantee of one topic. */
    void check(String topic, List<LoggedChange> log, List<StateRecorder> recorders) {
        checkCalls(topic, log, recorders);
        recorders.forEach(recorder -> checkListener(topic, recorder, log));
        if (impact.stateKept()) {
            checkLinearizability(topic, log);
        }
    }

    private void checkCalls(String topic, List<LoggedChange> log, List<StateRecorder> recorders) {
        Map<String, Version> applied = new HashMap<>();
        for (LoggedChange change : log) {
            checkContent(topic, change.version(), change.ledger());
            if (change.ledger() != null) {
                Version before = applied.put(change.ledger().writeId(), change.version());
                if (before != null) {
                    violations.accept(
                            Guarantee.APPLIED_ONCE,
                            change.ledger().writeId() + " as " + before + " and " + change.version());
                }
            }
        }
        Set<String> observedIds = new HashSet<>(applied.keySet());
        for (StateRecorder recorder : recorders) {
            recorder.events().forEach(each -> {
                if (each instanceof StateRecorder.Event.Change change) {
                    observedIds.add(change.state().value().writeId());
                }
            });
        }
        for (Call call : calls) {
            if (!call.topic().equals(topic) || call.id().isEmpty()) {
                continue;
            }
            if (call.version() != null
                    && impact.acknowledgedKept()
                    && impact.logKept()
                    && !call.version().equals(applied.get(call.id()))) {
                violations.accept(
                        Guarantee.ACKNOWLEDGED_IS_KEPT,
                        call.id() + " was acknowledged as " + call.version() + ", the log has "
                                + applied.get(call.id()));
            }
            if (call.failure() instanceof NotAppliedException && observedIds.contains(call.id())) {
                violations.accept(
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
            violations.accept(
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
                    violations.accept(Guarantee.NO_SILENT_GAP, recorder.name() + ": " + version + " after " + position);
                }
                if (impact.stateKept() && impact.logKept() && !logged.contains(version)) {
                    violations.accept(Guarantee.NO_SILENT_GAP, recorder.name() + ": " + version + " is not in the log");
                }
                last = version;
                position = version;
                mayJump = false;
            } else {
                StateRecorder.Event.Reset reset = (StateRecorder.Event.Reset) event;
                if (!reset.from().equals(last)) {
                    violations.accept(Guarantee.NO_SILENT_GAP, recorder.name() + ": " + reset + " after " + last);
                }
                // A listener that registers before its node has reached the store starts with a reset (F31).
                boolean isFirstCall = mayJump && last.isAbsent();
                if (!impact.resetsAllowed() && !isFirstCall) {
                    violations.accept(
                            Guarantee.NO_SILENT_GAP, recorder.name() + ": " + reset + " though nothing was lost");
                }
                last = reset.current().version();
                position = reset.to();
                mayJump = reset.to().isAbsent(); // an absent state has no version of its own
            }
        }
        for (Throwable error : recorder.errors()) {
            violations.accept(Guarantee.NO_SILENT_GAP, recorder.name() + ": " + error);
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
            violations.accept(Guarantee.LINEARIZABLE, topic + ": " + verdict);
        }
    }

    static List<LoggedChange> log(SyncBackend store, String topic) {
        return changes(store, topic).stream()
                .map(change -> new LoggedChange(
                        change.version(),
                        change.payload() == null ? null : change.payload().value(Ledger.FORMAT)))
                .toList();
    }
}
