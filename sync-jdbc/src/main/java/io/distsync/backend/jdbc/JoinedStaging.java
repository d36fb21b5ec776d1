package io.distsync.backend.jdbc;

import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.StagingArea;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.connection.Database;
import io.distsync.backend.jdbc.internal.connection.SecondConnection;
import io.distsync.backend.jdbc.internal.postgres.PostgresStaging;
import io.distsync.error.NotAppliedException;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The staged appends of one transaction to one event store. Above {@code READ COMMITTED}, it reads through the {@link Mover}, whose
 * connections do not see the transaction. It therefore remembers its own entries.
 */
final class JoinedStaging implements StagingArea {

    private record Staged(PostgresStaging.Row row, List<Mutation.Put> entries) {}

    private final JoinedTransaction transaction;
    private final Mover mover;
    private final SecondConnection second;
    private final String topic;
    private final Deque<Staged> appends = new ArrayDeque<>();
    private final NavigableMap<String, Entry> own = new TreeMap<>();
    private final Set<String> heldFences = new HashSet<>();
    private boolean seesLatest = true;
    private long ticket;

    JoinedStaging(JoinedTransaction transaction, Mover mover, SecondConnection second, String topic) {
        this.transaction = transaction;
        this.mover = mover;
        this.second = second;
        this.topic = topic;
    }

    /** Forgets the appends that a savepoint has rolled back, since nobody need report savepoints. */
    JoinedStaging refresh() {
        while (!appends.isEmpty()
                && !run((dialect, connection) -> dialect.staging()
                        .contains(connection, topic, appends.getLast().row()))) {
            appends.removeLast().entries().forEach(put -> own.remove(put.key()));
        }
        return this;
    }

    boolean hasStaged(Selection selection) {
        return !new SortedEntries(own).select(selection).isEmpty();
    }

    boolean seesLatest() {
        return seesLatest;
    }

    @Override
    public Locked lock(String prefix, String turnKey, Collection<String> fences) {
        Selection last = Selection.last(prefix, 1);
        PostgresStaging.Request request = new PostgresStaging.Request(
                prefix, hasStaged(last), turnKey, fences.stream().sorted().toList());
        Optional<PostgresStaging.Found> reply = run((dialect, connection) ->
                dialect.staging().lock(connection, topic, request, transaction.locking(List.of(), List.of())));
        seesLatest = reply.isPresent();
        heldFences.addAll(fences);
        PostgresStaging.Found found = reply.orElseGet(() -> find(request.fences(), withoutOwn(last)));
        ticket = Math.max(ticket + 1, found.ticket());
        return new Locked(merge(found, last).entries().stream().findFirst().orElse(null), found.fences());
    }

    @Override
    public Map<String, Version> fences(Collection<String> names) {
        return find(List.copyOf(names), Selection.none()).fences();
    }

    @Override
    public boolean holdsFence(String name) {
        return heldFences.contains(name);
    }

    @Override
    public Page read(Selection selection) {
        if (selection instanceof Selection.Range range && range.order() == Selection.Order.ASCENDING) {
            throw new IllegalArgumentException("a staging area reads a range only in descending order");
        }
        return merge(find(List.of(), withoutOwn(selection)), selection);
    }

    @Override
    public void add(List<Mutation.Put> entries, Payload indexPart, long size) {
        appends.add(new Staged(
                run((dialect, connection) ->
                        dialect.staging().insert(connection, topic, ticket, entries, indexPart, size)),
                entries));
        entries.forEach(put -> own.put(put.key(), new Entry(put.key(), put.payload(), UNMOVED, null)));
    }

    @Override
    public void beforeCommit() {
        run((dialect, connection) -> {
            dialect.staging().end(connection);
            return true;
        });
    }

    @Override
    public boolean preparesInTransaction() {
        return seesLatest && second.isPooled();
    }

    @Override
    public void requireConnectionFor(CompletableFuture<?> call) {
        second.requireFor("a staged append with a new fencing token or above READ COMMITTED", call);
    }

    private PostgresStaging.Found find(List<String> fences, Selection selection) {
        Optional<PostgresStaging.Found> found = seesLatest
                ? run((dialect, connection) -> dialect.staging().read(connection, topic, fences, selection, true))
                : Optional.empty();
        return found.or(() -> mover.read(
                        (dialect, connection) -> dialect.staging().read(connection, topic, fences, selection, false)))
                .orElseThrow();
    }

    /** Ends a range before the own chunks, because another connection would pass over all their rows. */
    private Selection withoutOwn(Selection selection) {
        return selection instanceof Selection.Range range && hasStaged(range)
                ? new Selection.Range(range.prefix(), own.ceilingKey(range.prefix()), range.limit(), range.order())
                : selection;
    }

    private Page merge(PostgresStaging.Found found, Selection selection) {
        return new SortedEntries(found.entries())
                .addAll(new SortedEntries(own).select(selection))
                .page(UNMOVED, selection);
    }

    private <R> R run(Database.Call<R> call) {
        try {
            return transaction.run("the staged append to topic '" + JdbcSettings.unprefixed(topic) + "'", call);
        } catch (NotAppliedException e) {
            mover.forgetStart();
            throw e;
        }
    }
}
