package io.distsync.internal.write;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.internal.context.EntryCursor;
import io.distsync.version.Version;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Iterates over the stored entries of a topic in key order, without decoding them. It holds one page at a time. */
final class EntryPages implements EntryCursor {

    private final TopicClient<?> client;
    private final int pageSize;
    private final boolean followsOwnWrites;
    private Iterator<Entry> page = Collections.emptyIterator();
    private @Nullable String lastKey;
    private boolean hasMorePages = true;

    private final Iteration iteration = new Iteration();

    EntryPages(TopicClient<?> client, int pageSize, boolean followsOwnWrites) {
        this.followsOwnWrites = followsOwnWrites;
        this.client = client;
        this.pageSize = pageSize;
    }

    @Override
    public Version expectedVersion(Entry entry) {
        return iteration.expectedVersion(entry);
    }

    @Override
    public long ownWrites() {
        return iteration.writes();
    }

    @Override
    public boolean hasNext() {
        if (followsOwnWrites) {
            client.localWrites().follow(iteration);
        }
        while (!page.hasNext() && hasMorePages) { // A page is empty if many entries have just expired.
            Selection range = new Selection.Range("", lastKey, pageSize, Selection.Order.ASCENDING);
            Page next = new PageRead<>(
                            client, range, () -> client.peek(range, CommitSize.PIECE_BYTES), Function.identity())
                    .run();
            iteration.onPage(next);
            page = next.entries().stream().filter(iteration::includes).toList().iterator();
            hasMorePages = next.more();
            lastKey = next.entries().isEmpty()
                    ? lastKey
                    : next.entries().get(next.entries().size() - 1).key();
        }
        return page.hasNext();
    }

    @Override
    public Entry next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return iteration.show(page.next());
    }
}
