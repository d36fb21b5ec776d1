package io.distsync.backend.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.version.Version;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClearedStoreTest {

    private static final Topic<String> NOTE = Topic.of("note", String.class).withInitial(() -> "none");
    private static final Topic<String> USERS = Topic.of("users", String.class);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService service = SyncService.using(store);

    @AfterEach
    void close() {
        service.close();
        store.close();
    }

    @Test
    void viewsFollowAndVersionsGrow() {
        try (DistributedSync<String> view = service.sync(NOTE)) {
            Versioned<String> before = service.send(NOTE, "written");

            store.clear(name -> true);

            assertThat(view.get()).isEqualTo("none");
            assertThat(service.fetchLatest(NOTE)).isEmpty();
            assertThat(service.optimisticUpdate(NOTE, note -> note + "!").value())
                    .isEqualTo("none!");
            assertThat(view.versioned().version().isNewerThan(before.version())).isTrue();
        }
    }

    @Test
    void topicsThatTheFilterRefusesStay() {
        service.send(NOTE, "written");
        try (SyncMap<String> users = service.map(USERS)) {
            users.put("ada", "a");
            users.put("bob", "b");

            store.clear("users"::equals);

            assertThat(users.get("ada")).isEmpty();
            assertThat(users.get("bob")).isEmpty();
        }
        assertThat(service.fetchLatest(NOTE)).isPresent();
    }

    @Test
    void fencesAreForgotten() {
        service.fencedUpdate(NOTE, "lock", new Version(9, 9, 9), note -> "new");

        store.clear(name -> true);

        assertThat(service.fencedUpdate(NOTE, "lock", new Version(1, 1, 1), note -> "old")
                        .value())
                .isEqualTo("old");
    }

    @Test
    void locksAreFreeAgain() {
        try (SyncLocks locks = SyncLocks.using(service);
                LockGrant forgotten = locks.tryLock("job", Duration.ZERO).orElseThrow()) {
            store.clear(name -> true);

            LockGrant next = locks.tryLock("job", Duration.ZERO).orElseThrow();
            assertThat(next.token().version().isNewerThan(forgotten.token().version()))
                    .isTrue();
            next.close();
        }
    }
}
