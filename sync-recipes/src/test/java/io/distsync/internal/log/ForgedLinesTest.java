package io.distsync.internal.log;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.error.UndecodableStateException;
import io.distsync.registry.HealthCheckOptions;
import io.distsync.registry.Registration;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Checks that a line break in a name, key or id cannot forge a log line. */
@Timeout(60)
class ForgedLinesTest {

    private static final String FORGED = "x\n2026-01-01 ERROR forged";

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent line) {
            StackTraceElement[] unused = line.getCallerData(); // available only during the logging call
            super.append(line);
        }
    };
    private final Logger library = (Logger) LoggerFactory.getLogger("io.distsync");
    private final Level level = library.getLevel();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService service = SyncService.using(store);
    private final SyncService otherService = SyncService.using(store);

    @BeforeEach
    void listen() {
        logged.start();
        library.setLevel(Level.TRACE);
        library.addAppender(logged);
    }

    @AfterEach
    void close() {
        library.detachAppender(logged);
        library.setLevel(level);
        otherService.close();
        service.close();
        store.close();
    }

    /** Waits until the event is logged, then asserts that no line so far contains a raw line break. */
    private void assertLogged(LogEvent event) {
        eventually()
                .until(() -> lines().stream()
                        .anyMatch(line -> line.getKeyValuePairs() != null
                                && line.getKeyValuePairs().stream()
                                        .anyMatch(
                                                pair -> event.definition().id().equals(pair.value))));
        assertThat(lines()).allSatisfy(line -> {
            assertThat(line.getFormattedMessage()).doesNotContain("\n");
            for (IThrowableProxy cause = line.getThrowableProxy(); cause != null; cause = cause.getCause()) {
                assertThat(String.valueOf(cause.getMessage())).doesNotContain("\n");
            }
        });
        assertThat(lines())
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("x\\n2026-01-01 ERROR forged"));
    }

    private List<ILoggingEvent> lines() {
        synchronized (logged) {
            return List.copyOf(logged.list);
        }
    }

    @Test
    void lineBreakInMapKeyIsEscaped() {
        SyncMap<Long> numbers = service.map(Topic.of("shared", Long.class));
        otherService.map(Topic.of("shared", String.class)).put(FORGED, "no number");
        assertThatThrownBy(numbers.readAllAsync("")::join).hasCauseInstanceOf(UndecodableStateException.class);
        assertLogged(LogEvent.VALUE_UNDECODABLE);
    }

    @Test
    void lineBreakInElectionNameIsEscaped() {
        try (SyncElections elections = SyncElections.using(service);
                Candidacy candidacy = elections.join(FORGED, new FailingListener())) {
            assertLogged(LogEvent.ELECTION_WON);
            assertLogged(LogEvent.ELECTION_LISTENER_FAILED);
            assertThat(candidacy.election()).isEqualTo(FORGED);
        }
        assertLogged(LogEvent.ELECTION_TERM_ENDED);
    }

    private static final class FailingListener implements LeadershipListener {

        @Override
        public void elected(LeaderTerm term) {
            throw new IllegalStateException("listener failed");
        }

        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {}
    }

    @Test
    void lineBreakInInstanceIdIsEscaped() {
        RegistrationOptions options = RegistrationOptions.defaults()
                .withHealthCheck(
                        (instance, timeout) -> {
                            throw new IllegalStateException("health check failed");
                        },
                        HealthCheckOptions.defaults().withInterval(Duration.ofMillis(10)));
        try (SyncRegistry registry = SyncRegistry.using(service);
                Registration registration = registry.register(
                        ServiceInstance.of(FORGED, "10.0.0.1", 8080).withId(FORGED), options)) {
            assertThat(registration.instance().id()).isEqualTo(FORGED);
            assertLogged(LogEvent.REGISTRY_CHECK_FAILED);
        }
    }

    @Test
    void callerDataNamesTheLoggingMethod() {
        LogEvent.VIEW_RESET.on(LoggerFactory.getLogger(ForgedLinesTest.class)).log("lost {}: {}", FORGED, 1);
        ILoggingEvent line = lines().get(0);
        assertThat(line.getFormattedMessage()).isEqualTo("lost x\\n2026-01-01 ERROR forged: 1");
        assertThat(line.getCallerData()[0].getMethodName()).isEqualTo("callerDataNamesTheLoggingMethod");
        assertThat(line.getArgumentArray()[1]).isEqualTo(1);
    }
}
