package io.distsync.benchmarks;

import io.distsync.benchmarks.Suite.Case;
import io.distsync.benchmarks.Suite.Figure;
import io.distsync.benchmarks.Suite.Ratio;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Defines the suites for locks in Redis. */
final class LockSuites {
    private static final String HOLDS = "holdsPerSecond";

    private LockSuites() {}

    static List<Suite> all() {
        return List.of(redisLock(), redisLockNames(), redisLockContended(), redisLockProcesses(), redisLockRenewal());
    }

    private static Suite redisLock() {
        return uncontended("redis-lock", "One lock in Redis, one thread, acquisitions per second", 1);
    }

    private static Suite redisLockNames() {
        return uncontended("redis-lock-names", "8 locks in Redis, one thread per lock, acquisitions per second", 8);
    }

    /** Returns a suite in which each thread uses a separate lock. */
    private static Suite uncontended(String name, String title, int threads) {
        return new Suite(
                name,
                title,
                HOLDS,
                List.of(
                        // The margin allows for background requests.
                        new Figure("readsPerHold", Goal.atMost(2.05)),
                        new Figure("scriptsPerHold", null),
                        new Figure("commandsPerHold", null),
                        new Figure("serverMicrosPerHold", null),
                        new Figure("clientMicrosPerHold", null),
                        new Figure("p50WaitMicros", null),
                        new Figure("p999WaitMicros", null)),
                Stream.of(LocksWay.SYNC_LOCKS, LocksWay.REDISSON_LOCK, LocksWay.BY_HAND)
                        .map(way -> Case.of(way, threads).with("names", Integer.toString(threads)))
                        .toList(),
                List.of(
                        new Ratio(LocksWay.SYNC_LOCKS, LocksWay.REDISSON_LOCK, Goal.atLeast(1.2)),
                        new Ratio(LocksWay.SYNC_LOCKS, LocksWay.BY_HAND, null)));
    }

    private static Suite redisLockContended() {
        return contended(
                "redis-lock-contended", "One lock in Redis, 50 threads of one process, acquisitions per second", 1);
    }

    private static Suite redisLockProcesses() {
        return contended(
                "redis-lock-processes", "One lock in Redis, 5 processes × 10 threads, acquisitions per second", 5);
    }

    private static Suite contended(String name, String title, int processes) {
        return new Suite(
                name,
                title,
                HOLDS,
                List.of(
                        new Figure("p50WaitMicros", null),
                        new Figure("p999WaitMicros", null),
                        new Figure("maxWaitMicros", null),
                        new Figure("leastShare", null),
                        new Figure("scriptsPerHold", null),
                        new Figure("commandsPerHold", null),
                        new Figure("serverMicrosPerHold", null),
                        new Figure("clientMicrosPerHold", null)),
                Stream.of(LocksWay.SYNC_LOCKS, LocksWay.REDISSON_LOCK, LocksWay.REDISSON_FAIR_LOCK)
                        .map(way ->
                                Case.of(way, HotKey.THREADS / processes).with("processes", Integer.toString(processes)))
                        .toList(),
                Stream.of(LocksWay.REDISSON_LOCK, LocksWay.REDISSON_FAIR_LOCK)
                        .map(other -> new Ratio(LocksWay.SYNC_LOCKS, other, Goal.atLeast(1.5)))
                        .toList());
    }

    private static Suite redisLockRenewal() {
        LocksWay locks = LocksWay.SYNC_LOCKS;
        LocksWay redisson = LocksWay.REDISSON_LOCK;
        return new Suite(
                "redis-lock-renewal",
                "10,000 locks held in Redis by one process, server CPU time per renewal round",
                "serverMillisPerRound",
                List.of(
                        new Figure("clientMillisPerRound", null),
                        new Figure("busyMillisPerRound", null),
                        new Figure("longestAnswerMillis", null),
                        new Figure("scriptsPerRound", null),
                        new Figure("commandsPerRound", null),
                        new Figure("readsPerRound", null)),
                Stream.of(locks, redisson)
                        .map(way -> new Case(
                                way.label(), RedisLockRenewal.class, "renew", 1, Map.of("way", way.name()), null))
                        .toList(),
                List.of(new Ratio(locks, redisson, null)));
    }
}
