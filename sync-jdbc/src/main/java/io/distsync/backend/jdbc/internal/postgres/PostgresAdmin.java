package io.distsync.backend.jdbc.internal.postgres;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.FenceListing;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.RejectedException;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls the functions for the inventory, backups and restores. Its reads never wait for a locked topic.
 *
 * <p>The class is long because it holds the text of its statements.
 */
public record PostgresAdmin(PostgresDialect dialect) {

    /**
     * A name in the tables, which may belong to another prefix or to a dropped topic.
     *
     * @param used whether the topic has a change or a fence
     */
    public record Name(String stored, boolean used) {}

    /**
     * The start of a snapshot.
     *
     * @param dialect runs its calls inside the transaction of the snapshot
     * @param millis the time of the server
     */
    public record Moment(PostgresDialect dialect, long millis) {}

    /** The result of one step of a purge. */
    public enum Purge {
        REFUSED,
        UNFINISHED,
        DONE
    }

    /**
     * One statement suffices for a purge: if the head is unchanged after the wait for its lock, the
     * snapshot has the whole log. {@code sync_epoch_floor} fails while a dump is being restored.
     */
    private static final String PURGE = """
            WITH head AS (
                SELECT topic, revision, base_revision FROM @schema@.sync_topic
                WHERE topic = ? AND ARRAY[epoch, revision, link] = ? AND entries = 0 AND loaded_parts IS NULL
                    AND (SELECT @schema@.sync_begin(false, ?) AND @schema@.sync_epoch_floor() >= 0)
                FOR NO KEY UPDATE),
            trimmed AS (
                DELETE FROM @schema@.sync_log WHERE ctid = ANY (ARRAY(
                    SELECT ctid FROM @schema@.sync_log
                    WHERE topic = (SELECT topic FROM head) AND revision > (SELECT base_revision FROM head)
                        AND (revision < (SELECT revision FROM head) OR kinds !~ '^[de]+$')
                    ORDER BY revision LIMIT @limit@))
                RETURNING epoch, revision, link),
            base AS (SELECT * FROM trimmed ORDER BY revision DESC LIMIT 1)
            UPDATE @schema@.sync_topic SET
                base_epoch = coalesce((SELECT epoch FROM base), base_epoch),
                base_revision = coalesce((SELECT revision FROM base), base_revision),
                base_link = coalesce((SELECT link FROM base), base_link),
                idle_millis = ?, used_at = @schema@.sync_now(), review_at = @schema@.sync_now() + ?
            WHERE topic = (SELECT topic FROM head)
            RETURNING (SELECT count(*) FROM trimmed) < @limit@""".replace("@limit@", "512");

    /**
     * The limits of the server suit short transactions. The new one still frees the snapshot of a reader that has stopped. The other
     * settings keep a page from sorting its whole topic if the statistics are outdated.
     */
    private static final String START_SNAPSHOT = """
            SELECT @schema@.sync_now(), set_config('idle_in_transaction_session_timeout', '5min', true),
                set_config('enable_seqscan', 'off', true), set_config('enable_bitmapscan', 'off', true), set_config('jit', 'off', true),
                CASE WHEN current_setting('transaction_timeout', true) <> '0'
                    THEN set_config('transaction_timeout', '0', true) END,
                EXISTS (SELECT FROM @schema@.sync_staged_topics()) AS staged""";

    private static final String BEGIN_SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;\n";

    /** The functions recognize a read-only server by this default. The transaction itself stays read-only. */
    private static final String ACCEPT_READ_ONLY = "SET LOCAL default_transaction_read_only = off;\n";

    /** A snapshot with staged events would hold half of their transaction. The next attempt follows in the same round trip. */
    private static final String MOVE_STAGED =
            "ROLLBACK; " + PostgresDialect.inTransactions("SELECT @schema@.sync_prepare_snapshot()") + "; ";

    /** Keeps a listing from moving staged events, for which it might have to wait. */
    private static final String READ_ONLY =
            " WHERE (SELECT set_config('transaction_read_only', 'on', true) IS NOT NULL)";

