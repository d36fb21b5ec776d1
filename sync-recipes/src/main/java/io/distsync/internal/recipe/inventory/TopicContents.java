package io.distsync.internal.recipe.inventory;

import io.distsync.admin.Resource;
import io.distsync.backend.Entry;
import io.distsync.backend.PayloadFormat;
import io.distsync.internal.message.Text;
import io.distsync.internal.text.TokenFormat;
import io.distsync.internal.text.TopicName;
import io.distsync.version.Version;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one of the {@link NamedTopics}, sorted by key.
 *
 * @param id the topic name without the recipe's prefix
 * @param head the head of the topic, which is absent if the topic does not exist
 */
public record TopicContents<V>(String id, Version head, List<Item<V>> items) {

    /**
     * One entry.
     *
     * @param value the value, or {@code null} if it cannot be decoded
     */
    public record Item<V>(
            String key,
            Version version,
            @Nullable String leaseId,
            @Nullable V value) {

        /** Returns the version in the notation of a fencing token. */
        public String token() {
            return TokenFormat.format(version);
        }
    }

    static <V> TopicContents<V> decode(String id, Version head, List<Entry> entries, PayloadFormat<V> format) {
        return new TopicContents<>(
                id,
                head,
                entries.stream()
                        .map(entry -> new Item<V>(entry.key(), entry.version(), entry.leaseId(), value(entry, format)))
                        .toList());
    }

    private static <V> @Nullable V value(Entry entry, PayloadFormat<V> format) {
        try {
            return entry.payload().value(format);
        } catch (RuntimeException undecodable) { // An application's codec may throw any exception.
            return null;
        }
    }

    /** Returns the entry with the key. */
    public Optional<Item<V>> get(String key) {
        return items.stream().filter(item -> item.key().equals(key)).findAny();
    }

    /** Returns the entries whose keys have the prefix. */
    public List<Item<V>> withPrefix(String prefix) {
        return items.stream().filter(item -> item.key().startsWith(prefix)).toList();
    }

    /** Starts the description of the resource, with a problem if entries cannot be decoded. */
    public Resource.Builder resource() {
        Resource.Builder resource = Resource.builder(id, TopicName.given(id));
        List<Item<V>> undecodable =
                items.stream().filter(item -> item.value() == null).toList();
        if (!undecodable.isEmpty()) {
            resource.problem("The entry '" + Text.quote(undecodable.get(0).key()) + "'"
                    + (undecodable.size() > 1 ? " and " + (undecodable.size() - 1) + " more" : "")
                    + " cannot be decoded.");
        }
        return resource;
    }
}
