package io.distsync.internal.recipe.inventory;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds one page of entries, for a kind whose resources or parts are entries. An instance serves one call. */
public final class EntrySearch {

    private static final int TOPICS_PER_BATCH = 100;

    private final TimeSource time = TimeSource.system();
    private final long startNanos = time.nanos();
    private final List<Hit> hits = new ArrayList<>();
    private final StoreAccess store;
    private final String keyPrefix;
    private final Predicate<String> wanted;
    private final int limit;
    private long bytes;

    /** The topic in which the search has stopped, and the last key that it has read there. */
    private @Nullable String topic;

    private @Nullable String key;

    /** An entry with the name of its topic. */
    public record Hit(String topic, Entry entry) {}

    /**
     * One page of a search. It may be short or empty although more pages follow.
     *
     * @param next the cursor of the next page, or {@code null} if this page is the last one
     */
    public record Hits(List<Hit> hits, @Nullable String next) {}

    /** Creates a search for the keys with a prefix, whose remainder contains the filter. */
    public EntrySearch(StoreAccess store, String keyPrefix, String filter, int limit) {
        this.store = store;
        this.keyPrefix = keyPrefix;
        this.wanted = candidate -> candidate.indexOf(filter, keyPrefix.length()) >= 0;
        this.limit = limit;
    }

    /** Searches one topic, in the order of the keys. */
    public Hits inTopic(String name, @Nullable String cursor) {
        key = Cursors.unpack(cursor, 1)[0];
        return new Hits(hits, finish(name) ? null : Cursors.pack(key));
    }

    /**
     * Searches all topics with a prefix.
     *
     * @param known the topics to search first. A store without an index of its topics may need many pages to find them
     */
    public Hits inTopics(String topicPrefix, Set<String> known, @Nullable String cursor) {
        @Nullable String[] parts = Cursors.unpack(cursor, 4);
        boolean listing = parts[0] != null;
        String position = parts[1];
        topic = parts[2];
        key = parts[3];
        if (!listing && !finish(known)) {
            return new Hits(hits, Cursors.pack(null, null, topic, key));
        }
        do {
            TopicListing batch =
                    store.await(store.admin().listTopics(TopicFilter.prefix(topicPrefix), position, TOPICS_PER_BATCH));
            if (!finish(batch.topics().stream()
                    .filter(each -> !known.contains(each))
                    .toList())) {
                return new Hits(hits, Cursors.pack("", position, topic, key));
            }
            position = batch.next();
        } while (position != null && !isOver());
        return new Hits(hits, position == null ? null : Cursors.pack("", position, null, null));
    }

    /** Continues in a batch of topics, and returns whether the search has passed all of them. */
    private boolean finish(Collection<String> batch) {
        NavigableSet<String> sorted = new TreeSet<>(batch);
        for (String name : topic == null ? sorted : sorted.tailSet(topic, true)) {
            boolean isResumed = name.equals(topic);
            key = isResumed ? key : null;
            topic = name;
            if ((!isResumed && isOver()) || !finish(name)) {
                return false;
            }
        }
        topic = null;
        return true;
    }

    /** Continues in a topic, and returns whether the search has passed its last key. */
    private boolean finish(String name) {
        int count = limit + 1;
        do {
            Page page = store.peek(name, new Selection.Range(keyPrefix, key, count, Selection.Order.ASCENDING));
            for (Entry entry : page.entries()) {
                if (wanted.test(entry.key())) {
                    if (isFull()) {
                        return false;
                    }
                    hits.add(new Hit(name, entry));
                    bytes += Math.max(0, entry.payload().knownSize());
                }
                key = entry.key();
            }
            if (!page.more()) {
                return true;
            }
            count = Limits.MAX_PAGE;
        } while (!isOver());
        return false;
    }

    private boolean isFull() {
        return hits.size() >= limit || bytes >= StoreAccess.PAGE_BYTES;
    }

    private boolean isOver() {
        return isFull() || time.nanos() - startNanos > StoreAccess.SEARCH_TIME.toNanos();
    }
}
