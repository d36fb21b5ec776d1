package io.distsync.internal.read;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.concurrent.SharedQueue;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.service.RecipeMap;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Continues a listener whose buffer has dropped three changes. Its snapshot relies on the second of them. */
class ListenerCursorTest {

    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final SyncService service = SyncService.using(backend);
    private final SyncMap<Integer> map = service.map(Topic.of("numbers", Integer.class));
    private final ServiceContext context = RecipeMap.of(map).context();
    private final List<Version> versions =
            IntStream.range(0, 4).mapToObj(i -> map.put("key" + i, i).version()).toList();

    @AfterEach
    void close() {
        service.close();
        backend.close();
    }

    @Test
    @DisplayName("F34: the log continues a snapshot if it has the changes on which that snapshot relies")
    void logContinuesTheSnapshot() {
        assertThat(itemsWhenExpecting(versions.get(2))).containsExactly("key1", "key2", "key3", "end");
    }

    @Test
    @DisplayName("F34: a listener is reset if the store has replaced a change on which its snapshot relies")
    void replacedChangeResets() {
        Version kept = versions.get(2);
        Version lost = new Version(kept.epoch(), kept.revision(), ~kept.link());

        assertThat(itemsWhenExpecting(lost)).containsExactly("key1", "key2", "reset", "end");
    }

    private List<String> itemsWhenExpecting(Version expected) {
        SharedQueue<String> buffer = SharedQueue.ofCapacity(2);
        ListenerCursor<String> cursor = new ListenerCursor<>(
                "numbers", new Writer(), List.of(), versions.get(0), null, buffer.cursor(), context);
        cursor.expect(expected);
        for (int i = 0; i < 100; i++) {
            buffer.append("dropped", 1);
            buffer.publish();
        }
        SerialTask task = new SerialTask(context.dispatcher(), context.shutdownGrace()) {
            @Override
            boolean step() {
                return false;
            }
        };
        List<String> items = new ArrayList<>();
        eventually().pollInSameThread().until(() -> {
            for (String item = cursor.poll(task); item != null; item = cursor.poll(task)) {
                items.add(item);
            }
            return items.contains("end");
        });
        return items;
    }

    private final class Writer implements ListenerCursor.Source<String> {

        @Override
        public ListenerCursor.Mark<String> skip(SharedQueue<String>.Cursor cursor) {
            cursor.skip();
            return new ListenerCursor.Mark<>(versions.get(3), List.of("end"));
        }

        @Override
        public List<String> reset(SharedQueue<String>.Cursor cursor, Version from) {
            cursor.skip();
            return List.of("reset", "end");
        }

        @Override
        public List<String> itemsOf(List<Change> commit) {
            return commit.stream().map(Change::key).toList();
        }

        @Override
        public @Nullable Version positionAfter(String item, @Nullable Version before) {
            return before;
        }
    }
}
