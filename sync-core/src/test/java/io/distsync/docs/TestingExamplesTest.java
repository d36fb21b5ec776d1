package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;

/** Runs the example in docs/start/testing.md that does not need Spring. */
class TestingExamplesTest {

    private static final Topic<String> NOTE = Topic.of("note", String.class);

    private static final LocalSyncBackend store = LocalSyncBackend.create();

    @AfterEach
    void emptyTheStore() {
        store.clear(topic -> true);
    }

    @AfterAll
    static void closeTheStore() {
        store.close();
    }

    @RepeatedTest(2)
    void eachTestBeginsWithAnEmptyStore() {
        try (SyncService service = SyncService.using(store)) {
            assertThat(service.fetchLatest(NOTE)).isEmpty();
            service.send(NOTE, "written");
        }
    }
}
