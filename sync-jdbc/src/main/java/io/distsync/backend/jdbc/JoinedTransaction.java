package io.distsync.backend.jdbc;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.BackendTransaction;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.StagingArea;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.SecondConnection;
import io.distsync.backend.jdbc.internal.feed.Announcer;
import io.distsync.backend.jdbc.internal.postgres.PostgresDialect;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the calls of a backend on a connection of the application, without ending its transaction. */
final class JoinedTransaction implements BackendTransaction {

    private static final Duration MOVE_WAIT = Duration.ofSeconds(1);

    private final Connection connection;
    private final PostgresDialect dialect;
    private final JdbcSettings settings;
    private final Announcer announcer;
    private final Mover mover;
    private final SecondConnection second;
    private final Map<String, JoinedStaging> areas = new HashMap<>();

    /** A rollback to a savepoint may have undone a head. Announcing it costs the receivers only a read of the log. */
    private final Map<String, Version> heads = new HashMap<>();

    /** The topics whose head or fence this transaction may hold. Their places could be waiting for it. */
    private final Set<String> locked = new HashSet<>();

    private long lastReplyNanos = System.nanoTime();

    JoinedTransaction(
            Connection connection,
            PostgresDialect dialect,
            JdbcSettings settings,
            Announcer announcer,
            Mover mover,
            SecondConnection second) {
        this.connection = connection;
        this.dialect = dialect;
        this.settings = settings;
        this.announcer = announcer;
        this.mover = mover;
        this.second = second;
    }

    @Override
    public void lock(Collection<String> topics) {
        lockHeads(topics, List.of());
    }

    @Override
    public void lock(String topic, Selection selection) {
        String stored = stored(topic);
        if (areas.containsKey(stored)) { // Two transactions would deadlock if each waited for all streams.
            run("locking the topic '" + topic + "'", () -> lockAndRead(stored, Selection.none()));
        } else {
            lockHeads(List.of(topic), keysOf(selection));
        }
    }

    private void lockHeads(Collection<String> topics, List<String> keys) {
        List<String> sorted =
                topics.stream().map(this::stored).distinct().sorted().toList();
        run("locking the topics " + topics, () -> {
            dialect.lock(connection, sorted, locking(sorted, keys));
            return true;
        });
    }

    @Override
    public Page read(String topic, Selection selection) {
        String stored = stored(topic);
        return read(topic, selection, staged -> hasStaged(stored, selection) ? null : moved(stored, staged));
    }

    /** An outdated snapshot can lack the entries before those that this transaction has staged. Only a locking read detects that. */
    @Override
    public Page readWithoutMoving(String topic, Selection selection) {
        String stored = stored(topic);
        JoinedStaging area = areas.get(stored);
        boolean mayBeOutdated = area != null && !area.seesLatest();
        return read(topic, selection, staged -> mayBeOutdated && hasStaged(stored, selection) ? null : unmoved(staged));
    }

    /** The function gives versions to the staged entries, or returns {@code null} if it cannot. */
    private Page read(String topic, Selection selection, Function<Map<String, Payload>, @Nullable Page> versions) {
        String stored = stored(topic);
        requireNonNull(selection, "selection");
        return run("the read of topic '" + topic + "'", () -> {
            PostgresDialect.Read read = dialect.read(connection, stored, selection, PostgresDialect.Payloads.ALL, true);
            Page page = read.page();
            if (page != null && !read.staged().isEmpty()) {
                Page staged = locked.contains(stored) ? null : versions.apply(read.staged());
                page = staged == null ? null : merge(page, staged, selection);
            }
            return page == null ? lockAndRead(stored, selection) : page;
        });
    }

    /** Has another connection move the entries that this snapshot sees as staged, so that the read locks nothing. */
    private @Nullable Page moved(String stored, Map<String, Payload> staged) {
        Page moved = staged.size() > Limits.MAX_PAGE
                ? null
                : mover.moveAndRead(stored, Selection.keys(List.copyOf(staged.keySet())));
        if (moved == null
                || !staged.equals(moved.entries().stream().collect(Collectors.toMap(Entry::key, Entry::payload)))) {
            return null; // An erasure since the snapshot would otherwise mix two moments.
        }
        return moved;
    }

    private static Page unmoved(Map<String, Payload> staged) {
        List<Entry> entries = staged.entrySet().stream()
                .map(entry -> new Entry(entry.getKey(), entry.getValue(), StagingArea.UNMOVED, null))
                .toList();
        return new Page(StagingArea.UNMOVED, entries, false);
    }

    private static Page merge(Page page, Page staged, Selection selection) {
        Page merged = new SortedEntries()
                .addAll(page.entries())
                .addAll(staged.entries())
                .page(staged.head(), selection);
        return new Page(merged.head(), merged.entries(), merged.more() || page.more());
    }

