package io.distsync.backend.redis;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Selection;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.VersionEncoding;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The commits, arguments and replies of {@code append.lua}. */
final class AppendScript {

    /** The number of arguments with which all commit scripts start. */
    private static final int COMMON_ARGUMENTS = 6;

    private static final byte[] EMPTY = {};
    private static final byte[] SCORE = {'0'};
    private static final byte[] ABSENT = VersionEncoding.bytes(Version.ABSENT);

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

    static byte[][] arguments(Commit commit) {
        List<Mutation> mutations = commit.mutations();
        int puts = mutations.size() - 2;
        Mutation.PutSequential sequential = (Mutation.PutSequential) mutations.get(puts);
        Mutation.Add add = (Mutation.Add) mutations.get(puts + 1);
        List<byte[]> arguments =
                new ArrayList<>(Arrays.asList(Arguments.commit(commit)).subList(0, COMMON_ARGUMENTS));
        Collections.addAll(
                arguments,
                KeyEncoding.encode(sequential.prefix()),
                sequential.payload().bytes(),
                KeyEncoding.encode(add.key()),
                Arguments.ascii(add.delta()),
                Arguments.ascii(commit.checks().size()));
        List<Mutation.Put> entries = mutations.subList(0, puts).stream()
                .map(Mutation.Put.class::cast)
                .toList();
        addReads(arguments, commit.checks(), entries);
        addWrites(arguments, entries);
        return arguments.toArray(byte[][]::new);
    }

    private static void addReads(List<byte[]> arguments, List<Check> checks, List<Mutation.Put> puts) {
        List<Check> reads = new ArrayList<>(checks);
        Set<Check> checked = new HashSet<>(checks);
        for (Mutation.Put put : puts) {
            Check isNew = new Check.VersionIs(put.key(), Version.ABSENT);
            if (!checked.contains(isNew)) {
                reads.add(isNew);
            }
        }
        MessagePack.Pieces fields = new MessagePack.Pieces(reads.size());
        MessagePack.Pieces versions = new MessagePack.Pieces(reads.size());
        for (Check read : reads) {
            Check.VersionIs check = (Check.VersionIs) read;
            fields.add(KeyEncoding.encode("v" + check.key()));
            versions.add(check.version().equals(Version.ABSENT) ? EMPTY : VersionEncoding.bytes(check.version()));
        }
        arguments.addAll(fields.end());
        arguments.addAll(versions.end());
    }

    private static void addWrites(List<byte[]> arguments, List<Mutation.Put> puts) {
        MessagePack.Pieces state = new MessagePack.Pieces(4 * puts.size());
        MessagePack.Pieces members = new MessagePack.Pieces(2 * puts.size());
        MessagePack.Pieces logged = new MessagePack.Pieces(2 * (puts.size() + 2));
        for (Mutation.Put put : puts) {
            byte[] key = KeyEncoding.encode(put.key());
            state.add(KeyEncoding.encode("v" + put.key()));
            state.add(EMPTY);
            state.add(KeyEncoding.encode("p" + put.key()));
            state.add(EMPTY);
            members.add(SCORE);
            members.add(key);
            logged.add(key);
            logged.add(EMPTY);
        }
        arguments.addAll(state.end());
        arguments.addAll(members.end());
        arguments.addAll(logged.end());
        puts.forEach(put -> arguments.add(put.payload().bytes()));
    }

    /** Parses a reply that is not a fallback, by expanding it to the reply of {@code commit.lua}. */
    static CommitResult result(Commit commit, List<?> reply) {
        if (!Replies.isCommitted(reply)) {
            return Replies.commit(commit, reply);
        }
        int count = commit.mutations().size();
        List<byte[]> replaced = new ArrayList<>(Collections.nCopies(count - 1, ABSENT));
        replaced.add(Replies.bytes(reply, 3));
        List<Object> expanded = new ArrayList<>(reply.subList(0, 3));
        Collections.addAll(
                expanded, KeyEncoding.encode("1".repeat(count)), replaced, List.of(Replies.bytes(reply, 4)), List.of());
        return Replies.commit(commit, expanded);
    }
}
