package io.distsync.event.internal.read;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.event.EventsGoneException;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.CohortPointer;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.format.Tail;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the chunks of one stream. It reads the entries of the stream, and follows pointers to shared chunks. */
public record StreamReader(SyncMap<byte[]> map, String stream) {

    private static final int MAX_PAGE_CHUNKS = 64;

    /**
     * The events that the stream has in one chunk.
     *
     * @param entry the entry of the stream that leads to the chunk
     */
    public record Slice(Tail entry, Chunk chunk, List<StoredEvent> events) {

        public Optional<StoredEvent> event(long number) {
            return events.stream().filter(event -> event.number() == number).findAny();
        }
    }

    /** Chunks that were read at a single point in time. */
    public record Page(List<Slice> slices, boolean more) {}

    public long version() {
        return entryAt(Long.MAX_VALUE).number();
    }

    /** Returns the last entry that starts at or before the number. */
    public Tail entryAt(long number) {
        return resolve(() -> entriesThrough(number, 1), page -> Tail.of(page, Cohort.read(map, page.entries())));
    }

    /** Reads the chunks that start at or before the number, newest first. */
    public Page backwards(long number, int limit) {
        int chunks = Math.min(limit, MAX_PAGE_CHUNKS);
        return resolve(
                () -> entriesThrough(number, chunks),
                page -> slices(
                        page,
                        chunks,
                        extents -> extents.filter(extent -> extent.first() <= number)
                                .sorted(Comparator.comparingLong(Cohort.Extent::first)
                                        .reversed())));
    }

    /** Reads the chunk that holds the number, which the start entry leads to, and chunks for about the limit of later events. */
    Page forwards(Tail start, long number, int limit) {
        long eventsPerEntry = Math.max(1, start.number() - start.first() + 1);
        int entries = (int) Math.min(2 + limit / eventsPerEntry, MAX_PAGE_CHUNKS);
        return resolve(
                () -> entriesFrom(start.first(), entries),
                page -> slices(
                        page,
                        Math.min(limit + 1, MAX_PAGE_CHUNKS),
                        extents -> extents.filter(extent -> extent.last() >= number)));
    }

    private MapPage<byte[]> entriesThrough(long number, int limit) {
        String after = number == Long.MAX_VALUE ? null : Keys.chunk(stream, number + 1);
        return map.read(new Selection.Range(Keys.stream(stream), after, limit, Selection.Order.DESCENDING));
    }

    private MapPage<byte[]> entriesFrom(long first, int limit) {
        String after = Keys.chunk(stream, Math.max(0, first - 1));
        MapPage<byte[]> page =
                map.read(new Selection.Range(Keys.stream(stream), after, limit, Selection.Order.ASCENDING));
        if (!page.more() || page.entries().size() > 1) {
            return page;
        }
        Chunk huge = Chunk.of(page.entries().get(0)); // It has filled the page.
        MapPage<byte[]> two = map.read(
                Selection.keys(huge.key(), Keys.chunk(stream, huge.tail().number() + 1)));
        if (two.entries().size() < 2) {
            throw gone();
        }
        return new MapPage<>(two.head(), two.entries(), true);
    }

    /** Starts again if the resolver misses an entry, because a trim or a failover may have happened between the reads. */
    private <T> T resolve(Supplier<MapPage<byte[]>> entries, Function<MapPage<byte[]>, @Nullable T> resolver) {
        Set<List<Version>> unresolved = new HashSet<>();
        while (true) {
            MapPage<byte[]> page = entries.get();
            T resolved = resolver.apply(page);
            if (resolved != null) {
                return resolved;
            }
            if (!unresolved.add(page.entries().stream()
                    .map(entry -> entry.versioned().version())
                    .toList())) {
                throw gone();
            }
        }
    }

    /** Returns {@code null} if a cohort or a chunk is missing. */
    private @Nullable Page slices(MapPage<byte[]> page, int limit, UnaryOperator<Stream<Cohort.Extent>> wanted) {
        if (page.entries().stream().noneMatch(CohortPointer::matches)) {
            return toPage(page.entries().stream().map(Chunk::of).toList(), Map.of(), page.more());
        }
        Map<String, Cohort> cohorts = Cohort.read(map, page.entries());
        List<String> keys = new ArrayList<>();
        Map<String, Tail> pointers = new HashMap<>();
        for (MapEntry<byte[]> entry : page.entries()) {
            if (keys.size() > limit) {
                break;
            }
            if (!CohortPointer.matches(entry)) {
                keys.add(entry.key());
                continue;
            }
            Tail tail = Tail.of(entry, cohorts);
            if (tail == null) {
                return null;
            }
            CohortPointer pointer = CohortPointer.of(entry);
            pointers.put(pointer.cohort(), tail);
            Cohort cohort = Objects.requireNonNull(cohorts.get(pointer.cohort()));
            wanted.apply(cohort.extents(pointer.member(), tail.first()).stream())
                    .forEach(extent -> keys.add(Keys.sharedChunk(cohort.key(), extent.chunk())));
        }
        List<String> selected = keys.subList(0, Math.min(limit, keys.size()));
        List<Chunk> chunks = Chunk.read(map, selected);
        return chunks.size() < selected.size() ? null : toPage(chunks, pointers, page.more() || keys.size() > limit);
    }

    private Page toPage(List<Chunk> chunks, Map<String, Tail> pointers, boolean more) {
        List<Slice> slices = new ArrayList<>();
        for (Chunk chunk : chunks) {
            Tail entry = Keys.isOfCohort(chunk.key()) ? pointers.get(Keys.cohortOf(chunk.key())) : chunk.tail();
            slices.add(new Slice(Objects.requireNonNull(entry), chunk, chunk.eventsOf(stream)));
        }
        return new Page(slices, more);
    }

    private EventsGoneException gone() {
        return new EventsGoneException("events of stream '" + Text.quote(stream)
                + "' are missing; it was trimmed, or the store has lost commits");
    }
}
