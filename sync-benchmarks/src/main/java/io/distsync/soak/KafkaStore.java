package io.distsync.soak;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.testsupport.kafka.KafkaProcess;
import io.distsync.testsupport.net.FaultProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/** A Kafka broker beside Redis. */
final class KafkaStore implements Store {

    /** The broker keeps records for two minutes, so that its disk levels off within a run. */
    private final KafkaProcess kafka = KafkaProcess.launch(
            "log.retention.ms=120000",
            "log.roll.ms=30000",
            "log.retention.check.interval.ms=5000",
            "log.initial.task.delay.ms=5000",
            "log.segment.delete.delay.ms=1000");

    private final RedisStore redis = new RedisStore();

    @Override
    public String description() {
        return "Kafka " + kafkaVersion() + " and " + redis.description();
    }

    /** Kafka's own reader of this file is internal, and its package differs between versions. */
    private static String kafkaVersion() {
        try {
            return PropertiesLoaderUtils.loadAllProperties("kafka/kafka-version.properties")
                    .getProperty("version", "of unknown version");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<FaultProxy> proxies() {
        return redis.proxies();
    }

    @Override
    public SyncBackend connect(int slot) {
        return KafkaSyncBackend.builder(redis.builder(slot), Map.of("bootstrap.servers", kafka.bootstrapServers()))
                .topics(Set.of(Names.HOT.name()))
                .partitions(3)
                .heartbeat(HEARTBEAT)
                .build();
    }

    @Override
    public void addTo(Disruptions disruptions) {
        redis.addTo(disruptions);
        disruptions.fault("the broker is paused", () -> {
            kafka.pause();
            disruptions.pauseAbout(5_000);
            kafka.resume();
        });
        disruptions.fault("the broker is killed", () -> {
            kafka.kill();
            disruptions.pauseAbout(3_000);
            kafka.start();
        });
        disruptions.procedure("restart of the broker", () -> {
            kafka.stop();
            kafka.start();
        });
    }

    /** The broker's disk is the size of its records. Its indexes are sparse files of a fixed size. */
    @Override
    public Map<Resource, Long> measure() {
        Map<Resource, Long> use = new EnumMap<>(redis.measure());
        long records =
                DiskUse.bytes(kafka.dataDirectory(), file -> file.toString().endsWith(".log"));
        use.merge(Resource.DISK, records, Long::sum);
        return use;
    }

    @Override
    public boolean isDrained() {
        return redis.number("ZCARD", "outbox") == 0;
    }

    @Override
    public List<String> leaks() {
        return redis.leaks();
    }

    @Override
    public void close() {
        try (redis) {
            kafka.close();
        }
    }
}
