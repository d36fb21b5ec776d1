package io.distsync;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.error.UndecodableStateException;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads all entries under a prefix, one page after another. Reports those that cannot be decoded, and leaves them out. */
final class MapScan<V> {

    private final TopicRuntime<V> runtime;
    private final String prefix;

    // Each page is read when the one before it has been taken, so one thread at a time uses them.
    private final List<MapEntry<V>> entries = new ArrayList<>();
    private @Nullable Version head;

    MapScan(TopicRuntime<V> runtime, String prefix) {
        this.runtime = runtime;
        this.prefix = Objects.requireNonNull(prefix, "prefix");
    }

    CompletableFuture<MapPage<V>> start() {
        return readAfter(null);
    }

    private CompletableFuture<MapPage<V>> readAfter(@Nullable String last) {
        Selection next = new Selection.Range(prefix, last, Limits.MAX_PAGE, Selection.Order.ASCENDING);
        return new ReadOperation<V, Page, Page>(
                        runtime.pipeline(),
                        () -> runtime.context().backend().read(runtime.topic().name(), next),
                        Function.identity())
                .start()
                .thenCompose(this::take);
    }

    private CompletableFuture<MapPage<V>> take(Page page) {
        Version first = head == null ? page.head() : head;
        head = first;
        String last = null;
        for (Entry entry : page.entries()) {
            last = entry.key();
            try {
                entries.add(new MapEntry<>(last, runtime.format().versioned(entry), entry.leaseId()));
            } catch (UndecodableStateException e) {
                Undecodable.report(runtime.context(), runtime.topic(), last, entry.version(), e);
            }
        }
        return page.more() ? readAfter(last) : CompletableFuture.completedFuture(new MapPage<>(first, entries, false));
    }
}
