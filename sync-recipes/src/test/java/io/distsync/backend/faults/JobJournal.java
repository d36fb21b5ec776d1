package io.distsync.backend.faults;

import io.distsync.lease.FencingToken;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The events of all attempts, as their tasks have reported them. A task writes each event to a pipe before it continues, so a kill
 * loses none. Thread-safe.
 */
final class JobJournal {

    enum Step {
        /** The task was called before this time. */
        STARTED,
        /** The attempt was valid after this time. */
        VALID,
        /** The task has done its work, and the attempt may finish the run. */
        WORKED
    }

    /**
     * One step of an attempt.
     *
     * @param node the name of the process, which no other process has had
     * @param nanos a time of the monotonic clock, which all processes of a machine share
     */
    record Event(Step step, String node, String job, long due, FencingToken token, long nanos) {}

    private final List<Event> events = new ArrayList<>();
    private final List<Event> starts = new ArrayList<>();

    synchronized void add(Event event) {
        events.add(event);
        if (event.step() == Step.STARTED) {
            starts.add(event);
        }
    }

    synchronized boolean hasStart(Predicate<Event> condition) {
        return starts.stream().anyMatch(condition);
    }

    synchronized List<Event> events(String job, Step step) {
        return events.stream()
                .filter(event -> event.job().equals(job) && event.step() == step)
                .toList();
    }
}
