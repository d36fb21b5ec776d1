package io.distsync.simulation;

import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.lease.FencedHolder;
import io.distsync.lease.FencingToken;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The holders of one lock, or the leaders of one election. Checks that they exclude each other, and that the store fences them. */
public final class Holders {

    private static final PayloadFormat<FencingToken> FORMAT = Codec.json().format(FencingToken.class);

    private record Holder(SimulatedNode node, FencedHolder hold) {

        boolean isValid() {
            return !node.process.isDead() && hold.isValid();
        }
    }

    private final Simulation world;
    private final String topic;
    private final String exclusion;
    private final String order;
    private final Topic<FencingToken> guarded;
    private final Journal guardedJournal;
    private final Map<SimulatedNode, Long> lastAcquired = new HashMap<>();
    private @Nullable Holder last;

    /**
     * @param exclusion the number of the guarantee that allows only one holder
     * @param order the number of the guarantee that tokens increase
     */
    public Holders(Simulation world, String topic, String exclusion, String order) {
        this.world = world;
        this.topic = topic;
        this.exclusion = exclusion;
        this.order = order;
        guarded = Topic.of("guarded-by-" + topic, FencingToken.class).withInitial(() -> new FencingToken(0, 0));
        guardedJournal = world.store.journal(guarded.name());
        guardedJournal.observe(this::onGuardedWrite);
        world.store.journal(topic).observe(this::onQueueChange);
    }

    /** A paused node can learn of a hold after its end. A loss of commits can end a hold without the knowledge of its node. */
    public void onAcquired(SimulatedNode node, FencedHolder hold) {
        world.log.note(topic, node.name, "acquires with token %s", hold.token().version());
        if (!hold.isValid() || world.store.hasLostCommitsSince(hold.token().version())) {
            return;
        }
        Holder former = last;
        if (former != null
                && !world.store.hasLostCommitsSince(former.hold().token().version())) {
            world.check(!former.isValid(), topic, node.name, "%s: %s is a holder too", exclusion, former.node());
        }
        if (former != null) {
            boolean increases = hold.token().compareTo(former.hold().token()) > 0;
            world.check(increases, topic, node.name, "%s: the token does not increase", order);
        }
        last = new Holder(node, hold);
        lastAcquired.put(node, world.now());
    }

    /** A holder must know of the end of its lease before the store does. */
    private void onQueueChange(Change change) {
        Holder holder = last;
        if (change.cause() == Change.Cause.EXPIRED
                && holder != null
                && holder.hold().token().equals(FencingToken.of(change.previous()))
                && !world.store.hasLostCommitsSince(change.previous())) {
            world.check(!holder.isValid(), topic, holder.node().name, "%s: the hold outlasts its lease", exclusion);
        }
    }

    /** Writes the token to the guarded topic, whether or not the hold is still valid. */
    public void writeGuarded(SimulatedNode node, FencedHolder hold) {
        var unused = node.service.fencedUpdateAsync(guarded, hold.fence(), former -> hold.token());
    }

    private void onGuardedWrite(Change change) {
        Change before = guardedJournal.find(change.previous());
        world.check(
                before == null || tokenIn(change).compareTo(tokenIn(before)) >= 0,
                topic,
                "store",
                "S34: the guarded topic accepts the stale token %s",
                tokenIn(change).version());
    }

    private static FencingToken tokenIn(Change change) {
        return Objects.requireNonNull(change.payload()).value(FORMAT);
    }

    public boolean hasValidHolder() {
        return last != null && last.isValid();
    }

    public boolean hasAcquiredSince(SimulatedNode node, long millis) {
        return lastAcquired.getOrDefault(node, 0L) >= millis;
    }
}
