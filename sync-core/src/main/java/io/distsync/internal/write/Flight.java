package io.distsync.internal.write;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.Budget;
import io.distsync.internal.write.WriteSlot.Link;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One commit, with the writes that share it. The store evaluates all checks before the first mutation. Only steps change a flight. */
final class Flight {

    /**
     * A write in the commit. It outlasts the write's place in the slots.
     *
     * @param mutations the index of each of its mutations in the commit
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Member<R>(Write<R> write, Plan<R> plan, int[] mutations) {

        List<@Nullable Change> changesIn(Committed reply) {
            List<@Nullable Change> changes = new ArrayList<>(mutations.length);
            for (int index : mutations) {
                changes.add(reply.outcome(index));
            }
            return changes;
        }
    }

    /** Stands for all parts that the store has not skipped. */
    static final int APPLIED = -1;

    private final TopicClient<?> client;
    private final int maxWrites;
    private final long maxBytes;
    private final long entryBytes;

    final List<Member<?>> members = new ArrayList<>(1);

    /** The newest grant before the first attempt. */
    final long grant;

    private final List<Check> checks = new ArrayList<>(1);
    final List<Mutation> mutations = new ArrayList<>(1);
    private List<Map<String, String>> headers = List.of();
    private Set<String> sequentialPrefixes = Set.of();

    /** The index of each key's latest mutation, if a later put may replace it. */
    private final @Nullable Map<String, Integer> conflatable;

    private int maxCompanions = Integer.MAX_VALUE;
    private long payloadBytes;

    /** The size of the entries that a conflict could return. */
    private long checkedBytes;

    private @Nullable Commit commit;
    private @Nullable CommitParts parts;
    CommitState state = CommitState.IN_FLIGHT;

    /** @param entryBytes the expected size of an entry that the node does not know */
    Flight(TopicClient<?> client, long entryBytes, long grant) {
        this.client = client;
        this.maxWrites = client.maxCalls();
        this.maxBytes = client.maxCommitBytes();
        this.entryBytes = entryBytes;
        this.grant = grant;
        this.conflatable = client.format().topic().conflated() ? new HashMap<>() : null;
    }

    // --- forming ----------------------------------------------------------------------------------------------------

    /** Returns whether a ready write may join. The first one always may. */
    boolean accepts(Write<?> write) {
        for (int i = 0; i < write.links.size(); i++) {
            Link<Write<?>> previous = write.links.get(i).previous;
            if (previous != null && (previous.write.flight != this || mayChangeCheck(write, i))) {
                return false;
            }
        }
        return members.isEmpty() || (hasRoomFor(write) && agreesWith(write));
    }

    private boolean hasRoomFor(Write<?> write) {
        Plan<?> plan = write.plan();
        return !write.travelsAlone
                && members.size() < maxWrites
                && members.size() <= Math.min(maxCompanions, write.maxCompanions)
                && mutations.size() + plan.mutations.size() <= Limits.MAX_MUTATIONS
                && checks.size() + plan.checks.size() + plan.inputs().size() <= Limits.MAX_MUTATIONS
                && payloadBytes < maxBytes
                && payloadBytes + plan.payloadBytes <= client.format().limits().maxPayloadBytes()
                && checkedBytes + checkedBytesOf(write) <= Memory.REPLY_BYTES;
    }

    private long checkedBytesOf(Write<?> write) {
        long bytes = 0;
        List<Guess> inputs = write.plan().inputs();
        for (int i = 0; i < inputs.size(); i++) {
            if (write.links.get(i).previous == null) {
                bytes += inputs.get(i) == write.assumption
                        ? entryBytes
                        : Budget.sizeOf(inputs.get(i).payload());
            }
        }
        List<Check> own = write.plan().checks;
        for (int i = 0; i < own.size(); i++) {
            bytes += own.get(i) instanceof Check.VersionIs ? entryBytes : 0;
        }
        return bytes;
    }

    /** Returns whether an earlier write of a key could change the result of a check that the caller has chosen for it. */
    private static boolean mayChangeCheck(Write<?> write, int key) {
        if (key == write.keys.size() || write.checks.isEmpty()) {
            return false;
        }
        Check exists = Check.exists(write.keys.get(key));
        boolean checksVersion = write.checks.stream()
                .anyMatch(check -> check instanceof Check.VersionIs versionIs
                        && versionIs.key().equals(write.keys.get(key)));
        if (!checksVersion && !write.checks.contains(exists)) {
            return false;
        }
        for (Link<Write<?>> link = write.links.get(key).previous; link != null; link = link.previous) {
            Guess result = link.write.plan().output(link.index);
            if (result != null && (checksVersion || !result.isPresent() || !link.write.checks.contains(exists))) {
                return true;
            }
        }
        return false;
    }

    /** A commit has one token for each fence, and no key that one of its sequential puts may create. */
    private boolean agreesWith(Write<?> write) {
        for (Check check : write.checks) {
            if (check instanceof Check.Fence fence
                    && checks.stream()
                            .anyMatch(each -> each instanceof Check.Fence other
                                    && other.name().equals(fence.name())
                                    && !other.equals(fence))) {
                return false;
            }
        }
        return sequentialPrefixes.isEmpty()
                || write.keys.stream()
                        .noneMatch(key -> sequentialPrefixes.stream().anyMatch(key::startsWith));
    }

