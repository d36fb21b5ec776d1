package io.distsync.backend.redis.internal.script;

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
import io.distsync.backend.Lease;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parses script replies. The header comment of each script describes their format.
 *
 * <p>The methods throw {@link RejectedException} if a stored key has a wrong type or an unknown layout, and {@link
 * MalformedDataException} if the reply is malformed.
 */
public final class Replies {

    private Replies() {}

    public static CommitResult commit(Commit commit, List<?> reply) {
        String kind = kind(commit.topic(), reply);
        return switch (kind) {
            case "C" -> committed(commit, reply);
            case "X" -> conflict(commit, reply);
            case "O" -> new TooOld(version(reply, 1));
            case "R" ->
                throw new RejectedException("topic '" + commit.topic() + "': " + KeyEncoding.decode(bytes(reply, 1)));
            default -> throw unexpected(kind);
        };
    }

    /** Returns whether this attempt or an earlier one applied the commit. */
    public static boolean isCommitted(List<?> reply) {
        return !reply.isEmpty() && text(reply, 0).startsWith("C");
    }

    public static boolean isConflict(List<?> reply) {
        return !reply.isEmpty() && text(reply, 0).equals("X");
    }

    /** Returns whether a fast script leaves the request to the general script. */
    public static boolean isFallback(List<?> reply) {
        return !reply.isEmpty() && text(reply, 0).equals("G");
    }

    /** Returns the size of a reply that the script has withheld because it exceeds the allowance, or 0 for any other reply. */
    public static long withheldBytes(List<?> reply) {
        return !reply.isEmpty() && text(reply, 0).equals("B") ? number(reply, 1) : 0;
    }

    public static Page read(String topic, List<?> reply) {
        requireKind("P", topic, reply);
        return page(list(reply, 1));
    }

    public static History history(String topic, Version after, List<?> reply) {
        String kind = kind(topic, reply);
        if (kind.equals("G")) {
            Version head = version(reply, 2);
            return new History.Gone(logStart(reply, head), head);
        }
        if (!kind.equals("H")) {
            throw unexpected(kind);
        }
        List<Change> changes = LogEntries.changes(list(reply, 2), after);
        Version head = version(reply, 1);
        return changes.isEmpty() && !head.equals(after)
                ? new History.Gone(head, head) // the next change is unreadable
                : new History.Changes(changes, head);
    }

    /** Returns the oldest readable position, or the head if the first log entry is malformed. */
    private static Version logStart(List<?> gone, Version head) {
        try {
            return version(gone, 1);
        } catch (MalformedDataException e) {
            return head;
        }
    }

    public static List<Lease> notRenewed(String topic, List<Lease> leases, List<?> reply) {
        requireKind("K", topic, reply);
        List<Lease> remaining = new ArrayList<>();
        for (int i = 0; i < leases.size(); i++) {
            if (number(reply, i + 1) != 1) {
                remaining.add(leases.get(i));
            }
        }
        return remaining;
    }

    /** Returns the number of expired entries. */
    public static long sweep(String topic, List<?> reply) {
        requireKind("S", topic, reply);
        return number(reply, 1);
    }

    /** Returns the kind of a reply, unless it reports foreign data. */
    static String kind(String topic, List<?> reply) {
        if (reply.isEmpty()) {
            throw new MalformedDataException("empty reply");
        }
        String kind = text(reply, 0);
        if (kind.equals("T")) {
            throw new RejectedException("topic '" + topic + "' cannot be used: key '" + text(reply, 1)
                    + "' in Redis should be a " + text(reply, 2) + ", but is a " + text(reply, 3));
        }
        if (kind.equals("L")) {
            throw new RejectedException("topic '" + topic + "' has data of layout '" + text(reply, 1)
                    + "', which this version cannot read; it reads layout '1'");
        }
        return kind;
    }

    public static void requireKind(String expected, String topic, List<?> reply) {
        String kind = kind(topic, reply);
        if (!kind.equals(expected)) {
            throw unexpected(kind);
        }
    }

    private static MalformedDataException unexpected(String kind) {
        return new MalformedDataException("unexpected reply kind '" + kind + "'");
    }

    // --- commits ----------------------------------------------------------------------------------------------------

    private static CommitResult committed(Commit commit, List<?> reply) {
        Set<Integer> skipped = skippedParts(reply, 7);
        Committed applied = committed(
                commit.without(skipped),
                version(reply, 1),
                version(reply, 2),
                text(reply, 3),
                list(reply, 4),
                list(reply, 5),
                selected(commit, list(reply, 6)));
        return skipped.isEmpty()
                ? applied
                : new CommitResult.Partial(applied, skipped, failedChecks(commit, list(reply, 8), index -> index));
    }

    /** Returns the parts in the list at the index. A reply may end before it. */
    static Set<Integer> skippedParts(List<?> reply, int index) {
        return index >= reply.size()
                ? Set.of()
                : words(reply, index).stream()
                        .map(part -> (int) integer(new String(part, StandardCharsets.US_ASCII)))
                        .collect(Collectors.toSet());
    }

