package io.distsync.event;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.log.Text;
import io.distsync.version.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the events of one stream in ascending order. Each read verifies the last returned event, as in {@link StoreCursor}. */
final class StreamCursor implements Cursor {

    static final int MAX_PAGE_CHUNKS = 64;

    private final SyncMap<byte[]> map;
    private final String stream;
    private long number;
    private Version position;
    private @Nullable Tail anchor;
    private boolean atEnd;

    /**
     * Starts after the given number.
     *
     * @param position the position that the event with this number must have, or {@link Version#ABSENT} for any
     */
    StreamCursor(SyncMap<byte[]> map, String stream, long after, Version position) {
        this.map = map;
        this.stream = stream;
        this.number = after;
        this.position = position;
    }

    @Override
    public List<StoredEvent> next(int limit) {
        MapPage<byte[]> page = readFromAnchor(limit);
        List<Chunk> chunks = Chunk.of(page);
        if (!position.isAbsent() && (chunks.isEmpty() || !holdsPosition(chunks.get(0)))) {
            throw gone();
        }
        List<StoredEvent> events = chunks.stream()
                .flatMap(chunk -> chunk.events().stream())
                .filter(event -> event.number() > number)
                .limit(limit)
                .toList();
        long last = number;
        for (StoredEvent event : events) {
            if (event.number() != ++last || event.isTrimmed()) {
                throw gone();
            }
        }
        number = last;
        position = events.isEmpty() ? position : events.get(events.size() - 1).position();
        chunks.stream().filter(this::holdsPosition).findAny().ifPresent(chunk -> anchor = chunk.tail());
        atEnd = !page.more() && chunks.stream().allMatch(chunk -> chunk.last() <= number);
        return events;
    }

    private MapPage<byte[]> readFromAnchor(int limit) {
        Tail start = anchor != null || number == 0
                ? anchor
                : Chunk.holding(map, stream, number).map(Chunk::tail).orElse(null);
        if (start == null) {
            // The chunk with the start number may have been appended since the first read.
            return readChunks(Math.max(0, number - Chunk.MAX_EVENTS), number == 0 ? limit : Long.MAX_VALUE);
        }
        long eventsPerChunk = start.number() - start.first() + 1;
        MapPage<byte[]> page = readChunks(start.first() - 1, 2 + limit / eventsPerChunk);
        if (page.more() && page.entries().size() == 1) { // A huge anchor has filled the page.
            Selection two = Selection.keys(Keys.chunk(stream, start.first()), Keys.chunk(stream, start.number() + 1));
            List<MapEntry<byte[]>> entries = map.read(two).entries();
            if (entries.size() < 2) {
                throw gone();
            }
            return new MapPage<>(page.head(), entries, true);
        }
        return page;
    }

    private MapPage<byte[]> readChunks(long after, long limit) {
        return map.read(new Selection.Range(
                Keys.stream(stream),
                Keys.chunk(stream, after),
                (int) Math.min(limit, MAX_PAGE_CHUNKS),
                Selection.Order.ASCENDING));
    }

    private boolean holdsPosition(Chunk chunk) {
        return chunk.first() <= number
                && number <= chunk.last()
                && chunk.event(number).position().equals(position);
    }

    @Override
    public boolean isAtEnd() {
        return atEnd;
    }

    /** Returns the tail of the stream, provided that the cursor is at the end. */
    Tail tail() {
        return anchor == null ? Tail.EMPTY : anchor;
    }

    Version position() {
        return position;
    }

    private EventsGoneException gone() {
        return new EventsGoneException("stream '" + Text.quote(stream) + "' cannot be read after version " + number
                + " without a gap; it was trimmed, or the store has lost commits");
    }
}
