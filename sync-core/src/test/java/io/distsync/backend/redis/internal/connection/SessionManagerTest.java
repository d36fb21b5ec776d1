package io.distsync.backend.redis.internal.connection;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.redis.RedisTestCase;
import io.distsync.backend.redis.internal.script.Scripts;
import io.distsync.backend.redis.internal.script.Sharding;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.ServiceClosedException;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests calls that precede the start or outlast their session. {@link ClusterTopology} routes calls to a new server just before
 * it starts the server.
 */
@ServerTest
class SessionManagerTest extends RedisTestCase {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private final Scheduler scheduler = Scheduler.threaded("sessions");
    private SessionManager sessions;

    @BeforeEach
    void create() {
        ServerSettings settings = new ServerSettings(
                CALL_TIMEOUT, CALL_TIMEOUT, 0, CALL_TIMEOUT, false, IdentityRule.REQUIRED, true, new AtomicBoolean());
        ServerCheck check = new ServerCheck("", "watch:", Sharding.NONE, false);
        Scripts scripts = new Scripts("", "watch:", false, 0, UnaryOperator.identity());
        Connector connector = new Connector(driver, RedisURI.create(server.uri()), check);
        SessionFactory factory = new SessionFactory(connector, scripts, settings);
        sessions = new SessionManager(
                factory, settings, scheduler, TimeSource.system(), new NoOpListener(), NoServers::new);
    }

    @AfterEach
    void close() {
        assertThat(sessions.close()).succeedsWithin(BOUND);
        scheduler.close();
    }

    @Test
    void earlyCallWaitsForTheFirstConnection() {
        CompletionStage<String> reply = ping();

        sessions.start();

        assertThat(reply).succeedsWithin(BOUND).isEqualTo("PONG");
    }

    @Test
    void earlyCallFailsOnClose() {
        CompletionStage<String> reply = ping();

        var unused = sessions.close();

        assertThat(reply).failsWithin(BOUND).withThrowableThat().withCauseInstanceOf(ServiceClosedException.class);
    }

    @ParameterizedTest(name = "connected before the call: {0}")
    @ValueSource(booleans = {true, false})
    void strandedCallHasAnUnknownOutcomeWhenItsSessionIsDropped(boolean connected) {
        if (connected) {
            connect();
        }
        CompletionStage<String> reply = strandedCall();
        if (!connected) {
            connect();
        }

        sessions.dropSoon(requireNonNull(sessions.current()), new IOException("reset"));

        assertOutcomeUnknown(reply);
    }

    @Test
    void strandedCallHasAnUnknownOutcomeOnClose() {
        connect();
        CompletionStage<String> reply = strandedCall();

        var unused = sessions.close();

        assertOutcomeUnknown(reply);
    }

    private void connect() {
        sessions.start();
        assertThat(ping()).succeedsWithin(BOUND);
    }

    /** Stands for a command that the driver has accepted during its close, and never completes. */
    private CompletionStage<String> strandedCall() {
        return sessions.withSession(session -> new CompletableFuture<>());
    }

    private static void assertOutcomeUnknown(CompletionStage<String> reply) {
        assertThat(reply.handle((value, failure) -> Failures.ofCommit("topic", failure)))
                .succeedsWithin(BOUND)
                .isInstanceOf(OutcomeUnknownException.class);
    }

    private CompletionStage<String> ping() {
        return sessions.withSession(session -> session.commands().ping());
    }

    private static final class NoOpListener implements SessionManager.Listener {

        @Override
        public void opened(Session session) {}

        @Override
        public void refreshed(Session session) {}

        @Override
        public void connected() {}

        @Override
        public void disconnected() {}
    }
}
