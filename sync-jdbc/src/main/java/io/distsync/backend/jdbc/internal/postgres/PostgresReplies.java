package io.distsync.backend.jdbc.internal.postgres;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.ByteBuffer;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.ServerErrorMessage;

/** Converts the rows that the functions return. The script describes their columns. */
final class PostgresReplies {

    private PostgresReplies() {}

    /** Collects the rows of a selection. */
    private static final class Selected {

        private final List<Entry> entries = new ArrayList<>();
        private Version head = Version.ABSENT;
        private int overdue;
        private final Map<String, Payload> staged = new HashMap<>();
        private boolean reportUse;
        private long payloadBytes;

        void add(String tag, ResultSet row) throws SQLException {
            switch (tag) {
                case "page" -> {
                    head = version(row);
                    reportUse = row.getInt("index") == 1;
                }
                case "entry" -> {
                    Entry entry = entry(row);
                    entries.add(entry);
                    payloadBytes += entry.payload().knownSize();
                }
                case "packed" -> unpack(ByteBuffer.wrap(row.getBytes("payload")));
                case "overdue" -> {
                    if (row.getInt("index") == 1) {
                        staged.put(StoredText.decode(row.getBytes("key")), Payload.ofBytes(row.getBytes("payload")));
                    } else {
                        overdue++;
                    }
                }
                default -> throw new SQLException("the reply has the unknown tag " + tag);
            }
        }

        /** Reads the row of {@code sync_read_packed}. */
        private void unpack(ByteBuffer packed) {
            while (packed.hasRemaining()) {
                Version version = new Version(packed.getLong(), packed.getLong(), packed.getLong());
                String key = StoredText.decode(next(packed));
                Payload payload = Payload.ofBytes(next(packed));
                byte[] lease = next(packed);
                entries.add(new Entry(key, payload, version, lease.length == 0 ? null : StoredText.decode(lease)));
            }
        }

        private static byte[] next(ByteBuffer packed) {
            byte[] bytes = new byte[packed.getInt()];
            packed.get(bytes);
            return bytes;
        }

        Page toPage(Selection selection) {
            if (selection instanceof Selection.Range range) {
                boolean more = entries.size() > range.limit();
                return new Page(head, more ? entries.subList(0, range.limit()) : entries, more);
            }
            Map<String, Entry> byKey = new HashMap<>();
            entries.forEach(entry -> byKey.put(entry.key(), entry));
            List<String> keys = ((Selection.Keys) selection).keys();
            return new Page(
                    head, keys.stream().map(byKey::get).filter(Objects::nonNull).toList(), false);
        }
    }

    static PostgresDialect.Read read(ResultSet rows, Selection selection, PostgresDialect.Payloads payloads)
            throws SQLException {
        Selected selected = new Selected();
        while (rows.next()) {
            selected.add(rows.getString("tag"), rows);
        }
        Page page = selected.toPage(selection);
        boolean needsLock = selected.overdue > 0;
        if (payloads == PostgresDialect.Payloads.BOUNDED
                && selected.payloadBytes >= PostgresDialect.MAX_SNAPSHOT_BYTES) {
            page = new Page(page.head(), page.entries(), true);
        } else if (payloads == PostgresDialect.Payloads.NONE && selection instanceof Selection.Range range) {
            page = new Page(page.head(), page.entries(), selected.entries.size() + selected.overdue > range.limit());
            needsLock = page.more() && page.entries().isEmpty();
        }
        return new PostgresDialect.Read(needsLock ? null : page, selected.reportUse, selected.staged);
    }

    static CommitResult commit(ResultSet rows, Commit commit, List<LogRecord.Step> steps, Consumer<String> contended)
            throws SQLException {
        Selected selected = new Selected();
        List<CommitResult.FailedCheck> failed = new ArrayList<>();
        List<@Nullable Change> outcomes = List.of();
        Version head = Version.ABSENT;
        while (rows.next()) {
            String tag = rows.getString("tag");
            switch (tag) {
                case "too old" -> {
                    return new CommitResult.TooOld(version(rows));
                }
                case "failed" -> failed.add(failedCheck(rows, commit.checks().get(rows.getInt("index"))));
                case "contended" -> contended.accept(StoredText.decode(rows.getBytes("key")));
                case "conflict" -> head = version(rows);
                case "committed" -> {
                    head = version(rows);
                    outcomes = rows.getArray("replaced") == null
                            ? Arrays.asList(new Change[steps.size()])
                            : logRecord(rows, commit.request(), steps, List.of())
                                    .outcomes();
                }
                default -> selected.add(tag, rows);
            }
        }
        Page page = commit.selection() == Selection.none() ? Page.NOTHING : selected.toPage(commit.selection());
        return failed.isEmpty()
                ? new CommitResult.Committed(head, outcomes, page)
                : new CommitResult.Conflict(head, failed, page);
    }

    /** Converts the row of a commit that has changes and no selection. */
    static CommitResult committed(ResultSet row, Commit commit) throws SQLException {
        LogRecord logged = logRecord(row, commit.request(), LogRecord.steps(commit), List.of());
        return new CommitResult.Committed(version(row), logged.outcomes(), Page.NOTHING);
    }

