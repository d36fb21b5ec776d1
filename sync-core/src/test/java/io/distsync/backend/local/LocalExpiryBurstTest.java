package io.distsync.backend.local;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.Scope;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests more expiries at once than the log of a topic retains. */
class LocalExpiryBurstTest {

    private static final Topic<String> SEATS = Topic.of("seats", String.class);

    private final VirtualTime time = new VirtualTime();

    @Test
    @DisplayName("F39: a listener receives the expiries that the load of another node causes")
    void expiriesDuringTheLoadOfAnotherNodeArrive() {
        assertThatAllExpiriesArrive(20_000);
    }

    @Test
    @FullBuildTest
    @DisplayName("F39: a listener receives 100,000 expiries")
    void hundredThousandExpiriesArrive() {
        assertThatAllExpiriesArrive(100_000);
    }

    private void assertThatAllExpiriesArrive(int count) {
        try (LocalSyncBackend store = LocalSyncBackend.builder()
                        .time(time)
                        .scheduler(time)
                        .sweep(Duration.ofHours(1))
                        .build();
                SyncService node = SyncService.using(store);
                SyncService other = SyncService.using(store)) {
            SyncMap<String> map = node.map(SEATS);
            IntStream.range(0, count).forEach(i -> map.put("seat" + i, "", LeaseOptions.ttl(Duration.ofMinutes(1))));
            AtomicInteger received = new AtomicInteger();
            AtomicInteger expiries = new AtomicInteger();
            map.follow(
                    Scope.entries(),
                    Version.ABSENT,
                    changes -> changes.forEach(change -> {
                        expiries.addAndGet(change.cause() == Cause.EXPIRED ? 1 : 0);
                        received.incrementAndGet();
                    }));
            eventually().until(() -> received.get() == count);

            time.advance(Duration.ofMinutes(1));
            other.map(SEATS).replica();

            eventually().until(() -> received.get() == 2 * count);
            assertThat(expiries).hasValue(count);
        }
    }
}
