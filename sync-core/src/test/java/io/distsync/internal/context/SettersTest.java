package io.distsync.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncService;
import io.distsync.Topic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SettersTest {

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Logger log = (Logger) LoggerFactory.getLogger(Setters.class);
    private final SyncService service = SyncService.local();

    public static final class Mutable {

        private String name = "";

        public String getName() {
            return name;
        }

        public void setName(String value) {
            name = value;
        }
    }

    public record Immutable(String name) {

        public Immutable settle(String other) {
            return new Immutable(other);
        }

        public Immutable setting() {
            return this;
        }
    }

    @BeforeEach
    void listen() {
        logged.start();
        log.addAppender(logged);
    }

    @AfterEach
    void close() {
        log.detachAppender(logged);
        service.close();
    }

    @Test
    void typeWithSettersIsReportedOnceWhenItIsFirstUsed() {
        service.sync(Topic.of("one", Mutable.class)).close();
        service.sync(Topic.of("two", Mutable.class)).close();
        assertThat(logged.list)
                .singleElement()
                .satisfies(line -> assertThat(line.getFormattedMessage())
                        .contains(Mutable.class.getTypeName(), "setName", "never written", "record"));
    }

    @Test
    void typesWithoutSettersAreNotReported() {
        service.sync(Topic.of("record", Immutable.class)).close();
        service.sync(Topic.of("text", String.class)).close();
        service.sync(Topic.<List<String>>ofGeneric("list", List.class)).close();
        service.sync(Topic.<Map<String, String>>ofGeneric("map", Map.class)).close();
        service.sync(Topic.of("interface", Runnable.class)).close();
        assertThat(logged.list).isEmpty();
    }
}
