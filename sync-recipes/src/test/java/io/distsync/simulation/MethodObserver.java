package io.distsync.simulation;

import io.distsync.MapChange;
import io.distsync.SyncMap;
import io.distsync.backend.Scope;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.LoadProgress;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.context.MethodListener.Calls;
import io.distsync.internal.context.MethodListener.Demand;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@code @SyncListener} method on a map, or on a state with {@code @Previous}, {@code laterOnly} or a duty. This class makes the calls
 * into the core that the starter's {@code ListenerContainer} makes. A method with a duty keeps one copy for each of its shards.
 */
final class MethodObserver extends Observer {

    private static final int MAX_SHARDS = 2;

    private final Demand demand;
    private final @Nullable Shards duty;

    /** No change up to this version is later than the start of the method. */
    private final Version beforeStart;

    /** The shards that the present calls are for. A method without a duty has one shard for ever. */
    private List<Shard> served = List.of();

    private MethodObserver(TopicWorkload workload, SimulatedNode node, Demand demand, boolean hasDuty) {
        super(workload, node, hasDuty ? "method with a duty" : "method");
        note("has %s", demand);
        this.demand = demand;
        this.duty = hasDuty ? new Shards() : null;
        this.beforeStart = peers.position();
        if (!hasDuty) {
            served = List.of(new Shard());
            served.get(0).copy.expectEarlierResults();
        }
        SyncMap<Value> map = node.service.map(workload.topic);
        map.follow(Scope.entries(), Version.ABSENT, new Method());
        onOpened(map);
    }

    /** Draws the other attributes. A method with a duty cannot skip entries, and one that takes whole commits has no previous values. */
    static MethodObserver open(TopicWorkload workload, SimulatedNode node, Calls calls, String prefix) {
        int kind = workload.world.random.nextInt(4);
        boolean takesPrevious = calls != Calls.COMMIT && (kind == 0 || workload.world.random.nextInt(4) > 0);
        return new MethodObserver(workload, node, new Demand(calls, prefix, takesPrevious, kind == 1), kind > 1);
    }

    private final class Method implements MethodListener<Value>, FirstLoad.NonBlockingListener {

        @Override
        public void registered(FirstLoad load, LoadProgress delivery) {
            if (demand.laterOnly()) {
                ListenerCopy copy = served.get(0).copy;
                copy.skipContents();
                var unused = load.whenLoaded(copy).thenAccept(ListenerCopy::beginContents);
            } else if (duty == null && peers.isCurrent()) {
                served.get(0).copy.beginContents();
            }
        }

        @Override
        public void onChange(MapChange<Value> change, @Nullable Value previous) {
            call(List.of(change), shard -> shard.accept(change, previous));
        }

        @Override
        public void onChanges(List<MapChange<Value>> changes) {
            call(changes, shard -> shard.acceptTogether(changes));
        }

        @Override
        public void onError(Throwable error) {
            check(node.process.isDead(), "F12", "receives %s", error);
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public Demand demand() {
            return demand;
        }

        @Override
        public @Nullable Duty duty() {
            return duty;
        }
    }

    private void call(List<MapChange<Value>> changes, Consumer<Shard> receiver) {
        onCall(() -> {
            MapChange<Value> last = changes.get(changes.size() - 1);
            note(
                    "receives %d changes up to '%s' at %s",
                    changes.size(), last.key(), last.versioned().version());
            check(duty == null || duty.isActive(), "F43", "is called without a shard");
            if (demand.laterOnly()) {
                changes.forEach(this::checkIsLater);
            }
            served.stream().filter(Shard::isHeld).forEach(receiver);
        });
    }

    private void checkIsLater(MapChange<Value> change) {
        check(
                !change.versioned().present() || change.versioned().version().isNewerThan(beforeStart),
                "F42",
                "receives '%s' from before its start at %s",
                change.key(),
                beforeStart);
    }

    /** One term, or one shard from its gain to its loss. */
    private final class Shard {

        final ListenerCopy copy = new ListenerCopy(MethodObserver.this, demand::selects, this::mayHaveSkipped);
        boolean takesOver;
        private @Nullable MapChange<Value> latest;
        private long knownResets;

        /** A position before the resets that are not known yet. */
        private Version beforeResets = Version.ABSENT;

        boolean isHeld() {
            return duty == null || duty.held.contains(this);
        }

