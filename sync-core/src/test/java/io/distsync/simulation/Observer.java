package io.distsync.simulation;

import io.distsync.backend.Change;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/** A view or a subscription with its listeners, on one node. It checks each call against the journal of the topic. */
abstract class Observer {

    /** A slow listener blocks once in this number of calls, because each block costs two real thread switches. */
    private static final int CALLS_PER_BLOCK = 10;

    final Simulation world;
    final SimulatedNode node;
    final WriteLedger ledger;
    final Journal journal;

    private final String topic;
    private final String name;
    private final boolean slow;
    private final long epochAfterLossAtOpening;
    private @Nullable AutoCloseable handle;
    private boolean hurries;
    private boolean inCall;
    private boolean closed;

    Observer(Simulation world, SimulatedNode node, String topic, WriteLedger ledger, String kind) {
        this.world = world;
        this.node = node;
        this.topic = topic;
        this.ledger = ledger;
        this.journal = world.store.journal(topic);
        this.slow = world.random.nextInt(3) == 0;
        this.epochAfterLossAtOpening = world.store.epochAfterLoss();
        this.name = (slow ? "slow " : "") + kind;
        note("opens");
    }

    /** Checks that the view has caught up with a head of some seconds ago, although the traffic continues. */
    abstract void checkHasReached(Version head);

    /** Checks that the view and its listeners equal the store. */
    abstract void checkAtRest();

    /** Checks that the view shows an acknowledged write of its node. */
    abstract void checkShowsOwnWrite(String key, Version written);

    final boolean isOpen() {
        return !closed && !node.process.isDead();
    }

    final boolean isSlow() {
        return slow;
    }

    /** Lets a slow listener work off its backlog without further delays. */
    final void hurry() {
        hurries = true;
    }

    final void onOpened(AutoCloseable opened) {
        handle = opened;
    }

    /** Closes the observer if it has finished opening, and returns whether it did. */
    final boolean tryClose() {
        if (handle == null) {
            return false;
        }
        note("closes");
        try {
            handle.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        closed = true;
        return true;
    }

    /** Runs the checks of one call of the listener, and then takes the time of that call. */
    final void onCall(Runnable checks) {
        if (node.process.isDead()) {
            return;
        }
        check(!closed, "F11", "is called after close()");
        check(!inCall, "F27", "is called by two threads at once");
        checks.run();
        if (slow && !hurries && world.random.nextInt(CALLS_PER_BLOCK) == 0) {
            inCall = true;
            node.process.sleep(world.between(0, 2L * CALLS_PER_BLOCK * world.sizes.slowCallMillis()));
            inCall = false;
        }
    }

    /** Checks that a reset has a reason: the listener lags by at least this many changes, or the store has lost history. */
    final void checkResetIsNeeded(Version from, int lag) {
        boolean wasCatchingUpWithLostCommits =
                world.sizes.listenerBuffer() == 0 && world.store.epochAfterLoss() > epochAfterLossAtOpening;
        check(
                wasCatchingUpWithLostCommits
                        || world.store.hasLostCommitsSince(from)
                        || journal.after(from).size() >= lag,
                "F2",
                "is reset although no change after %s is gone",
                from);
    }

    /** Returns the change of this key at this version, or {@code null} if the store has made no such change. */
    final @Nullable Change stored(String key, Version version) {
        Change change = journal.find(version);
        return change != null && change.key().equals(key) ? change : null;
    }

    final void note(String event, Object... arguments) {
        world.log.note(topic, node.name, "the " + name + " " + event, arguments);
    }

    final void check(boolean holds, String guarantee, String problem, @Nullable Object... arguments) {
        if (!holds) {
            world.check(false, topic, node.name, guarantee + ": the " + name + " " + problem, arguments);
        }
    }
}
