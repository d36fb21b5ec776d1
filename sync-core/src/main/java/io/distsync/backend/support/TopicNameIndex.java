package io.distsync.backend.support;

import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The sorted names of the topics in memory. The first listing builds the index, so a store that nobody lists pays nothing. */
final class TopicNameIndex {

    /*
     * Threads. The owner adds a name after it has added the topic, and removes the name before it removes the topic. The index
     * may thus contain the name of a dropped topic, but never lacks the name of a topic that a completed call has created.
     */

    private static final int MAX_VISITED = 20_000;

    private final Set<String> all;
    private volatile @Nullable NavigableSet<String> sorted;

    /** Creates the index of a live view of the names. */
    TopicNameIndex(Set<String> all) {
        this.all = all;
    }

    void add(String topic) {
        NavigableSet<String> names = sorted;
        if (names != null) {
            names.add(topic);
        }
    }

    void remove(String topic) {
        NavigableSet<String> names = sorted;
        if (names != null) {
            names.remove(topic);
        }
    }

    TopicListing list(TopicFilter filter, @Nullable String cursor, int limit, Predicate<String> exists) {
        boolean resumes = cursor != null && cursor.compareTo(filter.prefix()) >= 0;
        List<String> page = new ArrayList<>();
        String last = null;
        int visited = 0;
        for (String topic : names().tailSet(cursor != null && resumes ? cursor : filter.prefix(), !resumes)) {
            if (!topic.startsWith(filter.prefix())) {
                break;
            }
            if (page.size() == limit || visited++ == MAX_VISITED) {
                return new TopicListing(page, last);
            }
            if (filter.matches(topic) && exists.test(topic)) {
                page.add(topic);
            }
            last = topic;
        }
        return new TopicListing(page, null);
    }

    private synchronized NavigableSet<String> names() {
        NavigableSet<String> names = sorted;
        if (names == null) {
            names = new ConcurrentSkipListSet<>();
            sorted = names; // before the copy, so that no concurrent addition is missed
            names.addAll(all);
        }
        return names;
    }
}
