package io.distsync.backend.redis;

import io.distsync.backend.FenceListing;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.TopicPart;
import io.distsync.backend.redis.internal.connection.Failures;
import io.distsync.backend.redis.internal.connection.TopicRouter;
import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.script.AdminReplies;
import io.distsync.backend.redis.internal.script.LoadScript;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.Replies;
import io.distsync.backend.redis.internal.script.ScanCursor;
import io.distsync.backend.redis.internal.script.ScriptArguments;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.version.Version;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs the scripts for the inventory, backups, restores and removals (ADR 0011). */
final class RedisStoreAdmin implements StoreAdmin {

    /** The reply of {@code purge.lua} after it has saved only some of the unsent commits. */
    private static final long PURGE_UNFINISHED = 2;

    /** Redis copies each field that a scan visits, and half of the fields of a state are payloads. */
    private static final int MAX_FIELDS_PER_STEP = 256;

    private final TopicRouter router;
    private final Names names;
    private final DueSlots dueSlots;
    private final TopicScan scan;
    private final EpochFloors floors;
    private final int maxPayloadBytes;

    RedisStoreAdmin(Topology topology, TopicRouter router, Names names, DueSlots dueSlots, int maxPayloadBytes) {
        this.router = router;
        this.names = names;
        this.dueSlots = dueSlots;
        this.maxPayloadBytes = maxPayloadBytes;
        scan = new TopicScan(topology, names);
        floors = new EpochFloors(topology, names, scan);
    }

    @Override
    public CompletionStage<TopicListing> listTopics(TopicFilter filter, @Nullable String cursor, int limit) {
        return scan.list(filter, ScanCursor.parse(cursor), limit, TopicScan.State::hasChangeOrFence);
    }

    @Override
    public CompletionStage<Optional<TopicDetails>> describe(String topic) {
        byte[][] arguments = {ScriptArguments.ascii(topic)};
        return router.runIdempotent(Kind.DESCRIBE, topic, arguments, reply -> AdminReplies.details(topic, reply));
    }

    @Override
    public CompletionStage<OptionalLong> count(String topic) {
        byte[][] arguments = {ScriptArguments.ascii(topic)};
        return router.runIdempotent(Kind.COUNT, topic, arguments, reply -> {
            Replies.requireKind("N", topic, reply);
            return reply.size() > 1 ? OptionalLong.of(Replies.number(reply, 1)) : OptionalLong.empty();
        });
    }

    @Override
    public CompletionStage<Page> peek(String topic, Selection selection, int maxBytes) {
        return peekTimed(topic, selection, maxBytes).thenApply(TimedPage::page);
    }

    @Override
    public CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
        byte[][] arguments = ScriptArguments.peek(topic, selection, maxBytes);
        return router.runIdempotent(Kind.PEEK, topic, arguments, reply -> AdminReplies.timedPage(topic, reply));
    }

    @Override
    public CompletionStage<Version> positionBefore(String topic, int changes) {
        byte[][] arguments = {ScriptArguments.ascii(topic), ScriptArguments.ascii(changes)};
        return router.runIdempotent(Kind.SEEK, topic, arguments, reply -> {
            Replies.requireKind("P", topic, reply);
            return Replies.version(reply, 1);
        });
    }

    @Override
    public CompletionStage<FenceListing> listFences(String topic, @Nullable String cursor, int limit) {
        byte[][] arguments = {
            ScriptArguments.ascii(topic),
            ScriptArguments.ascii(ScanCursor.parsePosition(cursor)),
            ScriptArguments.ascii(Math.min(limit, MAX_FIELDS_PER_STEP))
        };
        return router.runIdempotent(Kind.FENCES, topic, arguments, reply -> AdminReplies.fences(topic, reply));
    }

    @Override
    public CompletionStage<Boolean> load(TopicPart part) {
        String topic = part.topic();
        byte[][] arguments = LoadScript.arguments(part, maxPayloadBytes);
        return announceSweep(part)
                .thenCompose(announced -> router.sendCommit(
                        topic,
                        server -> server.run(Kind.LOAD, names.keys(topic), arguments)
                                .thenApply(reply -> AdminReplies.loaded(topic, reply))));
    }

    /** Makes the nodes sweep the slot of a topic that can become idle or has leases. */
    private CompletionStage<Void> announceSweep(TopicPart part) {
        long dueMillis = part.leaseMillis().values().stream()
                .reduce(part.last() ? part.options().idleMillis() : Long.MAX_VALUE, Math::min);
        if (dueMillis == Long.MAX_VALUE) {
            return CompletableFuture.completedFuture(null);
        }
        return announceSweep(part.topic(), dueMillis);
    }

    private CompletionStage<Void> announceSweep(String topic, long dueMillis) {
        int slot = names.slot(topic);
        dueSlots.expect(slot, dueMillis);
        return dueSlots.announce(slot).exceptionally(failure -> {
            throw Failures.ofRead(topic, failure);
        });
    }

    @Override
    public CompletionStage<Void> raiseEpoch(long minimum) {
        ScriptArguments.checkEpoch(minimum);
        return floors.raise(minimum);
    }

    @Override
    public CompletionStage<Long> readEpochFloor() {
        return floors.readHighest();
    }

    @Override
    public CompletionStage<Boolean> isFull(String topic) {
        byte[][] arguments = {ScriptArguments.ascii(topic)};
        return router.runIdempotent(Kind.FULL, topic, arguments, reply -> {
            Replies.requireKind("M", topic, reply);
            return reply.get(1).equals(1L);
        });
    }

    @Override
    public CompletionStage<Boolean> purge(String topic, Version head, long idleMillis) {
        if (head.isAbsent()) {
            return CompletableFuture.completedFuture(false);
        }
        byte[][] arguments = ScriptArguments.purge(topic, head, idleMillis);
        return announceSweep(topic, idleMillis)
                .thenCompose(announced -> router.sendCommit(
                        topic,
                        server -> server.run(Kind.PURGE, names.keys(topic), arguments)
                                .thenApply(reply -> {
                                    Replies.requireKind("P", topic, reply);
                                    return Replies.number(reply, 1);
                                })))
                .thenCompose(outcome -> outcome == PURGE_UNFINISHED
                        ? purge(topic, head, idleMillis)
                        : CompletableFuture.completedFuture(outcome == 1));
    }
}