    /**
     * Has the rows of {@code sync_peek}. That function reads the clock, so in an old snapshot it would pass over leases that their
     * holders have renewed since. The length of a payload is known without fetching it.
     */
    private static final String STORED_ENTRIES = """
            SELECT 0 AS number, 'page' AS tag, epoch, revision, link,
                NULL::bytea AS key, NULL::bytea AS lease, NULL::bytea AS payload, NULL::bigint[] AS sums
            FROM @schema@.sync_topic WHERE topic = ?
            UNION ALL
            SELECT number, CASE WHEN fits THEN 'entry' ELSE 'more' END, epoch, revision, link,
                key, lease, CASE WHEN fits THEN payload END, ARRAY[deadline - ?]
            FROM (
                SELECT *, lag(fits, 1, true) OVER (ORDER BY key) AS needed FROM (
                    SELECT *, row_number() OVER page AS number,
                        row_number() OVER page <= @limit@ AND sum(length(payload)) OVER page - length(payload) < ? AS fits
                    FROM (SELECT * FROM @schema@.sync_entry WHERE topic = ? AND key >= ? ORDER BY key LIMIT @limit@ + 1) e
                    WINDOW page AS (ORDER BY key ROWS UNBOUNDED PRECEDING)) measured) marked
            WHERE needed ORDER BY number""".replace("@limit@", Integer.toString(Limits.MAX_PAGE));

    /** Finds the ended leases by their deadline, whatever the size of the topic is. A renewable one may have a grace period. */
    private static final String COUNT = """
            SELECT entries - ended.count AS entries, coalesce(ended.renewable, false) AS is_uncertain
            FROM @schema@.sync_describe(?) details, LATERAL (
                SELECT count(*), bool_or(renewable) AS renewable FROM @schema@.sync_entry
                WHERE details.longest_ttl > 0 AND deadline BETWEEN 0 AND (SELECT @schema@.sync_now()) AND topic || '' = ?) ended""";

