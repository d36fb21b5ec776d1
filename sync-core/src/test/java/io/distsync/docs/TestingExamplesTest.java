package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** Runs the examples in docs/start/testing.md that do not need Spring. */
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

    @Test
    void twoNodesSeeTheSameState() {
        Topic<Long> topic = Topic.of("visits", Long.class).withInitial(() -> 0L);
        try (LocalSyncBackend store = LocalSyncBackend.create();
                SyncService one = SyncService.using(store);
                SyncService other = SyncService.using(store);
                DistributedSync<Long> writer = one.sync(topic);
                DistributedSync<Long> reader = other.sync(topic)) {
            writer.update(count -> count + 1);

            assertThat(reader.get()).isEqualTo(1L);
        }
    }
}