    /**
     * Rebuilds the changes of an applied commit.
     *
     * @param head the version of the last change
     * @param marks for each mutation, 1 if it had an effect and 0 otherwise
     * @param replaced the previous versions; see {@link Predecessors}
     * @param sums the results of the additions
     */
    static Committed committed(
            Commit commit, Version head, Version before, String marks, List<?> replaced, List<?> sums, Page selected) {
        int effective = (int) marks.chars().filter(mark -> mark == '1').count();
        List<Mutation> mutations = commit.mutations();
        if (marks.length() != mutations.size()) {
            throw new MalformedDataException(
                    "the reply describes " + marks.length() + " mutations, not " + mutations.size());
        }
        @Nullable Change[] outcomes = new Change[mutations.size()];
        int[] next = {0};
        Predecessors predecessors = new Predecessors(() -> version(replaced, next[0]++));
        long first = head.revision() - effective + 1;
        if (first < 0) {
            throw new MalformedDataException("invalid head " + head + " after " + effective + " changes");
        }
        long previousLink = before.link();
        int index = 0;
        int sum = 0;
        for (int i = 0; i < outcomes.length; i++) {
            Mutation mutation = mutations.get(i);
            Payload payload = mutation.payload();
            if (mutation instanceof Mutation.Add) {
                payload = Payload.ofInteger(integer(text(sums, sum++)));
            }
            if (marks.charAt(i) == '1') {
                Version version = new Version(head.epoch(), first + index, Versions.link(head.link(), index));
                String key = key(mutation, version);
                boolean deletes = mutation instanceof Mutation.Delete;
                outcomes[i] = new Change(
                        version,
                        previousLink,
                        key,
                        predecessors.replacedBy(key, deletes ? Version.ABSENT : version),
                        payload,
                        deletes ? Cause.DELETE : Cause.WRITE,
                        commit.request(),
                        index,
                        effective,
                        commit.headers(i));
                previousLink = version.link();
                index++;
            }
        }
        return new Committed(head, Arrays.asList(outcomes), selected);
    }

    static String key(Mutation mutation, Version version) {
        if (mutation instanceof Mutation.Put put) {
            return put.key();
        }
        if (mutation instanceof Mutation.Add add) {
            return add.key();
        }
        return mutation instanceof Mutation.PutSequential put
                ? put.key(version.revision())
                : ((Mutation.Delete) mutation).key();
    }

    private static Conflict conflict(Commit commit, List<?> reply) {
        List<FailedCheck> failed = failedChecks(commit, list(reply, 2), index -> index);
        return new Conflict(version(reply, 1), failed, selected(commit, list(reply, 3)));
    }

    /**
     * Returns the failed checks in the order of the commit.
     *
     * @param indexOf returns the index of the check to which the script has given a number
     */
    static List<FailedCheck> failedChecks(Commit commit, List<?> checks, LongUnaryOperator indexOf) {
        Map<Long, FailedCheck> failed = new TreeMap<>();
        for (int i = 0; i < checks.size(); i++) {
            List<?> each = list(checks, i);
            long number = indexOf.applyAsLong(number(each, 0));
            if (number < 0 || number >= commit.checks().size()) {
                throw new MalformedDataException("invalid check index " + number);
            }
            Check check = commit.checks().get((int) number);
            if (check instanceof Check.Fence) {
                failed.put(number, new FailedCheck(check, null, version(each, 1)));
            } else {
                String key =
                        check instanceof Check.VersionIs versionIs ? versionIs.key() : ((Check.Exists) check).key();
                failed.put(number, new FailedCheck(check, each.size() == 1 ? null : entry(key, each, 1), null));
            }
        }
        return List.copyOf(failed.values());
    }

    private static Page selected(Commit commit, List<?> page) {
        return Selection.none().equals(commit.selection()) ? Page.NOTHING : page(page);
    }

    // --- entries ----------------------------------------------------------------------------------------------------

    static Page page(List<?> page) {
        List<Entry> entries = new ArrayList<>(page.size() / 4);
        for (int i = 2; i < page.size(); i += 4) {
            entries.add(entry(KeyEncoding.decode(bytes(page, i)), page, i + 1));
        }
        return new Page(version(page, 0), entries, number(page, 1) == 1);
    }

    static Entry entry(String key, List<?> list, int at) {
        String lease = KeyEncoding.decode(bytes(list, at + 2));
        return new Entry(key, Payload.ofBytes(bytes(list, at + 1)), version(list, at), lease.isEmpty() ? null : lease);
    }

    // --- parts ------------------------------------------------------------------------------------------------------

    public static Version version(List<?> reply, int index) {
        return VersionEncoding.parse(bytes(reply, index));
    }

    public static String text(List<?> reply, int index) {
        return new String(bytes(reply, index), StandardCharsets.US_ASCII);
    }

    /** Splits a string at its spaces. */
    static List<byte[]> words(List<?> reply, int index) {
        byte[] text = bytes(reply, index);
        List<byte[]> words = new ArrayList<>();
        for (int start = 0, end = 0; end <= text.length; end++) {
            if (end == text.length || text[end] == ' ') {
                if (end > start) {
                    words.add(Arrays.copyOfRange(text, start, end));
                }
                start = end + 1;
            }
        }
        return words;
    }

    public static long number(List<?> reply, int index) {
        if (index < reply.size() && reply.get(index) instanceof Long number) {
            return number;
        }
        throw new MalformedDataException("expected a number at index " + index + " of the reply");
    }

    private static long integer(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new MalformedDataException("the reply contains a malformed number");
        }
    }

    public static byte[] bytes(List<?> reply, int index) {
        if (index < reply.size() && reply.get(index) instanceof byte[] bytes) {
            return bytes;
        }
        throw new MalformedDataException("expected a string at index " + index + " of the reply");
    }

    static List<?> list(List<?> reply, int index) {
        if (index < reply.size() && reply.get(index) instanceof List<?> list) {
            return list;
        }
        throw new MalformedDataException("expected a list at index " + index + " of the reply");
    }
}
