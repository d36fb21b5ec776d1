package io.distsync.internal.write;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.internal.context.EntryCursor;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Iterates over the stored entries of a topic in key order, without decoding them. It holds one page at a time. */
final class EntryPages implements EntryCursor {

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
    EntryPages(TopicClient<?> client, String prefix, boolean hasValues) {
        this.client = client;
        this.prefix = prefix;
        this.hasValues = hasValues;
    }

    EntryPages followingOwnWrites() {
        followsOwnWrites = true;
        return this;
    }

    /** Returns whether there is no entry, for which it reads one key. */
    boolean isEmpty() {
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
            Page next = hasValues
                    ? new PageRead<>(client, range, () -> client.peek(range), Function.identity()).run()
                    : PageRead.keys(client, range);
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