    private boolean hasStaged(String stored, Selection selection) {
        JoinedStaging area = areas.get(stored);
        return area != null && area.refresh().hasStaged(selection);
    }

    private Page lockAndRead(String stored, Selection selection) throws SQLException {
        Page page = dialect.expireAndRead(
                connection,
                stored,
                selection,
                PostgresDialect.Payloads.ALL,
                locking(List.of(stored), keysOf(selection)));
        heads.put(stored, page.head());
        return page;
    }

    /** A transaction that may hold the head does not stage, because other connections cannot see or extend its entries. */
    @Override
    public Optional<StagingArea> staging(String topic) {
        String stored = stored(topic);
        return !locked.contains(stored)
                        && mover.hasStarted(() -> run(
                                "the staged append to topic '" + topic + "'",
                                () -> dialect.staging().hasStarted(connection)))
                ? Optional.of(areas.computeIfAbsent(stored, absent -> new JoinedStaging(this, mover, second, stored))
                        .refresh())
                : Optional.empty();
    }

    @Override
    public CommitResult commit(Commit commit) {
        String stored = stored(commit.topic());
        if (commit.payloadBytes() > settings.maxPayloadBytes()) {
            throw new IllegalArgumentException("payloads of a commit may have at most " + settings.maxPayloadBytes()
                    + " bytes, but this one for topic '" + commit.topic() + "' has " + commit.payloadBytes());
        }
        CommitResult result = run(
                "the commit to topic '" + commit.topic() + "'",
                () -> dialect.commit(connection, stored, commit, locking(List.of(stored), commit.keys())));
        heads.put(stored, result.head());
        return result;
    }

    @Override
    public @Nullable Version raiseFence(String topic, String name, Version token) {
        String stored = stored(topic);
        Limits.checkKey(name);
        requireNonNull(token, "token");
        Version recorded = run(
                "the fence of topic '" + topic + "'",
                () -> dialect.raiseFence(connection, stored, name, token, locking(List.of(stored), List.of())));
        return recorded.isNewerThan(token) ? recorded : null;
    }

    @Override
    public void afterCommit() {
        heads.forEach(announcer::announce);
        heads.clear();
        areas.keySet().forEach(mover::request);
        if (!areas.values().stream().allMatch(JoinedStaging::seesLatest)) {
            mover.await(
                    areas::containsKey,
                    MOVE_WAIT); // A move after its snapshot could fail the caller's next transaction.
        }
        areas.clear();
    }

    /** Before its first lock in a topic, the transaction gives way to the nodes that are waiting for their turn. */
    PostgresDialect.Locking locking(List<String> topics, Collection<String> keys) {
        List<String> awaited =
                topics.stream().filter(topic -> !locked.contains(topic)).toList();
        locked.addAll(awaited);
        return new PostgresDialect.Locking(
                true,
                settings.transactionIdleTimeout(),
                settings.explicitIdleTimeout() != null,
                awaited,
                List.copyOf(keys));
    }

    private static List<String> keysOf(Selection selection) {
        return selection instanceof Selection.Keys selected ? selected.keys() : List.of();
    }

    private String stored(String topic) {
        return settings.stored(Limits.checkTopic(topic));
    }

    <R> R run(String action, Database.Call<R> call) {
        return run(action, () -> call.run(dialect, connection));
    }

    /** No failure leaves an effect, because only the application can commit the transaction. */
    private <R> R run(String action, Statements<R> statements) {
        long pauseNanos = System.nanoTime() - lastReplyNanos;
        try {
            if (connection.getAutoCommit()) {
                throw new IllegalStateException(
                        action + " needs a transaction, but the connection is in auto-commit mode");
            }
            return statements.run();
        } catch (SQLException e) {
            throw notApplied(action, e, pauseNanos);
        } finally {
            lastReplyNanos = System.nanoTime();
        }
    }

    /** The server's last message can be lost with the connection. A long pause then only suggests the idle timeout. */
    private NotAppliedException notApplied(String action, SQLException error, long pauseNanos) {
        String state = String.valueOf(error.getSQLState());
        boolean certain = state.equals("25P03");
        if (certain
                || (state.startsWith("08")
                        && pauseNanos >= settings.transactionIdleTimeout().toNanos())) {
            return new BackendUnavailableException(
                    action + " failed: the session has ended, " + (certain ? "" : "probably ")
                            + "because the transaction was idle for too long; the limit is"
                            + " sync.jdbc.transaction-idle-timeout ("
                            + settings.transactionIdleTimeout().toMillis()
                            + " ms)"
                            + (settings.explicitIdleTimeout() == null
                                    ? ", unless the session has its own idle_in_transaction_session_timeout"
                                    : ""),
                    error);
        }
        return Database.notApplied(action, dialect, error);
    }

    private interface Statements<R> {
        R run() throws SQLException;
    }
}
