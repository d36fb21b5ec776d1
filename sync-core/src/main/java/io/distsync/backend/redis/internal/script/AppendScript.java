package io.distsync.backend.redis.internal.script;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Selection;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Version;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The commits, arguments and replies of {@code append.lua}. */
public final class AppendScript {

    private static final byte[] EMPTY = {};
    private static final byte[] SCORE = {'0'};

    private AppendScript() {}

    /** Returns whether the commit has puts, one sequential put and one addition, on distinct keys and without leases. */
    static boolean supports(Commit commit) {
        List<Mutation> mutations = commit.mutations();
        int puts = mutations.size() - 2;
        if (puts < 1
                || !(mutations.get(puts) instanceof Mutation.PutSequential sequential)
                || !(mutations.get(puts + 1) instanceof Mutation.Add add)) {
            return false;
        }
        Set<String> keys = new HashSet<>(List.of(add.key()));
        return !commit.options().logPayloads()
                && !commit.options().isTimed()
                && commit.headers().isEmpty()
                && commit.selection() == Selection.none()
                && add.delta() >= 0
                && commit.checks().stream().allMatch(check -> check instanceof Check.VersionIs)
                && mutations.stream().noneMatch(mutation -> mutation.lease() instanceof LeaseRule.Set)
                && mutations.subList(0, puts).stream()
                        .allMatch(mutation -> mutation instanceof Mutation.Put put && keys.add(put.key()))
                && keys.stream().noneMatch(key -> key.isEmpty() || key.startsWith(sequential.prefix()));
    }

    public static byte[][] arguments(Commit commit) {
        List<Mutation> mutations = commit.mutations();
        int puts = mutations.size() - 2;
        Mutation.PutSequential sequential = (Mutation.PutSequential) mutations.get(puts);
        Mutation.Add add = (Mutation.Add) mutations.get(puts + 1);
        List<Mutation.Put> entries = new ArrayList<>(puts);
        mutations.subList(0, puts).forEach(put -> entries.add((Mutation.Put) put));
        ByteArrayOutputStream arrays = new ByteArrayOutputStream(512);
        addReads(arrays, commit.checks(), entries);
        addWrites(arrays, entries);
        List<byte[]> arguments = new ArrayList<>(List.of(
                ScriptArguments.ascii(commit.topic()),
                ScriptArguments.ascii(commit.request().toString()),
                ScriptArguments.ascii(ScriptArguments.digest(commit)),
                ScriptArguments.ascii(commit.known().epoch()),
                ScriptArguments.ascii(commit.known().revision()),
                ScriptArguments.ascii(ScriptArguments.retained(commit.options())),
                KeyEncoding.encode(sequential.prefix()),
                sequential.payload().bytes(),
                KeyEncoding.encode(add.key()),
                ScriptArguments.ascii(add.delta()),
                arrays.toByteArray(),
                startOfBody(entries)));
        entries.forEach(put -> arguments.add(put.payload().bytes()));
        return arguments.toArray(byte[][]::new);
    }

    private static void addReads(ByteArrayOutputStream arrays, List<Check> checks, List<Mutation.Put> puts) {
        MessagePack.Writer fields = new MessagePack.Writer().array(checks.size() + puts.size());
        MessagePack.Writer versions = new MessagePack.Writer().array(checks.size());
        for (Check each : checks) {
            Check.VersionIs check = (Check.VersionIs) each;
            fields.add(KeyEncoding.encode("v" + check.key()));
            versions.add(check.version().equals(Version.ABSENT) ? EMPTY : VersionEncoding.bytes(check.version()));
        }
        puts.forEach(put -> fields.add(KeyEncoding.encode("v" + put.key())));
        arrays.writeBytes(fields.toBytes());
        arrays.writeBytes(versions.toBytes());
    }

    private static void addWrites(ByteArrayOutputStream arrays, List<Mutation.Put> puts) {
        MessagePack.Writer state = new MessagePack.Writer().array(4 * puts.size());
        MessagePack.Writer members = new MessagePack.Writer().array(2 * puts.size());
        for (Mutation.Put put : puts) {
            state.add(KeyEncoding.encode("v" + put.key()));
            state.add(EMPTY);
            state.add(KeyEncoding.encode("p" + put.key()));
            state.add(EMPTY);
            members.add(SCORE);
            members.add(KeyEncoding.encode(put.key()));
        }
        arrays.writeBytes(state.toBytes());
        arrays.writeBytes(members.toBytes());
    }

    private static byte[] startOfBody(List<Mutation.Put> puts) {
        MessagePack.Writer logged = new MessagePack.Writer().array(2 * (puts.size() + 2));
        for (Mutation.Put put : puts) {
            logged.add(KeyEncoding.encode(put.key()));
            logged.add(EMPTY);
        }
        return logged.toBytes();
    }

    /** Parses a reply that is not a fallback, by expanding it to the reply of {@code commit.lua}. */
    public static CommitResult result(Commit commit, List<?> reply) {
        if (!Replies.isCommitted(reply)) {
            return Replies.commit(commit, reply);
        }
        int count = commit.mutations().size();
        List<byte[]> replaced = Replies.words(reply, 3);
        List<Object> expanded = new ArrayList<>(reply.subList(0, 3));
        Collections.addAll(
                expanded, KeyEncoding.encode("1".repeat(count)), replaced, List.of(Replies.bytes(reply, 4)), List.of());
        return Replies.commit(commit, expanded);
    }
}
