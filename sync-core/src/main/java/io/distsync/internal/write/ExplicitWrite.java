package io.distsync.internal.write;

import io.distsync.CommitOutcome;
import io.distsync.MapEntry;
import io.distsync.MapPage;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Conflict;
import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.call.Throttle;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.value.UnreadableValue;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A commit whose checks and mutations the caller has chosen. It returns the conflicts of these checks to its caller instead of retrying. */
final class ExplicitWrite<V> extends Write<CommitOutcome<V>> {

    /** The heap of a waiting request for a lock, with the state of its topic. */
    private static final int ACQUISITION_BYTES = 4 << 10;

    private final TopicFormat<V> format;
    private final Sums<V> sums;
    private final List<Mutation> mutations;

    /** Whether the outcome has the written and the conflicting entries. */
    boolean decodesEntries = true;

    private int changeCount;

    /** @param inputs the number of keys whose additions this node computes; see {@link Sums} */
    private ExplicitWrite(
            TopicClient<V> client, Sums<V> sums, Commit given, Selection selection, List<String> keys, int inputs) {
        super(client, "commit", keys, inputs);
        this.format = client.format();
        this.sums = sums;
        this.checks = given.checks();
        this.mutations = given.mutations();
        this.selection = selection;
        this.isConditional = inputCount == 0;
        // The result of a selection, and the head of a commit that only checks, must not show the changes of later
        // writes.
        this.travelsAlone = !client.isOfApplication() || mutations.isEmpty() || !selection.equals(Selection.none());
        for (Mutation mutation : mutations) {
            valueBytes = format.addWithinSizeLimit(valueBytes, mutation.payload());
        }
        Throttle throttle = client.throttle();
        if (throttle != null && throttle.isAcquisition(mutations)) {
            requestsLock = true;
            valueBytes += ACQUISITION_BYTES;
            Objects.requireNonNull(client.context().window()).leases().onAcquisition(mutations);
        }
    }

    static <V> ExplicitWrite<V> of(
            TopicClient<V> client, Sums<V> sums, List<Check> checks, List<Mutation> mutations, Selection selection) {
        boolean adds = client.isOfApplication() && mutations.stream().anyMatch(Mutation.Add.class::isInstance);
        Commit given = Commit.of(client.givenName(), RequestId.NONE, Version.ABSENT, checks, mutations);
        Set<String> keys = new LinkedHashSet<>(adds ? sums.keysToRead(checks, mutations) : List.of());
        int inputCount = keys.size();
        keys.addAll(given.keys());
        return new ExplicitWrite<>(client, sums, given, selection, List.copyOf(keys), inputCount);
    }

    /** Returns a write without additions. */
    static <V> ExplicitWrite<V> of(TopicClient<V> client, List<Check> checks, List<Mutation> mutations) {
        return of(client, new Sums<>(client.format()), checks, mutations, Selection.none());
    }

    @Override
    Plan<CommitOutcome<V>> planFrom(List<Guess> guesses) {
        List<Mutation> planned = guesses.isEmpty() ? mutations : withSums(guesses);
        return new Plan<>(checks, planned, applied -> committed(applied, planned));
    }

    private List<Mutation> withSums(List<Guess> guesses) {
        Map<String, @Nullable Payload> current = new HashMap<>();
        for (int i = 0; i < guesses.size(); i++) {
            current.put(keys.get(i), guesses.get(i).payload());
        }
        List<Mutation> planned = new ArrayList<>();
        for (Mutation given : mutations) {
            Mutation mutation = given instanceof Mutation.Add add && current.containsKey(add.key())
                    ? Mutation.put(add.key(), sums.sum(add, current.get(add.key())), add.lease())
                    : given;
            if (!(mutation instanceof Mutation.PutSequential) && current.containsKey(Plan.keyOf(mutation))) {
                current.put(Plan.keyOf(mutation), mutation.payload());
            }
            planned.add(mutation);
        }
        return planned;
    }

    // --- the outcome ------------------------------------------------------------------------------------------------

    /** The head of a shared commit is the last own change, as if the commit had been alone. */
    private CommitOutcome<V> committed(Plan.Applied applied, List<Mutation> planned) {
        Version head = applied.reply().head();
        boolean isAlone = applied.reply().outcomes().size() == mutations.size();
        List<CommitOutcome.Written<V>> written = new ArrayList<>(mutations.size());
        for (int i = 0; i < mutations.size(); i++) {
            Change change = applied.changes().get(i);
            changeCount += change == null ? 0 : 1;
            head = change == null || isAlone ? head : change.version();
            if (decodesEntries) {
                written.add(written(mutations.get(i), planned.get(i), change));
            }
        }
        Page page = applied.reply().selected();
        List<MapEntry<V>> selected = new ArrayList<>(page.entries().size());
        for (Entry entry : page.entries()) {
            selected.add(new MapEntry<>(entry.key(), decoded(entry.payload(), entry.version()), entry.leaseId()));
        }
        return new CommitOutcome.Committed<>(head, written, new MapPage<>(page.head(), selected, page.more()));
    }

    /** Returns the number of mutations that have had an effect, once the write has succeeded. */
    int changeCount() {
        return changeCount;
    }

    private CommitOutcome.Written<V> written(Mutation given, Mutation planned, @Nullable Change change) {
        if (change == null) {
            return new CommitOutcome.Written<>(Plan.keyOf(given), format.absent(Version.ABSENT), false);
        }
        Payload payload =
                change.payload() == null && given instanceof Mutation.Add ? planned.payload() : change.payload();
        return new CommitOutcome.Written<>(
                change.key(), payload == null ? format.versioned(change) : decoded(payload, change.version()), true);
    }

    /** A recipe cannot decide without the value. */
    private Versioned<V> decoded(Payload payload, Version version) {
        try {
            return new Versioned<>(payload.value(format), version, true);
        } catch (UndecodableStateException e) {
            if (!client().isOfApplication() || mutations.isEmpty()) {
                throw e;
            }
            return new Versioned<>(UnreadableValue.of(e), version, true);
        }
    }

    @Override
    CommitOutcome<V> onFailedChecks(Conflict own) {
        return new CommitOutcome.Conflict<>(
                own.head(), own.failed().stream().map(this::failed).toList(), format.page(own.selected()));
    }

    private CommitOutcome.Failed<V> failed(FailedCheck failed) {
        if (failed.fence() != null || !decodesEntries) {
            return new CommitOutcome.Failed<>(failed.check(), null, failed.fence());
        }
        Versioned<V> current =
                failed.entry() == null ? format.absent(Version.ABSENT) : format.versioned(failed.entry());
        return new CommitOutcome.Failed<>(failed.check(), current, null);
    }
}
