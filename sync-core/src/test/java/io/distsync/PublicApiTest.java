package io.distsync;

import io.distsync.testsupport.api.ApiFile;
import io.distsync.testsupport.api.PublicApi;
import io.distsync.testsupport.docs.DeclaredLogEvent;
import org.junit.jupiter.api.Test;

class PublicApiTest {

    @Test
    void everythingRecordedIsStillThere() {
        PublicApi api = PublicApi.ofModule(SyncService.class);
        DeclaredLogEvent.all().forEach(event -> api.add("log event " + event.id()));

        ApiFile.of("sync-core").verify(api);
    }
}
