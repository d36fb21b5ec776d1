package io.distsync.internal.read;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.TopicFormat;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns the entries and changes of a range into cells. */
record CellDecoder<T>(TopicFormat<T> format, Range range, Known<T> known) {

    /** The cells that the node already has, which need no second copy. */
    interface Known<T> {
        @Nullable
        Cell<T> find(String key, Version version);
    }

    CellDecoder(TopicFormat<T> format, Range range) {
        this(format, range, (key, version) -> null);
    }

    Cell<T> decode(Entry entry) {
        Cell<T> cell = known.find(entry.key(), entry.version());
        return cell != null ? cell : Cell.of(format, entry.key(), entry.version(), entry.payload());
    }

    /** Decodes changes from the log for one consumer. */
    Step.Commit<T> decode(List<Change> commit) {
        return join(commit.stream().map(this::decode).toList()).packing(Cell::sharesContainers, commit, format);
    }

    /** Returns a step with this change alone, which is empty for a key outside the range. */
    Step.Commit<T> decode(Change change) {
        List<Delta<T>> changes = List.of();
        List<Contents.Failure> failures = List.of();
        if (range.contains(change.key())) {
            try {
                Cell<T> cell = known.find(change.key(), change.version());
                cell = cell != null ? cell : Cell.of(format, change);
                changes = List.of(new Delta<>(cell, change.previous(), change.cause(), null));
            } catch (UndecodableStateException e) {
                failures = List.of(failure(change.key(), change.version(), e));
            }
        }
        return new Step.Commit<>(changes, failures, change.headers(), change.version(), null);
    }

    static <T> Step.Commit<T> join(List<Step.Commit<T>> parts) {
        List<Delta<T>> changes = new ArrayList<>(parts.size());
        List<Contents.Failure> failures = new ArrayList<>();
        Map<String, String> headers = Map.of();
        for (Step.Commit<T> part : parts) {
            part.changes().forEach(changes::add);
            part.failures().forEach(failures::add);
            headers = headers.isEmpty() && !part.isEmpty() ? part.headers() : headers;
        }
        return new Step.Commit<>(
                changes,
                List.copyOf(failures),
                headers,
                parts.get(parts.size() - 1).end(),
                null);
    }

    static Contents.Failure failure(String key, Version version, UndecodableStateException reason) {
        return new Contents.Failure(key, version, TopicFormat.at(version, reason));
    }
}
