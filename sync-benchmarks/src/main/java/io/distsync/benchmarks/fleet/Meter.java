package io.distsync.benchmarks.fleet;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Cost;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.net.CountingProxy;
import io.distsync.testsupport.net.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;

/** Measures the {@link Cost} of each turn of a fleet. Any thread may run the operations that it returns. */
final class Meter {

    /** The nodes have a longer timeout, so that each outcome is known and the result can be verified exactly. */
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    /** The actions that precede each turn. */
    final List<Runnable> preparations = new ArrayList<>();

    private final Collection<CountingProxy> proxies;
    private final List<LongAdder> shares = new ArrayList<>();
    private final DoubleAdder operations = new DoubleAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAccumulator slowestNanos = new LongAccumulator(Math::max, 0);

    Meter(Collection<CountingProxy> proxies) {
        this.proxies = proxies;
    }

    /** Returns the operation of one node, which the meter now counts and times. */
    Runnable observe(Runnable operation) {
        LongAdder share = new LongAdder();
        shares.add(share);
        return () -> {
            long start = System.nanoTime();
            int attempts = complete(operation, start);
            long nanos = System.nanoTime() - start;
            if (attempts > 1 || nanos > DEFAULT_TIMEOUT.toNanos()) {
                failures.increment();
            }
            slowestNanos.accumulate(nanos);
            share.increment();
            operations.add(1);
        };
    }

    /** Repeats an operation that was not applied, and returns the number of attempts. */
    private static int complete(Runnable operation, long start) {
        for (int attempts = 1; ; attempts++) {
            try {
                operation.run();
                return attempts;
            } catch (NotAppliedException e) {
                if (System.nanoTime() - start > Checks.TIMEOUT.toNanos()) {
                    throw e;
                }
            }
        }
    }

    long slowestNanos() {
        return slowestNanos.get();
    }

    /** Returns a trial that also reports its cost. */
    Trial measure(Trial trial) {
        return new Trial() {
            @Override
            public double run(Duration turn) {
                preparations.forEach(Runnable::run);
                reset();
                return trial.run(turn);
            }

            @Override
            public Optional<Cost> cost() {
                return Optional.of(read());
            }

            @Override
            public void verify() {
                trial.verify();
            }
        };
    }

    private void reset() {
        proxies.forEach(CountingProxy::reset);
        shares.forEach(LongAdder::reset);
        operations.reset();
        failures.reset();
        slowestNanos.reset();
    }

    private Cost read() {
        List<Traffic> traffic = proxies.stream().map(CountingProxy::traffic).toList();
        return new Cost(
                operations.sum(),
                traffic.stream().mapToLong(Traffic::calls).sum(),
                traffic.stream().mapToLong(Traffic::bytes).sum(),
                traffic.stream().mapToInt(Traffic::peakConnections).sum(),
                failures.sum(),
                slowestNanos(),
                shares.stream().map(LongAdder::sum).toList());
    }
}