    /** Returns the first names from {@code low} (inclusive) to {@code high} (exclusive), in the order of their characters. */
    public List<Name> names(Connection connection, String low, String high, int limit) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_list_topics", 3) + READ_ONLY,
                false,
                arguments -> arguments.text(low).text(high).integer(limit),
                PostgresAdmin::toNames);
    }

    public Optional<TopicDetails> describe(Connection connection, String topic) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_describe", 1),
                false,
                arguments -> arguments.text(topic),
                row -> row.next() ? Optional.of(toDetails(row)) : Optional.empty());
    }

    public OptionalLong count(Connection connection, String topic) throws SQLException {
        return dialect.call(
                connection,
                inSchema(COUNT),
                false,
                arguments -> arguments.text(topic).text(topic),
                row -> {
                    if (!row.next()) {
                        return OptionalLong.of(0);
                    }
                    return row.getBoolean("is_uncertain")
                            ? OptionalLong.empty()
                            : OptionalLong.of(row.getLong("entries"));
                });
    }

    public TimedPage peek(Connection connection, String topic, Selection selection, int maxBytes) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_peek", 6),
                false,
                arguments -> arguments.text(topic).selection(selection).integer(maxBytes),
                PostgresAdmin::toPage);
    }

    /** Begins a read-only transaction that sees one snapshot. The caller ends it. */
    public Moment beginSnapshot(Connection connection) throws SQLException {
        String begin = BEGIN_SNAPSHOT + START_SNAPSHOT;
        long deadline = System.nanoTime() + JdbcSettings.SETUP_TIMEOUT.toNanos();
        for (String sql = begin; System.nanoTime() - deadline < 0; sql = MOVE_STAGED + begin) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(PostgresPooler.mark(connection, dialect.isPooled(), inSchema(sql)));
                ResultSet row = PostgresDialect.only(lastResult(statement));
                if (!row.getBoolean("staged")) {
                    return new Moment(dialect.insideTransaction(), row.getLong(1));
                }
            } catch (SQLException e) {
                if (dialect.classify(e) != PostgresDialect.ErrorKind.LOCKED) {
                    throw e;
                }
            }
        }
        throw BackendUnavailableException.busy(
                "the snapshot did not start, because staged events could not move within "
                        + JdbcSettings.SETUP_TIMEOUT.toSeconds()
                        + " s; a transaction holds their event store, or an import is still moving");
    }

    /** Begins such a transaction on a read-only server, where staged events cannot move. Fails if there are any. */
    public Moment beginStaleSnapshot(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            String sql = inSchema(BEGIN_SNAPSHOT + ACCEPT_READ_ONLY + START_SNAPSHOT);
            statement.execute(PostgresPooler.mark(connection, dialect.isPooled(), sql));
            ResultSet row = PostgresDialect.only(lastResult(statement));
            if (row.getBoolean("staged")) {
                throw new RejectedException(
                        inSchema(
                                "the backup would lack committed events that are still staged on the read-only server;"
                                        + " use pg_dump, or first move them with: BEGIN READ WRITE; SELECT @schema@.sync_prepare_snapshot(); COMMIT"));
            }
            return new Moment(dialect.insideTransaction(), row.getLong(1));
        }
    }

    private static ResultSet lastResult(Statement statement) throws SQLException {
        ResultSet last = statement.getResultSet();
        while (statement.getMoreResults(Statement.KEEP_CURRENT_RESULT) || statement.getUpdateCount() >= 0) {
            last = statement.getResultSet();
        }
        return last;
    }

    /** Implements {@link io.distsync.backend.StoreSnapshot#entries}, from the key {@code low} (inclusive). */
    public TimedPage storedEntries(Connection connection, String topic, String low, int maxBytes, long nowMillis)
            throws SQLException {
        return dialect.call(
                connection,
                inSchema(STORED_ENTRIES),
                false,
                arguments -> arguments
                        .text(topic)
                        .bigint(nowMillis)
                        .integer(maxBytes)
                        .text(topic)
                        .bytes(StoredText.encode(low)),
                PostgresAdmin::toPage);
    }

    public Version positionBefore(Connection connection, String topic, int changes) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_position_before", 2),
                false,
                arguments -> arguments.text(topic).integer(changes),
                row -> row.next() ? PostgresReplies.versions(row, "version").get(0) : Version.ABSENT);
    }

    /** Returns the first fences from the name {@code low} (inclusive). The cursor of the page is its last name. */
    public FenceListing fences(Connection connection, String topic, String low, int limit) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_list_fences", 3),
                false,
                arguments -> arguments.text(topic).bytes(StoredText.encode(low)).integer(limit + 1),
                rows -> toFences(rows, limit));
    }

    /** Stores a part whose log is an unbroken chain of whole commits. */
    public boolean load(Connection connection, String topic, TopicPart part, PostgresDialect.Locking locking)
            throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_load", 31),
                false,
                arguments -> {
                    arguments.text(topic).bigint(part.index()).bool(part.last()).options(part.options());
                    arguments.bigints(numbers(Stream.of(part.position())));
                    arguments.bigints(numbers(Stream.of(part.head())));
                    bindChanges(arguments, part.log());
                    bindCommits(arguments, part);
                    bindState(arguments, part);
                    arguments.millis(locking.timeout());
                },
                row -> PostgresDialect.only(row).getBoolean(1));
    }

    /** Raises the lowest epoch of later changes, for every prefix. */
    public void raiseEpoch(Connection connection, long minimum, PostgresDialect.Locking locking) throws SQLException {
        dialect.call(
                connection,
                dialect.callOf("sync_raise_epoch", 2),
                false,
                arguments -> arguments.bigint(minimum).millis(locking.timeout()),
                ResultSet::next);
    }

    /** Returns the highest of the raised epoch and the epochs of dropped topics, for every prefix. */
    public long epochFloor(Connection connection) throws SQLException {
        return dialect.call(
                connection,
                dialect.callOf("sync_epoch_floor", 0),
                false,
                arguments -> {},
                row -> PostgresDialect.only(row).getLong(1));
    }

    /** Makes one bounded step of {@link io.distsync.backend.StoreAdmin#purge}, starting with the oldest commits. */
    public Purge purge(
            Connection connection, String topic, Version head, long idleMillis, PostgresDialect.Locking locking)
            throws SQLException {
        return dialect.call(
                connection,
                inSchema(PURGE),
                false,
                arguments -> {
                    arguments.text(topic).bigints(numbers(Stream.of(head)));
                    arguments.millis(locking.timeout());
                    arguments.bigint(idleMillis).bigint(idleMillis);
                },
                row -> !row.next() ? Purge.REFUSED : row.getBoolean(1) ? Purge.DONE : Purge.UNFINISHED);
    }

    private String inSchema(String sql) {
        return sql.replace("@schema@", PostgresSchema.quote(dialect.schema()));
    }

    private static List<Name> toNames(ResultSet rows) throws SQLException {
        List<Name> names = new ArrayList<>();
        while (rows.next()) {
            names.add(new Name(rows.getString("visited"), rows.getBoolean("used")));
        }
        return names;
    }

    private static TopicDetails toDetails(ResultSet row) throws SQLException {
        List<Version> bounds = PostgresReplies.versions(row, "bounds");
        TopicOptions options = new TopicOptions(
                new TopicOptions.Retention(row.getLong("retained_changes"), row.getLong("retained_millis")),
                row.getBoolean("log_payloads"),
                Objects.requireNonNullElse(row.getObject("idle_millis", Long.class), Long.MAX_VALUE));
        return new TopicDetails(
                bounds.get(0),
                bounds.get(1),
                row.getLong("entries"),
                row.getLong("bytes"),
                row.getLong("longest_ttl"),
                options);
    }

    private static TimedPage toPage(ResultSet rows) throws SQLException {
        Version head = rows.next() ? PostgresReplies.version(rows) : Version.ABSENT;
        List<Entry> entries = new ArrayList<>();
        Map<String, Long> remaining = new HashMap<>();
        while (rows.next()) {
            if (rows.getString("tag").equals("more")) {
                return new TimedPage(new Page(head, entries, true), remaining);
            }
            Entry entry = PostgresReplies.entry(rows);
            entries.add(entry);
            long millis = entry.leaseId() == null
                    ? 0
                    : ((Long[]) rows.getArray("sums").getArray())[0];
            if (millis > 0) {
                remaining.put(entry.key(), millis);
            }
        }
        return new TimedPage(new Page(head, entries, false), remaining);
    }

    private static FenceListing toFences(ResultSet rows, int limit) throws SQLException {
        Map<String, Version> tokens = new HashMap<>();
        String last = null;
        while (rows.next()) {
            if (tokens.size() == limit) {
                return new FenceListing(tokens, last);
            }
            last = StoredText.decode(rows.getBytes("name"));
            tokens.put(last, PostgresReplies.version(rows));
        }
        return new FenceListing(tokens, null);
    }

    private static void bindChanges(PostgresArguments arguments, List<Change> log) throws SQLException {
        arguments.text(log.stream().map(change -> String.valueOf(kind(change))).collect(Collectors.joining()));
        arguments.byteArrays(StoredText.encode(log.stream().map(Change::key).toList()));
        arguments.byteArrays(log.stream().map(change -> bytes(change.payload())).toArray(byte[][]::new));
        arguments.bigints(
                log.stream().mapToLong(change -> change.version().link()).toArray());
        arguments.bigints(numbers(log.stream().map(Change::previous)));
    }

    private static void bindCommits(PostgresArguments arguments, TopicPart part) throws SQLException {
        List<List<Change>> commits = new ArrayList<>();
        for (int first = 0;
                first < part.log().size();
                first += part.log().get(first).count()) {
            commits.add(part.log().subList(first, first + part.log().get(first).count()));
        }
        long before = part.position().revision();
        List<ToLongFunction<List<Change>>> columns = List.of(
                commit -> commit.get(0).version().revision() - before,
                commit -> commit.get(commit.size() - 1).version().revision() - before,
                commit -> commit.get(0).version().epoch(),
                commit -> commit.get(0).request().sender(),
                commit -> commit.get(0).request().sequence(),
                commit -> commit.stream().mapToLong(PostgresAdmin::payloadSize).sum());
        for (ToLongFunction<List<Change>> column : columns) {
            arguments.bigints(commits.stream().mapToLong(column).toArray());
        }
        arguments.byteArrays(commits.stream().map(PostgresAdmin::headers).toArray(byte[][]::new));
    }

    private static void bindState(PostgresArguments arguments, TopicPart part) throws SQLException {
        Map<String, Entry> entries = new LinkedHashMap<>(); // one statement cannot write a key twice
        part.entries().forEach(entry -> entries.put(entry.key(), entry));
        arguments.byteArrays(StoredText.encode(List.copyOf(entries.keySet())));
        arguments.byteArrays(
                entries.values().stream().map(entry -> entry.payload().bytes()).toArray(byte[][]::new));
        arguments.bigints(numbers(entries.values().stream().map(Entry::version)));
        arguments.leases(entries.values().stream()
                .map(entry -> Objects.<LeaseRule>requireNonNullElse(part.leaseOf(entry), LeaseRule.none()))
                .toList());
        arguments.byteArrays(StoredText.encode(part.removedKeys()));
        List<String> names = List.copyOf(part.fences().keySet());
        arguments.byteArrays(StoredText.encode(names));
        arguments.bigints(numbers(names.stream().map(part.fences()::get)));
    }

    private static char kind(Change change) {
        return switch (change.cause()) {
            case WRITE -> LogRecord.PUT;
            case DELETE -> LogRecord.DELETE;
            case EXPIRED -> LogRecord.EXPIRE;
        };
    }

    private static byte @Nullable [] headers(List<Change> commit) {
        List<Map<String, String>> headers = commit.stream().map(Change::headers).toList();
        return headers.stream().allMatch(Map::isEmpty) ? null : StoredText.encodeHeaders(headers);
    }

    private static byte @Nullable [] bytes(@Nullable Payload payload) {
        return payload == null ? null : payload.bytes();
    }

    private static long payloadSize(Change change) {
        Payload payload = change.payload();
        return payload == null ? 0 : payload.bytes().length;
    }

    private static long[] numbers(Stream<Version> versions) {
        return versions.flatMapToLong(version -> LongStream.of(version.epoch(), version.revision(), version.link()))
                .toArray();
    }
}
