package io.distsync.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.StoreSnapshot;
import io.distsync.error.RejectedException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The state of the topic that records a restore. Its entry {@code state} holds a text such as {@code "unfinished 1 ID 1048576"}: the
 * state, the layout of the parts, the id of the backup and the size of a part. Its leased entry {@code importer} selects one node.
 * Each entry {@code replace/TOPIC} names a topic that the restore replaces instead of loading it.
 *
 * @param backup the id of the backup, or {@code null} if no restore has started
 * @param version the version of the entry {@code state}
 * @param importer the id of the importer's lease, if a node imports
 */
record RestoreMarker(
        RestoreState state,
        @Nullable UUID backup,
        int partBytes,
        Version version,
        Version head,
        @Nullable String importer) {

    static final String TOPIC = "sync.restore";
    static final Duration LEASE = Duration.ofSeconds(15);

    private static final String STATE = "state";
    private static final String IMPORTER = "importer";
    private static final String REPLACE = "replace/";
    private static final Pattern TEXT =
            Pattern.compile("\"(unfinished|complete) 1 ([0-9a-f-]{36}) ([1-9][0-9]{0,8})\"");

    static RestoreMarker read(StoreRequests store) {
        return store.call(() -> read(store.admin()));
    }

    static CompletionStage<RestoreMarker> read(StoreAdmin admin) {
        return admin.peek(TOPIC, Selection.keys(STATE, IMPORTER), StoreAccess.PAGE_BYTES)
                .thenApply(RestoreMarker::of);
    }

    static RestoreMarker read(StoreSnapshot snapshot) {
        return of(StoreAccess.readKeys(snapshot, TOPIC, Set.of(STATE, IMPORTER)));
    }

    private static RestoreMarker of(Page page) {
        String importer = find(page, IMPORTER).map(Entry::leaseId).orElse(null);
        Entry stored = find(page, STATE).orElse(null);
        if (stored == null) {
            return new RestoreMarker(RestoreState.NONE, null, 0, Version.ABSENT, page.head(), importer);
        }
        Matcher text = TEXT.matcher(new String(stored.payload().bytes(), US_ASCII));
        if (!text.matches()) {
            throw new RejectedException("topic '" + TOPIC
                    + "' was edited, or written by a later release, so the state of the restore is unknown");
        }
        return new RestoreMarker(
                RestoreState.valueOf(text.group(1).toUpperCase(Locale.ROOT)),
                UUID.fromString(text.group(2)),
                Integer.parseInt(text.group(3)),
                stored.version(),
                page.head(),
                importer);
    }

    private static Optional<Entry> find(Page page, String key) {
        return page.entries().stream().filter(entry -> entry.key().equals(key)).findAny();
    }

    /** Tries to make the caller the importer, and starts the restore if necessary. The next read shows the result. */
    void claim(StoreRequests store, UUID id, String leaseId) {
        Mutation lease = Mutation.put(IMPORTER, quoted(leaseId), LeaseRule.set(leaseId, LEASE));
        commit(
                store,
                List.of(Check.versionIs(STATE, version), Check.absent(IMPORTER)),
                state == RestoreState.NONE
                        ? List.of(put("unfinished", id, PartLoader.partBytes(store)), lease)
                        : List.of(lease));
    }

    /** Stores the topics to replace, unless the restore has started. A node that takes over could not tell them from loaded ones. */
    void planReplacement(StoreRequests store, Set<String> topics) {
        for (String topic : topics) {
            commit(store, List.of(Check.absent(STATE)), List.of(Mutation.put(REPLACE + topic, quoted(""))));
        }
    }

    static Set<String> readReplaced(StoreRequests store) {
        Set<String> topics = new TreeSet<>();
        String after = null;
        Page page;
        do {
            page = store.peek(
                    TOPIC,
                    new Selection.Range(REPLACE, after, Limits.MAX_PAGE, Selection.Order.ASCENDING),
                    StoreAccess.PAGE_BYTES);
            for (Entry entry : page.entries()) {
                after = entry.key();
                topics.add(after.substring(REPLACE.length()));
            }
        } while (page.more());
        return topics;
    }

    /** Tries to complete the restore. The next read shows the result. */
    void complete(StoreRequests store) {
        commit(
                store,
                List.of(Check.versionIs(STATE, version)),
                List.of(put("complete", requireNonNull(backup), partBytes), Mutation.delete(IMPORTER)));
    }

    /** Returns whether the caller is still the importer. */
    static boolean renew(StoreRequests store, String leaseId) {
        return store.call(() -> store.backend().keepAlive(List.of(new Lease(TOPIC, IMPORTER, leaseId))))
                .isEmpty();
    }

    private void commit(StoreRequests store, List<Check> checks, List<Mutation> mutations) {
        RequestId request = new RequestId(Randomness.uuid().getLeastSignificantBits(), 1);
        Commit commit = Commit.of(TOPIC, request, head, checks, mutations);
        if (store.call(() -> store.backend().commit(commit)) instanceof CommitResult.TooOld tooOld) {
            // The checks make the commit safe to repeat with the head that the store has named.
            Commit again = Commit.of(TOPIC, request, tooOld.head(), checks, mutations);
            store.call(() -> store.backend().commit(again));
        }
    }

    private static Mutation put(String state, UUID id, int partBytes) {
        return Mutation.put(STATE, quoted(state + " 1 " + id + " " + partBytes));
    }

    private static Payload quoted(String text) {
        return Payload.ofBytes(('"' + text + '"').getBytes(US_ASCII));
    }
}
