package io.distsync.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import org.junit.jupiter.api.Test;

class DocumentStoreTest {

    private static final String PROFILE = ConfigDocument.DEFAULT_PROFILE;

    /** A reader asks for versions that the store does not have if a failover follows its read of the newest version. */
    @Test
    void rangeOmitsAnEarlierDocumentInTheSameSlot() {
        try (SyncService service = SyncService.local();
                SyncConfig config = SyncConfig.builder(service, "orders").build();
                DocumentStore store = new DocumentStore(service, "orders")) {
            config.write(ConfigChange.of(config.read(PROFILE)).set("size", "1"));
            long nextInSlot = 1 + ConfigLimits.RETAINED_VERSIONS;

            assertThat(store.readRange(PROFILE, 1, 1)).hasSize(1);
            assertThat(store.readRange(PROFILE, nextInSlot, nextInSlot)).isEmpty();
        }
    }
}
