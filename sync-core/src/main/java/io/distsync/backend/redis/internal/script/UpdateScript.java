package io.distsync.backend.redis.internal.script;

import static io.distsync.backend.redis.internal.script.ScriptArguments.ascii;

import io.distsync.backend.Change;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.Committed;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Version;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@code update.lua}. The script applies the commit only directly after the known version. This class can
 * therefore compute the versions and the {@linkplain LogEntries log record}, which takes much longer in Lua (ADR 0013).
 */
public final class UpdateScript {

    private static final byte[] EMPTY = {};

    /** As in the other scripts, a commit trims the log when it reaches a multiple of this revision. */
    private static final int TRIM_INTERVAL = 128;

    private final Commit commit;
    private final int count;
    private final Version head;

    public UpdateScript(Commit commit) {
        this.commit = commit;
        count = commit.mutations().size();
        head = Versions.predict(commit.known(), commit.request(), count - 1);
    }

    /** Returns whether a commit of {@linkplain FastPath#PUTS puts} only replaces the known version of the single state. */
    static boolean supports(Commit commit) {
        for (Mutation mutation : commit.mutations()) {
            if (!((Mutation.Put) mutation).key().isEmpty()) {
                return false;
            }
        }
        return commit.options().logPayloads()
                && !commit.known().isAbsent()
                && commit.checks().size() == 1
                && commit.checks().get(0) instanceof Check.VersionIs check
                && check.key().isEmpty()
                && check.version().equals(commit.known());
    }

    public byte[][] arguments() {
        Version known = commit.known();
        String assumed = VersionEncoding.text(known);
        String request = commit.request().toString();
        String link = VersionEncoding.link(head.link());
        String hash = link.substring(0, link.length() - 2);
        String epoch = Long.toString(head.epoch());
        String id = epoch + "-" + head.revision();
        String receipt =
                epoch + " " + (known.revision() + 1) + " " + "1".repeat(count) + "  " + ScriptArguments.digest(commit);
        List<byte[]> body = body(" " + assumed + " " + assumed + "\n"); // the previous head, and the replaced version
        long retained = ScriptArguments.retained(commit.options());
        long keepFrom = retained > 0 && head.revision() % TRIM_INTERVAL < count ? head.revision() - retained + 1 : 0;
        byte[][] arguments = {
            ascii(commit.topic()),
            ascii(request),
            ascii(receipt),
            ascii(epoch),
            ascii(known.revision()),
            ascii(retained),
            ascii(assumed),
            ascii(id + "-" + link),
            ascii(id),
            ascii("W".repeat(count) + " " + hash + " " + request + " "),
            body.get(0),
            body.get(1),
            body.size() > 2 ? body.get(2) : EMPTY,
            keepFrom > 1 ? ascii(epoch + "-" + keepFrom) : EMPTY
        };
        int unusedOptional = keepFrom > 1 ? 0 : body.size() > 2 ? 1 : 2;
        return Arrays.copyOf(arguments, arguments.length - unusedOptional);
    }

    /** Returns the log record after its time: the part before the final value, that value, and any change headers. */
    private List<byte[]> body(String restOfHeader) {
        byte[] headers = ScriptArguments.headers(commit);
        MessagePack.Pieces pieces =
                new MessagePack.Pieces(ascii(restOfHeader), 2 * count + (headers.length > 0 ? 1 : 0));
        for (int i = 0; i < count - 1; i++) {
            pieces.add(EMPTY);
            pieces.add(put(i).payload().bytes());
        }
        pieces.add(EMPTY);
        pieces.addAsPiece(put(count - 1).payload().bytes());
        if (headers.length > 0) {
            pieces.add(headers);
        }
        return pieces.end();
    }

    /** Parses a reply that is not a fallback. */
    public CommitResult result(List<?> reply) {
        if (!Replies.isCommitted(reply)) {
            return Replies.commit(commit, reply);
        }
        @Nullable Change[] changes = new Change[count];
        Version previous = commit.known();
        for (int i = 0; i < count; i++) {
            Version version = new Version(head.epoch(), previous.revision() + 1, Versions.link(head.link(), i));
            changes[i] = new Change(
                    version,
                    previous.link(),
                    "",
                    previous,
                    put(i).payload(),
                    Cause.WRITE,
                    commit.request(),
                    i,
                    count,
                    commit.headers(i));
            previous = version;
        }
        return new Committed(head, Arrays.asList(changes), Page.NOTHING);
    }

    private Mutation.Put put(int index) {
        return (Mutation.Put) commit.mutations().get(index);
    }
}
