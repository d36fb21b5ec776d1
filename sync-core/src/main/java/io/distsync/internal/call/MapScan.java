package io.distsync.internal.call;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.UndecodableValues;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads all entries under a prefix, page by page. */
public final class MapScan<V> {

    private final TopicClient<V> client;
    private final String prefix;
    private final boolean skipsUndecodable;

    // These fields need no lock, because each read starts after the previous page has been processed.
    private final List<MapEntry<V>> entries = new ArrayList<>();
    private @Nullable Version head;
    private @Nullable String lastKey;

    MapScan(TopicClient<V> client, String prefix, boolean skipsUndecodable) {
        this.client = client;
        this.skipsUndecodable = skipsUndecodable;
        this.prefix = Limits.checkKey(Objects.requireNonNull(prefix, "prefix"));
    }

    public MapPage<V> run() {
        MapPage<V> all = null;
        while (all == null) {
            all = add(nextRead().run());
        }
        return all;
    }

    public CompletableFuture<MapPage<V>> start() {
        return nextRead().start(null).thenCompose(page -> {
            MapPage<V> all = add(page);
            return all == null ? start() : CompletableFuture.completedFuture(all);
        });
    }

    private ReadOperation<Page, Page> nextRead() {
        Selection next = new Selection.Range(prefix, lastKey, Limits.MAX_PAGE, Selection.Order.ASCENDING);
        return ReadOperation.of(client, next, Function.identity());
    }

    /** Returns all entries after the last page, and otherwise {@code null}. */
    private @Nullable MapPage<V> add(Page page) {
        Version firstHead = head == null ? page.head() : head;
        head = firstHead;
        for (Entry entry : page.entries()) {
            lastKey = entry.key();
            try {
                entries.add(new MapEntry<>(lastKey, client.format().versioned(entry), entry.leaseId()));
            } catch (UndecodableStateException e) {
                UndecodableValues.report(client.context(), client.format(), lastKey, entry.version(), e, Runnable::run);
                if (!skipsUndecodable) {
                    throw e;
                }
            }
        }
        return page.more() ? null : new MapPage<>(firstHead, entries, false);
    }
}
