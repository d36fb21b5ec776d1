package io.distsync.benchmarks;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Warms up for a fixed time. With a fixed number of rounds, a fast contender would finish before JIT compilation. */
@State(Scope.Benchmark)
public class WarmUp {

    @Param("10")
    public int warmUpSeconds;

    void repeat(Runnable round) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds);
        while (System.nanoTime() - end < 0) {
            round.run();
        }
    }
}
