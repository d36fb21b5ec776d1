package io.distsync.event.internal.read;

import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.event.EventsGoneException;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.format.TrimMark;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads all events in the order of their positions. Each read also fetches the anchor, which is the chunk of the last
 * returned event. If the anchor still holds that position, its link proves that the earlier history is unchanged.
 */
public final class StoreCursor implements Cursor {

    // Small pages keep the other clients of a Redis server responsive.
    public static final int MAX_PAGE_EVENTS = 500;
    private static final int MAX_PAGE_CHUNKS = 250;
    static final int MAX_PAGE_BYTES = 256 * 1024;
    private static final int MAX_INDEX_ENTRIES = 64;

    private final SyncMap<byte[]> map;
    private final Deque<IndexItem> ahead = new ArrayDeque<>();
    private boolean atOldest;
    private Version position;
    private @Nullable IndexItem anchor;
    private Map<IndexItem, Chunk> lastPage = Map.of();
    private boolean atEnd;

    /** Starts after the position of an event. {@link Version#ABSENT} starts with the oldest retained event. */
    public StoreCursor(SyncMap<byte[]> map, Version after) {
        this.map = map;
        this.atOldest = after.isAbsent();
        this.position = after;
    }

    /** Returns a cursor for which {@link Version#ABSENT} means the first event ever, so it fails if that event was trimmed. */
    public static StoreCursor strict(SyncMap<byte[]> map, Version after) {
        StoreCursor cursor = new StoreCursor(map, after);
        cursor.atOldest = false;
        return cursor;
    }

    @Override
    public List<StoredEvent> next(int requested) {
        while (true) {
            List<StoredEvent> page = tryNext(Math.min(requested, MAX_PAGE_EVENTS));
            if (page != null) {
                return page;
            }
            boolean overtaken = isOvertakenByTrim();
            if (!overtaken || !atOldest) {
                throw new EventsGoneException("the events after position " + position
                        + " cannot be read without a gap; "
                        + (overtaken ? "they were trimmed" : "the store has lost commits"));
            }
        }
    }

    /** Returns {@code null} at a gap. */
    private @Nullable List<StoredEvent> tryNext(int limit) {
        // A mismatch may only mean that the buffered index items are outdated.
        for (int attempt = 0; attempt < 3; attempt++) {
            boolean indexExhausted = ahead.isEmpty() && !readIndex(limit);
            List<StoredEvent> events = anchor == null && !position.isAbsent() ? null : readEvents(planPage(limit));
            if (events != null) {
                List<StoredEvent> page = events.subList(0, Math.min(limit, events.size()));
                advancePast(page);
                atEnd = indexExhausted && ahead.isEmpty() && page.size() == events.size();
                return page;
            }
            ahead.clear();
            anchor = null;
        }
        return null;
    }

    @Override
    public boolean isAtEnd() {
        return atEnd;
    }

    @Override
    public boolean tryPass(StoredEvent event, boolean last) {
        atOldest = false;
        position = event.position();
        anchor = null;
        ahead.clear();
        atEnd = last;
        return true;
    }

    @Override
    public Version position() {
        return position;
    }

    /** Reads whether events after the position were trimmed. */
    public boolean isOvertakenByTrim() {
        return TrimMark.read(map).position().isNewerThan(position);
    }

    /** Returns the chunks of the last read in their order, including its anchor. */
    public Map<IndexItem, Chunk> lastPage() {
        return lastPage;
    }

    /** Returns whether more index entries follow. */
    private boolean readIndex(int limit) {
        if (atOldest) {
            position = TrimMark.read(map).position();
            anchor = null;
        }
        long revision = Chunk.revisionOf(position);
        String after = Keys.index(anchor == null ? revision : anchor.index().revision());
        MapPage<byte[]> page = map.read(new Selection.Range(
                Keys.INDEX, after, Math.min(limit + 1, MAX_INDEX_ENTRIES), Selection.Order.ASCENDING));
        for (IndexItem item : page.entries().stream()
                .flatMap(entry -> IndexItem.of(entry).stream())
                .toList()) {
            if (item.revision() == revision) {
                anchor = item;
            } else if (item.revision() > revision) {
                ahead.add(item);
            }
        }
        return page.more();
    }

    private List<IndexItem> planPage(int limit) {
        List<IndexItem> items = new ArrayList<>();
        if (anchor != null) {
            items.add(anchor);
        }
        long bytes = 0;
        int events = 0;
        for (IndexItem item : ahead) {
            if (events >= limit || bytes >= MAX_PAGE_BYTES || items.size() == MAX_PAGE_CHUNKS) {
                break;
            }
            items.add(item);
            bytes += item.size();
            events += item.events();
        }
        return items;
    }

    /** Returns the events after the position, or {@code null} if the chunks do not match the index. */
    private @Nullable List<StoredEvent> readEvents(List<IndexItem> items) {
        List<Chunk> chunks = Chunk.read(map, items.stream().map(IndexItem::key).toList());
        if (chunks.size() != items.size() || (anchor != null && !chunks.get(0).holds(position))) {
            return null;
        }
        List<StoredEvent> events = new ArrayList<>();
        lastPage = new LinkedHashMap<>();
        for (int i = 0; i < items.size(); i++) {
            if (!items.get(i).refersTo(chunks.get(i))) {
                return null;
            }
            lastPage.put(items.get(i), chunks.get(i));
            events.addAll(chunks.get(i).events());
        }
        events.removeIf(event -> !event.position().isNewerThan(position));
        return events.stream().anyMatch(StoredEvent::isTrimmed) ? null : events;
    }

    private void advancePast(List<StoredEvent> page) {
        if (page.isEmpty()) {
            return;
        }
        atOldest = false;
        position = page.get(page.size() - 1).position();
        while (!ahead.isEmpty() && ahead.element().revision() <= Chunk.revisionOf(position)) {
            anchor = ahead.remove();
        }
    }
}
