package io.distsync.event;

import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.backend.Selection;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.CohortPointer;
import io.distsync.event.internal.format.Deletion;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Totals;
import io.distsync.event.internal.format.TrimMark;
import io.distsync.event.internal.format.TrimmedStream;
import io.distsync.internal.service.RawTopic;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.List;
import java.util.stream.Stream;

/** Removes the last entries of deleted streams after a trim has passed them. Such a stream has version 0 again. */
final class DeletedStreams {

    private DeletedStreams() {}

    /** Estimates the entries that a deletion adds: its mark and the discarded snapshot. */
    static long markBytes(String stream) {
        return 2L * IndexItem.sizeOfEntry(Keys.deletion(stream));
    }

    static void remove(RawTopic topic) {
        Version trimmed = TrimMark.read(topic.map()).position();
        String after = null;
        MapPage<byte[]> marks;
        do {
            marks = topic.map()
                    .read(new Selection.Range(Keys.DELETIONS, after, Limits.MAX_PAGE, Selection.Order.ASCENDING));
            for (MapEntry<byte[]> mark : marks.entries()) {
                after = mark.key();
                String stream = after.substring(Keys.DELETIONS.length());
                removeIfTrimmed(topic, stream, Deletion.of(after, mark.versioned()), trimmed);
            }
        } while (marks.more());
    }

    /** Removes a stream that was trimmed before its deletion. */
    static void remove(RawTopic topic, String stream) {
        Deletion deletion = Deletion.read(topic.map(), stream);
        Version trimmed = TrimMark.read(topic.map()).position();
        if (trimmed.isNewerThan(deletion.position())) {
            TrimmedCohorts.remove(topic); // An interrupted trim may have left a cohort that refers to the stream.
            removeIfTrimmed(topic, stream, deletion, trimmed);
        }
    }

    /** Keeps the chunk of the last trimmed event, because readers need it for their anchor. */
    private static void removeIfTrimmed(RawTopic topic, String stream, Deletion deletion, Version trimmed) {
        if (!trimmed.isNewerThan(deletion.position())) {
            return;
        }
        List<MapEntry<byte[]>> entries =
                topic.map().read(Selection.first(Keys.stream(stream), 3)).entries();
        if (entries.size() != 2 || CohortPointer.matches(entries.get(1))) {
            return;
        }
        Chunk last = Chunk.of(entries.get(1));
        if (last.tail().number() != deletion.number() || hasReceipts(topic.map(), stream)) {
            return;
        }
        topic.commit(commit -> {
            commit.expect(last.key(), last.version())
                    .expectAbsent(Keys.chunk(stream, deletion.number() + 1))
                    .expect(Keys.deletion(stream), deletion.version())
                    .delete(TrimmedStream.key(stream))
                    .delete(last.key())
                    .delete(Keys.snapshot(stream))
                    .delete(Keys.deletion(stream));
            Totals.resize(commit, -TrimmedStream.countedBytes(entries.get(0)) - markBytes(stream));
        });
    }

    /** A receipt refers to event numbers, so the stream keeps its numbers until its receipts have expired. */
    private static boolean hasReceipts(SyncMap<byte[]> map, String stream) {
        return Stream.of(Keys.commandReceipt(stream, ""), Keys.appendReceipt(stream, ""))
                .anyMatch(prefix ->
                        !map.read(Selection.first(prefix, 1)).entries().isEmpty());
    }
}
