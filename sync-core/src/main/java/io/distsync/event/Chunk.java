package io.distsync.event;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entry that holds consecutive events of one stream from one commit. Its key contains the number of its first event.
 *
 * <p>The position of an event is the chunk's original version with a scaled revision: the last event has {@link
 * #MAX_EVENTS} times the revision, and the earlier events count down from there.
 *
 * @param version the version of the entry
 * @param origin the version before any erasure or trim
 * @param previous the first number of the stream's previous chunk, or 0
 */
record Chunk(String key, Version version, Version origin, long previous, List<byte[]> encodedEvents) {

    /** Stored checkpoints depend on this value. */
    static final int MAX_EVENTS = 64;

    /** The size at which a chunk takes no further event. */
    static final int FULL_BYTES = 16 * 1024;

    static byte[] encode(@Nullable Version origin, long previous, List<byte[]> events) {
        return Binary.encode(out -> {
            out.writeBoolean(origin != null);
            if (origin != null) {
                Binary.writeVersion(out, origin);
            }
            out.writeLong(previous);
            for (byte[] event : events) {
                out.writeInt(event.length);
                out.write(event);
            }
        });
    }

    static Chunk of(MapEntry<byte[]> entry) {
        Version version = entry.versioned().version();
        return Binary.decode(entry.key(), entry.value(), in -> {
            Version origin = in.readBoolean() ? Binary.readVersion(in) : version;
            long previous = in.readLong();
            List<byte[]> events = new ArrayList<>();
            while (in.available() > 0) {
                events.add(in.readNBytes(in.readInt()));
            }
            return new Chunk(entry.key(), version, origin, previous, events);
        });
    }

    static List<Chunk> of(MapPage<byte[]> page) {
        return page.entries().stream().map(Chunk::of).toList();
    }

    /** Selects the chunks that start before the number, newest first. */
    static Selection before(String stream, long number, int limit) {
        return new Selection.Range(Keys.stream(stream), Keys.chunk(stream, number), limit, Selection.Order.DESCENDING);
    }

    /** Reads the chunk that holds the event. */
    static Optional<Chunk> holding(SyncMap<byte[]> map, String stream, long number) {
        return number == Long.MAX_VALUE
                ? Optional.empty()
                : of(map.read(before(stream, number + 1, 1))).stream()
                        .filter(chunk -> chunk.last() >= number)
                        .findAny();
    }

    static Version position(Version origin, long laterEvents) {
        return new Version(origin.epoch(), origin.revision() * MAX_EVENTS - laterEvents, origin.link());
    }

    /** Returns the original revision of the chunk that holds the position. */
    static long revisionOf(Version position) {
        return -Math.floorDiv(-position.revision(), MAX_EVENTS);
    }

    long first() {
        return Keys.numberOf(key);
    }

    long last() {
        return first() + encodedEvents.size() - 1;
    }

    Tail tail() {
        return new Tail(first(), last(), version);
    }

    boolean holds(Version position) {
        long laterEvents = position(origin, 0).revision() - position.revision();
        return laterEvents >= 0
                && laterEvents < encodedEvents.size()
                && position(origin, laterEvents).equals(position);
    }

    StoredEvent event(long number) {
        return events().get((int) (number - first()));
    }

    List<StoredEvent> events() {
        String stream = Keys.streamOf(key);
        long first = first();
        int count = encodedEvents.size();
        List<StoredEvent> events = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            events.add(new StoredEvent(stream, first + i, position(origin, count - 1L - i), encodedEvents.get(i)));
        }
        return events;
    }

    /** Returns the value of this entry with tombstones in place of the selected events. */
    byte[] without(Predicate<StoredEvent> removed, Function<StoredEvent, byte[]> tombstone) {
        return encode(
                origin,
                previous,
                events().stream()
                        .map(event -> removed.test(event) ? tombstone.apply(event) : event.encoded())
                        .toList());
    }
}
