package io.distsync.backend.faults;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.toMap;
import static java.util.stream.Collectors.toSet;

import io.distsync.backend.faults.JobJournal.Event;
import io.distsync.backend.faults.JobJournal.Step;
import io.distsync.backend.faults.JobLogEntry.Definition;
import io.distsync.backend.faults.JobLogEntry.Ending;
import io.distsync.backend.faults.JobLogEntry.Run;
import io.distsync.job.JobOutcome;
import io.distsync.lease.FencingToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Checks the guarantees of one job. The store's log decides which runs are finished, and the journal shows which tasks ran. */
final class JobChecker {

    private final List<Event> starts;
    private final List<String> violations = new ArrayList<>();
    private final NavigableMap<FencingToken, Run> claims = new TreeMap<>();
    private final NavigableMap<Long, FencingToken> finished = new TreeMap<>();
    private @Nullable Definition definition;

    /**
     * Performs the check.
     *
     * @param journal the complete journal, which may continue after the end of the log
     * @param until the time up to which all due times must be finished
     */
    JobChecker(String job, List<JobLogEntry> log, JobJournal journal, long until) {
        starts = journal.events(job, Step.STARTED).stream()
                .sorted(comparing(Event::token))
                .toList();
        log.stream().filter(entry -> entry.job().equals(job)).forEach(this::replay);
        require(lastFinished() >= until, "missing: the finished due times end at %d, before %d", lastFinished(), until);
        checkStarts();
        checkWork(journal.events(job, Step.WORKED));
        checkValidity(journal.events(job, Step.VALID));
    }

    /** Returns the first multiple of the period after the time. */
    static long dueAfter(long time, long period) {
        return (time / period + 1) * period;
    }

    List<String> violations() {
        return violations;
    }

    /** Returns the token of the attempt that has finished each due time. */
    NavigableMap<Long, FencingToken> finished() {
        return finished;
    }

    /** Returns the number of times that a task was called for a due time for which one had been called before. */
    long repeats() {
        return starts.size() - starts.stream().map(Event::due).distinct().count();
    }

    private void replay(JobLogEntry entry) {
        JobLogEntry.Value value = entry.value();
        if (value.definition() != null) {
            define(value.definition());
        }
        Run run = value.state() == null ? null : value.state().run();
        if (value.state() != null && run != null && run.node() != null) {
            claim(entry.version(), run, Long.parseLong(value.state().schedule()));
        }
        if (value.record() != null && value.record().finished()) {
            finish(value.record());
        }
    }

    /** A new schedule has no past, but it must not cut off a due time of the former schedule that has yet to start. */
    private void define(Definition next) {
        if (definition != null) {
            long started = claims.values().stream().mapToLong(Run::due).max().orElse(definition.since());
            long pending = dueAfter(started, Long.parseLong(definition.schedule()));
            require(next.since() < pending, "missing: %s drops the due time %d", next, pending);
        }
        definition = next;
    }

    /** During an upgrade, each node continues after the last finished due time by its own schedule. */
    private void claim(FencingToken token, Run run, long period) {
        long since = definition == null ? 0 : definition.since();
        long expected = run.attempt() == 1 || claims.isEmpty()
                ? dueAfter(Math.max(since, lastFinished()), period)
                : claims.lastEntry().getValue().due();
        require(run.due() > lastFinished(), "finished before: the log has a claim of %s", run);
        require(run.due() <= expected, "missing: %s is claimed in place of %d", run, expected);
        require(run.due() % period == 0 || run.attempt() > 1, "not due: %s with a period of %d", run, period);
        claims.put(token, run);
    }

    private void finish(Ending ending) {
        Map.Entry<FencingToken, Run> claim = claims.lastEntry();
        Run run = new Run(ending.due(), ending.attempt(), ending.node());
        require(ending.outcome() == JobOutcome.SUCCEEDED, "missing: the log gives up %s", ending);
        require(claim != null && claim.getValue().equals(run), "stale finish: %s after the claim %s", ending, claim);
        if (claim != null) {
            require(finished.putIfAbsent(ending.due(), claim.getKey()) == null, "finished before: %s", ending);
        }
    }

    private void checkStarts() {
        for (Event start : starts) {
            FencingToken finisher = finished.getOrDefault(start.due(), start.token());
            require(start.token().compareTo(finisher) <= 0, "finished before: %s follows %s", start, finisher);
            if (claims.ceilingKey(start.token()) != null) {
                Run claim = claims.get(start.token());
                boolean claimed = claim != null
                        && claim.due() == start.due()
                        && start.node().equals(claim.node());
                require(claimed, "unclaimed: %s has the token of %s", start, claim);
            }
        }
    }

    private void checkWork(List<Event> worked) {
        Set<FencingToken> tokens = worked.stream().map(Event::token).collect(toSet());
        finished.forEach((due, token) ->
                require(tokens.contains(token), "missing: %s has finished %d without doing the work", token, due));
    }

    /** Each attempt must be invalid before the task of any attempt with a higher token is called. */
    private void checkValidity(List<Event> valid) {
        Map<FencingToken, Event> lastValid = valid.stream().collect(toMap(Event::token, event -> event, (a, b) -> b));
        Event latest = null;
        FencingToken previous = null;
        for (Event start : starts) {
            require(!start.token().equals(previous), "valid at once: two tasks have the token of %s", start);
            require(latest == null || latest.nanos() < start.nanos(), "valid at once: %s after %s", latest, start);
            Event own = lastValid.get(start.token());
            if (own != null && (latest == null || own.nanos() > latest.nanos())) {
                latest = own;
            }
            previous = start.token();
        }
    }

    private long lastFinished() {
        return finished.isEmpty() ? 0 : finished.lastKey();
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
    private void require(boolean holds, String format, @Nullable Object... arguments) {
        if (!holds) {
            violations.add(String.format(format, arguments));
        }
    }
}
