package io.distsync.backup;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicOptions;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes saved entries into existing topics. Unless it is forced, a commit checks the versions that it has read. None can lower a fence. Not thread-safe. */
final class CheckedWrites {

    private static final int ATTEMPTS = 100;

    /** In a busy map, some entry of a large batch changes during every attempt. */
    private static final int ATTEMPTS_BEFORE_SPLIT = 3;

    private final StoreRequests store;
    private final Runnable beforeCommit;
    private boolean mayHaveWritten;

    /** A saved entry that the store lacks, or has with another value. */
    record Difference(Item.Put saved, @Nullable Entry stored) {

        String key() {
            return saved.entry().key();
        }

        Check unchanged() {
            return Check.versionIs(key(), stored == null ? Version.ABSENT : stored.version());
        }
    }

    /** @param beforeCommit runs between a read and the commit that depends on it, and may refuse that commit */
    CheckedWrites(StoreRequests store, Runnable beforeCommit) {
        this.store = store;
        this.beforeCommit = beforeCommit;
    }

    boolean mayHaveWritten() {
        return mayHaveWritten;
    }

    /** Compares the entries whose time to live has not ended with the store. */
    List<Difference> compare(String topic, List<Item.Put> batch) {
        Selection keys =
                Selection.keys(batch.stream().map(put -> put.entry().key()).toList());
        Map<String, Entry> stored = new HashMap<>();
        store.call(() -> store.backend().read(topic, keys)).entries().forEach(entry -> stored.put(entry.key(), entry));
        long now = store.time().epochMillis();
        return batch.stream()
                .filter(put -> put.expiry() == null || put.expiry().deadlineMillis() > now)
                .map(put -> new Difference(put, stored.get(put.entry().key())))
                .filter(each -> each.stored() == null
                        || !Arrays.equals(
                                each.stored().payload().bytes(),
                                each.saved().entry().payload().bytes()))
                .toList();
    }

    /** Writes the differences that the rule selects. After a conflict, the rule decides again. */
    void put(SavedTopics.Saved saved, List<Item.Put> batch, Predicate<Difference> rule) {
        put(saved, batch, rule, Difference::unchanged);
    }

    void put(
            SavedTopics.Saved saved,
            List<Item.Put> batch,
            Predicate<Difference> rule,
            Function<Difference, Check> condition) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Target target = target(saved.topic(), saved.options());
            List<Difference> selected =
                    compare(saved.topic(), batch).stream().filter(rule).toList();
            if (attempt >= ATTEMPTS_BEFORE_SPLIT && selected.size() > 1) {
                put(saved, batch.subList(0, batch.size() / 2), rule, condition);
                put(saved, batch.subList(batch.size() / 2, batch.size()), rule, condition);
                return;
            }
            List<Check> checks = selected.stream().map(condition).toList();
            if (selected.isEmpty()
                    || commit(
                                    target,
                                    checks,
                                    selected.stream()
                                            .map(each -> mutation(each.saved()))
                                            .toList())
                            instanceof CommitResult.Committed) {
                return;
            }
        }
        throw tooBusy(saved.topic());
    }

    private Mutation mutation(Item.Put put) {
        Entry entry = put.entry();
        Expiry expiry = put.expiry();
        LeaseRule lease = expiry == null
                ? LeaseRule.none()
                : new LeaseRule.Set(
                        requireNonNull(entry.leaseId()),
                        expiry.ttlMillis(store.time().epochMillis()));
        return Mutation.put(entry.key(), entry.payload(), lease);
    }

    /** A conflict means that the stored fence is already higher. */
    void raiseFences(SavedTopics.Saved saved) {
        saved.fences().forEach((name, token) -> {
            if (commit(target(saved.topic(), saved.options()), List.of(Check.fence(name, token)), List.of())
                    instanceof CommitResult.TooOld) {
                throw tooBusy(saved.topic());
            }
        });
    }

    void delete(String topic, Predicate<Entry> unwanted) {
        String after = null;
        Page page;
        do {
            page = store.peek(
                    topic,
                    new Selection.Range("", after, Limits.MAX_MUTATIONS, Selection.Order.ASCENDING),
                    StoreAccess.PAGE_BYTES);
            List<Check> checks = new ArrayList<>();
            List<Mutation> deletions = new ArrayList<>();
            for (Entry entry : page.entries()) {
                after = entry.key();
                if (unwanted.test(entry)) {
                    checks.add(Check.versionIs(entry.key(), entry.version()));
                    deletions.add(Mutation.delete(entry.key()));
                }
            }
            if (!checks.isEmpty()
                    && !(commit(target(topic, TopicOptions.defaults()), checks, deletions)
                            instanceof CommitResult.Committed)) {
                throw tooBusy(topic);
            }
        } while (page.more());
    }

    private record Target(String topic, Version head, TopicOptions options) {}

    /** A commit replaces the options of its topic. Those that a removal has left would make the store drop the topic again. */
    private Target target(String topic, TopicOptions saved) {
        Optional<TopicDetails> details = store.call(() -> store.admin().describe(topic));
        return new Target(
                topic,
                details.map(TopicDetails::head).orElse(Version.ABSENT),
                details.filter(each -> each.head().revision() > 0)
                        .filter(each -> each.entries() > 0 || each.options().idleMillis() == Long.MAX_VALUE)
                        .map(TopicDetails::options)
                        .orElse(saved));
    }

    private CommitResult commit(Target target, List<Check> checks, List<Mutation> mutations) {
        beforeCommit.run();
        CommitResult result = send(target, target.head(), checks, mutations);
        // The checks make the commit safe to repeat with the head that the store has named.
        return result instanceof CommitResult.TooOld ? send(target, result.head(), checks, mutations) : result;
    }

    private CommitResult send(Target target, Version known, List<Check> checks, List<Mutation> mutations) {
        RequestId request = new RequestId(Randomness.uuid().getLeastSignificantBits(), 1);
        Commit commit =
                new Commit(target.topic(), request, known, checks, mutations, Selection.none(), target.options());
        boolean before = mayHaveWritten;
        mayHaveWritten = true;
        AtomicInteger sent = new AtomicInteger();
        CommitResult result = store.call(() -> {
            sent.incrementAndGet();
            return store.backend().commit(commit);
        });
        if (result instanceof CommitResult.TooOld
                && sent.get() > 1
                && checks.stream().anyMatch(Check.Exists.class::isInstance)) {
            // Without a check of the version, a repetition would also discard the updates after the first attempt.
            throw new OutcomeUnknownException("the reply to a forced write was lost");
        }
        mayHaveWritten = before || !(result instanceof CommitResult.Conflict);
        return result;
    }

    private static NotAppliedException tooBusy(String topic) {
        return NotAppliedException.transientFailure("other writers keep changing topic '" + topic + "'", null);
    }
}
