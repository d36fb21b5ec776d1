package io.distsync.backend.jdbc;

import io.distsync.backend.Change;
import io.distsync.backend.FenceListing;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StaleSnapshot;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicPart;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.BackgroundReads;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.HeadWriter;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.postgres.PostgresAdmin;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The {@link StoreAdmin} of a {@link JdbcSyncBackend}. It sees only the topics of the backend's prefix. */
record JdbcAdmin(Database database, JdbcSettings settings, Workers workers, BackgroundReads reads, HeadWriter writer)
        implements StoreAdmin {

    @Override
    public CompletionStage<TopicListing> listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        TopicScan scan = new TopicScan(settings, filter, cursor, limit);
        if (scan.isEmpty()) {
            return CompletableFuture.completedFuture(new TopicListing(List.of(), null));
        }
        return read(
                "the listing of topics",
                (dialect, connection) ->
                        scan.toPage(dialect.admin().names(connection, scan.low(), scan.high(), scan.window())));
    }

    @Override
    public CompletionStage<Optional<TopicDetails>> describe(String topic) {
        return read(
                "the description of topic '" + topic + "'",
                (dialect, connection) -> dialect.admin().describe(connection, settings.stored(topic)));
    }

    @Override
    public CompletionStage<OptionalLong> count(String topic) {
        return new SharedReads(workers)
                .submitEqual(
                        List.of("count", topic),
                        "the count of topic '" + topic + "'",
                        (dialect, connection) -> dialect.admin().count(connection, settings.stored(topic)));
    }

    @Override
    public CompletionStage<Page> peek(String topic, Selection selection, int maxBytes) {
        return peekTimed(topic, selection, maxBytes).thenApply(TimedPage::page);
    }

    @Override
    public CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
        return read(
                "the read of topic '" + topic + "'",
                (dialect, connection) -> dialect.admin().peek(connection, settings.stored(topic), selection, maxBytes));
    }

    @Override
    public CompletionStage<Version> positionBefore(String topic, int changes) {
        return read(
                "the read of the log of topic '" + topic + "'",
                (dialect, connection) -> dialect.admin().positionBefore(connection, settings.stored(topic), changes));
    }

    @Override
    public CompletionStage<FenceListing> listFences(String topic, @Nullable String cursor, int limit) {
        String low = cursor == null ? "" : cursor + '\0';
        return read(
                "the read of the fences of topic '" + topic + "'",
                (dialect, connection) -> dialect.admin().fences(connection, settings.stored(topic), low, limit));
    }

    @Override
    public CompletionStage<Boolean> load(TopicPart part) {
        String stored = settings.stored(part.topic());
        String action = "the load of part " + part.index() + " of topic '" + part.topic() + "'";
        requireChain(part, action);
        return writer.submit(
                stored,
                action,
                Workers.Effect.WRITE,
                (dialect, connection, locking) -> dialect.admin().load(connection, stored, part, locking));
    }

    @Override
    public CompletionStage<Void> raiseEpoch(long minimum) {
        return writer.submit("", "the raise of the epoch", Workers.Effect.WRITE, (dialect, connection, locking) -> {
                    dialect.admin().raiseEpoch(connection, minimum, locking);
                    return minimum;
                })
                .thenAccept(raised -> {});
    }

    @Override
    public CompletionStage<Long> readEpochFloor() {
        return read(
                "the read of the epoch floor",
                (dialect, connection) -> dialect.admin().epochFloor(connection));
    }

    @Override
    public CompletionStage<Boolean> purge(String topic, Version head, long idleMillis) {
        if (head.isAbsent()) {
            return CompletableFuture.completedFuture(false);
        }
        String stored = settings.stored(topic);
        return writer.submit(
                        stored,
                        "the purge of topic '" + topic + "'",
                        Workers.Effect.WRITE,
                        (dialect, connection, locking) ->
                                dialect.admin().purge(connection, stored, head, idleMillis, locking))
                .thenCompose(step -> step == PostgresAdmin.Purge.UNFINISHED
                        ? purge(topic, head, idleMillis).exceptionally(failure -> {
                            throw new OutcomeUnknownException(
                                    "the log of topic '" + topic + "' is partly purged", failure);
                        })
                        : CompletableFuture.completedFuture(step == PostgresAdmin.Purge.DONE));
    }

    @Override
    public Optional<StoreSnapshot> openSnapshot() {
        return Optional.of(JdbcSnapshot.open(database, settings));
    }

    @Override
    public Optional<StaleSnapshot> openStaleSnapshot() {
        return JdbcSnapshot.openIfReadOnly(database, settings);
    }

    /** The wait for a turn counts towards the timeout. */
    private <R> CompletionStage<R> read(String action, Database.Call<R> call) {
        long deadline = workers.deadline();
        return reads.submit(() -> workers.submit(action, Workers.Effect.NONE, deadline, call));
    }

    /** The log stores each commit as a whole, and derives the revisions, the previous links and the indexes from it. */
    private static void requireChain(TopicPart part, String action) {
        Version position = part.position();
        Change previous = null;
        for (Change change : part.log()) {
            boolean fitsCommit = (previous == null || previous.endsCommit())
                    ? change.index() == 0
                    : change.index() == previous.index() + 1
                            && change.count() == previous.count()
                            && change.request().equals(previous.request())
                            && change.version().epoch() == position.epoch();
            if (!fitsCommit
                    || change.version().revision() != position.revision() + 1
                    || change.previousLink() != position.link()) {
                throw new RejectedException(action + " failed: its log has a gap before " + change.version());
            }
            position = change.version();
            previous = change;
        }
    }
}
