package io.distsync.backend.local;

import io.distsync.backend.support.TopicImage;
import io.distsync.backend.support.TopicStore;
import io.distsync.backend.support.TopicStores;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Takes the images of all topics at one moment, without a lock that ordinary commits would share. Thread-safe. */
final class ConsistentSnapshots {

    /*
     * The moment is the write to `open`. From then on, whichever thread first holds the monitor of a topic saves its image before it
     * changes the topic. A commit is therefore in the cut exactly if it has read `open` before that write, and so is every commit
     * that preceded it.
     */

    private final TopicStores topics;
    private final ReentrantLock exclusive = new ReentrantLock();
    private volatile @Nullable Map<String, TopicImage> open;

    ConsistentSnapshots(TopicStores topics) {
        this.topics = topics;
    }

    /** Must precede each change, under the monitor of the topic. */
    void preserve(TopicStore store) {
        Map<String, TopicImage> images = open;
        if (images != null && topics.holds(store)) {
            images.computeIfAbsent(store.topic(), absent -> store.image());
        }
    }

    /** Runs changes of which a cut has either all or none. The caller holds no monitor of a topic. */
    void together(Runnable changes) {
        exclusive.lock();
        try {
            changes.run();
        } finally {
            exclusive.unlock();
        }
    }

    Collection<TopicImage> take() {
        Map<String, TopicImage> images = new ConcurrentHashMap<>();
        exclusive.lock();
        try {
            open = images;
            for (TopicStore store : topics.all()) {
                synchronized (store) {
                    preserve(store);
                }
            }
            return List.copyOf(images.values());
        } finally {
            open = null;
            exclusive.unlock();
        }
    }
}
