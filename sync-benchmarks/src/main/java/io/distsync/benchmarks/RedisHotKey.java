package io.distsync.benchmarks;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.BenchmarkParams;

/** Measures the total time for 50 threads of one process to make a fixed number of updates to one state. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(
        value = 1,
        jvmArgsAppend = {
            "-Xms2g",
            "-Xmx2g",
            // Hazelcast needs these options.
            "--add-modules=java.se",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED"
        })
@Warmup(iterations = 1)
@Measurement(iterations = 5)
public class RedisHotKey {

    @Param("500")
    public int updates;

    private final Workers workers = new Workers(HotKey.THREADS);

    @Setup
    public void start(Contender contender, WarmUp warmUp) {
        warmUp.repeat(() -> {
            run(contender);
            contender.awaitPublished();
        });
    }

    @Benchmark
    public void update(Contender contender, PublishTime publishTime) {
        run(contender);
    }

    private void run(Contender contender) {
        workers.runOnEach(updates, contender::increment);
        contender.count((long) HotKey.THREADS * updates);
    }

    @TearDown
    public void stop() {
        workers.close();
    }

    /**
     * The time from the start of the run until all updates are published. The primary score excludes this final wait.
     */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class PublishTime {

        public double untilPublishedMillis;

        private long begun;

        @Setup(Level.Iteration)
        public void begin() {
            begun = System.nanoTime();
        }

        @TearDown(Level.Iteration)
        public void end(Contender contender, BenchmarkParams params) {
            contender.awaitPublished();
            double millis = (System.nanoTime() - begun) / 1e6;
            untilPublishedMillis = millis / params.getMeasurement().getCount(); // JMH sums counters across iterations
        }
    }
}
