package io.distsync.event;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncService;
import io.distsync.backend.TopicOptions;
import io.distsync.event.Accounts.Event;
import io.distsync.event.internal.format.Origin;
import io.distsync.internal.service.RawTopic;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RefusedSnapshotsTest {

    private final Logger logger = (Logger) LoggerFactory.getLogger(SnapshotWriter.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final SyncService service = SyncService.local();
    private final EventStore<Event> store = EventStore.open(service, "accounts", Accounts.TYPES);

    @AfterEach
    void close() {
        logger.detachAppender(lines);
        logger.setLevel(null);
        logger.setAdditive(true);
        store.close();
        service.close();
    }

    @Test
    void refusedStateIsTriedOncePerIntervalAndWarnsOnce() {
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.DEBUG);
        logger.setAdditive(false);
        var accounts = States.RAW_HISTOGRAM.on(store, 10);

        IntStream.range(0, 35).forEach(i -> accounts.handle("a", 1L));

        assertThat(lines.list)
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(Level.WARN, Level.DEBUG, Level.DEBUG);
    }

    @Test
    void refusalRemovesUncheckedSnapshotThatEarlierReleaseWouldUse() {
        var topic = new RawTopic(service, "events:accounts", TopicOptions.Retention.changes(20_000));
        States.storeUnchecked(topic, "a", store.append("a", Expected.any(), Accounts.booked(1)), "{\"1\":1}");

        States.RAW_HISTOGRAM.on(store, 1).handle("a", 1L);

        assertThat(Origin.read(topic.map(), "a").holdsState()).isFalse();
    }
}
