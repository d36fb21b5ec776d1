package io.distsync.benchmarks;

import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures throughput, wait time and CPU cost while threads of one or more processes acquire and release locks for a
 * fixed time. Runs one iteration, because JMH sums counters across iterations.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(
        value = 1,
        jvmArgsAppend = {"-Xms1g", "-Xmx1g"})
@Warmup(iterations = 0) // see WarmUp
@Measurement(iterations = 1)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls start
public class RedisLocks {

    /** Longer than a run, so that no lease is renewed. */
    static final Duration LEASE = Duration.ofSeconds(30);

    private static final long WARM_UP_MILLIS = 500;

    @Param({"SYNC_LOCKS", "REDISSON_LOCK", "REDISSON_FAIR_LOCK", "BY_HAND"})
    public LocksWay way;

    @Param("NONE")
    public Durability durability;

    /** The number of threads per process. */
    @Param("1")
    public int threads;

    @Param("1")
    public int names;

    /** With 1, this process acquires the locks. With more, it only coordinates that many child processes. */
    @Param("1")
    public int processes;

    @Param("3000")
    public int runMillis;

    private RedisServer server;
    private SharedCounters sharedCounters;
    private NamedLocks locks;
    private LockWorkers workers;
    private List<Peer> peers;
    private long held;

    @Setup
    public void start(WarmUp warmUp) {
        server = RedisServer.start(durability);
        sharedCounters = SharedCounters.create(names);
        locks = way.open(server.uri(), LEASE);
        workers = new LockWorkers(locks, sharedCounters, threads, names);
        peers = IntStream.range(0, processes == 1 ? 0 : processes)
                .mapToObj(peer -> LockPeer.start(way, server.uri(), sharedCounters, threads, names))
                .toList();
        warmUp.repeat(() -> run(Math.min(WARM_UP_MILLIS, runMillis)));
    }

    @Benchmark
    public void hold(Figures figures) {
        ServerStats before = ServerStats.of(server);
        Duration cpuTimeBefore = cpuTime();
        long begin = System.nanoTime();
        Holds holds = run(runMillis);
        figures.of(holds, begin);
        figures.of(ServerStats.of(server).since(before), cpuTime().minus(cpuTimeBefore), holds.count());
    }

    private Holds run(long millis) {
        peers.forEach(peer -> peer.begin(Long.toString(millis)));
        Holds all = peers.stream()
                .map(peer -> Holds.parse(peer.awaitDone()))
                .reduce(Holds::and)
                .orElseGet(() -> workers.run(millis));
        held += all.count();
        return all;
    }

    /** Returns the CPU time of the processes that acquire locks. */
    private Duration cpuTime() {
        return (peers.isEmpty()
                        ? Stream.of(ProcessHandle.current())
                        : peers.stream().map(Peer::handle))
                .map(process -> process.info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    @TearDown
    public void check() {
        try {
            Checks.requireEqual("counted acquisitions", sharedCounters.sum(), held);
            for (int lock = 0; lock < names; lock++) {
                Checks.require("lock " + lock + " is free after the run", locks.isFree(LockWorkers.name(lock)));
            }
        } finally {
            workers.close();
            peers.forEach(Peer::close);
            locks.close();
            sharedCounters.close();
            server.close();
        }
    }

    /** The server figures include all scripts and all clients. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Figures {

        public double holdsPerSecond;
        public double p50WaitMicros;
        public double p999WaitMicros;
        public double maxWaitMicros;
        public double leastShare;
        public double readsPerHold;
        public double scriptsPerHold;
        public double commandsPerHold;
        public double serverMicrosPerHold;
        public double clientMicrosPerHold;

        private void of(Holds holds, long begin) {
            double[] micros = holds.sortedMicros();
            holdsPerSecond = micros.length / ((holds.end() - begin) / 1e9);
            p50WaitMicros = micros[(int) (0.5 * (micros.length - 1))];
            p999WaitMicros = micros[(int) (0.999 * (micros.length - 1))];
            maxWaitMicros = micros[micros.length - 1];
            leastShare = holds.leastShare();
        }

        private void of(ServerStats work, Duration cpuTime, long holds) {
            readsPerHold = (double) work.reads() / holds;
            scriptsPerHold = (double) work.scriptCalls() / holds;
            commandsPerHold = (double) work.commands() / holds;
            serverMicrosPerHold = work.processorMicros() / holds;
            clientMicrosPerHold = cpuTime.toNanos() / 1e3 / holds;
        }
    }
}
