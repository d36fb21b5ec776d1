package io.distsync.internal.write;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Iterates over the stored entries of a topic in key order, without decoding them. It holds one page at a time. */
final class EntryPages implements Iterator<Entry> {

    private final TopicClient<?> client;
    private final int pageSize;
    private Iterator<Entry> page = Collections.emptyIterator();
    private @Nullable String lastKey;
    private boolean hasMorePages = true;

    EntryPages(TopicClient<?> client, int pageSize) {
        this.client = client;
        this.pageSize = pageSize;
    }

    @Override
    public boolean hasNext() {
        while (!page.hasNext() && hasMorePages) { // A page is empty if many entries have just expired.
            Selection range = new Selection.Range("", lastKey, pageSize, Selection.Order.ASCENDING);
            Page next = new PageRead<>(
                            client, range, () -> client.peek(range, CommitSize.PIECE_BYTES), Function.identity())
                    .run();
            page = next.entries().iterator();
            hasMorePages = next.more();
        }
        return page.hasNext();
    }

    @Override
    public Entry next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Entry entry = page.next();
        lastKey = entry.key();
        return entry;
    }
}
