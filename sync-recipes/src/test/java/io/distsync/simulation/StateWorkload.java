package io.distsync.simulation;

import io.distsync.Versioned;
import io.distsync.internal.context.MethodListener.Calls;
import io.distsync.simulation.SimulatedFeed.Counts;
import io.distsync.version.Version;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** All nodes update one state, sometimes without a pause so that they take turns. They also read it, and listen to it. */
final class StateWorkload extends TopicWorkload {

    /** Two conflicts precede the turn, and each other node may overtake it once. */
    private static final int RUNS_BEFORE_OVERTAKING = 3;

    StateWorkload(Simulation world) {
        super(world, "state");
    }

    @Override
    public void start(SimulatedNode node) {
        observe(node, () -> new HandleObserver(this, node, ""));
        for (int i = 0; i < 2; i++) {
            observe(node, () -> new StateObserver(this, node, ""));
            update(node, 0);
        }
        observe(node, () -> anyMethod(node));
        read(node);
    }

    @Override
    @Nullable
    Observer anyBriefObserver(SimulatedNode node, String key) {
        return switch (world.random.nextInt(60)) {
            case 0 -> new StateObserver(this, node, key);
            case 1 -> anyMethod(node);
            default -> null;
        };
    }

    private Observer anyMethod(SimulatedNode node) {
        return MethodObserver.open(this, node, world.random.nextBoolean() ? Calls.STATE : Calls.LATEST_STATE, "");
    }

    /** @param burst the number of further updates that follow without a pause */
    private void update(SimulatedNode node, long burst) {
        if (isStopped()) {
            return;
        }
        var unused = ledger.write(
                        node, "", number -> node.service.optimisticUpdateAsync(topic, new Update(node, number)))
                .thenRun(() -> {
                    if (burst > 0) {
                        update(node, burst - 1);
                    } else {
                        long nextBurst = world.random.nextInt(10) == 0 ? world.between(1, 30) : 0;
                        node.process.after(world.between(0, 800), () -> update(node, nextBurst));
                    }
                });
    }

    /** An update function that counts its runs, each of which but the last has ended in a conflict. */
    private final class Update implements UnaryOperator<Value> {

        private final SimulatedNode node;
        private final long number;
        private final boolean startedHealthy = isHealthy();
        private int runs;

        Update(SimulatedNode node, long number) {
            this.node = node;
            this.number = number;
        }

        @Override
        public Value apply(Value before) {
            runs++;
            check(
                    !startedHealthy || runs <= RUNS_BEFORE_OVERTAKING + world.nodes.size(),
                    node,
                    "S38: write %d runs %d times instead of taking its turn",
                    number,
                    runs);
            return before.updatedBy(number);
        }
    }

    /** Reads the state, either directly or with an update that changes nothing. Some reads precede a {@code compareAndSet}. */
    private void read(SimulatedNode node) {
        if (isStopped()) {
            return;
        }
        Version head = journal.head();
        boolean direct = world.random.nextBoolean();
        CompletableFuture<Versioned<Value>> reading = direct
                ? node.service
                        .fetchLatestAsync(topic)
                        .thenApply(found -> found.orElse(new Versioned<>(Value.INITIAL, Version.ABSENT, false)))
                : node.service.optimisticUpdateAsync(topic, UnaryOperator.identity());
        var unused = reading.whenComplete((state, failure) -> {
            if (failure == null) {
                ledger.checkIsStored(node, "", state);
                check(
                        !head.isNewerThan(state.version()) || journal.isLost(head),
                        node,
                        "%s: a read that began at %s returns %s",
                        direct ? "B34" : "S26",
                        head,
                        state.version());
                if (!direct) {
                    onAcknowledged(node, "", journal.momentOf(state.version()));
                }
                if (!isStopped() && world.random.nextInt(3) == 0) {
                    ledger.compareAndSet(
                            node,
                            "",
                            state.version(),
                            value -> node.service.compareAndSetAsync(topic, state.version(), value));
                }
            }
            node.process.after(world.between(0, 1_000), () -> read(node));
        });
    }

    /** The handles of a node share one subscription, and a healthy feed brings all changes after its first load. */
    @Override
    void checkReads(SimulatedNode node, Counts counts, int changes) {
        check(
                counts.opened() <= 1
                        && counts.loads() <= counts.opened()
                        && counts.logChanges() <= counts.opened() * changes,
                node,
                "the node reads more than %d changes require: %s",
                changes,
                counts);
    }
}
