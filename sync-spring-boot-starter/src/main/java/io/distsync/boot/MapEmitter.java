package io.distsync.boot;

import io.distsync.MapChange;
import io.distsync.SyncMap;
import io.distsync.error.SkippedChangesException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.read.ViewReader;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.FluxSink;

/** Emits the entries and commits of a map to one subscriber of {@link SyncFlux#changes}, according to its demand. */
final class MapEmitter<V> {

    private final String topic;
    private final ViewReader<V> reader;
    private final FluxSink<List<MapChange<V>>> sink;

    /** The end of the last emitted list, or {@code null} before the first. */
    private @Nullable Version position;

    MapEmitter(SyncMap<V> map, FluxSink<List<MapChange<V>>> sink) {
        this.topic = map.topic().name();
        this.reader = ViewReader.ofMap(map, "");
        this.sink = sink;
    }

    void start() {
        sink.onRequest(count -> reader.wake()).onDispose(reader::wake);
        reader.continueFromLog();
        reader.start(this::step);
    }

    private boolean step() {
        try {
            Throwable refusal = reader.refusal();
            if (refusal != null) {
                sink.error(refusal);
            } else if (sink.isCancelled() || reader.isHandleClosed()) {
                sink.complete();
            } else {
                return sink.requestedFromDownstream() > 0 && (position == null ? emitEntries() : emitCommit(position));
            }
        } catch (Throwable e) {
            sink.error(e);
        }
        reader.close();
        return false;
    }

    private boolean emitEntries() throws Throwable {
        Version end = reader.restart();
        if (end == null) {
            return false;
        }
        if (reader.lacksValues()) {
            throw new UndecodableStateException("topic '" + topic + "' has an entry that cannot be decoded");
        }
        position = end;
        sink.next(Collections.unmodifiableList(reader.scanAll()));
        return true;
    }

    private boolean emitCommit(Version after) throws Throwable {
        ViewReader.Batch<V> commit = reader.poll();
        if (reader.hasGap()) {
            Throwable refusal = reader.refusal();
            throw refusal != null ? refusal : new SkippedChangesException(after, reader.endOfGap());
        }
        if (commit != null) {
            position = commit.end();
            sink.next(changesOf(commit));
        }
        return commit != null;
    }

    private List<MapChange<V>> changesOf(ViewReader.Batch<V> batch) throws Throwable {
        if (batch.failure() != null) {
            throw batch.failure();
        }
        List<MapChange<V>> changes = new ArrayList<>();
        batch.changes().forEachRemaining(changes::add);
        return changes;
    }
}
