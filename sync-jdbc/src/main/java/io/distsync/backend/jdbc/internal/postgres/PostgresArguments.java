package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.support.KeyRange;
import io.distsync.version.Version;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PGobject;

/**
 * Binds the arguments of a function call, in order. Each value has an explicit type, so that the driver never asks the
 * server for it in a further round trip.
 */
final class PostgresArguments {

    private final PreparedStatement statement;
    private int bound;

    PostgresArguments(PreparedStatement statement) {
        this.statement = statement;
    }

    PostgresArguments text(String value) throws SQLException {
        PGobject text = new PGobject(); // setString sends no type if the application has set stringtype=unspecified
        text.setType("text");
        text.setValue(value);
        statement.setObject(++bound, text);
        return this;
    }

    PostgresArguments texts(Collection<String> values) throws SQLException {
        statement.setObject(++bound, values.toArray(String[]::new));
        return this;
    }

    PostgresArguments bytes(byte @Nullable [] value) throws SQLException {
        statement.setBytes(++bound, value);
        return this;
    }

    PostgresArguments byteArrays(byte @Nullable [][] values) throws SQLException {
        if (values == null) {
            statement.setNull(++bound, Types.ARRAY, "_bytea");
        } else {
            statement.setObject(++bound, values);
        }
        return this;
    }

    PostgresArguments bigint(long value) throws SQLException {
        statement.setLong(++bound, value);
        return this;
    }

    PostgresArguments integer(int value) throws SQLException {
        statement.setInt(++bound, value);
        return this;
    }

    PostgresArguments millis(Duration value) throws SQLException {
        return integer(Math.toIntExact(value.toMillis()));
    }

    PostgresArguments locking(PostgresDialect.Locking locking) throws SQLException {
        return bool(locking.joined()).millis(locking.timeout());
    }

    /** Binds the keys, the lower bound, the upper bound and the limit. A range selects one more entry than its limit. */
    PostgresArguments selection(Selection selection) throws SQLException {
        if (selection instanceof Selection.Keys keys) {
            return byteArrays(StoredText.encode(keys.keys()))
                    .bytes(null)
                    .bytes(null)
                    .integer(0);
        }
        return byteArrays(null).range((Selection.Range) selection);
    }

    /** Binds the bounds and the limit of a selection. */
    PostgresArguments range(Selection.Range range) throws SQLException {
        return bounds(range)
                .integer(range.order() == Selection.Order.ASCENDING ? range.limit() + 1 : -range.limit() - 1);
    }

    /** Binds the inclusive lower bound and the exclusive upper bound. */
    PostgresArguments bounds(Selection.Range range) throws SQLException {
        boolean ascending = range.order() == Selection.Order.ASCENDING;
        String low = range.prefix();
        String high = KeyRange.upperBound(range.prefix());
        String after = range.after();
        if (after != null && ascending && after.compareTo(low) >= 0) {
            low = after + '\0';
        } else if (after != null && !ascending && (high == null || after.compareTo(high) < 0)) {
            high = after;
        }
        return bytes(StoredText.encode(low)).bytes(high == null ? null : StoredText.encode(high));
    }

    /** Binds the arguments of {@code sync_commit} from the request id to the selection. The binder supplies the known epoch. */
    PostgresArguments commit(Commit commit, List<LogRecord.Step> steps, PostgresDialect.Binder knownEpoch)
            throws SQLException {
        request(commit, knownEpoch);
        checks(commit.checks());
        mutations(commit, steps);
        leases(commit.mutations().stream().map(Mutation::lease).toList());
        return commit.selection() == Selection.none()
                ? byteArrays(null).bytes(null).bytes(null).integer(0)
                : selection(commit.selection());
    }

    /** Returns whether the commit only checks the version of an entry and replaces its value. */
    static boolean isUpdate(Commit commit) {
        return commit.checks().size() == 1
                && commit.mutations().size() == 1
                && commit.selection() == Selection.none()
                && commit.checks().get(0) instanceof Check.VersionIs check
                && commit.mutations().get(0) instanceof Mutation.Put put
                && check.key().equals(put.key())
                && !check.version().isAbsent()
                && !(put.lease() instanceof LeaseRule.Set);
    }

