package io.distsync.benchmarks.state;

import io.distsync.benchmarks.runner.Arrivals;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Trial;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The workloads that run on any {@link Store}. */
public final class StateWorkloads {

    /** The topic of the workloads that have only one. */
    public static final String TOPIC = "app_state";

    /** The key of the state in a store that keeps a map for each topic. */
    static final String ENTRY = "entry";

    private StateWorkloads() {}

    static String topic(int number) {
        return "topic-" + number;
    }

    /** All threads of all nodes increment one state. */
    public static Trial updates(Store store, int nodes, int threadsPerNode) {
        List<SharedState> states =
                Stream.generate(() -> store.connect().state(TOPIC)).limit(nodes).toList();
        List<Runnable> threads = states.stream()
                .flatMap(state -> Collections.<Runnable>nCopies(threadsPerNode, state::increment).stream())
                .toList();
        return Trial.ofRate(threads, states.get(0)::verify);
    }

    /** Each task increments one state repeatedly on a thread of its own. The time ends with the last task. */
    static Trial tasks(Store store, int tasks, int updatesPerTask) {
        SharedState state = store.connect().state(TOPIC);
        ExecutorService threads = Executors.newFixedThreadPool(tasks);
        List<Callable<Object>> all = Collections.nCopies(
                tasks,
                Executors.callable(() -> IntStream.range(0, updatesPerTask).forEach(update -> state.increment())));
        return Trial.ofTime(
                () -> {
                    long start = System.nanoTime();
                    Checks.unchecked(() -> threads.invokeAll(all)).forEach(task -> Checks.unchecked(task::get));
                    return System.nanoTime() - start;
                },
                runs -> {
                    threads.shutdown();
                    state.verify(runs * tasks * updatesPerTask);
                });
    }

    /** Each thread of one node increments a state of its own. */
    public static Trial separateUpdates(Store store, int topics) {
        return separateUpdates(List.of(store.connect()), topics, UnaryOperator.identity());
    }

    /** Spreads the threads over the nodes. The observer wraps the operation of each thread. */
    public static Trial separateUpdates(List<Store.Node> nodes, int topics, UnaryOperator<Runnable> observer) {
        List<CountedState> states = IntStream.range(0, topics)
                .mapToObj(topic ->
                        new CountedState(nodes.get(topic % nodes.size()).state(topic(topic)), new AtomicLong()))
                .toList();
        return Trial.ofRate(
                states.stream().map(state -> observer.apply(state::increment)).toList(),
                updates -> states.forEach(CountedState::verify));
    }

    /** One node increments a state. The time ends when the last listener of the other nodes has the new state. */
    public static Trial propagation(Store store, int nodes, int listenersPerNode) {
        SharedState writer = store.connect().state(TOPIC);
        Arrivals arrivals = new Arrivals();
        for (int node = 0; node < nodes; node++) {
            store.connect()
                    .state(TOPIC)
                    .listen(Stream.generate(arrivals::newListener)
                            .limit(listenersPerNode)
                            .toList());
        }
        return Trial.ofTime(() -> arrivals.time(nodes * listenersPerNode, writer::increment), updates -> {
            writer.verify(updates);
            arrivals.verify();
        });
    }

    private record CountedState(SharedState state, AtomicLong updates) {

        void increment() {
            state.increment();
            updates.incrementAndGet();
        }

        void verify() {
            state.verify(updates.get());
        }
    }
}
