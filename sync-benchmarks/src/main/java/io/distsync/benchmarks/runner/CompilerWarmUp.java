package io.distsync.benchmarks.runner;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Repeats the turns of each contender until the JIT compiler is quiet during them.
 *
 * @param compilerMillis the total time that the compiler has worked
 */
record CompilerWarmUp(LongSupplier compilerMillis) {

    static final CompilerWarmUp OF_THIS_JVM =
            new CompilerWarmUp(ManagementFactory.getCompilationMXBean()::getTotalCompilationTime);

    static final int MAX_TURNS = 60;

    private static final int QUIET_PERCENT = 5;

    /** The JVM reports a compilation when it ends, so one turn can hide a long one. */
    private static final int QUIET_TURNS = 2;

    /** @param turns the turn of each contender, which takes the given time */
    void run(List<Runnable> turns, Duration length) {
        int[] quietTurns = new int[turns.size()];
        for (int round = 0; round < MAX_TURNS && !length.isZero(); round++) {
            for (int i = 0; i < turns.size(); i++) {
                if (quietTurns[i] < QUIET_TURNS) {
                    quietTurns[i] = isQuietDuring(turns.get(i), length) ? quietTurns[i] + 1 : 0;
                }
            }
        }
    }

    private boolean isQuietDuring(Runnable turn, Duration length) {
        long before = compilerMillis.getAsLong();
        turn.run();
        return 100 * (compilerMillis.getAsLong() - before) <= QUIET_PERCENT * length.toMillis();
    }
}
