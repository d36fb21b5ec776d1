package io.distsync.backup;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.TopicPart;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Groups the items of a file into parts. The parts depend only on the items and on the size of a part, so every node builds the same
 * ones, apart from the times to live. A change to this class changes the meaning of an unfinished restore, and
 * needs a new layout in {@link RestoreMarker}.
 *
 * <p>If a topic has several parts, the last one is empty. It is then cheap to send it again, to confirm that the topic is complete.
 */
final class PartAssembler {

    private final Item.Start start;
    private final int partBytes;
    private final Consumer<TopicPart> sink;
    private final List<Change> log = new ArrayList<>();
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final Set<String> removed = new LinkedHashSet<>();
    private final Map<String, Version> fences = new HashMap<>();
    private final Map<String, Expiry> expiries = new HashMap<>();
    private final TimeSource time;
    private Version position;
    private long index;
    private long bytes;
    private int elements;

    PartAssembler(Item.Start start, int partBytes, TimeSource time, Consumer<TopicPart> sink) {
        this.start = start;
        this.partBytes = partBytes;
        this.time = time;
        this.sink = sink;
        this.position = start.position();
    }

    void add(Item item) {
        if (item instanceof Item.End end) {
            finish(end.head());
            return;
        }
        int count = item instanceof Item.Logged logged ? logged.changes().size() : 1;
        if (elements > 0 && (elements + count > Limits.MAX_PAGE || bytes + item.payloadBytes() > partBytes)) {
            sink.accept(takePart(false));
        }
        elements += count;
        bytes += item.payloadBytes();
        if (item instanceof Item.Put put) {
            removed.remove(put.entry().key());
            entries.put(put.entry().key(), put.entry());
            expiries.compute(put.entry().key(), (key, earlier) -> put.expiry());
        } else if (item instanceof Item.Remove remove) {
            entries.remove(remove.key());
            expiries.remove(remove.key());
            removed.add(remove.key());
        } else if (item instanceof Item.Logged logged) {
            log.addAll(logged.changes());
        } else if (item instanceof Item.Fence fence) {
            fences.put(fence.name(), fence.token());
        }
    }

    private void finish(Version head) {
        if (index > 0 && elements > 0) {
            sink.accept(takePart(false));
        }
        if (log.isEmpty() && !TopicCopy.isSamePosition(position, head)) {
            position = head;
        }
        sink.accept(takePart(true));
    }

    private TopicPart takePart(boolean last) {
        long now = time.epochMillis();
        Map<String, Long> leaseMillis = new HashMap<>();
        expiries.forEach((key, expiry) -> leaseMillis.put(key, expiry.ttlMillis(now)));
        TopicPart part = new TopicPart(
                start.topic(),
                index++,
                last,
                start.options(),
                position,
                log,
                List.copyOf(entries.values()),
                List.copyOf(removed),
                fences,
                leaseMillis);
        position = part.head();
        log.clear();
        entries.clear();
        removed.clear();
        fences.clear();
        expiries.clear();
        bytes = 0;
        elements = 0;
        return part;
    }
}
