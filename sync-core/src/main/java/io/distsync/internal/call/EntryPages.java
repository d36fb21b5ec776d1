package io.distsync.internal.call;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.internal.context.EntryCursor;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Iterates over the stored entries of a topic in key order, without decoding them. It holds one page at a time. */
public final class EntryPages implements EntryCursor {

    private final TopicClient<?> client;
    private final String prefix;
    private final boolean hasValues;
    private boolean followsOwnWrites;
    private int pageSize = Limits.MAX_PAGE;
    private Iterator<Entry> page = Collections.emptyIterator();
    private @Nullable String lastKey;
    private boolean hasMorePages = true;
    private final Iteration iteration = new Iteration();

    /** @param hasValues whether the caller uses the payloads */
    public EntryPages(TopicClient<?> client, String prefix, boolean hasValues) {
        this.client = client;
        this.prefix = prefix;
        this.hasValues = hasValues;
    }

    public EntryPages followingOwnWrites() {
        followsOwnWrites = true;
        return this;
    }

    /** Returns whether there is no entry, for which it reads one key. */
    public boolean isEmpty() {
        pageSize = 1;
        return !hasNext();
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
            Selection range = new Selection.Range(prefix, lastKey, pageSize, Selection.Order.ASCENDING);
            Page next = ReadOperation.of(
                            client,
                            range,
                            () -> hasValues ? client.peek(range) : client.readKeys(range),
                            (Page read) -> read)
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
