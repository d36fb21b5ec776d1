package io.distsync;

import io.distsync.backend.support.Follower;
import io.distsync.backend.support.TopicStore;
import io.distsync.log.LogEvent;
import io.distsync.testsupport.api.ApiFile;
import io.distsync.testsupport.api.PublicApi;
import io.distsync.testsupport.docs.DeclaredLogEvent;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PublicApiTest {

    /** Public for other packages of the library only. */
    private static final Set<String> INTERNAL_PACKAGES =
            Set.of("io.distsync.concurrent", "io.distsync.queue", "io.distsync.log", "io.distsync.internal.backend");

    @Test
    void everythingRecordedIsStillThere() {
        PublicApi api = PublicApi.ofModule(SyncService.class, PublicApiTest::isForUsers);
        DeclaredLogEvent.all().forEach(event -> api.add("log event " + event.id()));

        ApiFile.of("sync-core").verify(api);
    }

    private static boolean isForUsers(Class<?> type) {
        return !INTERNAL_PACKAGES.contains(type.getPackageName());
    }
}
