package io.distsync.backend.redis.internal.script;

import static io.distsync.backend.redis.internal.script.ScriptArguments.ascii;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.internal.backend.VersionEncoding;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** One call of {@code put.lua}. Its steps are the puts, each with the check of its key, and then the other checks. */
public final class PutScript {

    private static final byte[] NOTHING = {};
    private static final int NO_CHECK = -1;

    private final Commit commit;
    private final int puts;

    /** The index of each step's check. */
    private final int[] checks;

    private int steps;

    public PutScript(Commit commit) {
        this.commit = commit;
        this.puts = commit.mutations().size();
        this.checks = new int[puts + commit.checks().size()];
        Arrays.fill(checks, NO_CHECK);
        steps = puts;
        // The checks usually have the order of the puts. Any other check is a step of its own.
        for (int check = 0, from = 0; check < commit.checks().size(); check++) {
            int put = from;
            while (put < puts && !belongTogether(check, put)) {
                put++;
            }
            checks[put < puts ? put : steps++] = check;
            from = put < puts ? put + 1 : from;
        }
    }

    private boolean belongTogether(int check, int put) {
        return check(check).key().equals(put(put).key()) && commit.partOfCheck(check) == commit.partOfMutation(put);
    }

    /** Returns whether the commit only replaces a checked version of one entry, and its log record ends with the last value. */
    private boolean isUpdate() {
        boolean isUpdate = commit.checks().size() == 1
                && checks[0] == 0
                && commit.parts().isEmpty()
                && commit.headers().isEmpty()
                && commit.options().logPayloads();
        for (int i = 1; isUpdate && i < puts; i++) {
            isUpdate = put(i).key().equals(put(0).key());
        }
        return isUpdate;
    }

    public byte[][] arguments() {
        boolean isUpdate = isUpdate();
        return new byte[][] {
            ascii(commit.topic()),
            ascii(commit.request().toString()),
            ascii(ScriptArguments.digest(commit)),
            ascii(commit.known().epoch()),
            ascii(commit.known().revision()),
            ascii(ScriptArguments.retained(commit.options())),
            ascii((commit.options().logPayloads() ? "W" : "K").repeat(puts)),
            body(),
            readsAndVersions(),
            parts(),
            isUpdate ? KeyEncoding.encode("v" + check(0).key()) : NOTHING,
            isUpdate ? VersionEncoding.bytes(check(0).version()) : NOTHING,
            isUpdate ? ascii(put(puts - 1).payload().bytes().length) : NOTHING
        };
    }

    private byte[] body() {
        byte[] headers = ScriptArguments.headers(commit);
        MessagePack.Writer body = new MessagePack.Writer().array(2 * puts + (headers.length > 0 ? 1 : 0));
        for (int i = 0; i < puts; i++) {
            body.add(KeyEncoding.encode(put(i).key())).add(put(i).payload().bytes());
        }
        return (headers.length > 0 ? body.add(headers) : body).toBytes();
    }

    private byte[] readsAndVersions() {
        MessagePack.Writer arrays = new MessagePack.Writer().array(3 + steps);
        arrays.add(ascii("head")).add(ascii("info")).add(ascii("retention"));
        for (int i = 0; i < steps; i++) {
            arrays.add(KeyEncoding.encode(
                    "v" + (i < puts ? put(i).key() : check(checks[i]).key())));
        }
        if (!commit.checks().isEmpty()) {
            arrays.array(steps);
            for (int i = 0; i < steps; i++) {
                arrays.add(
                        checks[i] == NO_CHECK
                                ? NOTHING
                                : VersionEncoding.bytes(check(checks[i]).version()));
            }
        }
        return arrays.toBytes();
    }

    private byte[] parts() {
        byte[] parts = new byte[commit.parts().isEmpty() ? 0 : steps];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = (byte) (i < puts ? commit.partOfMutation(i) : commit.partOfCheck(checks[i]));
        }
        return parts;
    }

    /** Parses a reply that is not a fallback. */
    public CommitResult result(List<?> reply) {
        if (Replies.isConflict(reply)) {
            return new CommitResult.Conflict(Replies.version(reply, 1), failedChecks(reply, 2), Page.NOTHING);
        }
        List<byte[]> words = Replies.words(reply, 0);
        Replies.requireKind("C", commit.topic(), words);
        Set<Integer> skipped = Replies.skippedParts(reply, 1);
        Commit applied = commit.without(skipped);
        CommitResult.Committed committed = Replies.committed(
                applied,
                Replies.version(words, 1),
                Replies.version(words, 2),
                "1".repeat(applied.mutations().size()),
                words.subList(3, words.size()),
                List.of(),
                Page.NOTHING);
        return skipped.isEmpty() ? committed : new CommitResult.Partial(committed, skipped, failedChecks(reply, 2));
    }

    private List<CommitResult.FailedCheck> failedChecks(List<?> reply, int index) {
        return Replies.failedChecks(
                commit, Replies.list(reply, index), step -> step >= 0 && step < steps ? checks[(int) step] : NO_CHECK);
    }

    private Check.VersionIs check(int index) {
        return (Check.VersionIs) commit.checks().get(index);
    }

    private Mutation.Put put(int index) {
        return (Mutation.Put) commit.mutations().get(index);
    }
}