        void accept(MapChange<Value> change, @Nullable Value previous) {
            if (takesOver && !change.versioned().present()) {
                world.reach(Situation.TAKE_OVER_WITH_REMOVALS);
                copy.acceptEarlierRemoval(change);
            } else if (demand.calls() == Calls.LATEST_STATE) {
                checkFollowsLatest(change, previous);
                copy.accept(change);
            } else if (demand.takesPrevious()) {
                copy.accept(change, previous);
            } else {
                copy.accept(change);
            }
        }

        void acceptTogether(List<MapChange<Value>> changes) {
            if (takesOver) {
                changes.forEach(change -> accept(change, null));
            } else {
                copy.acceptTogether(changes);
            }
        }

        /** The previous value of the latest state is the one of the last call. */
        private void checkFollowsLatest(MapChange<Value> change, @Nullable Value previous) {
            MapChange<Value> last = latest;
            latest = change;
            if (last == null) {
                return;
            }
            Version before = last.versioned().version();
            Version version = change.versioned().version();
            boolean mayBeRewound = world.store.hasLostCommitsSince(version);
            check(version.isNewerThan(before) || mayBeRewound, "F27", "goes back from %s", before);
            if (demand.takesPrevious() && !(demand.laterOnly() && world.store.hasLostCommitsSince(before))) {
                check(
                        Objects.equals(previous, ledger.valueAt(before))
                                && change.previous().equals(versionOf(last.versioned())),
                        "F58",
                        "receives %s as the value at %s",
                        previous,
                        before);
            }
        }

        private boolean mayHaveSkipped() {
            if (demand.calls() == Calls.LATEST_STATE) {
                return true;
            }
            long before = knownResets;
            knownResets = resets(name);
            if (knownResets > before) {
                world.reach(Situation.RESET_OF_METHOD);
                checkResetIsNeeded(beforeResets);
                beforeResets = copy.position();
            }
            return knownResets > before;
        }
    }

    /** Gains and loses shards at random, as the starter's {@code ListenerDuty} reports them. A leadership is one shard. */
    private final class Shards implements MethodListener.Duty {

        final List<Shard> held = new ArrayList<>();
        private final Set<String> keysOfLostShards = new HashSet<>();
        private Runnable wake = () -> {};

        @Override
        public void wakeWith(Runnable action) {
            wake = action;
            rebalance();
        }

        private void rebalance() {
            if (held.size() == MAX_SHARDS || (!held.isEmpty() && world.random.nextBoolean())) {
                note("loses a shard");
                keysOfLostShards.addAll(held.remove(0).copy.receivedKeys());
            } else {
                note("gains a shard");
                held.add(new Shard());
                wake.run();
            }
            node.process.after(world.between(1, 8_000), () -> {
                if (isOpen() && !workload.isHealthy()) {
                    rebalance();
                }
            });
        }

        @Override
        public void takeOver(Runnable calls) {
            if (served.equals(held)) {
                return;
            }
            List<Shard> all = List.copyOf(held);
            List<Shard> gained =
                    all.stream().filter(shard -> !served.contains(shard)).toList();
            if (!gained.isEmpty()) {
                if (gained.size() < all.size()) {
                    world.reach(Situation.TAKE_OVER_BESIDE_ANOTHER_SHARD);
                }
                serve(gained, calls);
            }
            served = all;
        }

        /** The map has fewer keys than a node remembers removals, so the contents name each key that the method has ever received. */
        private void serve(List<Shard> gained, Runnable calls) {
            note("takes over");
            Set<String> keys = new HashSet<>(keysOfLostShards);
            served = gained;
            gained.forEach(shard -> shard.takesOver = true);
            calls.run();
            for (Shard shard : gained) {
                shard.takesOver = false;
                check(
                        !isOpen()
                                || !shard.isHeld()
                                || shard.copy.receivedKeys().containsAll(keys),
                        "F43",
                        "takes over without an entry or a removal that its node has seen");
            }
        }

        @Override
        public boolean isActive() {
            return served.stream().anyMatch(held::contains);
        }
    }

    @Override
    void checkHasReached(int moment) {
        if (!isSlow()) {
            heldShards().forEach(shard -> shard.copy.checkHasReached(moment));
        }
    }

    @Override
    void checkAtRest() {
        heldShards().forEach(shard -> shard.copy.checkAtRest());
    }

    private List<Shard> heldShards() {
        return duty == null ? served : duty.held;
    }

    @Override
    boolean isTakingOver() {
        return served.stream().anyMatch(shard -> shard.takesOver);
    }
}