    <R> void add(Write<R> write) {
        Plan<R> plan = write.plan();
        boolean isFirst = write.isFirst();
        plan.checks.forEach(check -> require(check, isFirst));
        for (int i = 0; i < plan.inputs().size(); i++) {
            if (!plan.inputs().get(i).isPending()) { // Otherwise, an earlier write of this commit produces it.
                require(Check.versionIs(write.keys.get(i), plan.inputs().get(i).version()), isFirst);
            }
        }
        int[] indexes = new int[plan.mutations.size()];
        for (int i = 0; i < indexes.length; i++) {
            indexes[i] = append(plan.mutations.get(i), !(write instanceof ExplicitWrite));
            attach(indexes[i], write.headers);
        }
        payloadBytes += plan.payloadBytes;
        checkedBytes += checkedBytesOf(write);
        maxCompanions = Math.min(maxCompanions, write.travelsAlone ? 0 : write.maxCompanions);
        members.add(new Member<>(write, plan, indexes));
        write.flight = this;
    }

    /** Only a fence, or the check of a write that follows another, can be in the commit already. */
    private void require(Check check, boolean isFirst) {
        if ((isFirst && !(check instanceof Check.Fence)) || !checks.contains(check)) {
            checks.add(check);
        }
    }

    /** Returns the index of the mutation. In a conflated topic, a put replaces the key's latest mutation if that is also a put. */
    private int append(Mutation mutation, boolean mayConflate) {
        if (mutation instanceof Mutation.PutSequential put) {
            sequentialPrefixes = sequentialPrefixes.isEmpty() ? new HashSet<>() : sequentialPrefixes;
            sequentialPrefixes.add(put.prefix());
        } else if (conflatable != null && mayConflate && mutation instanceof Mutation.Put put) {
            Integer earlier = conflatable.putIfAbsent(put.key(), mutations.size());
            if (earlier != null) {
                LeaseRule lease = put.lease() instanceof LeaseRule.Keep
                        ? mutations.get(earlier).lease()
                        : put.lease();
                mutations.set(earlier, Mutation.put(put.key(), put.payload(), lease));
                return earlier;
            }
        } else if (conflatable != null) {
            conflatable.remove(Plan.keyOf(mutation));
        }
        mutations.add(mutation);
        return mutations.size() - 1;
    }

    private void attach(int mutation, Map<String, String> own) {
        if (!headers.isEmpty() || !own.isEmpty()) {
            headers = headers.isEmpty() ? new ArrayList<>() : headers;
            headers.addAll(Collections.nCopies(mutations.size() - headers.size(), Map.of()));
            headers.set(mutation, own);
        }
    }

    void seal(RequestId request, Version known, TopicOptions options, boolean mayDivide) {
        parts = mayDivide && members.size() > 1 && !checks.isEmpty()
                ? new CommitParts(members.stream().map(Member::write).toList())
                : null;
        commit = new Commit(
                client.format().topic().name(),
                request,
                known,
                checks,
                mutations,
                members.isEmpty() ? Selection.none() : first().selection,
                options,
                headers,
                parts == null ? List.of() : list(parts));
    }

    private List<Integer> list(CommitParts divided) {
        List<Integer> list = new ArrayList<>();
        checks.forEach(check -> list.add(divided.of(check)));
        list.addAll(Collections.nCopies(mutations.size(), 0));
        for (int i = 0; i < members.size(); i++) {
            for (int mutation : members.get(i).mutations) {
                list.set(checks.size() + mutation, divided.of(i));
            }
        }
        return IntStream.range(0, members.size()).anyMatch(i -> divided.of(i) > 0) ? list : List.of();
    }

    // --- the sealed commit ------------------------------------------------------------------------------------------

    Commit commit() {
        return Objects.requireNonNull(commit);
    }

    int partOf(Check check) {
        return Objects.requireNonNull(parts).of(check);
    }

    /** Moves the writes to flights of their own, as if they had been sent alone: first the {@link #APPLIED} ones, and then each skipped part. */
    SortedMap<Integer, Flight> split(Set<Integer> skipped) {
        SortedMap<Integer, Flight> flights = new TreeMap<>(Map.of(APPLIED, new Flight(client, entryBytes, grant)));
        for (int i = 0; i < members.size(); i++) {
            int part = Objects.requireNonNull(parts).of(i);
            flights.computeIfAbsent(
                            skipped.contains(part) ? part : APPLIED, absent -> new Flight(client, entryBytes, grant))
                    .add(members.get(i).write());
        }
        Commit whole = commit();
        flights.values().forEach(each -> each.seal(whole.request(), whole.known(), whole.options(), false));
        return flights;
    }

    Write<?> first() {
        return members.get(0).write();
    }

    /** Returns whether a later write has taken over a mutation of this member. */
    @SuppressWarnings("ReferenceEquality") // A replacement is another object.
    boolean isReplaced(Member<?> member, int mutation) {
        return mutations.get(member.mutations[mutation]).payload()
                != member.plan.mutations.get(mutation).payload();
    }

    /** Returns whether the expected size of the checked entries may have kept writes out of the commit. */
    boolean isLimitedByEntries() {
        return 2 * checkedBytes > Memory.REPLY_BYTES;
    }

    /** Returns whether no caller waits for the commit. */
    boolean isAbandoned() {
        return members.stream().allMatch(member -> member.write.isDone());
    }

    /** Returns the payload of each entry whose version the commit has checked as a guess. */
    Map<String, @Nullable Payload> checkedPayloads() {
        Map<String, @Nullable Payload> payloads = new HashMap<>();
        for (Member<?> member : members) {
            for (int i = 0; i < member.plan.inputs().size(); i++) {
                payloads.putIfAbsent(
                        member.write.keys.get(i), member.plan.inputs().get(i).payload());
            }
        }
        return payloads;
    }
}
