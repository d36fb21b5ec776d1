package io.distsync.event.internal.append;

import io.distsync.CommitBuilder;
import io.distsync.LeaseOptions;
import io.distsync.backend.Check;
import io.distsync.event.internal.format.Cohort;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Tail;
import io.distsync.event.internal.read.Receipt;
import io.distsync.internal.recipe.RetryTurn;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The commit for a batch of appends, computed from the assumed tails of their streams. The commit checks these tails,
 * so its success confirms both the accepted and the refused appends. This class performs no I/O.
 */
final class AppendPlan {

    /** The cohort, the index entry and {@link Keys#APPENDED}. */
    static final int OWN_MUTATIONS = 3;

    /** A seal and a pointer. */
    static final int MUTATIONS_PER_STREAM = 2;

    /** The version and the seal of the cohort. */
    static final int OWN_CHECKS = 2;

    /** The last chunk, the absence of the next chunk, and the former cohort of a {@link Tail}. */
    static final int CHECKS_PER_STREAM = 3;

    /** A node that always wins notices a waiting node within this number of events. */
    private static final int EVENTS_PER_TURN_CHECK = 4;

    private final List<Addition> additions = new ArrayList<>();
    private final List<Verdict> verdicts;
    private final Map<String, Receipt> receipts = new HashMap<>();
    private final Map<String, FencingToken> tokens = new HashMap<>();
    private final CohortRule.Division division;
    private final ChunkLayout layout;

    /**
     * The fate of one append if the commit succeeds.
     *
     * @param version the version of the stream afterwards
     */
    record Verdict(boolean accepted, long version) {}

    /** Plans a batch in which the appends to each stream are adjacent, and each fence has one token. */
    AppendPlan(List<PendingAppend> batch, Tails tails, int maxPayloadBytes) {
        verdicts = new ArrayList<>(batch.size());
        Addition addition = null;
        long bytes = CohortRule.RESERVED_BYTES;
        for (PendingAppend pending : batch) {
            if (addition == null || !addition.stream().equals(pending.stream())) {
                addition = tails.startAddition(pending.stream());
                additions.add(addition);
            }
            verdicts.add(decide(pending.append(), addition));
            bytes += pending.append().payloadBytes();
            Fence fence = pending.append().fence();
            if (fence != null) {
                tokens.putAll(fence.tokens());
            }
        }
        division = bytes > maxPayloadBytes
                ? CohortRule.Division.withoutCohort(additions)
                : CohortRule.divide(additions, tails.cohort(), Cohort::create);
        layout = new ChunkLayout(division);
    }

    private Verdict decide(Append append, Addition addition) {
        long first = addition.version() + 1;
        boolean accepted = addition.tryAdd(append);
        if (accepted && append.receiptKey() != null) {
            receipts.put(append.receiptKey(), new Receipt(first, append.events().size()));
        }
        return new Verdict(accepted, addition.version());
    }

    void writeTo(CommitBuilder<byte[]> commit, LeaseOptions receiptLease) {
        Cohort cohort = division.cohort();
        if (cohort != null && !division.shared().isEmpty()) {
            commit.expect(cohort.key(), cohort.version()).expectAbsent(Keys.seal(cohort.key()));
        }
        Set<Check.VersionIs> formerCohorts = new HashSet<>();
        Set<String> seals = new HashSet<>();
        for (Addition each : additions) {
            Tail tail = each.tail();
            if (cohort != null && tail.isIn(cohort)) {
                continue;
            }
            commit.expect(Keys.chunk(each.stream(), tail.first()), tail.version())
                    .expectAbsent(Keys.chunk(each.stream(), tail.number() + 1));
            Tail.Shared former = tail.shared();
            if (former != null) {
                formerCohorts.add(new Check.VersionIs(former.cohort(), former.cohortVersion()));
                if (!each.events().isEmpty()) {
                    seals.add(former.cohort());
                }
            }
        }
        formerCohorts.forEach(check -> commit.expect(check.key(), check.version()));
        seals.forEach(former -> Cohort.seal(commit, former));
        receipts.forEach((key, receipt) -> commit.expectAbsent(key).put(key, receipt.encode(), receiptLease));
        Fencing.addTo(commit, tokens);
        layout.writeTo(commit);
    }

    /**
     * Adds the checks that reveal waiting nodes, as far as they fit. A waiting node seals a cohort, but a fast node can fill the next one
     * before that seal arrives. A member therefore has a check when it joins.
     */
    void watchTurns(CommitBuilder<byte[]> commit, Predicate<String> contended) {
        int room = Limits.MAX_MUTATIONS
                - OWN_CHECKS
                - CHECKS_PER_STREAM * additions.size()
                - receipts.size()
                - tokens.size();
        for (Addition each : division.separate()) {
            room += each.tail().shared() == null ? 1 : 0;
            boolean due = each.tail().number() / EVENTS_PER_TURN_CHECK != each.version() / EVENTS_PER_TURN_CHECK;
            if (room > 0 && !each.events().isEmpty() && (due || contended.test(each.stream()))) {
                commit.expectAbsent(RetryTurn.keyOf(each.stream()));
                room--;
            }
        }
        for (Addition each : division.shared()) {
            if (room > 0 && !each.tail().isIn(Objects.requireNonNull(division.cohort()))) {
                commit.expectAbsent(RetryTurn.keyOf(each.stream()));
                room--;
            }
        }
    }

    Verdict verdict(int index) {
        return verdicts.get(index);
    }

    CohortRule.Division division() {
        return division;
    }

    ChunkLayout layout() {
        return layout;
    }

    /** Returns the streams whose assumed tails are in the cohort. */
    List<String> membersOf(String cohort) {
        return additions.stream()
                .filter(each -> each.tail().shared() != null
                        && each.tail().shared().cohort().equals(cohort))
                .map(Addition::stream)
                .toList();
    }

    boolean isReceipt(String key) {
        return receipts.containsKey(key);
    }
}
