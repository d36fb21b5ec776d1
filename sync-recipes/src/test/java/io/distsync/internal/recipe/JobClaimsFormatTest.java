package io.distsync.internal.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.Selection;
import io.distsync.backend.local.LocalSyncBackend;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Pins the topic and the value with which nodes of different releases claim their jobs. */
class JobClaimsFormatTest {

    @Test
    void claimHasTheFormatOfRelease080() {
        try (LocalSyncBackend backend = LocalSyncBackend.create();
                SyncService service = SyncService.using(backend);
                JobClaims shop = new JobClaims(service, "shop", Duration.ofMinutes(1), () -> Set.of("report"))) {
            assertThat(shop.claim()).isEmpty();

            assertThat(backend.read("sync.job-claims:default", Selection.first("", 10))
                            .toCompletableFuture()
                            .join()
                            .entries())
                    .singleElement()
                    .satisfies(entry -> {
                        assertThat(entry.leaseId()).isEqualTo(entry.key());
                        assertThat(new String(entry.payload().bytes(), UTF_8))
                                .isEqualTo("{\"application\":\"shop\",\"jobs\":[\"report\"]}");
                    });
        }
    }
}