    /** Binds the arguments of {@code sync_commit_update} from the request id to the lease rule. */
    PostgresArguments update(Commit commit) throws SQLException {
        Version expected = ((Check.VersionIs) commit.checks().get(0)).version();
        Mutation.Put put = (Mutation.Put) commit.mutations().get(0);
        request(commit, arguments -> arguments.bigint(commit.known().epoch()));
        bigint(commit.known().link()).bytes(StoredText.encode(put.key()));
        bigints(new long[] {expected.epoch(), expected.revision(), expected.link()});
        bytes(put.payload().bytes()).bytes(StoredText.encodeHeaders(commit.headers()));
        return text(put.lease() instanceof LeaseRule.Keep ? "k" : "n");
    }

    private void request(Commit commit, PostgresDialect.Binder knownEpoch) throws SQLException {
        bigint(commit.request().sender()).bigint(commit.request().sequence()).bigint(LogRecord.digest(commit));
        knownEpoch.bind(this);
        bigint(commit.known().revision());
        options(commit.options());
    }

    void options(TopicOptions options) throws SQLException {
        bigint(options.retention().changes()).bigint(options.retention().ageMillis());
        if (isNeverIdle(options)) {
            statement.setNull(++bound, Types.BIGINT);
        } else {
            bigint(options.idleMillis());
        }
        bool(options.logPayloads());
    }

    static boolean isNeverIdle(TopicOptions options) {
        return options.idleMillis() > Long.MAX_VALUE / 2; // adding the time would overflow
    }

    private void checks(List<Check> checks) throws SQLException {
        StringBuilder kinds = new StringBuilder();
        byte[][] keys = new byte[checks.size()][];
        long[] versions = new long[3 * checks.size()];
        for (int i = 0; i < keys.length; i++) {
            Version version = Version.ABSENT;
            if (checks.get(i) instanceof Check.VersionIs check) {
                kinds.append('v');
                keys[i] = StoredText.encode(check.key());
                version = check.version();
            } else if (checks.get(i) instanceof Check.Fence check) {
                kinds.append('f');
                keys[i] = StoredText.encode(check.name());
                version = check.token();
            } else {
                kinds.append('e');
                keys[i] = StoredText.encode(((Check.Exists) checks.get(i)).key());
            }
            versions[3 * i] = version.epoch();
            versions[3 * i + 1] = version.revision();
            versions[3 * i + 2] = version.link();
        }
        text(kinds.toString()).byteArrays(keys).bigints(versions);
    }

    private void mutations(Commit commit, List<LogRecord.Step> steps) throws SQLException {
        StringBuilder kinds = new StringBuilder();
        byte[][] keys = new byte[steps.size()][];
        byte[][] payloads = new byte[steps.size()][];
        long[] deltas = new long[steps.size()];
        for (int i = 0; i < keys.length; i++) {
            LogRecord.Step step = steps.get(i);
            kinds.append(step.kind());
            keys[i] = StoredText.encode(step.key());
            if (step.payload() != null) {
                payloads[i] = step.payload().bytes();
            } else if (commit.mutations().get(i) instanceof Mutation.Add add) {
                deltas[i] = add.delta();
            }
        }
        text(kinds.toString()).byteArrays(keys).byteArrays(payloads).bigints(deltas);
        bytes(StoredText.encodeHeaders(commit.headers())).integer(Math.toIntExact(commit.payloadBytes()));
    }

    void leases(List<LeaseRule> leases) throws SQLException {
        StringBuilder rules = new StringBuilder();
        byte[][] ids = new byte[leases.size()][];
        long[] timesToLive = new long[leases.size()];
        for (int i = 0; i < ids.length; i++) {
            LeaseRule rule = leases.get(i);
            if (rule instanceof LeaseRule.Set lease) {
                rules.append(lease.isFixed() ? 'f' : 'r');
                ids[i] = StoredText.encode(lease.id());
                timesToLive[i] = lease.ttlMillis();
            } else {
                rules.append(rule instanceof LeaseRule.Keep ? 'k' : 'n');
            }
        }
        text(rules.toString()).byteArrays(ids).bigints(timesToLive);
    }

    void bigints(long[] values) throws SQLException {
        statement.setObject(++bound, values);
    }

    PostgresArguments bool(boolean value) throws SQLException {
        statement.setBoolean(++bound, value);
        return this;
    }
}
