package io.distsync.backend.redis.internal.script;

import static io.distsync.backend.redis.internal.script.ScriptArguments.ascii;

import io.distsync.backend.Change;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes the calls of {@code queue.lua} and parses its replies. Each check of such a commit belongs to a deletion. */
public final class QueueScript {

    private QueueScript() {}

    public static byte[][] arguments(Commit commit) {
        int count = commit.mutations().size();
        int deletions = commit.checks().size();
        List<byte[]> arguments = new ArrayList<>(12 + 3 * count);
        arguments.add(ascii(commit.topic()));
        arguments.add(ascii(commit.request().toString()));
        arguments.add(ascii(ScriptArguments.digest(commit)));
        arguments.add(ascii(commit.known().epoch()));
        arguments.add(ascii(commit.known().revision()));
        arguments.add(ascii(ScriptArguments.retained(commit.options())));
        arguments.add(ascii(ScriptArguments.idle(commit.options())));
        arguments.add(ascii(
                "D".repeat(deletions).concat((commit.options().logPayloads() ? "W" : "K").repeat(count - deletions))));
        for (int i = 0; i < deletions; i++) {
            arguments.add(KeyEncoding.encode(deletion(commit, i).key()));
            arguments.add(VersionEncoding.bytes(deletion(commit, i).version()));
        }
        if (deletions < count) {
            addPuts(commit, arguments);
        }
        byte[] headers = ScriptArguments.headers(commit);
        if (headers.length > 0) {
            arguments.add(headers);
        }
        return arguments.toArray(new byte[0][]);
    }

    private static void addPuts(Commit commit, List<byte[]> arguments) {
        int first = commit.checks().size();
        int puts = commit.mutations().size() - first;
        for (int i = first; i < first + puts; i++) {
            Mutation.PutSequential put = put(commit, i);
            LeaseRule.Set lease = (LeaseRule.Set) put.lease();
            arguments.add(put.payload().bytes());
            arguments.add(ascii(lease.ttlMillis()));
            arguments.add(KeyEncoding.encode(lease.id()));
        }
        arguments.add(KeyEncoding.encode(put(commit, first).prefix()));
        Selection.Range range = commit.selection() instanceof Selection.Range selected ? selected : null;
        arguments.add(KeyEncoding.encode(range == null ? "" : range.prefix()));
        arguments.add(ascii(range == null ? 0 : range.limit() - puts));
    }

    /** Parses a reply that is not a fallback. */
    public static CommitResult result(Commit commit, List<?> reply) {
        String[] words = Replies.text(reply, 0).split(" ", -1);
        if (words.length != 3 || !words[0].equals("C")) {
            throw new MalformedDataException("unexpected reply to a queue commit");
        }
        Version head = VersionEncoding.parse(ascii(words[1]));
        Version before = VersionEncoding.parse(ascii(words[2]));
        int count = commit.mutations().size();
        if (head.revision() - before.revision() != count) {
            throw new MalformedDataException("invalid head " + head + " after " + count + " changes");
        }
        @Nullable Change[] changes = new Change[count];
        for (int i = 0; i < count; i++) {
            changes[i] = change(
                    commit, i, version(commit, head, i), i == 0 ? before.link() : Versions.link(head.link(), i - 1));
        }
        return new Committed(
                head,
                Arrays.asList(changes),
                commit.selection() instanceof Selection.Range ? page(commit, head, reply) : Page.NOTHING);
    }

    private static Change change(Commit commit, int index, Version version, long previousLink) {
        boolean deletes = index < commit.checks().size();
        return new Change(
                version,
                previousLink,
                deletes ? deletion(commit, index).key() : put(commit, index).key(version.revision()),
                deletes ? deletion(commit, index).version() : Version.ABSENT,
                commit.mutations().get(index).payload(),
                deletes ? Cause.DELETE : Cause.WRITE,
                commit.request(),
                index,
                commit.mutations().size(),
                commit.headers(index));
    }

    /** Returns the new entries and then the earlier entries of the reply, in descending order. */
    private static Page page(Commit commit, Version head, List<?> reply) {
        List<Entry> entries = new ArrayList<>();
        for (int i = commit.mutations().size() - 1; i >= commit.checks().size(); i--) {
            Mutation.PutSequential put = put(commit, i);
            Version version = version(commit, head, i);
            entries.add(
                    new Entry(put.key(version.revision()), put.payload(), version, ((LeaseRule.Set) put.lease()).id()));
        }
        Page earlier = reply.size() > 1 ? Replies.page(Replies.list(reply, 1)) : Page.NOTHING;
        entries.addAll(earlier.entries());
        return new Page(head, entries, earlier.more());
    }

    private static Version version(Commit commit, Version head, int index) {
        long first = head.revision() - commit.mutations().size() + 1;
        return new Version(head.epoch(), first + index, Versions.link(head.link(), index));
    }

    private static Check.VersionIs deletion(Commit commit, int index) {
        return (Check.VersionIs) commit.checks().get(index);
    }

    private static Mutation.PutSequential put(Commit commit, int index) {
        return (Mutation.PutSequential) commit.mutations().get(index);
    }
}
