package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.support.CommitFingerprint;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One commit in the log: the mutations as the sender wrote them, and the facts that the store added. The reply to a commit,
 * the reply to a retry and the history all derive their changes from it.
 *
 * @param last the version of the last change
 * @param previousLink the link of the head before the commit
 * @param replaced for each mutation, the earlier version of its key
 * @param sums the result of each addition, in order
 * @param loadedLinks the link of each change if another store has written the commit. Otherwise the list is empty, and the links
 *     are consecutive numbers
 */
public record LogRecord(
        RequestId request,
        List<Step> steps,
        Version last,
        long previousLink,
        List<Version> replaced,
        List<Long> sums,
        List<Long> loadedLinks) {

    public static final char PUT = 'p';
    static final char PUT_SEQUENTIAL = 's';
    static final char ADD = 'a';
    public static final char DELETE = 'd';
    public static final char EXPIRE = 'e';

    /**
     * A mutation or an expiry.
     *
     * @param key the key, or the prefix of a sequential key
     * @param payload the value of a put, or {@code null} if there is none or the log omits it
     */
    public record Step(char kind, String key, @Nullable Payload payload, Map<String, String> headers) {}

    public static List<Step> steps(Commit commit) {
        List<Step> steps = new ArrayList<>(commit.mutations().size());
        for (Mutation mutation : commit.mutations()) {
            Map<String, String> headers = commit.headers(steps.size());
            if (mutation instanceof Mutation.Put put) {
                steps.add(new Step(PUT, put.key(), put.payload(), headers));
            } else if (mutation instanceof Mutation.PutSequential put) {
                steps.add(new Step(PUT_SEQUENTIAL, put.prefix(), put.payload(), headers));
            } else if (mutation instanceof Mutation.Add add) {
                steps.add(new Step(ADD, add.key(), null, headers));
            } else {
                steps.add(new Step(DELETE, ((Mutation.Delete) mutation).key(), null, headers));
            }
        }
        return steps;
    }

    /** Returns a hash of the checks, the mutations and their payloads. It is part of the stored format. */
    public static long digest(Commit commit) {
        long digest = CommitFingerprint.digest(commit);
        for (Mutation mutation : commit.mutations()) {
            Payload payload = mutation.payload();
            if (payload != null) {
                CRC32C checksum = new CRC32C();
                checksum.update(payload.bytes());
                digest = digest * 0x9E3779B97F4A7C15L + checksum.getValue();
            }
        }
        return digest;
    }

    /** Returns the change of each mutation, or {@code null} for the deletion of an absent key. */
    public List<@Nullable Change> outcomes() {
        int count =
                (int) IntStream.range(0, steps.size()).filter(this::hasEffect).count();
        List<@Nullable Change> outcomes = new ArrayList<>(steps.size());
        Iterator<Long> nextSum = sums.iterator();
        long link = previousLink;
        int index = 0;
        for (int i = 0; i < steps.size(); i++) {
            if (!hasEffect(i)) {
                outcomes.add(null);
                continue;
            }
            Step step = steps.get(i);
            int following = count - 1 - index;
            long ownLink = loadedLinks.isEmpty() ? last.link() - following : loadedLinks.get(i);
            Version version = new Version(last.epoch(), last.revision() - following, ownLink);
            Payload payload = step.kind() == ADD ? Payload.ofInteger(nextSum.next()) : step.payload();
            outcomes.add(new Change(
                    version,
                    link,
                    key(step, version),
                    replaced.get(i),
                    payload,
                    cause(step),
                    request,
                    index++,
                    count,
                    step.headers()));
            link = version.link();
        }
        return outcomes;
    }

    /** Returns the changes among the outcomes of a commit, as subscribers receive them. */
    public static List<Change> changes(List<@Nullable Change> outcomes, boolean withPayloads) {
        List<Change> changes = new ArrayList<>(outcomes.size());
        for (Change change : outcomes) {
            if (change != null) {
                changes.add(withPayloads ? change : change.withoutPayload());
            }
        }
        return changes;
    }

    private boolean hasEffect(int step) {
        return !loadedLinks.isEmpty()
                || steps.get(step).kind() != DELETE
                || !replaced.get(step).isAbsent();
    }

    private static String key(Step step, Version version) {
        if (step.kind() != PUT_SEQUENTIAL) {
            return step.key();
        }
        String digits = Long.toString(version.revision());
        return step.key() + "0".repeat(Limits.SEQUENCE_DIGITS - digits.length()) + digits;
    }

    private static Change.Cause cause(Step step) {
        return switch (step.kind()) {
            case DELETE -> Change.Cause.DELETE;
            case EXPIRE -> Change.Cause.EXPIRED;
            default -> Change.Cause.WRITE;
        };
    }
}
