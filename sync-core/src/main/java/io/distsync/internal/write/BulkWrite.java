package io.distsync.internal.write;

import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.backend.LeaseChoice;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One call that writes any number of entries, in commits of a bounded size. It runs on the calling thread. */
final class BulkWrite<T> {

    private final TopicClient<T> client;
    private final UpdatePipeline<T> pipeline;
    private final List<Mutation> piece = new ArrayList<>();
    private final long maxBytes;
    private long bytes;
    private long written;

    BulkWrite(TopicClient<T> client, UpdatePipeline<T> pipeline) {
        this.client = client;
        this.pipeline = pipeline;
        this.maxBytes =
                Math.min(CommitSize.PIECE_BYTES, client.format().limits().maxPayloadBytes());
    }

    void putAll(Map<? extends String, ? extends T> entries, LeaseChoice lease) {
        validateAndRun(
                entries,
                () -> entries.forEach((key, value) -> {
                    if (lease.dependsOnEntry()) {
                        var unused = pipeline.run(new Operations.Send<>(client, key, value, lease));
                        written++;
                    } else {
                        add(Mutation.put(key, payload(key, value), lease.onCreate()));
                    }
                }));
    }

    /** Needs a reference and a bit for each row to find those that the store lacks. */
    void replaceContents(Map<String, ? extends T> table) {
        validateAndRun(table, () -> {
            String[] keys = table.keySet().toArray(String[]::new);
            Arrays.sort(keys);
            BitSet stored = new BitSet(keys.length);
            new EntryPages(client, Limits.MAX_PAGE, false).forEachRemaining(entry -> {
                int row = Arrays.binarySearch(keys, entry.key());
                T value = row < 0 ? null : table.get(keys[row]);
                if (value == null) {
                    add(Mutation.delete(entry.key()));
                    return;
                }
                stored.set(row);
                if (entry.leaseId() != null || !client.format().hasContent(entry.payload(), value)) {
                    add(Mutation.put(entry.key(), payload(entry.key(), value)));
                }
            });
            for (int row = stored.nextClearBit(0); row < keys.length; row = stored.nextClearBit(row + 1)) {
                T value = table.get(keys[row]);
                if (value != null) { // Another thread may have removed the row.
                    add(Mutation.put(keys[row], payload(keys[row], value)));
                }
            }
        });
    }

    /** Encodes each value twice, because keeping all payloads could exhaust the heap. */
    private void validateAndRun(Map<? extends String, ? extends T> rows, Runnable writes) {
        client.requireOpen();
        rows.forEach(this::payload);
        try {
            writes.run();
            flush();
        } catch (RuntimeException e) {
            if (written == 0 && !(e instanceof OutcomeUnknownException)) {
                throw e;
            }
            throw new OutcomeUnknownException(
                    "the write of many entries to topic '" + client.givenName() + "' has stopped after " + written
                            + " changes were confirmed, so repeat the call: " + e.getMessage(),
                    e);
        }
    }

    private Payload payload(String key, T value) {
        Limits.checkKey(Objects.requireNonNull(key, "key"));
        Objects.requireNonNull(value, () -> "the value of key '" + Text.quote(key) + "' is null");
        try {
            return client.format().payload(value, null);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("key '" + Text.quote(key) + "': " + e.getMessage(), e);
        }
    }

    private void add(Mutation mutation) {
        Payload payload = mutation.payload();
        int size = payload == null ? 0 : Math.max(0, payload.knownSize());
        if (piece.size() == Limits.MAX_MUTATIONS || bytes + size > maxBytes) {
            flush();
        }
        piece.add(mutation);
        bytes += size;
    }

    private void flush() {
        if (!piece.isEmpty()) {
            CommitOperation<T> commit = new CommitOperation<>(client, List.of(), piece, Selection.none());
            commit.listsWritten = false;
            var unused = pipeline.run(commit);
            written += piece.size();
            piece.clear();
            bytes = 0;
        }
    }
}
