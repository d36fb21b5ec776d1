package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.backend.CommitResult.TooOld;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.support.TopicStoreModel.Effect;
import io.distsync.backend.support.TopicStoreModel.ModelEntry;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Compares {@link TopicStore} with a model under random call sequences. The class exceeds 400 lines because the
 * generator and the checker share the command types.
 */
@DisplayName("Topic store under random calls")
class TopicStorePropertiesTest {

    private static final List<String> KEYS = List.of("a", "b", "c", "d");

    @Test
    @DisplayName("agrees with the model, and its log replays to its state")
    void storeAgreesWithTheModel() {
        RandomTrials.run(1_000, random -> {
            CheckedStore store = new CheckedStore();
            commands(random).forEach(store::run);
            store.finish();
        });
    }

    @Test
    @DisplayName("is deterministic: the same calls give the same results, changes and links")
    void sameCallsGiveTheSameResults() {
        RandomTrials.run(500, random -> {
            CheckedStore one = new CheckedStore();
            CheckedStore other = new CheckedStore();
            for (Command command : commands(random)) {
                assertThat(one.run(command)).isEqualTo(other.run(command));
                assertThat(one.store.head()).isEqualTo(other.store.head());
                assertThat(one.store.nextDueMillis()).isEqualTo(other.store.nextDueMillis());
            }
            assertThat(one.fed).isEqualTo(other.fed);
            assertThat(one.store.history(Version.ABSENT, 10_000))
                    .isEqualTo(other.store.history(Version.ABSENT, 10_000));
        });
    }

    @Test
    @DisplayName("trims whole commits, honours the retention, and recognises retries within its log")
    void trimmingKeepsWholeCommits() {
        RandomTrials.run(
                100, random -> checkTrimming(random.list(0, 60, () -> random.between(1, Limits.MAX_MUTATIONS))));
    }

    private static void checkTrimming(List<Integer> sizes) {
        List<List<Change>> fed = new ArrayList<>();
        List<Commit> commits = new ArrayList<>();
        TopicOptions options = TopicOptions.defaults().withRetention(Retention.changes(Limits.MAX_MUTATIONS));
        TopicStore store = new TopicStore("topic", 1, Version.ABSENT, fed::add);
        for (int size : sizes) {
            List<Mutation> mutations = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                mutations.add(Mutation.add(KEYS.get(i % KEYS.size()), 1));
            }
            Commit commit = new Commit(
                    "topic",
                    new RequestId(1, commits.size()),
                    store.head(),
                    List.of(),
                    mutations,
                    Selection.none(),
                    options);
            commits.add(commit);
            store.commit(commit, 0);
        }

