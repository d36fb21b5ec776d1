package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicPart;
import io.distsync.version.Version;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The topics of a backend that keeps its state in memory. This class creates each {@link TopicStore} in the right epoch,
 * lists the topics that need sweeps, and drops idle topics.
 *
 * <p>A backend applies a commit to the result of {@link #open} and then calls {@link #track}. The other operations use
 * {@link #find}, because they must not create a topic. A periodic sweep visits the {@link #timed} topics. For each one, it
 * calls {@link TopicStore#sweep}, {@link #track} and, if the topic has no subscriber, {@link #dropIfIdle}.
 *
 * <p>Calls for different topics may overlap. The calls for one topic, including those of its {@code TopicStore}, must not.
 * A backend with one lock for each topic checks {@link #holds} after it has acquired the lock. Like {@code TopicStore},
 * this class is deterministic and reads no clock.
 */
public final class TopicStores {

    private final Map<String, TopicStore> stores = new ConcurrentHashMap<>();
    private final Map<String, TopicStore> timed = new ConcurrentHashMap<>();
    private final TopicNameIndex names = new TopicNameIndex(stores.keySet());
    private final AtomicReference<Epochs> epochs;
    private final BiConsumer<String, List<Change>> feed;

    /**
     * Creates an instance without topics.
     *
     * @param epochs {@link Epochs#NONE}, or the {@link #epochs()} of a snapshot
     * @param feed receives the topic and the changes of each commit or expiry, in order, inside the call that causes them;
     *     must not call the {@code TopicStore}
     */
    public TopicStores(Epochs epochs, BiConsumer<String, List<Change>> feed) {
        this.epochs = new AtomicReference<>(epochs);
        this.feed = feed;
    }

    /** Returns the topic, or {@code null} if it was never written or has been dropped. */
    public @Nullable TopicStore find(String topic) {
        return stores.get(topic);
    }

    /** Returns the topic. If it does not exist, creates it in an epoch above those of all dropped topics. */
    public TopicStore open(String topic, long wallMillis) {
        TopicStore existing = stores.get(topic);
        if (existing != null) {
            return existing;
        }
        TopicStore created = stores.computeIfAbsent(topic, absent -> create(absent, wallMillis));
        names.add(topic);
        adoptOpenedEpoch(created); // A concurrent raiseEpoch may have missed the topic.
        return created;
    }

    private TopicStore create(String topic, long wallMillis) {
        Epochs current = epochs();
        long epoch = current.forNewTopic(wallMillis);
        return new TopicStore(topic, epoch, current.horizon(epoch), feedOf(topic));
    }

    /** Adds a topic from a snapshot and returns it. */
    public TopicStore restore(TopicImage image) {
        TopicStore store = TopicStore.restore(image, feedOf(image.topic()));
        store.raiseEpoch(epochs().opened());
        stores.put(store.topic(), store);
        names.add(store.topic());
        track(store);
        return store;
    }

    private Consumer<List<Change>> feedOf(String topic) {
        return changes -> feed.accept(topic, changes);
    }

    /** Returns false if the topic has been dropped. The caller must then look up its name again. */
    public boolean holds(TopicStore store) {
        return !store.dropped;
    }

    /** Returns a live view of all topics. */
    public Collection<TopicStore> all() {
        return Collections.unmodifiableCollection(stores.values());
    }

    /** Returns a live view of the topics that {@linkplain TopicStore#dependsOnTime depended on time} when last tracked. */
    public Collection<TopicStore> timed() {
        return Collections.unmodifiableCollection(timed.values());
    }

    /** Adds the topic to the {@link #timed} topics, or removes it, as its state requires. Returns true if it was added. */
    public boolean track(TopicStore store) {
        boolean needsSweeps = !store.dropped && store.dependsOnTime();
        if (needsSweeps == store.tracked) {
            return false;
        }
        store.tracked = needsSweeps;
        if (needsSweeps) {
            timed.put(store.topic(), store);
        } else {
            timed.remove(store.topic(), store);
        }
        return needsSweeps;
    }

    /** Drops the topic if it {@linkplain TopicStore#isIdle is idle}. The topic must have no subscriber. */
    public void dropIfIdle(TopicStore store, long now) {
        if (holds(store) && store.isIdle(now)) {
            Version head = store.head();
            epochs.updateAndGet(current -> current.afterDrop(head)); // before another thread can create the topic again
            remove(store);
        }
    }

    /**
     * Drops the topic if it {@linkplain TopicStore#isUnused is unused}. The topic must have no subscriber. It has issued no
     * version, so dropping it does not affect the epochs and horizons of later topics.
     */
    public void dropIfUnused(TopicStore store) {
        if (store.isUnused()) {
            remove(store);
        }
    }

    private void remove(TopicStore store) {
        store.dropped = true;
        track(store);
        names.remove(store.topic());
        stores.remove(store.topic(), store);
    }

    /** {@linkplain Epochs#open Opens an epoch} for all topics and returns it. This call must not overlap any other. */
    public long openEpoch(long wallMillis) {
        long stored = stores.values().stream()
                .mapToLong(store -> store.head().epoch())
                .max()
                .orElse(0);
        long epoch =
                epochs.updateAndGet(current -> current.open(stored, wallMillis)).opened();
        stores.values().forEach(store -> store.raiseEpoch(epoch));
        return epoch;
    }

    /**
     * Implements {@link StoreAdmin#listTopics}, in the order of the names. This call may overlap any other.
     *
     * @param exists tests under the backend's lock whether a topic is {@linkplain #find present} and not {@linkplain
     *     TopicStore#isUnused unused}
     */
    public TopicListing list(TopicFilter filter, @Nullable String cursor, int limit, Predicate<String> exists) {
        return names.list(filter, cursor, limit, exists);
    }

    /**
     * Implements {@link StoreAdmin#load} for the result of {@link #open}. The backend first {@linkplain #raiseEpoch raises the
     * epoch} above that of {@link TopicPart#head()}.
     *
     * @throws io.distsync.error.RejectedException if the part does not follow the loaded ones
     */
    public boolean load(TopicStore store, TopicPart part, long now) {
        if (epochs().opened() <= part.head().epoch()) {
            throw new IllegalStateException("the epoch was not raised above that of " + part.head());
        }
        boolean applied = store.load(part, now);
        track(store);
        return applied;
    }

    /**
     * Implements {@link StoreAdmin#raiseEpoch}. If the minimum is new, the call visits each {@code TopicStore} under its monitor.
     * It may overlap other calls if the backend uses these monitors as its locks, and the caller holds none of them.
     */
    public synchronized void raiseEpoch(long minimum) {
        if (minimum > epochs().opened()) {
            epochs.updateAndGet(current -> new Epochs(minimum, current.dropped()));
            stores.values().forEach(this::adoptOpenedEpoch);
        }
    }

    private void adoptOpenedEpoch(TopicStore store) {
        synchronized (store) {
            store.raiseEpoch(epochs().opened());
        }
    }

    /** Returns the state that a snapshot must hold in addition to the {@linkplain TopicStore#image images} of the topics. */
    public Epochs epochs() {
        return Objects.requireNonNull(epochs.get());
    }

    /**
     * Implements {@link StoreAdmin#openSnapshot} with the {@linkplain TopicStore#image images} that all topics had at one moment.
     *
     * @param now the store's time of that moment
     */
    public static StoreSnapshot snapshotOf(Collection<TopicImage> images, long now) {
        return new ImageSnapshot(images, now);
    }
}
