package io.distsync.backend.kafka;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.kafka.KafkaProcess;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Counts the lines that Kafka's clients log during an outage. The brokers have processes of their own, so they log elsewhere. */
@ServerTest
@FullBuildTest
class KafkaOutageTest {

    private static final Topic<Integer> TOPIC =
            Topic.of("numbers", Integer.class).withInitial(() -> 0);

    /** The lines of the first ten seconds, after which the node closes its clients. */
    private static final int MAX_LINES = 300;

    private final Logger clients = (Logger) LoggerFactory.getLogger("org.apache.kafka.clients");
    private final Level usualLevel = clients.getLevel();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @AutoClose
    private final RedisServer redis = RedisServer.start(Durability.NONE);

    @BeforeEach
    void listen() {
        lines.list = Collections.synchronizedList(new ArrayList<>());
        lines.start();
        clients.addAppender(lines);
        clients.setAdditive(false);
        clients.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        clients.setLevel(usualLevel);
        clients.setAdditive(true);
        clients.detachAppender(lines);
    }

    @Test
    void clientsFallSilentAndFindBrokersAtOtherAddresses() {
        try (KafkaProcess first = KafkaProcess.launch();
                FaultProxy bootstrap = FaultProxy.to(first.port());
                KafkaSyncBackend node = nodeAt(bootstrap.port());
                SyncService service = SyncService.using(node)) {
            var unused = service.sync(TOPIC);
            assertRecordsArrive(node, service);
            lines.list.clear();

            first.kill();

            assertSilence(service);
            assertThat(Objects.requireNonNull(node.info().broadcast()).unreachableSince())
                    .isNotNull();
            try (KafkaProcess second = KafkaProcess.launch()) {
                bootstrap.retarget(second.port());
                assertRecordsArrive(node, service);
            }
        }
    }

    @Test
    void nodeThatStartsDuringAnOutageFallsSilent() {
        try (KafkaSyncBackend node = nodeAt(Ports.free());
                SyncService service = SyncService.using(node)) {
            assertSilence(service);
        }
    }

    private void assertSilence(SyncService service) {
        int[] seen = {-1};
        eventually()
                .pollInterval(Duration.ofMillis(100))
                .during(Duration.ofSeconds(5))
                .until(() -> {
                    service.optimisticUpdate(TOPIC, number -> number + 1);
                    int before = seen[0];
                    seen[0] = lines.list.size();
                    assertThat(seen[0]).isLessThan(MAX_LINES);
                    return seen[0] == before;
                });
    }

    private KafkaSyncBackend nodeAt(int port) {
        return KafkaSyncBackend.builder(
                        RedisSyncBackend.builder(RedisURI.create(redis.uri())),
                        Map.of("bootstrap.servers", "127.0.0.1:" + port))
                .partitions(1)
                .build();
    }

    private static void assertRecordsArrive(KafkaSyncBackend node, SyncService service) {
        eventually().until(() -> node.broadcaster().brings(TOPIC.name()));
        eventually().pollInterval(Duration.ofMillis(100)).until(() -> {
            service.optimisticUpdate(TOPIC, number -> number + 1);
            return KafkaStore.delivered(node) > 0;
        });
    }
}
