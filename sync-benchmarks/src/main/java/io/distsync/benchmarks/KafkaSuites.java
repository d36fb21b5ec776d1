package io.distsync.benchmarks;

import io.distsync.benchmarks.Suite.Case;
import io.distsync.benchmarks.Suite.Figure;
import io.distsync.benchmarks.Suite.Ratio;
import java.util.List;

/** Defines the suites for Kafka mode. */
final class KafkaSuites {

    private KafkaSuites() {}

    static List<Suite> all() {
        return List.of(kafkaHotKey(), kafkaPropagation());
    }

    private static Suite kafkaHotKey() {
        return new Suite(
                "kafka-hot-key",
                "One state in Redis, broadcast by Kafka, 50 threads × 500 updates, total time",
                null,
                List.of(new Figure("untilPublishedMillis", null)),
                Case.allOf(
                        RedisHotKey.class,
                        Way.KAFKA_UPDATE,
                        Way.KAFKA_UPDATE_FOLLOWED,
                        Way.KAFKA_TWO_TRIPS_AND_SEND_AWAITED,
                        Way.KAFKA_SEND_AWAITED),
                List.of(
                        // The scores are times, so the goals are the inverse of the throughput goals.
                        new Ratio(Way.KAFKA_UPDATE, Way.KAFKA_TWO_TRIPS_AND_SEND_AWAITED, Goal.atMost(1 / 30.0)),
                        new Ratio(Way.KAFKA_UPDATE, Way.KAFKA_SEND_AWAITED, null),
                        new Ratio(Way.KAFKA_UPDATE_FOLLOWED, Way.KAFKA_TWO_TRIPS_AND_SEND_AWAITED, null)));
    }

    private static Suite kafkaPropagation() {
        return new Suite(
                "kafka-propagation",
                "One state in Redis, broadcast by Kafka, 200 updates per second, median propagation latency",
                "p50Micros",
                List.of(new Figure("p99Micros", null)),
                Case.allOf(
                        RedisPropagation.class,
                        Way.KAFKA_UPDATE_FOLLOWED,
                        Way.KAFKA_UPDATE,
                        Way.KAFKA_SEND,
                        Way.KAFKA_ONE_TRIP_AND_SEND),
                List.of(
                        new Ratio(Way.KAFKA_UPDATE_FOLLOWED, Way.KAFKA_SEND, Goal.atMost(1.3)),
                        new Ratio(Way.KAFKA_UPDATE, Way.KAFKA_SEND, null),
                        new Ratio(Way.KAFKA_UPDATE_FOLLOWED, Way.KAFKA_ONE_TRIP_AND_SEND, null)));
    }
}
