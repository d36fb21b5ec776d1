package io.distsync.simulation;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.support.Epochs;
import io.distsync.backend.support.TopicImage;
import io.distsync.backend.support.TopicStore;
import io.distsync.backend.support.TopicStores;
import io.distsync.error.BackendUnavailableException;
import io.distsync.internal.backend.TurnQueues;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The server of a simulation. It evaluates requests by the real rules, and can restart with all its commits or without the last ones. */
public final class SimulatedStore {

    private static final long SWEEP_MILLIS = 500;

    final List<SimulatedLink> links = new ArrayList<>();
    final TurnQueues turns;

    /** The fences that an open transaction has raised. */
    final Set<String> lockedFences = new HashSet<>();

    private final Simulation world;
    private final Map<String, Journal> journals = new HashMap<>();
    private TopicStores topics = new TopicStores(Epochs.NONE, this::publish);
    private long downUntil;
    private int restarts;
    private long nanosPerUnit;
    private long busyUntilNanos;
    private long epochAfterLoss;

    SimulatedStore(Simulation world) {
        this.world = world;
        turns = new TurnQueues(world.time::nanos, place -> links.forEach(link -> link.announceTurn(place)));
        world.after(SWEEP_MILLIS, this::sweep);
    }

    public Journal journal(String topic) {
        return journals.computeIfAbsent(topic, absent -> new Journal());
    }

    /** Returns whether the store has lost commits of any topic in or after the epoch of this version. */
    public boolean hasLostCommitsSince(Version version) {
        return version.epoch() < epochAfterLoss;
    }

    /** Returns the epoch that the store opened after its last loss, or 0. */
    public long epochAfterLoss() {
        return epochAfterLoss;
    }

    /** Limits the work of the store. Each request is one unit, and so is each mutation and each kilobyte of values. */
    void setCapacity(int unitsPerSecond) {
        nanosPerUnit = 1_000_000_000L / unitsPerSecond;
    }

    long unitsOfRead(String topic, Selection selection) {
        List<Entry> entries =
                nanosPerUnit == 0 ? List.of() : read(topic, selection).entries();
        long bytes =
                entries.stream().mapToLong(entry -> entry.payload().knownSize()).sum();
        return 1 + bytes / 1_000;
    }

    /** Serves a request after those that have arrived before it. */
    void enqueue(long units, Runnable request) {
        if (nanosPerUnit == 0) {
            request.run();
        } else {
            busyUntilNanos = Math.max(busyUntilNanos, world.time.nanos()) + units * nanosPerUnit;
            world.time.schedule(busyUntilNanos - world.time.nanos(), request);
        }
    }

    int restarts() {
        return restarts;
    }

    boolean isUp() {
        return world.now() >= downUntil;
    }

    Page read(String topic, Selection selection) {
        TopicStore store = topics.find(topic);
        return store == null ? Page.NOTHING : store.read(selection, world.now());
    }

    CommitResult commit(Commit commit) {
        if (commit.checks().stream()
                .anyMatch(check -> check instanceof Check.Fence fence && lockedFences.contains(fence.name()))) {
            throw new BackendUnavailableException("an open transaction has locked a fence");
        }
        TopicStore store = open(commit.topic());
        CommitResult result = store.commit(commit, world.now());
        topics.track(store);
        if (result instanceof CommitResult.Committed) {
            turns.onCommitted(commit);
        }
        return result;
    }

    TopicStore open(String topic) {
        return topics.open(topic, world.now());
    }

    History history(String topic, Version after, int limit) {
        TopicStore store = topics.find(topic);
        return store == null ? History.ofAbsentTopic(after) : store.history(after, limit);
    }

    /** Returns the leases that are gone. */
    List<Lease> keepAlive(List<Lease> leases) {
        return leases.stream().filter(lease -> !renew(lease)).toList();
    }

    private boolean renew(Lease lease) {
        TopicStore store = topics.find(lease.topic());
        return store != null && store.keepAlive(lease.key(), lease.id(), world.now());
    }

    /** Ends all connections, transactions and turns, and continues in a new epoch after the downtime. */
    void restart(long downMillis) {
        restarts++;
        downUntil = Math.max(downUntil, world.now() + downMillis);
        turns.clear();
        topics.openEpoch(world.now());
        links.forEach(link -> link.disconnect(0));
    }

    /** Stops the replication now, and fails over to the outdated replica after the lag. */
    void failOver(long lagMillis, long downMillis) {
        List<TopicImage> replica = topics.all().stream().map(TopicStore::image).toList();
        long epochOfReplica = epochAfterLoss;
        world.after(lagMillis, () -> {
            if (epochAfterLoss == epochOfReplica) { // Otherwise the replica belongs to a history that is already lost.
                world.log.note("", "store", "loses the commits of the last %d ms", lagMillis);
                topics = new TopicStores(topics.epochs(), this::publish);
                replica.forEach(topics::restore);
                journals.forEach(
                        (topic, journal) -> journal.loseAfter(open(topic).head()));
                restart(downMillis);
                epochAfterLoss = topics.epochs().opened();
            }
        });
    }

    private void publish(String topic, List<Change> commit) {
        for (Change change : commit) {
            world.log.note(topic, "store", "%s of '%s' as %s", change.cause(), change.key(), change.version());
            journal(topic).append(change);
        }
        links.forEach(link -> link.publish(topic, commit));
    }

    private void sweep() {
        if (isUp()) {
            turns.sweep();
            topics.timed().forEach(store -> store.sweep(world.now(), Integer.MAX_VALUE));
        }
        world.after(SWEEP_MILLIS, this::sweep);
    }
}
