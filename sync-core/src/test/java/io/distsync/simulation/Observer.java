package io.distsync.simulation;

import io.distsync.SyncStatus;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A view, a listener or a stream on one node. It checks what it receives against the journal of the topic. */
abstract class Observer {

    /** A slow listener blocks once in this number of calls, because each block costs two real thread switches. */
    private static final int CALLS_PER_BLOCK = 10;

    final TopicWorkload workload;
    final Simulation world;
    final SimulatedNode node;
    final WriteLedger ledger;
    final Journal journal;
    final NodeViews peers;
    final String name;

    private final boolean slow;
    private final long epochAfterLossAtOpening;
    private final long openedMillis;
    private @Nullable AutoCloseable handle;
    private boolean inCall;
    private boolean closed;
    private long knownResets;
    private Version lastReset = Version.ABSENT;

    /** The start of the calls that have followed each other without a pause. They may all belong to one commit. */
    private long busySinceNanos = Long.MAX_VALUE;

    private long returnedNanos = -1;

    Observer(TopicWorkload workload, SimulatedNode node, String kind) {
        this.workload = workload;
        this.world = workload.world;
        this.node = node;
        this.ledger = workload.ledger;
        this.journal = workload.journal;
        this.peers = workload.viewsOf(node);
        this.openedMillis = world.now();
        this.slow = world.random.nextInt(3) == 0;
        this.epochAfterLossAtOpening = world.store.epochAfterLoss();
        this.name = (slow ? "slow " : "") + kind + " #" + workload.nextObserverNumber();
        note("opens");
    }

    /** Checks that the observer has caught up with a moment of some seconds ago, although the traffic continues. */
    abstract void checkHasReached(int moment);

    /** Checks that the observer equals the store. */
    abstract void checkAtRest();

    final boolean isOpen() {
        return !closed && !node.process.isDead();
    }

    /** A take-over repeats contents, which the listener may have reached while its node was disconnected. */
    boolean isTakingOver() {
        return false;
    }

    final boolean isSlow() {
        return slow;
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
        if (world.time.nanos() != returnedNanos) {
            busySinceNanos = world.time.nanos();
        }
        checks.run();
        long millis = nextDelayMillis();
        if (millis > 0) {
            inCall = true;
            node.process.sleep(millis);
            inCall = false;
        }
        returnedNanos = world.time.nanos();
    }

    /** Checks that the views of the node show a change that the listener is receiving, unless its wait for them may have timed out. */
    final void checkViewsShow(@Nullable Change change) {
        if (change == null
                || journal.isLost(change.version())
                || (isTakingOver() && journal.momentOf(change.version()) <= peers.feed.confirmedAt())
                || world.now() - Math.max(openedMillis, workload.storedAtMillis(change))
                        >= SimulatedNode.TIMEOUT.toMillis()) {
            return;
        }
        for (ViewObserver view : peers.views) {
            if (view.isAwaitedSince(busySinceNanos)) {
                view.checkShowsCommit(change, "F56");
            }
        }
    }

    /** Returns the time that the present call takes. After the traffic, a slow observer works off its backlog without delays. */
    final long nextDelayMillis() {
        return slow && !workload.isStopped() && world.random.nextInt(CALLS_PER_BLOCK) == 0
                ? world.between(1, 2L * CALLS_PER_BLOCK * world.sizes.slowCallMillis())
                : 0;
    }

    /** Returns whether the status of the service has counted a reset of the listener since the last invocation. */
    final boolean hasNewReset(String listenerName) {
        long before = knownResets;
        knownResets = resets(listenerName);
        return knownResets > before;
    }

    final long resets(String listenerName) {
        return peers.status()
                .flatMap(topic -> topic.listeners().stream())
                .filter(listener -> listener.name().equals(listenerName))
                .mapToLong(SyncStatus.ListenerStatus::resets)
                .sum();
    }

    /** Checks that a reset has a reason that the last reset has not removed. A small buffer can drop the contents of that reset. */
    final void checkReset(Version from, Version to) {
        note("is reset from %s to %s", from, to);
        checkResetIsNeeded(
                world.sizes.buffersEverything() && lastReset.isNewerThan(from) && !world.store.hasLostCommitsSince(from)
                        ? lastReset
                        : from);
        lastReset = to;
    }

    /** Checks that the store has lost history, or that neither the buffer nor the log has the change after this position. */
    final void checkResetIsNeeded(Version from) {
        int buffer = world.sizes.listenerBuffer();
        boolean wasCatchingUpWithLostCommits = buffer == 0 && world.store.epochAfterLoss() > epochAfterLossAtOpening;
        if (wasCatchingUpWithLostCommits || world.store.hasLostCommitsSince(from)) {
            return;
        }
        int lag = journal.after(from).size();
        boolean isGone = lag >= world.sizes.retention()
                && (!world.sizes.buffersEverything() || peers.feed.hasGapSince(journal.momentOf(from)));
        check(
                isGone || (buffer > 0 && mayOverflow(lag, buffer)),
                "F57",
                "is reset although no change after %s is gone",
                from);
    }

    /** Each change of the feed's state also takes a place in an explicit buffer, and a slow listener collects many. */
    boolean mayOverflow(int lag, int buffer) {
        return slow || lag >= buffer / 4;
    }

    /** Checks that the entries with these keys are exactly those that the store had at that moment. */
    final void checkEqualsStore(Map<String, Version> entries, int moment, Predicate<String> keys, String guarantee) {
        String key = journal.findDifference(entries, moment, keys);
        if (key != null) {
            check(
                    false,
                    guarantee,
                    "has '%s' at %s, but the store at %s has %s",
                    key,
                    entries.getOrDefault(key, Version.ABSENT),
                    journal.headAt(moment),
                    journal.entryAt(key, moment));
        }
    }

    /** Checks that none of the entries with these keys is older than that moment. */
    final void checkIsNotBehind(Map<String, Version> entries, int moment, Predicate<String> keys, String guarantee) {
        for (String key : journal.keys()) {
            if (keys.test(key)) {
                checkIsNotBehind(key, entries.getOrDefault(key, Version.ABSENT), moment, guarantee);
            }
        }
    }

    final void checkIsNotBehind(String key, Version shown, int moment, String guarantee) {
        if (!journal.hasHeld(key, shown, moment) && !(guarantee.equals("F5") && peers.mayShowLostResult(key))) {
            check(
                    false,
                    guarantee,
                    "has '%s' at %s, which the store has not had since %s",
                    key,
                    shown,
                    journal.headAt(moment));
        }
    }

    /** Returns the change of this key at this version, or {@code null} if the store has made no such change. */
    final @Nullable Change stored(String key, Version version) {
        Change change = journal.find(version);
        return change != null && change.key().equals(key) ? change : null;
    }

    /** Returns the version of an entry as the journal has it, which for a removed entry is {@link Version#ABSENT}. */
    static Version versionOf(@Nullable Versioned<Value> entry) {
        return entry != null && entry.present() ? entry.version() : Version.ABSENT;
    }

    final void note(String event, Object... arguments) {
        world.log.note(workload.topic.name(), node.name, "the " + name + " " + event, arguments);
    }

    final void check(boolean holds, String guarantee, String problem, @Nullable Object... arguments) {
        if (!holds) {
            world.check(
                    false, workload.topic.name(), node.name, guarantee + ": the " + name + " " + problem, arguments);
        }
    }
}
