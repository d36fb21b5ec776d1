package io.distsync.boot;

import io.distsync.boot.autoconfigure.SyncProperties;
import org.junit.jupiter.api.Test;

class PublicApiTest {

    @Test
    void everythingRecordedIsStillThere() {
        RecordedApi.verify("sync-spring-boot-starter", SyncProperties.class);
    }
}