    /** Returns the message for an error that {@code sync_commit} has raised itself, or else {@code null}. */
    static @Nullable String rejection(ServerErrorMessage error, Commit commit, List<LogRecord.Step> steps) {
        String state = String.valueOf(error.getSQLState());
        if (state.equals("DS004")) {
            return "request " + commit.request() + " was already used in topic '" + commit.topic()
                    + "' for another commit";
        }
        if (!Set.of("DS002", "DS003", "DS005").contains(state)) {
            return null;
        }
        int index = Integer.parseInt(requireNonNull(error.getDetail()));
        String entry = "entry '" + steps.get(index).key() + "' of topic '" + commit.topic() + "'";
        return switch (state) {
            case "DS002" -> entry + " holds no decimal integer";
            case "DS003" ->
                "adding " + ((Mutation.Add) commit.mutations().get(index)).delta() + " to " + entry
                        + " would leave the range of ±" + Limits.MAX_INTEGER;
            default -> "a transaction cannot write " + entry + ", because the entry has or would get a renewable lease";
        };
    }

    static History history(ResultSet rows, Version after) throws SQLException {
        if (!rows.next()) {
            return History.ofAbsentTopic(after);
        }
        List<Version> bounds = versions(rows, "bounds");
        LogPage page = new LogPage(after, bounds.get(1), bounds.get(0));
        boolean withPayloads = rows.getBoolean("log_payloads");
        for (boolean present = rows.getString("kinds") != null; present; present = rows.next()) {
            RequestId request = new RequestId(rows.getLong("sender"), rows.getLong("sequence"));
            List<@Nullable Change> outcomes = logRecord(rows, request, steps(rows), numbers(rows, "links"))
                    .outcomes();
            page.add(rows.getLong("previous_epoch"), LogRecord.changes(outcomes, withPayloads));
        }
        return page.toHistory();
    }

    static PostgresDialect.Pulse heartbeat(ResultSet row, String schema) throws SQLException {
        PostgresSchema.checkLayout(schema, row.getInt("layout"), row.getInt("oldest_layout"));
        PostgresSchema.requireMigrated(schema, row.getInt("layout"));
        Map<String, Version> heads = new HashMap<>();
        Array topics = row.getArray("topics");
        if (topics != null) {
            String[] names = (String[]) topics.getArray();
            Long[][] numbers = (Long[][]) row.getArray("heads").getArray();
            for (int i = 0; i < names.length; i++) {
                heads.put(names[i], new Version(numbers[i][0], numbers[i][1], numbers[i][2]));
            }
        }
        return new PostgresDialect.Pulse(
                row.getInt("layout"),
                row.getLong("incarnation"),
                row.getLong("now"),
                row.getBoolean("needs_sweep"),
                row.getBoolean("synchronous"),
                heads);
    }

    static PostgresDialect.Sweep sweep(ResultSet rows) throws SQLException {
        Map<String, Version> heads = new HashMap<>();
        Map<String, List<String>> busy = new HashMap<>();
        boolean progressed = false;
        while (rows.next()) {
            String topic = rows.getString("visited");
            Array busyKeys = rows.getArray("busy_keys");
            if (busyKeys != null) {
                busy.put(
                        topic,
                        Stream.of((byte[][]) busyKeys.getArray())
                                .map(StoredText::decode)
                                .toList());
            } else if (rows.getArray("new_head") != null) {
                heads.put(topic, versions(rows, "new_head").get(0));
            }
            progressed |= busyKeys == null;
        }
        return new PostgresDialect.Sweep(progressed, heads, busy);
    }

    static Version version(ResultSet row) throws SQLException {
        return new Version(row.getLong("epoch"), row.getLong("revision"), row.getLong("link"));
    }

    private static CommitResult.FailedCheck failedCheck(ResultSet row, Check check) throws SQLException {
        return check instanceof Check.Fence
                ? new CommitResult.FailedCheck(check, null, version(row))
                : new CommitResult.FailedCheck(check, row.getBytes("key") == null ? null : entry(row), null);
    }

    static Entry entry(ResultSet row) throws SQLException {
        byte[] lease = row.getBytes("lease");
        return new Entry(
                StoredText.decode(row.getBytes("key")),
                Payload.ofBytes(row.getBytes("payload")),
                version(row),
                lease == null ? null : StoredText.decode(lease));
    }

    private static LogRecord logRecord(
            ResultSet row, RequestId request, List<LogRecord.Step> steps, List<Long> loadedLinks) throws SQLException {
        List<Long> sums = numbers(row, "sums");
        return new LogRecord(
                request,
                steps,
                version(row),
                row.getLong("previous_link"),
                versions(row, "replaced"),
                sums,
                loadedLinks);
    }

    private static List<Long> numbers(ResultSet row, String column) throws SQLException {
        Array numbers = row.getArray(column);
        return numbers == null ? List.of() : List.of((Long[]) numbers.getArray());
    }

    private static List<LogRecord.Step> steps(ResultSet row) throws SQLException {
        String kinds = row.getString("kinds");
        byte[][] keys = (byte[][]) row.getArray("keys").getArray();
        Array logged = row.getArray("payloads");
        byte[][] payloads = logged == null ? new byte[keys.length][] : (byte[][]) logged.getArray();
        List<Map<String, String>> headers = StoredText.decodeHeaders(row.getBytes("headers"));
        List<LogRecord.Step> steps = new ArrayList<>(keys.length);
        for (int i = 0; i < keys.length; i++) {
            steps.add(new LogRecord.Step(
                    kinds.charAt(i),
                    StoredText.decode(keys[i]),
                    payloads[i] == null ? null : Payload.ofBytes(payloads[i]),
                    headers.isEmpty() ? Map.of() : headers.get(i)));
        }
        return steps;
    }

    static List<Version> versions(ResultSet row, String column) throws SQLException {
        Long[] numbers = (Long[]) row.getArray(column).getArray();
        List<Version> versions = new ArrayList<>(numbers.length / 3);
        for (int i = 0; i < numbers.length; i += 3) {
            versions.add(new Version(numbers[i], numbers[i + 1], numbers[i + 2]));
        }
        return versions;
    }
}
