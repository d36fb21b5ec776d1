package io.distsync.event.internal.read;

import io.distsync.MapEntry;
import io.distsync.Versioned;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Keys;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import io.distsync.version.Version;

/**
 * The events behind a checkpoint, counted in the index of the event store. The count includes erased events and those that a
 * filter ignores.
 *
 * @param exact whether the count has reached the end of the index. If not, it is a lower bound
 */
public record Lag(long events, boolean exact) {

    /** Counts the events of at most 1,000 commits. */
    public static Lag behind(Version checkpoint, StoreAccess store, String topic) {
        String after = Keys.index(Chunk.revisionOf(checkpoint));
        Page index =
                store.peek(topic, new Selection.Range(Keys.INDEX, after, Limits.MAX_PAGE, Selection.Order.ASCENDING));
        long events = 0;
        for (Entry entry : index.entries()) {
            Versioned<byte[]> value = new Versioned<>(entry.payload().bytes(), entry.version(), true);
            for (IndexItem item : IndexItem.of(new MapEntry<>(entry.key(), value, null))) {
                long distance = item.revision() * Chunk.MAX_EVENTS - checkpoint.revision();
                events += Math.max(0, Math.min(item.events(), distance));
            }
        }
        return new Lag(events, !index.more());
    }
}
