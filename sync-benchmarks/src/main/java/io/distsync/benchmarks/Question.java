package io.distsync.benchmarks;

import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A workload of the {@link Overview} and the contenders that run it.
 *
 * @param name the name on the command line and in chart file names
 * @param parameter the name of the varied parameter, or {@code null} if there is only one point
 * @param point formats a value of the parameter
 * @param compared the points that get a separate chart of all contenders
 * @param quick the points that a smoke run measures
 */
record Question(
        String name,
        String title,
        Unit unit,
        @Nullable String parameter,
        IntFunction<String> point,
        List<Integer> compared,
        List<Integer> quick,
        List<Competitor> competitors) {

    private static final IntFunction<String> NUMBER = Integer::toString;

    private static final String ATOMIC = "hand-written: AtomicReference";
    private static final String LOCAL_MODE = "distsync, local mode";
    private static final String REDIS_MODE = "distsync, Redis mode";
    private static final String KAFKA_MODE = "distsync, Kafka mode";
    private static final String PUBLISHING = "hand-written: publishing script";

    Question {
        compared = List.copyOf(compared);
        quick = List.copyOf(quick);
        competitors = List.copyOf(competitors);
    }

    static List<Question> all() {
        return List.of(
                threads(), nodes(), propagation(), propagationToNodes(), listeners(), topics(), payload(), read());
    }

    /** Returns a comparator that sorts better results first. */
    Comparator<Spread> best() {
        Comparator<Spread> ascending = Comparator.comparingDouble(Spread::median);
        return unit == Unit.PER_SECOND ? ascending.reversed() : ascending;
    }

    // --- updates -----------------------------------------------------------------------------------------------------

    private static Question threads() {
        List<Integer> all = List.of(1, 5, 20, 50, 100, 200);
        List<Integer> some = List.of(1, 5, 50, 200);
        List<Integer> ends = List.of(1, 50);
        return new Question(
                "threads",
                "Update throughput for one state in one process",
                Unit.PER_SECOND,
                "threads",
                NUMBER,
                ends,
                ends,
                List.of(
                        updating(LOCAL_MODE, Family.LOCAL_MODE, Way.LOCAL, all),
                        updating(ATOMIC, Family.ATOMIC_REFERENCE, Way.ATOMIC_REFERENCE, all),
                        updating(REDIS_MODE, Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE_FOLLOWED, all),
                        updating("distsync, Redis mode, no handle", Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE, ends),
                        updating(
                                "distsync, Redis mode, " + AsyncUpdates.WINDOW_SIZE + " in flight/thread",
                                Family.REDIS_MODE,
                                Way.OPTIMISTIC_UPDATE_ASYNC,
                                ends),
                        updating("hand-written: GET, CAS script", Family.BY_HAND, Way.TWO_TRIPS, all),
                        updating("Redisson: RLock, get, set", Family.REDISSON, Way.REDISSON_LOCK, some),
                        updating("Redisson: RMap.compute", Family.REDISSON, Way.REDISSON_COMPUTE, ends),
                        updating("Hazelcast: executeOnKey", Family.HAZELCAST, Way.HAZELCAST, some),
                        updating("Curator: versioned setData", Family.CURATOR, Way.CURATOR, some),
                        updating(KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, all),
                        updating(
                                "hand-written: script, send().get()",
                                Family.KAFKA,
                                Way.KAFKA_TWO_TRIPS_AND_SEND_AWAITED,
                                ends),
                        updating("Kafka: send().get() alone", Family.KAFKA, Way.KAFKA_SEND_AWAITED, ends)));
    }

    private static Competitor updating(String label, Family family, Way way, List<Integer> threads) {
        return new Competitor(label, family, threads, (sharedServers, point, timing) -> {
            try (Fixture fixture = new Fixture(sharedServers)) {
                return UpdateRate.measure(fixture.open(way), point, timing);
            }
        });
    }

    private static Question nodes() {
        List<Integer> all = List.of(1, 2, 4, 8);
        return new Question(
                "nodes",
                "Update throughput for one state by number of processes (4 threads each)",
                Unit.PER_SECOND,
                "processes",
                NUMBER,
                List.of(),
                List.of(1, 2),
                List.of(
                        updatingNodes(
                                REDIS_MODE,
                                Family.REDIS_MODE,
                                Way.OPTIMISTIC_UPDATE_FOLLOWED,
                                Way.OPTIMISTIC_UPDATE,
                                all),
                        updatingNodes(
                                "hand-written: GET, CAS script", Family.BY_HAND, Way.TWO_TRIPS, Way.TWO_TRIPS, all),
                        updatingNodes(
                                "Redisson: RLock, get, set",
                                Family.REDISSON,
                                Way.REDISSON_LOCK,
                                Way.REDISSON_LOCK,
                                all),
                        updatingNodes(
                                KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, Way.KAFKA_UPDATE, all)));
    }

    /** @param observing the client that verifies the outcome; it has no subscription during the run */
    private static Competitor updatingNodes(String label, Family family, Way way, Way observing, List<Integer> nodes) {
        return new Competitor(label, family, nodes, true, (sharedServers, point, timing) -> {
            try (Fixture fixture = new Fixture(sharedServers)) {
                return MultiProcessRate.measure(fixture, way, observing, point, timing);
            }
        });
    }

    // --- propagation -------------------------------------------------------------------------------------------------

    /** The number of receiving nodes, the listeners per node and the length of the state's note. */
    private record FanOut(int nodes, int listeners, int noteLength) {}

    private static Question propagation() {
        List<Integer> once = List.of(1);
        IntFunction<FanOut> fanOutAt = point -> new FanOut(1, 1, 0);
        return new Question(
                "propagation",
                "Propagation latency to another node",
                Unit.NANOS,
                null,
                NUMBER,
                once,
                once,
                List.of(
                        propagating(LOCAL_MODE, Family.LOCAL_MODE, Way.LOCAL, once, fanOutAt),
                        propagating(ATOMIC, Family.ATOMIC_REFERENCE, Way.ATOMIC_REFERENCE, once, fanOutAt),
                        propagating(REDIS_MODE, Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE_FOLLOWED, once, fanOutAt),
                        propagating(PUBLISHING, Family.BY_HAND, Way.ONE_TRIP_PUBLISHED, once, fanOutAt),
                        propagating(
                                "Redisson: compareAndSet, RTopic",
                                Family.REDISSON,
                                Way.REDISSON_COMPARE_AND_SET,
                                once,
                                fanOutAt),
                        propagating(
                                "Hazelcast: entry listener",
                                Family.HAZELCAST,
                                Way.HAZELCAST_REMOTE_LISTENER,
                                once,
                                fanOutAt),
                        propagating("Curator: CuratorCache", Family.CURATOR, Way.CURATOR, once, fanOutAt),
                        propagating(KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, once, fanOutAt),
                        propagating(
                                "hand-written: script, then send()",
                                Family.KAFKA,
                                Way.KAFKA_ONE_TRIP_AND_SEND,
                                once,
                                fanOutAt),
                        propagating(
                                "Kafka: producer and consumer alone", Family.KAFKA, Way.KAFKA_SEND, once, fanOutAt)));
    }

    private static Question propagationToNodes() {
        List<Integer> all = List.of(1, 2, 4, 8);
        IntFunction<FanOut> fanOutAt = nodes -> new FanOut(nodes, 1, 0);
        return new Question(
                "propagation-nodes",
                "Propagation latency to the last of several nodes",
                Unit.NANOS,
                "nodes, all in one process",
                NUMBER,
                List.of(),
                List.of(1, 2),
                List.of(
                        propagating(REDIS_MODE, Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE_FOLLOWED, all, fanOutAt),
                        propagating(PUBLISHING, Family.BY_HAND, Way.ONE_TRIP_PUBLISHED, all, fanOutAt),
                        propagating(
                                "Redisson: compareAndSet, RTopic",
                                Family.REDISSON,
                                Way.REDISSON_COMPARE_AND_SET,
                                all,
                                fanOutAt),
                        propagating("Curator: CuratorCache", Family.CURATOR, Way.CURATOR, all, fanOutAt),
                        propagating(KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, all, fanOutAt)));
    }

    private static Question listeners() {
        List<Integer> all = List.of(1, 10, 100, 1_000);
        IntFunction<FanOut> fanOutAt = listeners -> new FanOut(1, listeners, 0);
        return new Question(
                "listeners",
                "Propagation latency to the last listener of another node",
                Unit.NANOS,
                "listeners of one state",
                NUMBER,
                List.of(),
                List.of(1, 100),
                List.of(
                        propagating(LOCAL_MODE, Family.LOCAL_MODE, Way.LOCAL, all, fanOutAt),
                        propagating(ATOMIC, Family.ATOMIC_REFERENCE, Way.ATOMIC_REFERENCE, all, fanOutAt),
                        propagating(REDIS_MODE, Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE_FOLLOWED, all, fanOutAt),
                        propagating(PUBLISHING, Family.BY_HAND, Way.ONE_TRIP_PUBLISHED, all, fanOutAt),
                        propagating(KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, all, fanOutAt)));
    }

    private static Question payload() {
        List<Integer> all = List.of(100, 1_000, 10_000, 100_000, 1_000_000);
        List<Integer> some = List.of(100, 10_000, 1_000_000);
        int emptyStateBytes = SharedState.next("").length();
        IntFunction<FanOut> fanOutAt = bytes -> new FanOut(1, 1, bytes - emptyStateBytes);
        return new Question(
                "payload",
                "Propagation latency by state size",
                Unit.NANOS,
                "state size as JSON",
                Question::bytes,
                List.of(),
                List.of(100, 1_000_000),
                List.of(
                        propagating(LOCAL_MODE, Family.LOCAL_MODE, Way.LOCAL, all, fanOutAt),
                        propagating(REDIS_MODE, Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE_FOLLOWED, all, fanOutAt),
                        propagating(PUBLISHING, Family.BY_HAND, Way.ONE_TRIP_PUBLISHED, all, fanOutAt),
                        propagating(
                                "Redisson: compareAndSet, RTopic",
                                Family.REDISSON,
                                Way.REDISSON_COMPARE_AND_SET,
                                some,
                                fanOutAt),
                        propagating("Curator: CuratorCache", Family.CURATOR, Way.CURATOR, some, fanOutAt),
                        propagating(KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, all, fanOutAt),
                        propagating(
                                "hand-written: script, then send()",
                                Family.KAFKA,
                                Way.KAFKA_ONE_TRIP_AND_SEND,
                                some,
                                fanOutAt)));
    }

    private static String bytes(int point) {
        return point >= 1_000_000 ? point / 1_000_000 + " MB" : point >= 1_000 ? point / 1_000 + " kB" : point + " B";
    }

    private static Competitor propagating(
            String label, Family family, Way way, List<Integer> points, IntFunction<FanOut> fanOutAt) {
        return new Competitor(label, family, points, (sharedServers, point, timing) -> {
            FanOut fanOut = fanOutAt.apply(point);
            try (Fixture fixture = new Fixture(sharedServers)) {
                SharedState writer = fixture.open(way);
                List<SharedState> others = fixture.others(way, writer, fanOut.nodes());
                return PropagationLatency.ofState(writer, others, fanOut.listeners(), fanOut.noteLength(), timing);
            }
        });
    }

    private static Question topics() {
        List<Integer> all = List.of(1, 10, 100, 1_000, 10_000);
        return new Question(
                "topics",
                "Propagation latency by number of topics",
                Unit.NANOS,
                "subscribed topics",
                NUMBER,
                List.of(),
                List.of(1, 100),
                List.of(
                        propagatingTopics(LOCAL_MODE, Family.LOCAL_MODE, TopicsWay.LOCAL, all),
                        propagatingTopics(REDIS_MODE, Family.REDIS_MODE, TopicsWay.SERVICE, all),
                        propagatingTopics("commit script alone", Family.BY_HAND, TopicsWay.BY_HAND, all),
                        propagatingTopics("Redisson: compareAndSet, RTopic", Family.REDISSON, TopicsWay.REDISSON, all),
                        propagatingTopics(KAFKA_MODE, Family.KAFKA_MODE, TopicsWay.KAFKA, all)));
    }

    private static Competitor propagatingTopics(String label, Family family, TopicsWay way, List<Integer> topics) {
        return new Competitor(label, family, topics, (sharedServers, point, timing) -> {
            try (Fixture fixture = new Fixture(sharedServers)) {
                SharedTopics writer = fixture.open(way, point);
                SharedTopics other = way.isSelfContained() ? writer : fixture.open(way, point);
                return PropagationLatency.ofTopics(writer, other, point, timing);
            }
        });
    }

    // --- reading -----------------------------------------------------------------------------------------------------

    private static Question read() {
        List<Integer> once = List.of(1);
        ToLongFunction<SharedState> localCounter = SharedState::localCounter;
        ToLongFunction<SharedState> fetchCounter = SharedState::fetchCounter;
        return new Question(
                "read",
                "Read latency",
                Unit.NANOS,
                null,
                NUMBER,
                once,
                once,
                List.of(
                        reading("distsync, local mode: handle", Family.LOCAL_MODE, Way.LOCAL, localCounter),
                        reading(ATOMIC, Family.ATOMIC_REFERENCE, Way.ATOMIC_REFERENCE, localCounter),
                        reading(
                                "distsync, Redis mode: handle",
                                Family.REDIS_MODE,
                                Way.OPTIMISTIC_UPDATE_FOLLOWED,
                                localCounter),
                        reading(
                                "distsync, Redis mode: fetchLatest",
                                Family.REDIS_MODE,
                                Way.OPTIMISTIC_UPDATE,
                                fetchCounter),
                        reading("hand-written: GET", Family.BY_HAND, Way.TWO_TRIPS, fetchCounter),
                        reading("Redisson: RBucket.get", Family.REDISSON, Way.REDISSON_LOCK, fetchCounter),
                        reading("Hazelcast: IMap.get", Family.HAZELCAST, Way.HAZELCAST_REMOTE_LISTENER, fetchCounter),
                        reading("Curator: CuratorCache.get", Family.CURATOR, Way.CURATOR_CACHE, localCounter),
                        reading("Curator: getData", Family.CURATOR, Way.CURATOR, fetchCounter),
                        reading(
                                "distsync, Kafka mode: handle",
                                Family.KAFKA_MODE,
                                Way.KAFKA_UPDATE_FOLLOWED,
                                localCounter)));
    }

    private static Competitor reading(String label, Family family, Way way, ToLongFunction<SharedState> read) {
        return new Competitor(label, family, List.of(1), (sharedServers, point, timing) -> {
            try (Fixture fixture = new Fixture(sharedServers)) {
                SharedState writer = fixture.open(way);
                SharedState reader = fixture.others(way, writer, 1).get(0);
                return ReadLatency.measure(writer, () -> read.applyAsLong(reader), timing);
            }
        });
    }
}
