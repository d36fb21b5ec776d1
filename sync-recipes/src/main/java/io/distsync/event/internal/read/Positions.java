package io.distsync.event.internal.read;

import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.event.EventsGoneException;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Finds positions by reading the index of an event store backwards. */
public record Positions(String store, SyncMap<byte[]> map) {

    /** The limit for how much older an event can appear than an earlier one, through retries and different clocks. */
    public static final Duration DISORDER = Duration.ofMinutes(1);

    /** Returns the position of the last event, or {@link Version#ABSENT} if there is none. */
    public Version last() {
        Version missing = Version.ABSENT;
        while (true) {
            List<MapEntry<byte[]>> index =
                    map.read(Selection.last(Keys.INDEX, 1)).entries();
            if (index.isEmpty()) {
                return Version.ABSENT;
            }
            List<IndexItem> items = IndexItem.of(index.get(0));
            IndexItem last = items.get(items.size() - 1);
            List<Chunk> found = Chunk.read(map, List.of(last.key()));
            if (!found.isEmpty()) {
                return found.get(0).end();
            }
            if (last.index().equals(missing)) {
                throw new EventsGoneException("the last event of event store '" + Text.quote(store) + "' is missing");
            }
            missing = last.index(); // A trim or a failover may have happened between the two reads.
        }
    }

    /**
     * Returns the position that precedes all events of the given time or later.
     *
     * @param limit accepts an event that the result must not precede
     */
    public Version before(long epochMillis, Predicate<StoredEvent> limit) {
        Version start = Version.ABSENT;
        boolean searching = true;
        String after = null;
        while (true) {
            List<MapEntry<byte[]>> index = map.read(
                            new Selection.Range(Keys.INDEX, after, 1, Selection.Order.DESCENDING))
                    .entries();
            if (index.isEmpty()) {
                return searching ? Version.ABSENT : start;
            }
            after = index.get(0).key();
            List<StoredEvent> events = eventsOf(index.get(0));
            for (int i = events.size() - 1; i >= 0; i--) {
                StoredEvent event = events.get(i);
                if (event.isTrimmed() || limit.test(event)) {
                    return searching ? event.position() : start;
                }
                if (searching) {
                    start = event.position();
                }
                long time = event.isLive() ? event.body().epochMillis() : epochMillis - 1;
                if (time < epochMillis - DISORDER.toMillis()) {
                    return start;
                }
                searching = time >= epochMillis;
            }
        }
    }

    private List<StoredEvent> eventsOf(MapEntry<byte[]> index) {
        return Chunk.read(map, IndexItem.of(index).stream().map(IndexItem::key).toList()).stream()
                .flatMap(chunk -> chunk.events().stream())
                .toList();
    }
}
