package io.distsync.backend.faults;

import io.distsync.Versioned;
import io.distsync.backend.faults.LedgerChecker.LoggedChange;
import io.distsync.backend.faults.LedgerModel.Input;
import io.distsync.backend.faults.LedgerModel.Output;
import io.distsync.backend.faults.LedgerModel.Stored;
import io.distsync.backend.faults.Load.Attempt;
import io.distsync.backend.faults.Load.Hold;
import io.distsync.backend.faults.Load.Outcome;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Everything that the {@link Load} of all nodes has reported, and the guarantees that it violates. Thread-safe. */
final class LoadHistory {

    /** The time from the start of a backup until its restore. */
    private record Loss(long from, long until, List<StateRecorder> earlierListeners) {

        boolean covers(Attempt attempt) {
            return attempt.returned() > from && attempt.called() < until;
        }
    }

    private final Map<String, Attempt> attempts = new LinkedHashMap<>();
    private final List<Hold> holds = new ArrayList<>();
    private final List<StateRecorder> listeners = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private @Nullable Loss loss;
    private boolean failuresExpected;

    /** Records a call, or replaces an open call with its outcome. */
    synchronized void add(Attempt attempt) {
        attempts.put(attempt.id(), attempt);
    }

    synchronized void add(Hold hold) {
        holds.add(hold);
    }

    /** Records a failed call, a lost lock or a listener's error. No procedure may cause any of them. */
    synchronized void addProblem(String problem) {
        if (!failuresExpected) {
            problems.add(problem);
        }
    }

    /** Permits failed calls and lost locks during steps that the manual advises against. */
    void permitFailuresDuring(Runnable steps) {
        setFailuresExpected(true);
        steps.run();
        setFailuresExpected(false);
    }

    private synchronized void setFailuresExpected(boolean value) {
        failuresExpected = value;
    }

    synchronized StateRecorder addListener(String node) {
        StateRecorder recorder = new StateRecorder(node, false, () -> {});
        listeners.add(recorder);
        return recorder;
    }

    /** Permits the loss of the commits between two times. The nodes that have started so far may be reset. */
    synchronized void permitLoss(long fromNanos, long untilNanos) {
        loss = new Loss(fromNanos, untilNanos, List.copyOf(listeners));
    }

    /** Returns whether the node has completed several updates and reads, and has held the lock, all after this time. */
    synchronized boolean hasWorkedSince(String node, long nanos) {
        Map<Boolean, Long> byKind = answered()
                .filter(attempt -> attempt.node().equals(node) && attempt.called() > nanos)
                .collect(Collectors.partitioningBy(Attempt::write, Collectors.counting()));
        return byKind.values().stream().allMatch(count -> count >= 3)
                && holds.stream().anyMatch(hold -> hold.node().equals(node) && hold.from() > nanos);
    }

    synchronized List<String> problems() {
        return List.copyOf(problems);
    }

    /** Returns the details of the violations by guarantee, given the final log of the topic. */
    synchronized Map<String, Set<String>> violations(List<LoggedChange> log) {
        Map<String, Set<String>> found = new TreeMap<>();
        BiConsumer<Object, String> violation =
                (guarantee, details) -> found.computeIfAbsent(guarantee.toString(), absent -> new LinkedHashSet<>())
                        .add(details);
        problems.forEach(problem -> violation.accept("NOTHING_FAILS", problem));
        checkLedger(log, violation);
        checkHolds(violation);
        return found;
    }

    private void checkLedger(List<LoggedChange> log, BiConsumer<Object, String> violation) {
        List<Attempt> kept = new ArrayList<>(attempts.values());
        List<StateRecorder> keptListeners = new ArrayList<>(listeners);
        Loss permitted = loss;
        if (permitted != null) {
            // The lost part still has to keep the weaker guarantees. The rest has to keep all of them.
            new LedgerChecker(calls(kept), FaultImpact.NO_LOSS.withStateLoss(), violation::accept)
                    .check(Load.TOPIC.name(), log, listeners);
            Set<String> logged = log.stream()
                    .map(change -> Objects.requireNonNull(change.ledger()).writeId())
                    .collect(Collectors.toSet());
            kept.stream()
                    .filter(attempt -> attempt.called() > permitted.from() && permitted.covers(attempt))
                    .filter(attempt ->
                            attempt.state() != null && !attempt.state().present())
                    .forEach(attempt -> violation.accept("BACKUP_IS_KEPT", attempt.toString()));
            kept.removeIf(attempt -> permitted.covers(attempt) && !logged.contains(attempt.id()));
            keptListeners.removeAll(permitted.earlierListeners());
        }
        new LedgerChecker(calls(kept), FaultImpact.NO_LOSS, violation::accept)
                .check(Load.TOPIC.name(), log, keptListeners);
    }

    private void checkHolds(BiConsumer<Object, String> violation) {
        holds.sort(Comparator.comparingLong(Hold::from));
        for (int i = 1; i < holds.size(); i++) {
            Hold earlier = holds.get(i - 1);
            Hold later = holds.get(i);
            if (later.from() < earlier.until() && !isRestoredBetween(earlier, later)) {
                violation.accept("ONE_HOLDER", earlier + " overlaps " + later);
            }
            if (later.token().compareTo(earlier.token()) <= 0) {
                violation.accept("TOKENS_GROW", later + " follows " + earlier);
            }
        }
    }

    /** A running holder learns about a restore only at its next renewal. Its token is then the lower one. */
    private boolean isRestoredBetween(Hold earlier, Hold later) {
        return loss != null
                && later.from() > loss.from()
                && later.from() < loss.until()
                && later.token().epoch() > earlier.token().epoch();
    }

    private static List<Call> calls(List<Attempt> attempts) {
        List<Call> calls = new ArrayList<>();
        attempts.forEach(attempt -> calls.add(call(calls.size(), attempt)));
        return calls;
    }

    private static Call call(int number, Attempt attempt) {
        Input input = attempt.write() ? new Input.Update(attempt.node(), attempt.id()) : new Input.Read();
        Versioned<Ledger> state = attempt.state();
        if (state == null) {
            Throwable failure = attempt.outcome() == Outcome.NOT_APPLIED
                    ? new NotAppliedException(attempt.id())
                    : new OutcomeUnknownException(attempt.id());
            Operation<Input, Output> operation = Operation.unanswered(number, input, attempt.called());
            return new Call(Load.TOPIC.name(), attempt.node(), operation, null, elapsed(attempt), failure);
        }
        Output output = new Stored(state.present(), state.version().revision(), state.value());
        return new Call(
                Load.TOPIC.name(),
                attempt.node(),
                Operation.answered(number, input, output, attempt.called(), attempt.returned()),
                attempt.write() ? state.version() : null,
                elapsed(attempt),
                null);
    }

    private static Duration elapsed(Attempt attempt) {
        return Duration.ofNanos(attempt.returned() - attempt.called());
    }

    private Stream<Attempt> answered() {
        return attempts.values().stream().filter(attempt -> attempt.outcome() == Outcome.ANSWERED);
    }

    synchronized String summary() {
        long writes = answered().filter(Attempt::write).count();
        long slowest = answered()
                .mapToLong(attempt -> elapsed(attempt).toMillis())
                .max()
                .orElse(0);
        return writes + " writes acknowledged, " + (answered().count() - writes) + " reads, " + holds.size()
                + " grants, " + problems.size() + " failures; the slowest call took " + slowest + " ms";
    }
}
