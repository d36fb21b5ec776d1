package io.distsync.event.internal.format;

import io.distsync.CommitBuilder;
import io.distsync.MapEntry;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entry that holds events of one commit. A stream's own chunk has one run, and its key contains the stream and the
 * first number. A shared chunk belongs to a {@link Cohort} and has runs of several streams.
 *
 * <p>The position of an event is the chunk's original version with a scaled revision: the last event has {@link
 * #MAX_EVENTS} times the revision, and the earlier events count down from there.
 *
 * @param version the version of the entry
 * @param end the position of the last event
 */
public record Chunk(String key, Version version, Version end, List<Run> runs) {

    /** Stored checkpoints depend on this value. */
    public static final int MAX_EVENTS = 64;

    /** The size at which a stream's own chunk takes no further event. */
    public static final int FULL_BYTES = 16 * 1024;

    /** Encodes a chunk. The end is {@code null} for a new chunk, whose version determines its positions. */
    public static byte[] encode(String key, @Nullable Version end, List<Run> runs) {
        boolean shared = Keys.isOfCohort(key);
        return Binary.encode(IndexItem.sizeOf(key, runs), out -> {
            out.writeByte(end == null ? 0 : 1);
            if (end != null) {
                out.writeVersion(end);
            }
            for (Run run : runs) {
                if (shared) {
                    out.writeText(run.stream());
                    out.writeNumber(run.first());
                }
                out.writeNumber(run.previous() - Run.CONTINUED);
                out.writeNumber(run.events().size());
                for (byte[] event : run.events()) {
                    out.writeBytes(event);
                }
            }
        });
    }

    public static Chunk of(MapEntry<byte[]> entry) {
        String key = entry.key();
        boolean shared = Keys.isOfCohort(key);
        Version version = entry.versioned().version();
        return Binary.decode(key, entry.value(), in -> {
            Version end = in.readUnsignedByte() == 1 ? in.readVersion() : position(version, 0);
            List<Run> runs = new ArrayList<>();
            do {
                String stream = shared ? in.readText() : Keys.streamOf(key);
                long first = shared ? in.readNumber() : Keys.numberOf(key);
                long previous = in.readNumber() + Run.CONTINUED;
                List<byte[]> events = new ArrayList<>();
                for (long left = in.readNumber(); left > 0; left--) {
                    events.add(in.readBytes());
                }
                runs.add(new Run(stream, first, previous, events));
            } while (in.hasRemaining());
            return new Chunk(key, version, end, runs);
        });
    }

    /** Reads the chunks that exist. After a failover, a pointer can have the key of a lost chunk. */
    public static List<Chunk> read(SyncMap<byte[]> map, List<String> keys) {
        return keys.isEmpty()
                ? List.of()
                : map.read(Selection.keys(keys)).entries().stream()
                        .filter(entry -> !CohortPointer.matches(entry))
                        .map(Chunk::of)
                        .toList();
    }

    public static Version position(Version origin, long laterEvents) {
        return new Version(origin.epoch(), origin.revision() * MAX_EVENTS - laterEvents, origin.link());
    }

    /** Returns the original revision of the chunk that holds the position. */
    public static long revisionOf(Version position) {
        return -Math.floorDiv(-position.revision(), MAX_EVENTS);
    }

    static int countEvents(List<Run> runs) {
        int count = 0;
        for (Run run : runs) {
            count += run.events().size();
        }
        return count;
    }

    /** Describes a stream's own chunk. */
    public Tail tail() {
        return new Tail(runs.get(0).first(), runs.get(0).last(), version, null);
    }

    public boolean holds(Version position) {
        long laterEvents = end.revision() - position.revision();
        return laterEvents >= 0
                && laterEvents < countEvents(runs)
                && beforeEnd(laterEvents).equals(position);
    }

    private Version beforeEnd(long laterEvents) {
        return new Version(end.epoch(), end.revision() - laterEvents, end.link());
    }

    public List<StoredEvent> events() {
        return select(stream -> true);
    }

    public List<StoredEvent> eventsOf(String stream) {
        return select(stream::equals);
    }

    private List<StoredEvent> select(Predicate<String> streams) {
        List<StoredEvent> events = new ArrayList<>();
        long remaining = countEvents(runs);
        for (Run run : runs) {
            if (streams.test(run.stream())) {
                for (int i = 0; i < run.events().size(); i++) {
                    events.add(new StoredEvent(
                            run.stream(),
                            run.first() + i,
                            beforeEnd(remaining - 1 - i),
                            run.events().get(i)));
                }
            }
            remaining -= run.events().size();
        }
        return events;
    }

    /** Estimates the memory of this chunk. */
    public int size() {
        return IndexItem.sizeOf(key, runs);
    }

    /** Replaces the selected events, provided that this entry is unchanged. Returns the growth of its {@link #size}. */
    public long rewrite(
            CommitBuilder<byte[]> commit, Predicate<StoredEvent> selected, Function<StoredEvent, byte[]> replacement) {
        List<Run> changed = new ArrayList<>();
        for (Run run : runs) {
            List<byte[]> events = eventsOf(run.stream()).stream()
                    .map(event -> selected.test(event) ? replacement.apply(event) : event.encoded())
                    .toList();
            changed.add(new Run(run.stream(), run.first(), run.previous(), events));
        }
        commit.expect(key, version).put(key, encode(key, end, changed));
        return (long) IndexItem.sizeOf(key, changed) - size();
    }
}
