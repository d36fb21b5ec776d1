package io.distsync.backend.raft;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.testsupport.tier.FullBuildTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A planned stop of a member does not look like an outage. */
@FullBuildTest
class RaftShutdownTest {

    private final TestCluster cluster =
            new TestCluster().with(builder -> builder.requestTimeout(Duration.ofSeconds(3)));
    private final Logger logger = (Logger) LoggerFactory.getLogger(Liveness.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @AfterEach
    void close() {
        logger.detachAppender(lines);
        cluster.close();
    }

    @Test
    void stoppingMemberReportsNoLostMajority() {
        cluster.grow("b");
        Liveness liveness = cluster.awaitCurrent().member("a").node().store().liveness();
        lines.start();
        logger.addAppender(lines);

        try (LogHook slowStop = LogHook.on("{}: close", () -> eventually().until(() -> liveness.outage() != null))) {
            cluster.stop("a");
            assertThat(slowStop.calls()).isPositive();
        }

        logger.detachAppender(lines);
        assertThat(List.copyOf(lines.list))
                .noneMatch(line -> line.getLevel().equals(Level.WARN)
                        && line.getFormattedMessage().contains("member 'a' reaches"));
    }
}
