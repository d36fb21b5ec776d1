package io.distsync.internal.context;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.Delivery;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.service.RecipeMap;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class UndecodableValuesTest {

    private final Logger log = (Logger) LoggerFactory.getLogger(UndecodableValues.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService reader = SyncService.builder(store).time(time).build();
    private final SyncService writer = SyncService.using(store);

    @BeforeEach
    void listen() {
        logged.start();
        log.setLevel(Level.DEBUG);
        log.addAppender(logged);
    }

    @AfterEach
    void close() {
        log.detachAppender(logged);
        log.setLevel(null);
        writer.close();
        reader.close();
        store.close();
    }

    @Test
    void listenerReceivesEveryErrorButOnlyTheFirstIsLogged() {
        AtomicInteger errors = new AtomicInteger();
        reader.syncAsync(Topic.of("prices", Long.class)).join().onChange(Delivery.EVERY, new SyncListenerCallbacks<>() {
            @Override
            public void onChange(Versioned<Long> state) {}

            @Override
            public void onError(Throwable error) {
                errors.incrementAndGet();
            }
        });

        for (int i = 0; i < 20; i++) {
            writer.send(Topic.of("prices", String.class), "text " + i);
        }

        eventually().untilAsserted(() -> assertThat(errors).hasValue(20));
        eventually()
                .untilAsserted(() -> assertThat(lines(Level.ERROR))
                        .singleElement()
                        .asString()
                        .contains("prices"));
    }

    @Test
    void eachTopicIsLoggedOnceAMinute() {
        skip("prices", "a");
        time.advance(Duration.ofSeconds(59));
        skip("prices", "a");
        skip("stock", "a");
        assertThat(lines(Level.ERROR)).hasSize(2).last().asString().contains("stock");

        time.advance(Duration.ofSeconds(1));
        skip("prices", "a");
        skip("stock", "a");
        assertThat(lines(Level.ERROR)).hasSize(3).last().asString().contains("prices");
    }

    @Test
    void debugLinesNameTheOtherKeys() {
        skip("prices", "a");
        skip("prices", "b\nc");

        assertThat(lines(Level.DEBUG)).anyMatch(line -> line.contains("key 'b\\nc'"));
    }

    private void skip(String topic, String key) {
        writer.map(Topic.of(topic, String.class)).put(key, "text");
        assertThat(RecipeMap.of(reader.map(Topic.of(topic, Long.class)))
                        .readDecodable()
                        .join()
                        .entries())
                .isEmpty();
    }

    private List<String> lines(Level level) {
        synchronized (logged) {
            return logged.list.stream()
                    .filter(line -> line.getLevel().equals(level))
                    .map(ILoggingEvent::getFormattedMessage)
                    .toList();
        }
    }
}
