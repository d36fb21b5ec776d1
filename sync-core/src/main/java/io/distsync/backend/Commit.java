package io.distsync.backend;

import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Checks and mutations that a store applies atomically, together with their broadcast.
 *
 * <p><b>Evaluation.</b> The store evaluates all checks against the state before the first mutation. It then applies the
 * mutations in order, so each mutation sees the result of the earlier ones. Each mutation that has an effect uses one
 * revision. A commit without mutations only confirms its checks and raises its fences. The {@linkplain
 * io.distsync.backend package documentation} lists all steps.
 *
 * <p><b>Retries.</b> The request id makes a commit idempotent. While the log holds the changes of the commit, a retry
 * returns the original outcome with a freshly read selection, and the store rejects a different commit with the same
 * id. The store does not remember conflicts or commits without effect. If its request memory does not reach back to
 * {@code known}, the store cannot rule out an earlier attempt and replies with {@link CommitResult.TooOld}.
 *
 * <p><b>Parts.</b> Unrelated writes can share a commit as its parts. A backend may ignore them. One that honours them replies to a failed
 * check with {@link CommitResult.Partial} instead of a conflict, in every attempt: it skips each part that has a failed check, and applies
 * the others as one commit.
 *
 * @param topic the topic name, which the backend validates with {@link Limits#checkTopic}
 * @param request the unique id of this commit; every retry uses the same id
 * @param known the newest version of the topic that the sender knew before the first attempt
 * @param checks the preconditions, at most {@link Limits#MAX_MUTATIONS}
 * @param mutations the writes, at most {@link Limits#MAX_MUTATIONS}
 * @param selection the entries to read in the same atomic step, after the mutations or on a conflict
 * @param options the storage options of the topic; every commit carries them, so topics need no declaration
 * @param headers one map of metadata per mutation, such as a trace context, or an empty list if no mutation has any.
 *     The store delivers each map with the resulting change and does not interpret it. Snapshots have no headers. A
 *     retry carries the same headers. Each map must satisfy {@link Limits#checkHeaders}
 * @param parts the part of each check and then of each mutation, from 0 to 255, or an empty list if the commit has no parts
 */
public record Commit(
        String topic,
        RequestId request,
        Version known,
        List<Check> checks,
        List<Mutation> mutations,
        Selection selection,
        TopicOptions options,
        List<Map<String, String>> headers,
        List<Integer> parts) {

    public Commit {
        checks = List.copyOf(checks);
        mutations = List.copyOf(mutations);
        headers = List.copyOf(headers);
        parts = List.copyOf(parts);
        if (mutations.size() > Limits.MAX_MUTATIONS) {
            throw new IllegalArgumentException("a commit may have at most " + Limits.MAX_MUTATIONS
                    + " mutations, but the commit to topic '" + topic + "' has " + mutations.size());
        }
        if (checks.size() > Limits.MAX_MUTATIONS) {
            throw new IllegalArgumentException("a commit may have at most " + Limits.MAX_MUTATIONS
                    + " checks, but the commit to topic '" + topic + "' has " + checks.size());
        }
        if (!headers.isEmpty() && headers.size() != mutations.size()) {
            throw new IllegalArgumentException("a commit of " + mutations.size()
                    + " mutations needs one header map per mutation or none, but the commit to topic '" + topic
                    + "' has " + headers.size());
        }
        for (int i = 0; i < headers.size(); i++) {
            Limits.checkHeaders(headers.get(i));
        }
        if (!parts.isEmpty()
                && (parts.size() != checks.size() + mutations.size()
                        || parts.stream().anyMatch(part -> part < 0 || part >= Limits.MAX_MUTATIONS))) {
            throw new IllegalArgumentException("each check and mutation needs a part from 0 to "
                    + (Limits.MAX_MUTATIONS - 1) + ", but the commit to topic '" + topic + "' has " + parts);
        }
    }

    /** Creates a commit without parts. */
    public Commit(
            String topic,
            RequestId request,
            Version known,
            List<Check> checks,
            List<Mutation> mutations,
            Selection selection,
            TopicOptions options,
            List<Map<String, String>> headers) {
        this(topic, request, known, checks, mutations, selection, options, headers, List.of());
    }

    /** Creates a commit without headers and parts. */
    public Commit(
            String topic,
            RequestId request,
            Version known,
            List<Check> checks,
            List<Mutation> mutations,
            Selection selection,
            TopicOptions options) {
        this(topic, request, known, checks, mutations, selection, options, List.of());
    }

    /** Returns a commit with no selection, no headers and the default options. */
    public static Commit of(
            String topic, RequestId request, Version known, List<Check> checks, List<Mutation> mutations) {
        return new Commit(topic, request, known, checks, mutations, Selection.none(), TopicOptions.defaults());
    }

    /** Returns the headers of the mutation at the given index. */
    public Map<String, String> headers(int mutation) {
        return headers.isEmpty() ? Map.of() : headers.get(mutation);
    }

    /** Returns the part of the check at the given index, which is 0 if the commit has no parts. */
    public int partOfCheck(int check) {
        return parts.isEmpty() ? 0 : parts.get(check);
    }

    /** Returns the part of the mutation at the given index, which is 0 if the commit has no parts. */
    public int partOfMutation(int mutation) {
        return parts.isEmpty() ? 0 : parts.get(checks.size() + mutation);
    }

    /** Returns the commit that a store applies if it skips these parts. */
    public Commit without(Set<Integer> skipped) {
        if (skipped.isEmpty()) {
            return this;
        }
        IntPredicate isApplied = mutation -> !skipped.contains(partOfMutation(mutation));
        return new Commit(
                topic,
                request,
                known,
                select(checks, check -> !skipped.contains(partOfCheck(check))),
                select(mutations, isApplied),
                selection,
                options,
                select(headers, isApplied));
    }

    private static <E> List<E> select(List<E> all, IntPredicate indexes) {
        return IntStream.range(0, all.size()).filter(indexes).mapToObj(all::get).toList();
    }

    /** Returns the keys that the commit checks or writes. The key of a sequential put is not known in advance, and is left out. */
    public Set<String> keys() {
        Set<String> keys = new LinkedHashSet<>();
        for (Check check : checks) {
            if (check instanceof Check.VersionIs versionIs) {
                keys.add(versionIs.key());
            } else if (check instanceof Check.Exists exists) {
                keys.add(exists.key());
            }
        }
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Put put) {
                keys.add(put.key());
            } else if (mutation instanceof Mutation.Add add) {
                keys.add(add.key());
            } else if (mutation instanceof Mutation.Delete delete) {
                keys.add(delete.key());
            }
        }
        return keys;
    }

    /** Returns the total size of all payloads in bytes. Encodes every payload that is not encoded yet. */
    public long payloadBytes() {
        long sum = 0;
        for (Mutation mutation : mutations) {
            Payload payload = mutation.payload();
            sum += payload == null ? 0 : payload.bytes().length;
        }
        return sum;
    }
}
