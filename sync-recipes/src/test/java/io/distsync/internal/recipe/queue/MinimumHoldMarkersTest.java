package io.distsync.internal.recipe.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.recipe.queue.MinimumHoldMarkers.Marker;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MinimumHoldMarkersTest {

    private static final Duration PERIOD = Duration.ofHours(1);

    @ParameterizedTest
    @CsvSource({"other, clockPauses, true", "raft, durability, false"})
    void clockOfTheNodeEndsAHoldOnlyIfTheBackendDeclaresPauses(String mode, String detail, boolean ends) {
        VirtualTime nodeTime = new VirtualTime();
        BackendInfo info = new BackendInfo(mode, false, 1_024, null, Map.of(detail, "sometimes"));
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService service = SyncService.using(withInfo(store, info))) {
            MinimumHoldMarkers markers = new MinimumHoldMarkers(service, nodeTime);
            assertThat(markers.begin("report", PERIOD)).isTrue();

            nodeTime.advance(PERIOD.plusSeconds(30));

            assertThat(markers.begin("report", PERIOD)).isEqualTo(ends);
        }
    }

    @Test
    void endedMarkerDoesNotMoveASuccessorWithTheSameEnd() {
        try (SyncService service = SyncService.local()) {
            MinimumHoldMarkers markers = new MinimumHoldMarkers(service, new VirtualTime());
            Marker ended = markers.marker("report");
            assertThat(ended.begin(PERIOD)).isTrue();
            markers.replace("report", Duration.ZERO);
            assertThat(markers.begin("report", PERIOD)).isTrue();

            assertThat(ended.move(PERIOD)).isFalse();
            assertThat(ended.move(Duration.ZERO)).isFalse();

            assertThat(markers.begin("report", PERIOD)).isFalse();
        }
    }

    private static SyncBackend withInfo(SyncBackend store, BackendInfo info) {
        return new ForwardingSyncBackend(store) {
            @Override
            public BackendInfo info() {
                return info;
            }
        };
    }
}
