package io.distsync.internal.call;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.backend.SimulatedConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Schedulers;

class BlockingCallsTest {

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncBackend connection = new SimulatedConnection(store, Duration.ZERO);
    private final SyncService service =
            SyncService.builder(connection).timeout(BOUND).build();
    private final SyncMap<String> map = service.map(Topic.of("blocking", String.class));
    private final Logger logger = (Logger) LoggerFactory.getLogger(BlockingCalls.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

    @BeforeEach
    void recordWarnings() {
        warnings.start();
        logger.addAppender(warnings);
    }

    @AfterEach
    void close() {
        logger.detachAppender(warnings);
        service.close();
        connection.close();
        store.close();
    }

    @Test
    void blockingWritesOnAnEventLoopSucceedAndWarnOnce() {
        onEventLoop(() -> map.put("key", "one"));
        onEventLoop(() -> service.send(Topic.of("blocking-too", String.class), "two"));

        assertThat(map.get("key")).isPresent();
        assertThat(messages()).singleElement().asString().contains("topic 'blocking'", "parallel-", "putAsync");
    }

    @Test
    void blockingReadsOnAnEventLoopSucceedAndWarnOnce() {
        onEventLoop(() -> map.asMap().get("key"));
        onEventLoop(() -> service.fetchLatest(map.topic()));

        assertThat(messages()).singleElement().asString().contains("A read of topic 'blocking'", "getAsync");
    }

    @Test
    void otherWritesDoNotWarn() {
        map.put("key", "on an ordinary thread");
        onEventLoop(() -> {
            var unused = map.putAsync("key", "asynchronous");
        });
        try (SyncService local = SyncService.local()) {
            onEventLoop(() -> local.send(map.topic(), "without I/O"));
        }

        assertThat(messages()).isEmpty();
    }

    private static void onEventLoop(Runnable write) {
        assertThat(CompletableFuture.runAsync(write, Schedulers.parallel()::schedule))
                .succeedsWithin(BOUND);
    }

    private List<String> messages() {
        return List.copyOf(warnings.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(message -> message.contains("topic 'blocking"))
                .toList();
    }
}
