package io.distsync.event.internal.read;

import io.distsync.SyncMap;
import io.distsync.backend.StagingArea;
import io.distsync.event.EventsGoneException;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.format.Tail;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the events of one stream in ascending order. Each read verifies the last returned event, as in {@link StoreCursor}. */
public final class StreamCursor implements Cursor {

    private final StreamReader reader;
    private long number;
    private Version position;
    private @Nullable Tail anchor;
    private String unmovedId = "";
    private boolean atEnd;
    private boolean sawTombstone;

    /**
     * Starts after the given number.
     *
     * @param position the position that the event with this number must have, or {@link Version#ABSENT} for any
     */
    public StreamCursor(SyncMap<byte[]> map, String stream, long after, Version position) {
        this.reader = new StreamReader(map, stream);
        this.number = after;
        this.position = position;
    }

    @Override
    public List<StoredEvent> next(int limit) {
        Tail start = anchor != null || number == 0 ? tail() : reader.entryAt(number);
        StreamReader.Page page = reader.forwards(start, number, limit);
        List<StreamReader.Slice> slices = page.slices();
        if (isUnmoved() && !slices.isEmpty()) { // The last event may have moved since the previous page.
            slices.get(0)
                    .event(number)
                    .filter(event -> event.isTrimmed() || event.id().equals(unmovedId))
                    .ifPresent(event -> position = event.position());
        }
        if (!position.isAbsent() && (slices.isEmpty() || !holdsPosition(slices.get(0)))) {
            throw gone(slices);
        }
        List<StoredEvent> later = slices.stream()
                .flatMap(slice -> slice.events().stream())
                .filter(event -> event.number() > number)
                .toList();
        List<StoredEvent> events = later.subList(0, Math.min(limit, later.size()));
        long last = number;
        for (StoredEvent event : events) {
            if (event.number() != ++last || event.isTrimmed()) {
                throw gone(slices);
            }
        }
        sawTombstone = slices.stream().flatMap(slice -> slice.events().stream()).anyMatch(event -> !event.isLive());
        number = last;
        if (!events.isEmpty()) {
            StoredEvent newest = events.get(events.size() - 1);
            position = newest.position();
            unmovedId = isUnmoved() ? newest.id() : "";
        }
        slices.stream().filter(this::holdsPosition).findAny().ifPresent(slice -> anchor = slice.entry());
        atEnd = !page.more() && events.size() == later.size();
        return events;
    }

    private boolean holdsPosition(StreamReader.Slice slice) {
        return slice.event(number)
                .filter(event -> event.position().equals(position))
                .isPresent();
    }

    @Override
    public boolean isAtEnd() {
        return atEnd;
    }

    /** Returns the tail of the stream, provided that the cursor is at the end. */
    public Tail tail() {
        return anchor == null ? Tail.EMPTY : anchor;
    }

    /** Returns whether the chunks of the last read, including its anchor, hold an erased or trimmed event of the stream. */
    public boolean sawTombstone() {
        return sawTombstone;
    }

    @Override
    public boolean tryPass(StoredEvent event, boolean last) {
        if (event.number() != number + 1) {
            return false;
        }
        number++;
        position = event.position();
        anchor = null;
        atEnd = last;
        return true;
    }

    @Override
    public Version position() {
        return isUnmoved() ? Version.ABSENT : position;
    }

    /** Only a transaction reads staged events before they have positions. */
    private boolean isUnmoved() {
        return position.epoch() == StagingArea.UNMOVED.epoch() && position.link() == StagingArea.UNMOVED.link();
    }

    /** A trim keeps the last trimmed entry, so a read that it has overtaken finds that entry. */
    private EventsGoneException gone(List<StreamReader.Slice> slices) {
        boolean trimmed = slices.stream()
                .flatMap(slice -> slice.events().stream())
                .anyMatch(event -> event.isTrimmed() && event.number() > number);
        return new EventsGoneException("stream '" + Text.quote(reader.stream()) + "' cannot be read after version "
                + number + " without a gap; "
                + (trimmed ? "it was trimmed" : "it was deleted, or the store has lost commits"));
    }
}
