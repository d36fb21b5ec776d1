package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.kafka.KafkaSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kills a real process with SIGKILL after Redis has applied its commit and before any record reaches Kafka. */
@ServerTest
@FullBuildTest
class KafkaCrashTest {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private RedisServer redis;
    private EmbeddedKafka kafka;

    @BeforeEach
    void start() {
        redis = RedisServer.start(Durability.ALWAYS);
        kafka = EmbeddedKafka.launch();
    }

    @AfterEach
    void stop() {
        redis.close();
        kafka.close();
    }

    @Test
    @DisplayName("a surviving node receives the changes without their records, and then sends the records")
    void survivorReceivesChangesAndSendsRecords() throws Exception {
        RecordingListener received = new RecordingListener();
        try (SyncBackend survivor = backend()) {
            Subscription subscription =
                    survivor.follow(StalledCommitProcess.TOPIC, Version.ABSENT, Scope.entries(), received);
            killBetweenCommitAndSend();

            eventually()
                    .pollInterval(Duration.ofMillis(50))
                    .untilAsserted(() -> assertThat(received.changes).hasSize(2));
            eventually()
                    .pollInterval(Duration.ofMillis(50))
                    .untilAsserted(() -> assertThat(inKafka(received.changes)).containsExactly(true, true));
            assertThat(received.resets).isEmpty();
            subscription.close();
        }
    }

    @Test
    @DisplayName("a node that starts later sends the records, even without subscribers")
    void nodeStartedLaterSendsRecords() throws Exception {
        killBetweenCommitAndSend();
        List<Change> committed;
        try (SyncBackend store = store().build()) {
            committed = StoreReader.changes(store, StalledCommitProcess.TOPIC);
        }
        assertThat(committed).hasSize(2);
        assertThat(inKafka(committed)).as("records sent before the kill").containsExactly(false, false);

        try (SyncBackend later = backend()) {
            eventually()
                    .pollInterval(Duration.ofMillis(50))
                    .untilAsserted(() -> assertThat(inKafka(committed)).containsExactly(true, true));
            eventually()
                    .pollInterval(Duration.ofMillis(50))
                    .untilAsserted(
                            () -> assertThat(redis.call("ZCARD", "outbox")).isEqualTo(0L));
            assertThat(StoreReader.get(later.read(StalledCommitProcess.TOPIC, Selection.first("", 10)))
                            .entries())
                    .hasSize(2);
        }
    }

    private RedisSyncBackend.Builder store() {
        return RedisSyncBackend.builder(RedisURI.create("127.0.0.1", redis.port()));
    }

    private SyncBackend backend() {
        return KafkaSyncBackend.builder(store(), Map.of("bootstrap.servers", kafka.bootstrapServers()))
                .build();
    }

    private List<Boolean> inKafka(List<Change> changes) {
        ExternalConsumer.Records found = ExternalConsumer.readAll(kafka.bootstrapServers(), List.of("stream_shared"));
        return changes.stream()
                .map(change -> found.of(StalledCommitProcess.TOPIC, change).equals(ExternalConsumer.content(change)))
                .toList();
    }

    private void killBetweenCommitAndSend() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        StalledCommitProcess.class.getName(),
                        String.valueOf(redis.port()),
                        kafka.bootstrapServers())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = process.inputReader()) {
            assertThat(output.lines().anyMatch(StalledCommitProcess.READY_TO_BE_KILLED::equals))
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertThat(process.exitValue()).isEqualTo(128 + 9);
    }

    private static final class RecordingListener implements ChangeListener {

        private final List<Change> changes = new CopyOnWriteArrayList<>();
        private final List<Version> resets = new CopyOnWriteArrayList<>();

        @Override
        public void onSnapshot(Page page) {}

        @Override
        public void onChanges(List<Change> received) {
            changes.addAll(received);
        }

        @Override
        public void onReset(Version from, Version to) {
            resets.add(to);
        }

        @Override
        public void onState(FeedState state) {}
    }
}
