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
 * @param across the name of the varied parameter, or {@code null} if there is only one point
 * @param point formats a value of the parameter
 * @param compared the points that get a separate chart of all contenders
 * @param quick the points that a smoke run measures
 */
record Question(
        String name,
        String title,
        Unit unit,
        @Nullable String across,
        IntFunction<String> point,
        List<Integer> compared,
        List<Integer> quick,
        List<Side> sides) {

    private static final IntFunction<String> NUMBER = Integer::toString;

    private static final String ATOMIC = "hand-written: AtomicReference";
    private static final String LOCAL_MODE = "distsync, local mode";
    private static final String REDIS_MODE = "distsync, Redis mode";
    private static final String KAFKA_MODE = "distsync, Kafka mode";
    private static final String PUBLISHING = "hand-written: publishing script";

    Question {
        compared = List.copyOf(compared);
        quick = List.copyOf(quick);
        sides = List.copyOf(sides);
    }

    static List<Question> all() {
        return List.of(threads(), nodes(), told(), toldNodes(), listeners(), topics(), payload(), read());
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
                                "distsync, Redis mode, " + UpdatesUnderWay.OF_A_THREAD + " in flight/thread",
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

    private static Side updating(String label, Family family, Way way, List<Integer> threads) {
        return new Side(label, family, threads, (lasting, point, span) -> {
            try (Stage stage = new Stage(lasting)) {
                return UpdateRate.measure(stage.open(way), point, span);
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
    private static Side updatingNodes(String label, Family family, Way way, Way observing, List<Integer> nodes) {
        return new Side(label, family, nodes, true, (lasting, point, span) -> {
            try (Stage stage = new Stage(lasting)) {
                return NodesRate.measure(stage, way, observing, point, span);
            }
        });
    }

    // --- propagation -------------------------------------------------------------------------------------------------

    /** The number of receiving nodes, the listeners per node and the length of the state's note. */
    private record SubscriberIndex(int nodes, int listeners, int note) {}

    private static Question told() {
        List<Integer> once = List.of(1);
        IntFunction<SubscriberIndex> subscribers = point -> new SubscriberIndex(1, 1, 0);
        return new Question(
                "told",
                "Propagation latency to another node",
                Unit.NANOS,
                null,
                NUMBER,
                once,
                once,
                List.of(
                        telling(LOCAL_MODE, Family.LOCAL_MODE, Way.LOCAL, once, subscribers),
                        telling(ATOMIC, Family.ATOMIC_REFERENCE, Way.ATOMIC_REFERENCE, once, subscribers),
                        telling(REDIS_MODE, Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE_FOLLOWED, once, subscribers),
                        telling(PUBLISHING, Family.BY_HAND, Way.ONE_TRIP_PUBLISHED, once, subscribers),
                        telling(
                                "Redisson: compareAndSet, RTopic",
                                Family.REDISSON,
                                Way.REDISSON_COMPARE_AND_SET,
                                once,
                                subscribers),
                        telling(
                                "Hazelcast: entry listener",
                                Family.HAZELCAST,
                                Way.HAZELCAST_TOLD_ELSEWHERE,
                                once,
                                subscribers),
                        telling("Curator: CuratorCache", Family.CURATOR, Way.CURATOR, once, subscribers),
                        telling(KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, once, subscribers),
                        telling(
                                "hand-written: script, then send()",
                                Family.KAFKA,
                                Way.KAFKA_ONE_TRIP_AND_SEND,
                                once,
                                subscribers),
                        telling(
                                "Kafka: producer and consumer alone",
                                Family.KAFKA,
                                Way.KAFKA_SEND,
                                once,
                                subscribers)));
    }

    private static Question toldNodes() {
        List<Integer> all = List.of(1, 2, 4, 8);
        IntFunction<SubscriberIndex> subscribers = nodes -> new SubscriberIndex(nodes, 1, 0);
        return new Question(
                "told-nodes",
                "Propagation latency to the last of several nodes",
                Unit.NANOS,
                "nodes, all in one process",
                NUMBER,
                List.of(),
                List.of(1, 2),
                List.of(
                        telling(REDIS_MODE, Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE_FOLLOWED, all, subscribers),
                        telling(PUBLISHING, Family.BY_HAND, Way.ONE_TRIP_PUBLISHED, all, subscribers),
                        telling(
                                "Redisson: compareAndSet, RTopic",
                                Family.REDISSON,
                                Way.REDISSON_COMPARE_AND_SET,
                                all,
                                subscribers),
                        telling("Curator: CuratorCache", Family.CURATOR, Way.CURATOR, all, subscribers),
                        telling(KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, all, subscribers)));
    }

    private static Question listeners() {
        List<Integer> all = List.of(1, 10, 100, 1_000);
        IntFunction<SubscriberIndex> subscribers = listeners -> new SubscriberIndex(1, listeners, 0);
        return new Question(
                "listeners",
                "Propagation latency to the last listener of another node",
                Unit.NANOS,
                "listeners of one state",
                NUMBER,
                List.of(),
                List.of(1, 100),
                List.of(
                        telling(LOCAL_MODE, Family.LOCAL_MODE, Way.LOCAL, all, subscribers),
                        telling(ATOMIC, Family.ATOMIC_REFERENCE, Way.ATOMIC_REFERENCE, all, subscribers),
                        telling(REDIS_MODE, Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE_FOLLOWED, all, subscribers),
                        telling(PUBLISHING, Family.BY_HAND, Way.ONE_TRIP_PUBLISHED, all, subscribers),
                        telling(KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, all, subscribers)));
    }

    private static Question payload() {
        List<Integer> all = List.of(100, 1_000, 10_000, 100_000, 1_000_000);
        List<Integer> some = List.of(100, 10_000, 1_000_000);
        int bare = SharedState.next("").length();
        IntFunction<SubscriberIndex> subscribers = bytes -> new SubscriberIndex(1, 1, bytes - bare);
        return new Question(
                "payload",
                "Propagation latency by state size",
                Unit.NANOS,
                "state size as JSON",
                Question::bytes,
                List.of(),
                List.of(100, 1_000_000),
                List.of(
                        telling(LOCAL_MODE, Family.LOCAL_MODE, Way.LOCAL, all, subscribers),
                        telling(REDIS_MODE, Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE_FOLLOWED, all, subscribers),
                        telling(PUBLISHING, Family.BY_HAND, Way.ONE_TRIP_PUBLISHED, all, subscribers),
                        telling(
                                "Redisson: compareAndSet, RTopic",
                                Family.REDISSON,
                                Way.REDISSON_COMPARE_AND_SET,
                                some,
                                subscribers),
                        telling("Curator: CuratorCache", Family.CURATOR, Way.CURATOR, some, subscribers),
                        telling(KAFKA_MODE, Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, all, subscribers),
                        telling(
                                "hand-written: script, then send()",
                                Family.KAFKA,
                                Way.KAFKA_ONE_TRIP_AND_SEND,
                                some,
                                subscribers)));
    }

    private static String bytes(int point) {
        return point >= 1_000_000 ? point / 1_000_000 + " MB" : point >= 1_000 ? point / 1_000 + " kB" : point + " B";
    }

    private static Side telling(
            String label, Family family, Way way, List<Integer> points, IntFunction<SubscriberIndex> subscribers) {
        return new Side(label, family, points, (lasting, point, span) -> {
            SubscriberIndex told = subscribers.apply(point);
            try (Stage stage = new Stage(lasting)) {
                SharedState writer = stage.open(way);
                List<SharedState> others = stage.others(way, writer, told.nodes());
                return Telling.ofState(writer, others, told.listeners(), told.note(), span);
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
                        tellingTopics(LOCAL_MODE, Family.LOCAL_MODE, TopicsWay.LOCAL, all),
                        tellingTopics(REDIS_MODE, Family.REDIS_MODE, TopicsWay.SERVICE, all),
                        tellingTopics("commit script alone", Family.BY_HAND, TopicsWay.BY_HAND, all),
                        tellingTopics("Redisson: compareAndSet, RTopic", Family.REDISSON, TopicsWay.REDISSON, all),
                        tellingTopics(KAFKA_MODE, Family.KAFKA_MODE, TopicsWay.KAFKA, all)));
    }

    private static Side tellingTopics(String label, Family family, TopicsWay way, List<Integer> topics) {
        return new Side(label, family, topics, (lasting, point, span) -> {
            try (Stage stage = new Stage(lasting)) {
                SharedTopics writer = stage.open(way, point);
                SharedTopics other = way.isAllNodes() ? writer : stage.open(way, point);
                return Telling.ofTopics(writer, other, point, span);
            }
        });
    }

    // --- reading -----------------------------------------------------------------------------------------------------

    private static Question read() {
        List<Integer> once = List.of(1);
        ToLongFunction<SharedState> shown = SharedState::shown;
        ToLongFunction<SharedState> fetched = SharedState::fetched;
        return new Question(
                "read",
                "Read latency",
                Unit.NANOS,
                null,
                NUMBER,
                once,
                once,
                List.of(
                        reading("distsync, local mode: handle", Family.LOCAL_MODE, Way.LOCAL, shown),
                        reading(ATOMIC, Family.ATOMIC_REFERENCE, Way.ATOMIC_REFERENCE, shown),
                        reading(
                                "distsync, Redis mode: handle",
                                Family.REDIS_MODE,
                                Way.OPTIMISTIC_UPDATE_FOLLOWED,
                                shown),
                        reading("distsync, Redis mode: fetchLatest", Family.REDIS_MODE, Way.OPTIMISTIC_UPDATE, fetched),
                        reading("hand-written: GET", Family.BY_HAND, Way.TWO_TRIPS, fetched),
                        reading("Redisson: RBucket.get", Family.REDISSON, Way.REDISSON_LOCK, fetched),
                        reading("Hazelcast: IMap.get", Family.HAZELCAST, Way.HAZELCAST_TOLD_ELSEWHERE, fetched),
                        reading("Curator: CuratorCache.get", Family.CURATOR, Way.CURATOR_CACHE, shown),
                        reading("Curator: getData", Family.CURATOR, Way.CURATOR, fetched),
                        reading("distsync, Kafka mode: handle", Family.KAFKA_MODE, Way.KAFKA_UPDATE_FOLLOWED, shown)));
    }

    private static Side reading(String label, Family family, Way way, ToLongFunction<SharedState> read) {
        return new Side(label, family, List.of(1), (lasting, point, span) -> {
            try (Stage stage = new Stage(lasting)) {
                SharedState writer = stage.open(way);
                SharedState reader = stage.others(way, writer, 1).get(0);
                return Reading.measure(writer, () -> read.applyAsLong(reader), span);
            }
        });
    }
}
