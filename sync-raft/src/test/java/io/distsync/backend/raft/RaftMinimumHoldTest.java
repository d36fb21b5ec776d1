package io.distsync.backend.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncService;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@ServerTest
class RaftMinimumHoldTest {

    private static final Duration PERIOD = Duration.ofHours(23);

    private final TestClock clock = TestClock.manual();

    @Test
    @DisplayName("L20: a stop of the whole Raft cluster extends a minimum hold by 30 seconds at most")
    void stopOfTheClusterDoesNotCount() {
        try (TestCluster cluster = new TestCluster().with(builder -> builder.time(clock))) {
            try (SyncService service = SyncService.using(cluster.start("a"))) {
                cluster.awaitCurrent();
                assertThat(new MinimumHoldMarkers(service, clock).begin("report", PERIOD))
                        .isTrue();
                service.map(MinimumHoldMarkers.topic("old")).put("at-least-for", "", LeaseOptions.lease("id", PERIOD));
            }
            cluster.stopAll();
            clock.advance(PERIOD.plusSeconds(29));

            try (SyncService service = SyncService.using(cluster.start("a"))) {
                cluster.awaitCurrent();
                MinimumHoldMarkers markers = new MinimumHoldMarkers(service, clock);
                assertThat(markers.begin("report", PERIOD)).isFalse();

                clock.advance(Duration.ofSeconds(1));

                assertThat(markers.begin("report", Duration.ZERO)).isTrue();
                assertThat(markers.begin("report", PERIOD)).isTrue();
                assertThat(markers.begin("report", PERIOD)).isFalse();
                assertThat(markers.begin("old", PERIOD))
                        .as("a marker without an end")
                        .isFalse();
            }
        }
    }
}
