package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.PausedSnapshotBackend;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Writes a key of the first page while a snapshot waits for its second page. */
@Timeout(60)
class PagedSnapshotTest implements MapListener<Integer> {

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final PausedSnapshotBackend backend = new PausedSnapshotBackend(store);
    private final SyncService service = SyncService.using(backend);
    private final SyncMap<Integer> map = service.map(Topic.of("large", Integer.class));
    private final BlockingQueue<Version> positions = new LinkedBlockingQueue<>();

    @BeforeEach
    void fill() {
        for (int i = 0; i < PausedSnapshotBackend.ENTRIES; i++) {
            map.put("key" + i, i);
        }
    }

    @AfterEach
    void close() {
        service.close();
        store.close();
    }

    @Test
    @DisplayName("F1: a subscription receives a write between two pages after the head of its snapshot")
    void subscription() throws InterruptedException {
        var unused = map.follow(Scope.entries(), Version.ABSENT, this);

        assertThatWriteFollowsTheSnapshot();
    }

    @Test
    @DisplayName("F1: a listener of a replica receives a write between two pages after the head of its snapshot")
    void replica() throws InterruptedException {
        var unused = map.replica().onChange(this);

        assertThatWriteFollowsTheSnapshot();
    }

    private void assertThatWriteFollowsTheSnapshot() throws InterruptedException {
        Version before = map.read(Selection.none()).head();
        map.put("a", 1);
        Version written = map.read(Selection.none()).head();

        backend.resume();

        assertThat(List.of(positions.take(), positions.take())).containsExactly(before, written);
    }

    @Override
    public void onSnapshot(List<MapEntry<Integer>> entries, Version head) {
        positions.add(head);
    }

    @Override
    public void onChanges(List<MapChange<Integer>> changes) {
        changes.forEach(change -> positions.add(change.versioned().version()));
    }
}
