package io.distsync.backend.redis.internal.script;

import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.error.OutcomeUnknownException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** One call of {@code group.lua}, which carries calls of other scripts. This class is not thread-safe. */
public final class GroupScript {

    /** With larger groups, the server and the node would wait for each other instead of working at the same time. */
    private static final int MAX_MEMBERS = 16;

    private static final int MAX_BYTES = 64 << 10;

    /** A call of a script. */
    @SuppressWarnings("ArrayRecordComponent") // calls are neither compared nor changed
    public record Call(Kind kind, byte[][] keys, byte[][] arguments) {

        /** Returns whether the call can be a member of a group. */
        public boolean suitsGroup() {
            return kind == Kind.PUT;
        }

        private long bytes() {
            long bytes = 0;
            for (byte[] argument : arguments) {
                bytes += argument.length;
            }
            return bytes;
        }
    }

    private final List<Call> members = new ArrayList<>();
    private long bytes;

    public GroupScript(Call first) {
        members.add(first);
        bytes = first.bytes();
    }

    /** Adds a member, or returns {@code false} if the group has no room for it. */
    public boolean add(Call member) {
        long total = bytes + member.bytes();
        if (members.size() == MAX_MEMBERS || total > MAX_BYTES) {
            return false;
        }
        bytes = total;
        return members.add(member);
    }

    public Call member(int index) {
        return members.get(index);
    }

    /** Returns the call to send. A single member runs its own script. */
    public Call call() {
        if (members.size() == 1) {
            return members.get(0);
        }
        List<byte[]> keys = new ArrayList<>(5 * members.size());
        List<byte[]> arguments = new ArrayList<>(13 * members.size());
        for (Call member : members) {
            Collections.addAll(keys, member.keys());
            Collections.addAll(arguments, member.arguments());
        }
        return new Call(Kind.GROUP, keys.toArray(byte[][]::new), arguments.toArray(byte[][]::new));
    }

    /**
     * Returns the reply of a member's script, given the reply to {@link #call()}.
     *
     * @throws OutcomeUnknownException if that script has raised an error
     */
    public List<?> reply(int index, List<?> replies) {
        if (members.size() == 1) {
            return replies;
        }
        if (replies.size() != members.size()) {
            throw new MalformedDataException(
                    "the reply describes " + replies.size() + " commits, not " + members.size());
        }
        if (!(replies.get(index) instanceof List<?> own)) {
            return replies.subList(index, index + 1);
        }
        if (Replies.text(own, 0).equals("U")) {
            String topic = new String(member(index).arguments()[0], StandardCharsets.US_ASCII);
            throw new OutcomeUnknownException(
                    "Redis aborted a commit to topic '" + topic + "': " + Replies.text(own, 1));
        }
        return own;
    }
}
