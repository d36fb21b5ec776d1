package io.distsync.event;

import io.distsync.CommitBuilder;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.CohortPointer;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Run;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.format.TrimMark;
import io.distsync.internal.service.RawTopic;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Removes a {@link Cohort} after all its events were trimmed. A trim marks the cohort in the store, so the next trim
 * completes an interrupted removal.
 */
final class TrimmedCohorts {

    private TrimmedCohorts() {}

    static void mark(CommitBuilder<byte[]> commit, String cohort) {
        commit.put(Keys.TRIMMED_COHORTS + cohort, new byte[0]);
    }

    /** Keeps the cohort of the last trimmed event, because readers need that chunk for their anchor. */
    static void remove(RawTopic topic) {
        SyncMap<byte[]> map = topic.map();
        String after = null;
        MapPage<byte[]> marks;
        do {
            marks = map.read(
                    new Selection.Range(Keys.TRIMMED_COHORTS, after, Limits.MAX_PAGE, Selection.Order.ASCENDING));
            for (MapEntry<byte[]> mark : marks.entries()) {
                after = mark.key();
                String key = after.substring(Keys.TRIMMED_COHORTS.length());
                List<MapEntry<byte[]>> found =
                        map.read(Selection.keys(key, Keys.TRIMMED)).entries();
                if (found.size() == 2) {
                    removeIfTrimmed(
                            topic,
                            Cohort.of(key, found.get(0).versioned()),
                            found.get(1).versioned());
                }
            }
        } while (marks.more());
    }

    /** The commit conflicts if the cohort has grown, or if another trim runs and will remove the cohort. */
    private static void removeIfTrimmed(RawTopic topic, Cohort cohort, Versioned<byte[]> trimMark) {
        Version trimmed = TrimMark.of(trimMark).position();
        if (cohort.version().revision() > Chunk.revisionOf(trimmed)) {
            return;
        }
        List<String> keys = IntStream.range(0, cohort.chunks())
                .mapToObj(index -> Keys.sharedChunk(cohort.key(), index))
                .toList();
        List<Chunk> chunks = Chunk.read(topic.map(), keys);
        if (chunks.size() < keys.size()
                || !trimmed.isNewerThan(chunks.get(chunks.size() - 1).end())) {
            return;
        }
        Map<String, byte[]> replacements = replacements(chunks);
        // A stream that was deleted and trimmed starts again, so it can have a new entry under the same key.
        List<MapEntry<byte[]>> pointers =
                topic.map().read(Selection.keys(List.copyOf(replacements.keySet()))).entries().stream()
                        .filter(entry -> CohortPointer.matches(entry)
                                && CohortPointer.of(entry).cohort().equals(cohort.key()))
                        .toList();
        topic.commit(commit -> {
            commit.expect(cohort.key(), cohort.version()).expect(Keys.TRIMMED, trimMark.version());
            pointers.forEach(entry -> commit.put(entry.key(), Objects.requireNonNull(replacements.get(entry.key()))));
            keys.forEach(commit::delete);
            commit.delete(cohort.key()).delete(Keys.seal(cohort.key())).delete(Keys.TRIMMED_COHORTS + cohort.key());
        });
    }

    /** Returns a chunk of tombstones for the key of each pointer. It keeps the stream's version and last position. */
    private static Map<String, byte[]> replacements(List<Chunk> chunks) {
        Map<String, byte[]> replacements = new HashMap<>();
        chunks.stream()
                .flatMap(chunk -> chunk.events().stream())
                .collect(Collectors.groupingBy(StoredEvent::stream))
                .forEach((stream, events) -> {
                    Run run = new Run(
                            stream,
                            events.get(0).number(),
                            0,
                            events.stream().map(StoredEvent::trimmed).toList());
                    String key = Keys.chunk(stream, run.first());
                    replacements.put(
                            key, Chunk.encode(key, events.get(events.size() - 1).position(), List.of(run)));
                });
        return replacements;
    }
}
