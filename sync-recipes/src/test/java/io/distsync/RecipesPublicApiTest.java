package io.distsync;

import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.api.ApiFile;
import io.distsync.testsupport.api.PublicApi;
import org.junit.jupiter.api.Test;

class RecipesPublicApiTest {

    @Test
    void everythingRecordedIsStillThere() {
        ApiFile.of("sync-recipes").verify(PublicApi.ofModule(SyncLocks.class));
    }
}
