package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Blocking reads of the entries and logs in a store. */
final class StoreReader {

    private static final int PAGE_SIZE = 1_000;

    private StoreReader() {}

    /** Returns all changes that the log of a topic retains. */
    static List<Change> changes(SyncBackend store, String topic) {
        List<Change> all = new ArrayList<>();
        Version position = Version.ABSENT;
        while (true) {
            History history = get(store.history(topic, position, PAGE_SIZE));
            if (history instanceof History.Gone gone) {
                assertThat(all).as("the log was trimmed while it was read").isEmpty();
                position = gone.oldest();
                continue;
            }
            List<Change> page = ((History.Changes) history).changes();
            if (page.isEmpty()) {
                return all;
            }
            all.addAll(page);
            position = page.get(page.size() - 1).version();
        }
    }

    static Map<String, Long> sums(SyncBackend store) {
        Map<String, Long> sums = new HashMap<>();
        get(store.read(FaultRun.SUMS, Selection.first("", PAGE_SIZE)))
                .entries()
                .forEach(entry -> sums.put(entry.key(), entry.payload().integer()));
        return sums;
    }

    static Versioned<Ledger> versioned(Entry entry) {
        return new Versioned<>(entry.payload().value(Ledger.FORMAT), entry.version(), true);
    }

    static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
