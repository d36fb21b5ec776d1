package io.distsync.backend.faults;

import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Single commits, for tests that call a backend directly and therefore see each attempt. */
final class Writes {

    private static final AtomicLong SEQUENCE = new AtomicLong();

    private Writes() {}

    static Commit put(String topic, String key) {
        return put(topic, key, LeaseRule.none());
    }

    static Commit put(String topic, String key, LeaseRule lease) {
        return of(topic, Mutation.put(key, Payload.ofInteger(1), lease));
    }

    static Commit of(String topic, Mutation mutation) {
        return Commit.of(
                topic, new RequestId(-1, SEQUENCE.incrementAndGet()), Version.ABSENT, List.of(), List.of(mutation));
    }

    /** Returns those of the keys that have an entry. */
    static List<String> existing(SyncBackend backend, String topic, String... keys) {
        return StoreReader.get(backend.read(topic, Selection.keys(keys))).entries().stream()
                .map(Entry::key)
                .toList();
    }
}
