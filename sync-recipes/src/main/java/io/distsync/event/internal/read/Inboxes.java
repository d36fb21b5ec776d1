package io.distsync.event.internal.read;

import io.distsync.event.internal.format.Chunk;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Run;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The inboxes of one node, and the rules for which of them a commit concerns. Thread-safe. */
final class Inboxes {

    private final Set<Inbox> ofStore = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<Inbox>> ofStreams = new ConcurrentHashMap<>();

    void add(@Nullable String stream, Inbox inbox) {
        if (stream == null) {
            ofStore.add(inbox);
            return;
        }
        ofStreams.compute(stream, (name, known) -> {
            Set<Inbox> all = known == null ? ConcurrentHashMap.newKeySet() : known;
            all.add(inbox);
            return all;
        });
    }

    void remove(@Nullable String stream, Inbox inbox) {
        if (stream == null) {
            ofStore.remove(inbox);
        } else {
            ofStreams.computeIfPresent(stream, (name, all) -> all.remove(inbox) && all.isEmpty() ? null : all);
        }
    }

    boolean needAnyChunk() {
        return !ofStreams.isEmpty() || ofStore.stream().anyMatch(Inbox::isCollecting);
    }

    /** Only the content of a shared chunk tells which readers to wake. */
    boolean need(String chunkKey) {
        return Keys.isOfCohort(chunkKey)
                ? needAnyChunk()
                : concernedBy(chunkKey).anyMatch(Inbox::isCollecting);
    }

    /** Passes a new chunk on, which is {@code null} if it was not read or has changed since. Returns the inboxes to wake. */
    List<Inbox> onAppended(String key, @Nullable Chunk chunk) {
        if (chunk == null) {
            return discard(concernedBy(key));
        }
        List<Inbox> concerned = of(chunk.runs().stream().map(Run::stream)).toList();
        concerned.forEach(inbox -> inbox.add(chunk));
        return concerned;
    }

    /** Forgets the events that a commit other than an append may have erased or trimmed. Returns the inboxes to wake. */
    List<Inbox> onRewritten(String key) {
        if (Keys.isSharedChunk(key)) {
            return discard(all().filter(inbox -> !inbox.isEmpty()));
        }
        return key.startsWith(Keys.STREAMS) ? discard(concernedBy(key)) : List.of();
    }

    List<Inbox> discardAll() {
        return discard(all());
    }

    Stream<Inbox> all() {
        return of(ofStreams.keySet().stream());
    }

    private static List<Inbox> discard(Stream<Inbox> inboxes) {
        List<Inbox> discarded = inboxes.toList();
        discarded.forEach(Inbox::discard);
        return discarded;
    }

    private Stream<Inbox> concernedBy(String chunkKey) {
        return Keys.isOfCohort(chunkKey) ? all() : of(Stream.of(Keys.streamOf(chunkKey)));
    }

    private Stream<Inbox> of(Stream<String> streams) {
        return Stream.concat(
                ofStore.stream(), streams.flatMap(stream -> ofStreams.getOrDefault(stream, Set.of()).stream()));
    }
}
