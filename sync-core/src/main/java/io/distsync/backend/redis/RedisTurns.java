package io.distsync.backend.redis;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.Commit;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.redis.internal.connection.TopicRouter;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.redis.internal.script.TurnScript;
import io.distsync.backend.redis.internal.script.TurnScript.Handover;
import io.distsync.backend.support.AbstractTurns;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.time.Scheduler;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The turns of one node (ADR 0011). A script can publish only within its slot, so the node has a channel for each slot in
 * which it has requested a place. It stays subscribed until the backend closes. Thread-safe.
 */
final class RedisTurns extends AbstractTurns {

    private static final Logger log = LoggerFactory.getLogger(RedisTurns.class);

    private record Inbox(String channel, CompletableFuture<Void> subscribed) {}

    private final TopicRouter router;
    private final Names names;
    private final Feeds feeds;
    private final SyncBackend store;
    private final Map<Integer, Inbox> inboxes = new ConcurrentHashMap<>();

    RedisTurns(TopicRouter router, Names names, Feeds feeds, SyncBackend store, Scheduler scheduler) {
        super(scheduler);
        this.router = router;
        this.names = names;
        this.feeds = feeds;
        this.store = store;
    }

    @Override
    protected CompletionStage<Optional<Page>> doRequest(Place place) {
        Inbox inbox = inboxes.computeIfAbsent(names.slot(place.topic()), this::subscribe);
        boolean mayMissHandover = !inbox.subscribed().isDone();
        return run(place, TurnScript.request(place, inbox.channel())).thenCompose(reply -> {
            if (TurnScript.hasTurn(reply)) {
                return entries(place, reply).thenApply(Optional::of);
            }
            if (mayMissHandover) {
                var unused = inbox.subscribed().thenRun(() -> wake(place.id(), null));
            }
            return completedFuture(Optional.empty());
        });
    }

    private CompletionStage<Page> entries(Place place, List<?> reply) {
        Page page = TurnScript.page(reply);
        return page == null ? store.read(place.topic(), Selection.keys(place.keys())) : completedFuture(page);
    }

    @Override
    public void leave(Place place) {
        var unused = run(place, TurnScript.leave(place));
    }

    void onReply(Commit commit, Set<String> contendedKeys) {
        recordContention(commit, contendedKeys);
    }

    private CompletionStage<List<?>> run(Place place, byte[][] arguments) {
        return router.sendIdempotent(
                place.topic(), server -> server.run(Kind.TURN, names.turnKeys(place.topic()), arguments));
    }

    /** Subscribes to a unique pseudo-topic that belongs to the slot. */
    private Inbox subscribe(int slot) {
        String prefix = "!turns:" + Long.toHexString(Randomness.uuid().getLeastSignificantBits()) + ":";
        int suffix = 0;
        while (names.slot(prefix + suffix) != slot) {
            suffix++;
        }
        return new Inbox(names.channel(prefix + suffix), feeds.listen(prefix + suffix, this::onMessage));
    }

    private void onMessage(byte[] message) {
        try {
            Handover handover = Handover.parse(message);
            wake(handover.place(), handover.entries());
        } catch (RuntimeException e) {
            log.debug("Skipped a malformed hand-over; the waiting request will be repeated", e);
        }
    }
}
