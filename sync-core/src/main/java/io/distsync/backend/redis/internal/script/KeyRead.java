package io.distsync.backend.redis.internal.script;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.support.KeyEncoding;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads keys whose payloads are too large for one script. Each call returns the versions of all keys, and the payloads of the first
 * ones. The read ends with the first call for whose versions it has all payloads, so the result is the state at that call.
 */
public final class KeyRead {

    /** The payloads after which a call returns only versions. */
    public static final long CALL_BYTES = 4 << 20;

    /** Runs {@code read.lua}. */
    @FunctionalInterface
    public interface Call {
        CompletionStage<List<?>> run(Selection selection, long keyBytes);
    }

    private final String topic;
    private final List<String> keys;
    private final Call call;

    // One call runs at a time, and only its completion accesses these fields.
    private Map<String, Entry> known = Map.of();
    private int lackedBefore = Integer.MAX_VALUE;
    private long callBytes = CALL_BYTES;

    private KeyRead(String topic, List<String> keys, Call call) {
        this.topic = topic;
        this.keys = keys;
        this.call = call;
    }

    /** Returns the page of a reply, after further calls if the reply lacks payloads. */
    public static CompletionStage<Page> complete(String topic, Selection selection, List<?> reply, Call call) {
        Replies.requireKind("P", topic, reply);
        List<?> page = Replies.list(reply, 1);
        return selection instanceof Selection.Keys keys && page.size() > 4 && lacksPayload(page, page.size() - 4)
                ? new KeyRead(topic, keys.keys(), call).accept(reply)
                : CompletableFuture.completedFuture(Replies.read(topic, reply));
    }

    private static boolean lacksPayload(List<?> page, int entry) {
        return entry + 2 < page.size() && page.get(entry + 2) instanceof Long;
    }

    private CompletionStage<Page> accept(List<?> reply) {
        Replies.requireKind("P", topic, reply);
        List<?> page = Replies.list(reply, 1);
        Map<String, Entry> current = new HashMap<>();
        Set<String> lacking = new HashSet<>();
        int received = 0;
        for (int i = 2; i < page.size(); i += 4) {
            String key = KeyEncoding.decode(Replies.bytes(page, i));
            Entry earlier = known.get(key);
            if (!lacksPayload(page, i)) {
                current.put(key, Replies.entry(key, page, i + 1));
                received++;
            } else if (earlier != null && earlier.version().equals(Replies.version(page, i + 1))) {
                current.put(key, earlier);
            } else if (!current.containsKey(key)) {
                lacking.add(key);
            }
        }
        if (lacking.isEmpty()) {
            List<Entry> entries =
                    keys.stream().map(current::get).filter(Objects::nonNull).toList();
            return CompletableFuture.completedFuture(new Page(Replies.version(page, 0), entries, false));
        }
        if (lackedBefore - lacking.size() <= received / 2) {
            callBytes *= 2; // Writers would otherwise keep the read from ending.
        }
        known = current;
        lackedBefore = lacking.size();
        List<String> lackingFirst = keys.stream()
                .distinct()
                .sorted(Comparator.comparing(key -> !lacking.contains(key)))
                .toList();
        return call.run(Selection.keys(lackingFirst), callBytes).thenCompose(this::accept);
    }
}
