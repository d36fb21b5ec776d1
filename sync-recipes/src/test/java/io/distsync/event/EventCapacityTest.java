package io.distsync.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the backend determines the default size limit of an event store. */
class EventCapacityTest {

    private static final long HEAP_SHARE = Runtime.getRuntime().maxMemory() / 4;

    record Noted() {}

    @Test
    void theLimitIsTheCapacityThatTheBackendReports() {
        assertThat(maxBytes(reporting(capacity("5000000000")))).isEqualTo(5_000_000_000L);
        assertThat(maxBytes(reporting(capacity(BackendInfo.UNLIMITED)))).isEqualTo(Long.MAX_VALUE);
        assertThat(maxBytes(LocalSyncBackend.create())).isEqualTo(HEAP_SHARE);
    }

    @Test
    void aBackendThatReportsNoCapacityMayHoldItsEventsInTheHeap() {
        assertThat(maxBytes(reporting(BackendInfo.of("other")))).isEqualTo(Math.min(HEAP_SHARE, 256L << 20));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1", "1 GiB", "9223372036854775808"})
    void anInvalidCapacityIsRejected(String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> capacity(value)).withMessageContaining("'" + value + "'");
    }

    private static BackendInfo capacity(String value) {
        return new BackendInfo("other", false, 1_024, null, Map.of(BackendInfo.EVENT_CAPACITY, value));
    }

    private static SyncBackend reporting(BackendInfo info) {
        return new ForwardingSyncBackend(LocalSyncBackend.create()) {
            @Override
            public BackendInfo info() {
                return info;
            }
        };
    }

    private static long maxBytes(SyncBackend backend) {
        try (backend;
                SyncService service = SyncService.using(backend);
                EventStore<Noted> store = EventStore.open(
                        service, "notes", EventTypes.of(Noted.class).with("noted", Noted.class))) {
            store.append("a", Expected.absent(), List.of(new Noted()));
            return store.maxBytes();
        }
    }
}
