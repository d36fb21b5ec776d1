package io.distsync.benchmarks.fleet;

import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.benchmarks.state.SharedState;
import io.distsync.benchmarks.state.StateWorkloads;
import io.distsync.benchmarks.state.Store;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The workload of a fleet.
 *
 * @param <T> the contender's way to connect a node
 * @param name the end of the name on the command line
 * @param title the name in the table
 * @param metric the kind of figure that each turn returns
 * @param setUp connects the nodes
 */
public record Workload<T>(String name, String title, Metric metric, BiFunction<Fleet, T, Trial> setUp) {

    /** The number of states that {@link #topics} updates. */
    static final int TOPICS = 64;

    private static final Duration HOLD = Duration.ofMillis(2);

    /** Returns this workload for another comparison of the same mode. */
    public Workload<T> named(String otherName, String otherTitle) {
        return new Workload<>(otherName, otherTitle, metric, setUp);
    }

    private static Workload<Store> updates(String name, String title) {
        return new Workload<>(name, title, Metric.RATE, (fleet, store) -> {
            List<SharedState> states = fleet.each(() -> connect(store));
            return rate(fleet, states.stream().map(state -> state::increment), 1, states.get(0)::verify);
        });
    }

    /** One thread of each node increments one state. */
    public static Workload<Store> state() {
        return updates("state", "One state");
    }

    /** The workload of {@link #state}, for a single node. */
    public static Workload<Store> singleThread() {
        return updates("single-thread", "One thread");
    }

    /** Each of 64 threads increments a state of its own. The threads are spread over the nodes. */
    public static Workload<Store> topics() {
        return new Workload<>(
                "topics",
                TOPICS + " topics",
                Metric.RATE,
                (fleet, store) ->
                        StateWorkloads.separateUpdates(fleet.each(store::connect), TOPICS, fleet.meter()::observe));
    }

    /** Each node holds the same lock for 2 ms. */
    public static Workload<Supplier<SharedLock>> lock() {
        return lock("lock", "One lock", HOLD);
    }

    /** A single node acquires a lock and releases it at once. */
    public static Workload<Supplier<SharedLock>> freeLock() {
        return lock("free-lock", "Free lock", Duration.ZERO);
    }

    /** A second holder causes a lost increment. */
    private static Workload<Supplier<SharedLock>> lock(String name, String title, Duration hold) {
        return new Workload<>(name, title, Metric.RATE, (fleet, node) -> {
            AtomicLong counter = new AtomicLong();
            Runnable increment = () -> {
                long before = counter.get();
                Checks.pause(hold);
                counter.set(before + 1);
            };
            List<SharedLock> locks = fleet.each(node);
            return rate(fleet, locks.stream().map(lock -> () -> lock.runLocked(increment)), 1, grants -> {
                Checks.requireEqual("counter", counter.get(), grants);
                Checks.require("the lock is free after the run", locks.get(0).isFree());
            });
        });
    }

    static SharedState connect(Store store) {
        return store.connect().state(StateWorkloads.TOPIC);
    }

    static Trial rate(Fleet fleet, Stream<Runnable> nodes, int threads, LongConsumer verifier) {
        return Trial.ofRate(
                nodes.map(fleet.meter()::observe)
                        .flatMap(node -> Collections.nCopies(threads, node).stream())
                        .toList(),
                verifier);
    }
}
