package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Mutation;
import io.distsync.backend.TopicOptions;
import io.distsync.version.Version;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The arguments and the reply of {@code sync_commit_group}. */
record PostgresGroup(List<PostgresDialect.Put> puts) {

    private static final long NONE = -1;

    /** Binds all arguments before the timeout. */
    PostgresArguments bind(PostgresArguments arguments) throws SQLException {
        arguments.texts(puts.stream().map(PostgresDialect.Put::topic).toList());
        arguments.byteArrays(bytes(commit -> StoredText.encode(mutation(commit).key())));
        arguments.byteArrays(bytes(commit -> mutation(commit).payload().bytes()));
        arguments.byteArrays(bytes(commit -> StoredText.encodeHeaders(commit.headers())));
        arguments.bigints(numbers(commit ->
                LongStream.of(commit.request().sender(), commit.request().sequence(), LogRecord.digest(commit))));
        arguments.bigints(numbers(
                commit -> LongStream.of(commit.known().epoch(), commit.known().revision())));
        arguments.bigints(numbers(commit -> options(commit.options())));
        arguments.bigints(numbers(PostgresGroup::expectedVersion));
        return arguments;
    }

    Map<String, CommitResult> read(ResultSet rows) throws SQLException {
        Map<String, CommitResult> results = new HashMap<>();
        while (rows.next()) {
            PostgresDialect.Put put = puts.get(rows.getInt("index"));
            results.put(put.topic(), PostgresReplies.committed(rows, put.commit()));
        }
        return results;
    }

    private byte[][] bytes(Function<Commit, byte @Nullable []> value) {
        return puts.stream().map(PostgresDialect.Put::commit).map(value).toArray(byte[][]::new);
    }

    private long[] numbers(Function<Commit, LongStream> values) {
        return puts.stream()
                .map(PostgresDialect.Put::commit)
                .flatMapToLong(values)
                .toArray();
    }

    private static Mutation.Put mutation(Commit commit) {
        return (Mutation.Put) commit.mutations().get(0);
    }

    private static LongStream options(TopicOptions options) {
        return LongStream.of(
                options.retention().changes(),
                options.retention().ageMillis(),
                PostgresArguments.isNeverIdle(options) ? NONE : options.idleMillis(),
                options.logPayloads() ? 1 : 0);
    }

    private static LongStream expectedVersion(Commit commit) {
        if (commit.checks().isEmpty()) {
            return LongStream.of(NONE, NONE, NONE);
        }
        Version version = ((Check.VersionIs) commit.checks().get(0)).version();
        return LongStream.of(version.epoch(), version.revision(), version.link());
    }
}
