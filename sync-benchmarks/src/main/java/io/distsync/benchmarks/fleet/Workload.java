package io.distsync.benchmarks.fleet;

import io.distsync.benchmarks.lock.SharedLock;
import io.distsync.benchmarks.runner.Arrivals;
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
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Function;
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

    /** The threads of one node update a state without a pause. The other nodes are further away and update it rarely. */
    public static Workload<Store> quiet(String name, String title, int busyThreads) {
        return new Workload<>(name, title, Metric.TIME, (fleet, store) -> new QuietNodes(fleet, store, busyThreads));
    }

    /** Returns the workload of quiet nodes beside one busy thread. */
    public static Workload<Store> quiet() {
        return quiet("quiet", "Quiet nodes", 1);
    }

    /** All threads of all nodes increment one state. */
    public static Workload<Store> updates(String name, String title, int threads) {
        return new Workload<>(name, title, Metric.RATE, (fleet, store) -> {
            List<SharedState> states = fleet.each(() -> connect(store));
            return rate(fleet, states.stream().map(state -> state::increment), threads, states.get(0)::verify);
        });
    }

    /** One thread of each node increments one state. */
    public static Workload<Store> state() {
        return updates("state", "One state", 1);
    }

    /** The workload of {@link #state}, for a single node. */
    public static Workload<Store> singleThread() {
        return updates("single-thread", "One thread", 1);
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

    /** Fifty threads of each node increment one counter. */
    public static Workload<Store> counter() {
        return updates("counter", "Counter", 50);
    }

    /** One node writes. An operation ends when the subscribers of all nodes have the change. */
    public static Workload<Store> event() {
        return new Workload<>("event", "Event", Metric.TIME, (fleet, store) -> {
            Arrivals arrivals = new Arrivals();
            SharedState writer = subscribe(fleet, store, arrivals);
            return time(fleet, () -> arrivals.time(fleet.size(), writer::increment), events -> {
                writer.verify(events);
                arrivals.verify();
            });
        });
    }

    /** Each node listens to a state that does not change. An operation is one second of one node. */
    public static Workload<Store> idle() {
        return new Workload<>("idle", "Idle", Metric.CONNECTIONS, (fleet, store) -> {
            Arrivals arrivals = new Arrivals();
            SharedState writer = subscribe(fleet, store, arrivals);
            return new Trial() {
                @Override
                public double run(Duration turn) {
                    Checks.pause(turn);
                    fleet.meter().count(fleet.size() * (turn.toNanos() / 1e9));
                    return (double) fleet.meter().connections() / fleet.size();
                }

                @Override
                public void verify() {
                    arrivals.time(fleet.size(), writer::increment);
                    writer.verify(1);
                }
            };
        });
    }

    /** A further node connects, increments a state and closes. */
    static Workload<Store> connecting() {
        return new Workload<>("connect", "Connecting", Metric.TIME, (fleet, store) -> {
            SharedState first = fleet.each(() -> connect(store)).get(0);
            first.increment();
            return time(
                    fleet, () -> fleet.runAndClose(() -> connect(store).increment()), nodes -> first.verify(1 + nodes));
        });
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

    /** Each operation acquires and releases a lock with a new name. */
    public static Workload<Supplier<Function<String, SharedLock>>> newLocks(String name, String title, int threads) {
        return new Workload<>(name, title, Metric.RATE, (fleet, node) -> {
            AtomicLong names = new AtomicLong();
            LongAdder holders = new LongAdder();
            List<Function<String, SharedLock>> nodes = fleet.each(node);
            Stream<Runnable> operations = nodes.stream()
                    .map(locks -> () ->
                            locks.apply("order-" + names.incrementAndGet()).runLocked(holders::increment));
            return rate(fleet, operations, threads, grants -> {
                Checks.requireEqual("number of holders", holders.sum(), grants);
                Checks.require(
                        "the last lock is free",
                        nodes.get(0).apply("order-" + names.get()).isFree());
            });
        });
    }

    static SharedState connect(Store store) {
        return store.connect().state(StateWorkloads.TOPIC);
    }

    /** Registers a listener on each node, and returns the state of the first node. */
    private static SharedState subscribe(Fleet fleet, Store store, Arrivals arrivals) {
        List<SharedState> states = fleet.each(() -> connect(store));
        states.forEach(state -> state.listen(List.of(arrivals.newListener())));
        return states.get(0);
    }

    static Trial rate(Fleet fleet, Stream<Runnable> nodes, int threads, LongConsumer verifier) {
        return Trial.ofRate(
                nodes.map(fleet.meter()::observe)
                        .flatMap(node -> Collections.nCopies(threads, node).stream())
                        .toList(),
                verifier);
    }

    private static Trial time(Fleet fleet, Runnable operation, LongConsumer verifier) {
        Runnable observed = fleet.meter().observe(operation);
        return Trial.ofTime(
                () -> {
                    long start = System.nanoTime();
                    observed.run();
                    return System.nanoTime() - start;
                },
                verifier);
    }
}
