package io.distsync.benchmarks.postgres;

import io.distsync.benchmarks.runner.Checks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The task of all jobs of a contender. It records how long after its due time each run starts. Thread-safe. */
final class JobStarts implements Consumer<Instant> {

    private final Set<Instant> dueTimes = new HashSet<>();
    private final List<Double> delays = new ArrayList<>();
    private long runs;

    @Override
    public void accept(Instant due) {
        double nanos = (double) Duration.between(due, Instant.now()).toNanos();
        synchronized (this) {
            runs++;
            dueTimes.add(due);
            delays.add(nanos);
        }
    }

    synchronized long runs() {
        return runs;
    }

    synchronized boolean hasDelays() {
        return !delays.isEmpty();
    }

    /** Returns the nanoseconds of the runs that have started since the last call. */
    synchronized List<Double> takeDelays() {
        List<Double> taken = List.copyOf(delays);
        delays.clear();
        return taken;
    }

    /** Returns whether all of the due times have run. Throws an exception if any due time has run twice. */
    synchronized boolean haveRunOnce(Stream<Instant> expected) {
        Checks.requireEqual("the number of runs", runs, dueTimes.size());
        return expected.allMatch(dueTimes::contains);
    }
}
