package io.distsync.boot.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.internal.context.Shedding;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The simulation of the core covers which calls are shed. */
@ExtendWith(OutputCaptureExtension.class)
class OverloadReportTest {

    private final VirtualTime time = new VirtualTime();

    @Test
    @DisplayName("S65: a detail of the health and one warning show an overload, and the status stays")
    void overloadIsReported(CapturedOutput output) {
        try (SyncService service = SyncService.local()) {
            SyncHealthIndicator indicator = new SyncHealthIndicator(service, time, Duration.ZERO);
            Instant start = time.instant();
            for (int second = 0; second < 100; second++) {
                Shedding.on(service.backend()).record("orders", time);
                time.advance(Duration.ofSeconds(1));
            }

            assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
            assertThat(indicator.health().getDetails()).containsEntry("overloadedSince", start.toString());
            assertThat(output).containsOnlyOnce("sheds load").contains("'orders'");

            time.advance(Duration.ofSeconds(2));
            assertThat(indicator.health().getDetails()).doesNotContainKey("overloadedSince");
        }
    }
}
