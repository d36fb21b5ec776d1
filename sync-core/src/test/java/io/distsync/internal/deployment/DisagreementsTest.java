package io.distsync.internal.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.deployment.Disagreements.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class DisagreementsTest {

    private final Logger log = (Logger) LoggerFactory.getLogger(Disagreements.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final SyncBackend backend = LocalSyncBackend.create();
    private final Disagreements disagreements = Disagreements.of(backend);

    @BeforeEach
    void capture() {
        logged.start();
        log.addAppender(logged);
        log.setLevel(Level.WARN);
    }

    @AfterEach
    void close() {
        log.detachAppender(logged);
        log.setLevel(null);
        backend.close();
    }

    @Test
    void aDisagreementIsLoggedOnceWhileItLasts() {
        disagreements.report(Kind.JOB, "a", "first");
        disagreements.report(Kind.JOB, "a", "repeated");
        assertThat(logged.list).hasSize(1);

        disagreements.resolve(Kind.JOB, "a");
        disagreements.report(Kind.JOB, "a", "returned");
        assertThat(logged.list).hasSize(2);
        assertThat(Disagreements.of(backend).messages()).containsExactly("returned");
    }

    @Test
    void dynamicNamesNeitherGrowTheListNorHideAnotherKind() {
        for (int i = 0; i < 1_000; i++) {
            disagreements.report(Kind.SEMAPHORE, "tenant-" + i, "size");
        }
        disagreements.report(Kind.MODE, "", "mode");

        assertThat(disagreements.messages())
                .hasSize(Disagreements.MAX_PER_KIND + 1)
                .endsWith("mode");
        assertThat(logged.list).hasSize(Disagreements.MAX_PER_KIND + 1);
    }
}
