package io.distsync.benchmarks;

import io.distsync.benchmarks.Suite.Case;
import io.distsync.benchmarks.Suite.Figure;
import io.distsync.benchmarks.Suite.Ratio;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Defines the suites for states in Redis. */
final class RedisSuites {

    private RedisSuites() {}

    static List<Suite> all() {
        return List.of(
                redisHotKey(),
                redisHotKeySmall(),
                redisTwoProcesses(),
                redisSingle(),
                redisPropagation(),
                redisTopics());
    }

    private static Suite redisHotKey() {
        return new Suite(
                "redis-hot-key",
                "One state in Redis, 50 threads × 500 updates, total time",
                null,
                redisHotKeyCases(),
                List.of(
                        // The scores are times, so the goals are the inverse of the throughput goals.
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.TWO_TRIPS, Goal.atMost(1 / 50.0)),
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.REDISSON_LOCK, null),
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.REDISSON_COMPUTE, null),
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.REDISSON_ATOMIC_LONG, Goal.atMost(1 / 3.0)),
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.HAZELCAST, Goal.atMost(1)),
                        new Ratio(Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.TWO_TRIPS, null)));
    }

    private static Suite redisHotKeySmall() {
        return new Suite(
                "redis-hot-key-small",
                "One state in Redis, 50 threads × 50 updates, total time",
                null,
                redisHotKeyCases().stream()
                        .map(each -> each.with("updates", "50"))
                        .toList(),
                List.of(
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.TWO_TRIPS, null),
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.REDISSON_ATOMIC_LONG, null),
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.HAZELCAST, null)));
    }

    private static List<Case> redisHotKeyCases() {
        return Case.allOf(
                RedisHotKey.class,
                Way.OPTIMISTIC_UPDATE,
                Way.OPTIMISTIC_UPDATE_FOLLOWED,
                Way.TWO_TRIPS,
                Way.REDISSON_LOCK,
                Way.REDISSON_COMPUTE,
                Way.REDISSON_ATOMIC_LONG,
                Way.HAZELCAST);
    }

    private static Suite redisTwoProcesses() {
        return new Suite(
                "redis-two-processes",
                "One state in Redis, two processes × 25 threads × 500 updates, total time",
                null,
                Case.allOf(
                        RedisTwoProcesses.class, Way.OPTIMISTIC_UPDATE, Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.TWO_TRIPS),
                List.of(
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.TWO_TRIPS, Goal.atMost(1 / 12.0)),
                        new Ratio(Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.TWO_TRIPS, null)));
    }

    private static Suite redisSingle() {
        return new Suite(
                "redis-single",
                "One state in Redis, one thread, median time of an update",
                "p0.50",
                Case.allOf(
                        RedisSingle.class,
                        Way.OPTIMISTIC_UPDATE_FOLLOWED,
                        Way.OPTIMISTIC_UPDATE,
                        Way.COMMIT_SCRIPT,
                        Way.COMMIT_SCRIPT_FOLLOWED,
                        Way.ONE_TRIP,
                        Way.TWO_TRIPS),
                List.of(
                        new Ratio(Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.COMMIT_SCRIPT, Goal.atMost(1.15)),
                        new Ratio(Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.COMMIT_SCRIPT_FOLLOWED, null),
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.COMMIT_SCRIPT, null),
                        new Ratio(Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.ONE_TRIP, null),
                        new Ratio(Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.TWO_TRIPS, null)));
    }

    private static Suite redisPropagation() {
        return new Suite(
                "redis-propagation",
                "One state in Redis, 200 updates per second, median propagation latency",
                "p50Micros",
                Case.allOf(
                        RedisPropagation.class,
                        Way.OPTIMISTIC_UPDATE_FOLLOWED,
                        Way.OPTIMISTIC_UPDATE,
                        Way.COMMIT_SCRIPT,
                        Way.ONE_TRIP_PUBLISHED,
                        Way.REDISSON_COMPARE_AND_SET),
                List.of(
                        new Ratio(Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.COMMIT_SCRIPT, Goal.atMost(1.2)),
                        new Ratio(Way.OPTIMISTIC_UPDATE, Way.COMMIT_SCRIPT, null),
                        new Ratio(Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.ONE_TRIP_PUBLISHED, null),
                        new Ratio(Way.OPTIMISTIC_UPDATE_FOLLOWED, Way.REDISSON_COMPARE_AND_SET, null)));
    }

    private static Suite redisTopics() {
        TopicsWay service = TopicsWay.SERVICE;
        return new Suite(
                "redis-topics",
                "10,000 topics in Redis, 1,000 updates per second, 99th percentile of propagation latency",
                "p99Micros",
                List.of(
                        new Figure("p50Micros", null),
                        new Figure("maxMicros", null),
                        new Figure("openMillis", null),
                        new Figure("scriptsToOpen", null),
                        new Figure("connections", null),
                        new Figure("scriptsPerUpdate", null),
                        new Figure("microsPerScript", null),
                        new Figure("processorMicrosPerUpdate", null),
                        new Figure("slowCalls", Goal.never()),
                        new Figure("slowCallsOpening", Goal.never())),
                Stream.of(service, TopicsWay.BY_HAND, TopicsWay.REDISSON)
                        .map(way ->
                                new Case(way.label(), RedisTopics.class, "update", 1, Map.of("way", way.name()), null))
                        .toList(),
                Stream.of(TopicsWay.BY_HAND, TopicsWay.REDISSON)
                        .map(other -> new Ratio(service.label(), other.label(), null))
                        .toList());
    }
}
