package io.distsync.backend.faults;

import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs the {@link JobFaultScenario} in Kafka mode. A restart of the store stops the broker and kills Redis. */
@ServerTest
@FullBuildTest
class KafkaJobFaultsTest implements JobFaultScenario.Subject {

    @AutoClose
    private final RedisServer redis = RedisServer.start(Durability.ALWAYS);

    @AutoClose
    private final EmbeddedKafka kafka = EmbeddedKafka.launch();

    @Test
    void eachDueTimeIsFinishedOnceDespiteFaults() {
        JobFaultScenario.run(this);
    }

    @Override
    public List<String> arguments(String node) {
        return List.of(String.valueOf(redis.port()), kafka.bootstrapServers());
    }

    @Override
    public void restartStore(JobFaultScenario scenario, String survivor) {
        redis.kill();
        kafka.stop();
        redis.start();
        kafka.start();
    }
}