        Version head = store.head();
        int firstKept = 0;
        for (int i = 0; i < commits.size(); i++) {
            Version last = fed.get(i).get(fed.get(i).size() - 1).version();
            boolean mustBeKept = head.revision() - last.revision() < Limits.MAX_MUTATIONS;
            boolean isKept = store.history(commits.get(i).known(), 1) instanceof History.Changes;
            assertThat(isKept || !mustBeKept).as("commit %s is kept", i).isTrue();
            firstKept = isKept ? firstKept : i + 1;
        }
        for (int i = 0; i < commits.size(); i++) {
            CommitResult again = store.commit(commits.get(i), 0);
            if (i >= firstKept) {
                assertThat(((Committed) again).outcomes()).isEqualTo(fed.get(i));
            } else {
                assertThat(again).isEqualTo(new TooOld(head));
            }
        }
        assertThat(store.head()).isEqualTo(head);
    }

    @Test
    @DisplayName("pages of its log, of any size, add up to the log, and each ends with a commit")
    void pagesAddUpToTheLog() {
        RandomTrials.run(500, random -> {
            CheckedStore checked = new CheckedStore();
            commands(random).forEach(checked::run);
            int limit = random.between(1, 20);
            List<Change> paged = new ArrayList<>();
            Version position = Version.ABSENT;
            while (true) {
                List<Change> page = ((History.Changes) checked.store.history(position, limit)).changes();
                if (page.isEmpty()) {
                    break;
                }
                assertThat(page.size() <= limit || page.get(0).count() == page.size())
                        .isTrue();
                assertThat(page.get(page.size() - 1).endsCommit()).isTrue();
                paged.addAll(page);
                position = paged.get(paged.size() - 1).version();
            }
            assertThat(paged).isEqualTo(checked.changes());
        });
    }

    // --- commands ---------------------------------------------------------------------------------------------------

    /** One call. It refers to versions and earlier commits by index, because they do not exist before the run. */
    sealed interface Command {}

    record DoCommit(List<CheckPlan> checks, List<Mutation> mutations) implements Command {}

    /** Sends an earlier commit again. */
    record Repeat(int which) implements Command {}

    /** Sends another commit under the request id of an earlier one. */
    record Reuse(int which, List<Mutation> mutations) implements Command {}

    record Read(Selection selection) implements Command {}

    record KeepAlive(String key, String id) implements Command {}

    record Sweep(int limit) implements Command {}

    record Advance(int millis) implements Command {}

    /** The kind of a planned check, whose version is resolved during the run. */
    enum CheckKind {
        CURRENT,
        STALE,
        OTHER_LINK,
        ABSENT,
        EXISTS,
        FENCE
    }

    record CheckPlan(CheckKind kind, String key, int token) {}

    private static List<Command> commands(RandomValues random) {
        return random.list(0, 50, () -> command(random));
    }

    private static Command command(RandomValues random) {
        return switch (random.below(19)) {
            case 0, 1 -> new Repeat(random.between(0, 60));
            case 2 -> new Reuse(random.between(0, 60), mutations(random));
            case 3, 4 -> new Read(selection(random));
            case 5, 6 -> new KeepAlive(key(random), random.of("l1", "l2"));
            case 7 -> new Sweep(random.between(1, 3));
            case 8, 9, 10 -> new Advance(random.between(0, 30));
            default -> new DoCommit(random.list(0, 2, () -> checkPlan(random)), mutations(random));
        };
    }

    private static String key(RandomValues random) {
        return KEYS.get(random.below(KEYS.size()));
    }

    private static CheckPlan checkPlan(RandomValues random) {
        return new CheckPlan(random.of(CheckKind.class), key(random), random.between(1, 5));
    }

    private static Selection selection(RandomValues random) {
        return random.oneOf(
                () -> Selection.keys(random.list(0, 3, () -> key(random))),
                () -> new Selection.Range(
                        random.of("", "a", "q/"),
                        random.orNull(() -> key(random)),
                        random.between(1, 3),
                        random.of(Selection.Order.class)));
    }

    private static List<Mutation> mutations(RandomValues random) {
        return random.list(0, 4, () -> mutation(random));
    }

    private static Mutation mutation(RandomValues random) {
        return random.oneOf(
                () -> Mutation.put(key(random), payload(random), leaseRule(random)),
                () -> Mutation.putSequential("q/", payload(random), leaseRule(random)),
                () -> Mutation.delete(key(random)),
                () -> Mutation.add(key(random), delta(random), leaseRule(random)));
    }

    private static Payload payload(RandomValues random) {
        return Payload.ofBytes(random.of("1", "-40", "text", "").getBytes(StandardCharsets.UTF_8));
    }

    private static LeaseRule leaseRule(RandomValues random) {
        return random.of(
                LeaseRule.none(),
                LeaseRule.keep(),
                LeaseRule.set("l1", Duration.ofMillis(10)),
                LeaseRule.set("l2", Duration.ofMillis(25)));
    }

    private static long delta(RandomValues random) {
        return random.below(10) == 0
                ? random.of(Limits.MAX_INTEGER, -Limits.MAX_INTEGER, Long.MIN_VALUE)
                : random.between(-3, 3);
    }

    // --- execution --------------------------------------------------------------------------------------------------

    /** A commit that took effect. */
    private record Remembered(Commit commit, Committed outcome) {}

    /** Compares a store, the model and a replay of the feed after each call. */
    private static final class CheckedStore {

        private final List<List<Change>> fed = new ArrayList<>();
        private final TopicStore store = new TopicStore("topic", 7, Version.ABSENT, fed::add);
        private final TopicStoreModel model = new TopicStoreModel();
        private final Map<String, Change> replay = new TreeMap<>();
        private final List<Commit> commits = new ArrayList<>();
        private final Map<RequestId, Remembered> remembered = new HashMap<>();
        private final List<Version> givenOut = new ArrayList<>();
        private Version at = Version.ABSENT;
        private int seen;

        List<Change> changes() {
            return fed.stream().flatMap(List::stream).toList();
        }

        /** Runs and verifies a command, and returns its result. */
        Object run(Command command) {
            if (command instanceof Advance advance) {
                model.advance(advance.millis());
                return advance;
            }
            if (command instanceof Sweep sweep) {
                int expired = store.sweep(model.now(), sweep.limit());
                assertThat(expired).isLessThanOrEqualTo(sweep.limit()).isEqualTo(takeExpiries());
                return expired;
            }
            if (command instanceof KeepAlive keep) {
                boolean kept = store.keepAlive(keep.key(), keep.id(), model.now());
                takeExpiries();
                assertThat(kept).isEqualTo(model.keepAlive(keep.key(), keep.id()));
                return kept;
            }
            if (command instanceof Read read) {
                Page page = store.read(read.selection(), model.now());
                takeExpiries();
                comparePage(read.selection(), page);
                return page;
            }
            if (command instanceof Repeat repeat) {
                return commits.isEmpty() ? repeat : send(commits.get(repeat.which() % commits.size()));
            }
            if (command instanceof Reuse reuse) {
                return commits.isEmpty() ? reuse : send(other(commits.get(reuse.which() % commits.size()), reuse));
            }
            DoCommit wanted = (DoCommit) command;
            Commit commit = Commit.of(
                    "topic",
                    new RequestId(42, commits.size() + 1L),
                    store.head(),
                    wanted.checks().stream().map(this::check).toList(),
                    wanted.mutations());
            commits.add(commit);
            return send(commit);
        }

        private static Commit other(Commit first, Reuse reuse) {
            return Commit.of("topic", first.request(), first.known(), first.checks(), reuse.mutations());
        }

        private Check check(CheckPlan plan) {
            ModelEntry cell = model.any(plan.key());
            Version current = cell == null ? Version.ABSENT : cell.version();
            return switch (plan.kind()) {
                case CURRENT -> Check.versionIs(plan.key(), current);
                case STALE ->
                    Check.versionIs(
                            plan.key(),
                            givenOut.isEmpty() ? Version.ABSENT : givenOut.get(plan.token() % givenOut.size()));
                case OTHER_LINK ->
                    Check.versionIs(
                            plan.key(),
                            new Version(current.epoch(), current.revision(), current.link() + plan.token()));
                case ABSENT -> Check.absent(plan.key());
                case EXISTS -> Check.exists(plan.key());
                case FENCE -> Check.fence("f" + plan.key(), new Version(1, plan.token(), 0));
            };
        }

        private Object send(Commit commit) {
            Remembered known = remembered.get(commit.request());
            if (known != null) {
                return sendAgain(commit, known);
            }
            List<Check> failing = model.failing(commit.checks());
            List<Effect> effects = model.predict(commit.mutations());
            CommitResult result;
            try {
                result = store.commit(commit, model.now());
            } catch (RejectedException e) {
                assertThat(failing).isEmpty();
                assertThat(effects).isNull();
                takeExpiries();
                return "rejected";
            }
            if (result instanceof Conflict conflict) {
                takeExpiries();
                assertThat(conflict.failed())
                        .extracting(FailedCheck::check)
                        .isEqualTo(failing)
                        .isNotEmpty();
                return conflict;
            }
            assertThat(failing).isEmpty();
            takeCommitted(commit, (Committed) result, Objects.requireNonNull(effects));
            return result;
        }

        /** Expects the original outcome for the same content and a rejection otherwise. Neither causes a change. */
        private Object sendAgain(Commit commit, Remembered known) {
            Version head = store.head();
            Object answer;
            try {
                Committed again = (Committed) store.commit(commit, model.now());
                assertThat(commit.mutations()).isEqualTo(known.commit().mutations());
                assertThat(again.outcomes()).isEqualTo(known.outcome().outcomes());
                assertThat(again.head()).isEqualTo(known.outcome().head());
                answer = again;
            } catch (RejectedException e) {
                assertThat(commit.mutations()).isNotEqualTo(known.commit().mutations());
                answer = "rejected";
            }
            assertThat(store.head()).isEqualTo(head);
            assertThat(fed).hasSize(seen);
            return answer;
        }

        private void takeCommitted(Commit commit, Committed committed, List<Effect> effects) {
            model.raise(commit.checks());
            List<Change> made =
                    committed.outcomes().stream().filter(Objects::nonNull).toList();
            boolean isEffective = !made.isEmpty();
            if (isEffective) {
                assertThat(fed.remove(fed.size() - 1)).isEqualTo(made);
            }
            takeExpiries(); // expiries precede the changes of the commit
            if (isEffective) {
                fed.add(made);
                remembered.put(commit.request(), new Remembered(commit, committed));
            }
            assertThat(committed.outcomes()).hasSameSizeAs(effects);
            int index = 0;
            for (int i = 0; i < effects.size(); i++) {
                Effect effect = effects.get(i);
                Change change = committed.outcome(i);
                assertThat(change != null).as("mutation %s has an effect", i).isEqualTo(effect.hasEffect());
                if (change != null) {
                    assertThat(change.index()).isEqualTo(index++);
                    assertThat(change.count()).isEqualTo(made.size());
                    assertThat(change.request()).isEqualTo(commit.request());
                    applyToModel(commit.mutations().get(i), effect, change);
                }
            }
            if (isEffective) {
                take(made);
            }
            assertThat(committed.head()).isEqualTo(at.isAbsent() ? store.head() : at);
        }

        private void applyToModel(Mutation mutation, Effect effect, Change change) {
            givenOut.add(change.version());
            String key = mutation instanceof Mutation.PutSequential
                    ? effect.key() + String.format("%019d", change.version().revision())
                    : effect.key();
            assertThat(change.key()).isEqualTo(key);
            ModelEntry before = model.alive(key);
            assertThat(change.previous()).isEqualTo(before == null ? Version.ABSENT : before.version());
            if (effect.text() == null) {
                assertThat(change.cause()).isEqualTo(Cause.DELETE);
                model.remove(key);
            } else {
                assertThat(change.cause()).isEqualTo(Cause.WRITE);
                assertThat(TopicStoreModel.text(Objects.requireNonNull(change.payload())))
                        .isEqualTo(effect.text());
                model.write(key, effect.text(), change.version(), Objects.requireNonNull(lease(mutation)));
            }
        }

        private static @Nullable LeaseRule lease(Mutation mutation) {
            if (mutation instanceof Mutation.Put put) {
                return put.lease();
            }
            if (mutation instanceof Mutation.Add add) {
                return add.lease();
            }
            return mutation instanceof Mutation.PutSequential put ? put.lease() : null;
        }

        /** Consumes expiries from the feed, asserts that their entries were due, and returns their number. */
        private int takeExpiries() {
            int expired = 0;
            while (seen < fed.size()) {
                List<Change> commit = fed.get(seen);
                Change change = commit.get(0);
                ModelEntry cell = Objects.requireNonNull(model.any(change.key()));
                assertThat(commit).hasSize(1);
                assertThat(change.cause()).isEqualTo(Cause.EXPIRED);
                assertThat(change.request()).isEqualTo(RequestId.NONE);
                assertThat(change.previous()).isEqualTo(cell.version());
                assertThat(model.isDue(cell)).as("%s is due", change.key()).isTrue();
                model.expired(change.key());
                take(commit);
                expired++;
            }
            return expired;
        }

        /** Verifies that the commit continues the chain, and replays it. */
        private void take(List<Change> commit) {
            for (Change change : commit) {
                assertThat(change.version().revision()).isEqualTo(at.revision() + 1);
                assertThat(change.previousLink()).isEqualTo(at.link());
                at = change.version();
                if (change.isTombstone()) {
                    replay.remove(change.key());
                } else {
                    replay.put(change.key(), change);
                }
            }
            seen++;
        }

        private void comparePage(Selection selection, Page page) {
            List<String> expected = new ArrayList<>();
            boolean more = false;
            if (selection instanceof Selection.Keys keys) {
                keys.keys().stream().filter(key -> model.alive(key) != null).forEach(expected::add);
            } else {
                Selection.Range range = (Selection.Range) selection;
                TreeMap<String, ModelEntry> alive = new TreeMap<>(model.allAlive());
                boolean ascending = range.order() == Selection.Order.ASCENDING;
                String after = range.after();
                for (String key : ascending ? alive.keySet() : alive.descendingKeySet()) {
                    boolean beyond = after == null || (ascending ? key.compareTo(after) > 0 : key.compareTo(after) < 0);
                    if (beyond && key.startsWith(range.prefix())) {
                        expected.add(key);
                    }
                }
                more = expected.size() > range.limit();
                expected = expected.subList(0, Math.min(expected.size(), range.limit()));
            }
            assertThat(page.entries()).extracting(Entry::key).isEqualTo(expected);
            assertThat(page.more()).isEqualTo(more);
            assertThat(page.head()).isEqualTo(store.head());
            page.entries().forEach(this::compareEntry);
        }

        private void compareEntry(Entry entry) {
            ModelEntry cell = Objects.requireNonNull(model.alive(entry.key()));
            assertThat(TopicStoreModel.text(entry.payload())).isEqualTo(cell.text());
            assertThat(entry.version()).isEqualTo(cell.version());
            assertThat(entry.leaseId())
                    .isEqualTo(cell.lease() == null ? null : cell.lease().id());
        }

        /** Expires all due entries and asserts that store, model, replay and log agree. */
        void finish() {
            while (store.sweep(model.now(), TopicStore.MAX_SWEEP) > 0) {
                takeExpiries();
            }
            Page all = store.read(Selection.first("", Limits.MAX_PAGE), model.now());
            assertThat(fed).hasSize(seen);
            comparePage(Selection.first("", Limits.MAX_PAGE), all);
            assertThat(all.entries()).extracting(Entry::key).containsExactlyElementsOf(replay.keySet());
            assertThat(all.entries())
                    .extracting(Entry::version)
                    .containsExactlyElementsOf(
                            replay.values().stream().map(Change::version).toList());
            assertThat(store.history(Version.ABSENT, 10_000)).isEqualTo(new History.Changes(changes(), store.head()));
        }
    }
}
