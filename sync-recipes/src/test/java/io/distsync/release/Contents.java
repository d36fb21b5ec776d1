package io.distsync.release;

import io.distsync.MapEntry;
import io.distsync.backend.Change;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The stored data of a topic, as one node reads it. */
record Contents(Version head, List<StoredEntry> entries, List<LoggedChange> log) {

    /** Longer texts are compared by their hash, to keep failure messages readable. */
    private static final int MAX_TEXT = 1_000;

    boolean isTrimmed() {
        return log.get(0).version().revision() > 1;
    }

    /** Returns the index of a change near the middle of the log that ends a commit. */
    int endOfCommitInTheMiddle() {
        int index = log.size() / 2;
        while (!log.get(index).endsCommit()) {
            index++;
        }
        return index;
    }

    record StoredEntry(
            String key,
            String value,
            Version version,
            @Nullable String leaseId) {

        static StoredEntry of(MapEntry<?> entry) {
            return new StoredEntry(
                    entry.key(),
                    shortened(entry.value().toString()),
                    entry.versioned().version(),
                    entry.leaseId());
        }
    }

    record LoggedChange(
            Version version,
            long previousLink,
            String key,
            Version previous,
            @Nullable String payload,
            Change.Cause cause,
            RequestId request,
            int index,
            int count,
            Map<String, String> headers) {

        static LoggedChange of(Change change) {
            Payload payload = change.payload();
            return new LoggedChange(
                    change.version(),
                    change.previousLink(),
                    change.key(),
                    change.previous(),
                    payload == null ? null : shortened(new String(payload.bytes(), StandardCharsets.UTF_8)),
                    change.cause(),
                    change.request(),
                    change.index(),
                    change.count(),
                    change.headers());
        }

        boolean endsCommit() {
            return index == count - 1;
        }
    }

    private static String shortened(String text) {
        return text.length() <= MAX_TEXT ? text : text.length() + " characters with the hash " + text.hashCode();
    }
}
