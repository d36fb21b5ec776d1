package io.distsync.backend.support;

import io.distsync.backend.FenceListing;
import io.distsync.backend.History;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A snapshot that consists of images. It shares their payloads, and indexes only the topic that is being read. */
final class ImageSnapshot implements StoreSnapshot {

    private final NavigableMap<String, TopicImage> images = new TreeMap<>();
    private final long nowMillis;
    private @Nullable TopicStore current;

    ImageSnapshot(Collection<TopicImage> all, long nowMillis) {
        this.nowMillis = nowMillis;
        for (TopicImage image : all) {
            if (image.base().revision() > 0
                    || !image.log().isEmpty()
                    || !image.fences().isEmpty()) {
                images.put(image.topic(), image);
            }
        }
    }

    @Override
    public TopicListing listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        List<String> names = new ArrayList<>();
        // A stream would count the whole tail for each page.
        Iterator<String> rest = (cursor == null ? images : images.tailMap(cursor, false))
                .keySet()
                .iterator();
        while (names.size() < limit && rest.hasNext()) {
            String name = rest.next();
            if (filter.matches(name)) {
                names.add(name);
            }
        }
        return new TopicListing(names, rest.hasNext() ? names.get(limit - 1) : null);
    }

    @Override
    public Optional<TopicDetails> describe(String topic) {
        return find(topic).flatMap(TopicStore::describe);
    }

    @Override
    public TimedPage entries(String topic, @Nullable String after, int maxBytes) {
        return find(topic)
                .map(store -> store.inspectStored(after, maxBytes, nowMillis))
                .orElse(TimedPage.NOTHING);
    }

    @Override
    public FenceListing listFences(String topic, @Nullable String cursor, int limit) {
        return find(topic)
                .map(store -> store.listFences(cursor, limit))
                .orElseGet(() -> new FenceListing(Map.of(), null));
    }

    @Override
    public History history(String topic, Version after, int limit) {
        return find(topic).map(store -> store.history(after, limit)).orElseGet(() -> History.ofAbsentTopic(after));
    }

    @Override
    public void close() {
        images.clear();
        current = null;
    }

    private Optional<TopicStore> find(String topic) {
        if (current == null || !current.topic().equals(topic)) {
            TopicImage image = images.get(topic);
            current = image == null ? null : TopicStore.restore(image, changes -> {});
        }
        return Optional.ofNullable(current);
    }
}
