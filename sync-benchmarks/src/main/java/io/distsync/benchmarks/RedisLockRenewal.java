package io.distsync.benchmarks;

import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.redis.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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
 * Measures the client and server cost of renewing 10,000 locks. All contenders renew after a third of the lease, which
 * defines one round. Runs one iteration, because JMH sums counters across iterations.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Fork(
        value = 1,
        jvmArgsAppend = {"-Xms1g", "-Xmx1g"})
@Warmup(iterations = 0)
@Measurement(iterations = 1)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls start
public class RedisLockRenewal {

    /** An upper bound for the commands that polling and client housekeeping cause between two polls. */
    private static final long IDLE_COMMANDS = 50;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    @Param({"SYNC_LOCKS", "REDISSON_LOCK", "REDISSON_FAIR_LOCK", "BY_HAND"})
    public LocksWay way;

    @Param("NONE")
    public Durability durability;

    @Param("10000")
    public int locks;

    @Param("6000")
    public int leaseMillis;

    /** More than three rounds, so that any lease that is not renewed expires. */
    @Param("4")
    public int rounds;

    private final Workers holder = new Workers(1); // a lock must be released by the acquiring thread
    private final List<NamedLocks.Hold> holds = new ArrayList<>();
    private RedisServer server;
    private NamedLocks client;
    private RespClient monitor;

    /** Acquires all locks and waits for one lease period. */
    @Setup
    public void start() throws IOException {
        server = RedisServer.start(durability);
        client = way.open(server.uri(), Duration.ofMillis(leaseMillis));
        monitor = new RespClient(server.port());
        holder.runOnEach(1, () -> {
            for (int lock = 0; lock < locks; lock++) {
                holds.add(client.acquire(LockWorkers.name(lock)));
            }
        });
        sleepUntil(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leaseMillis));
    }

    @Benchmark
    public void renew(Figures figures) throws IOException {
        ServerStats before = ServerStats.of(server);
        Duration cpuTimeBefore = cpuTime();
        watch(figures, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leaseMillis) * rounds / 3);
        figures.of(ServerStats.of(server).since(before), cpuTime().minus(cpuTimeBefore), rounds);
    }

    /** Polls the server's command count and records the busy time and the longest response time. */
    private void watch(Figures figures, long end) throws IOException {
        long polledAt = System.nanoTime();
        long commands = ServerStats.commands(monitor);
        double busyNanos = 0;
        long longest = 0;
        while (polledAt - end < 0) {
            sleepUntil(polledAt + POLL_NANOS);
            long sentAt = System.nanoTime();
            long since = ServerStats.commands(monitor);
            long repliedAt = System.nanoTime();
            longest = Math.max(longest, repliedAt - sentAt);
            if (since - commands > IDLE_COMMANDS) {
                busyNanos += repliedAt - polledAt;
            }
            commands = since;
            polledAt = repliedAt;
        }
        figures.busyMillisPerRound = busyNanos / 1e6 / rounds;
        figures.longestAnswerMillis = longest / 1e6;
    }

    private static void sleepUntil(long due) {
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }

    @TearDown
    public void check() throws IOException {
        try {
            holder.runOnEach(
                    1,
                    () -> holds.forEach(hold -> {
                        Checks.require("each lock is still held", hold.isHeld());
                        hold.release();
                    }));
            Checks.requireEqual("locks held", holds.size(), locks);
            for (int lock = 0; lock < locks; lock++) {
                Checks.require("lock " + lock + " is free after the run", client.isFree(LockWorkers.name(lock)));
            }
        } finally {
            monitor.close();
            holder.close();
            client.close();
            server.close();
        }
    }

    /** Server and client times are CPU times. The busy time is elapsed time, sampled every 5 ms. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Figures {

        public double serverMillisPerRound;
        public double clientMillisPerRound;
        public double scriptsPerRound;
        public double commandsPerRound;
        public double readsPerRound;
        public double busyMillisPerRound;
        public double longestAnswerMillis;

        private void of(ServerStats work, Duration cpuTime, int rounds) {
            serverMillisPerRound = work.processorMicros() / 1e3 / rounds;
            clientMillisPerRound = cpuTime.toNanos() / 1e6 / rounds;
            scriptsPerRound = (double) work.scriptCalls() / rounds;
            commandsPerRound = (double) work.commands() / rounds;
            readsPerRound = (double) work.reads() / rounds;
        }
    }
}
