package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.NothingLeftBehind;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A workload that runs while a test injects faults. Several nodes use a few topics on one server, each node through its
 * own proxy. The run records all call results and listener events for the {@link GuaranteeChecker}.
 */
final class FaultRun implements AutoCloseable {

    /*
     * Threads. Each worker has its own thread. Only the test thread controls the run. Every call takes a permit, which
     * limits the load and keeps the history small on fast machines.
     */

    static final String LEDGER = "ledger";
    static final String SUMS = "sums";
    static final List<String> MIXED = List.of("mixed:0", "mixed:1");

    private static final int CALLS_PER_SECOND = 1_000;

    /** The release of every second node. */
    private static final Release OTHER_RELEASE = new Release(
            System.getProperty("sync.test.faults.release", Release.current().name()));

    /**
     * The configuration of the nodes.
     *
     * @param workers the number of workers on each node
     * @param timeout the call timeout of the services
     * @param replicas the number of Redis replicas that must confirm a commit
     */
    record Settings(int nodes, int workers, Duration timeout, Retention retention, int listenerBuffer, int replicas) {

        static final Settings DEFAULT = new Settings(3, 2, Duration.ofSeconds(30), Retention.everything(), 1 << 16, 0);

        Settings timeout(Duration value) {
            return new Settings(nodes, workers, value, retention, listenerBuffer, replicas);
        }

        Settings trimming(Retention value, int buffer) {
            return new Settings(nodes, workers, timeout, value, buffer, replicas);
        }

        Settings replicas(int value) {
            return new Settings(nodes, workers, timeout, retention, listenerBuffer, value);
        }
    }

    /**
     * One increment of a worker's own sum.
     *
     * @param sum the new sum, or null if the increment was not acknowledged
     */
    record Addition(
            String worker,
            @Nullable Long sum,
            @Nullable Version version,
            Duration elapsed,
            @Nullable Throwable failure) {}

    private final Settings settings;
    private final long seed;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Call> calls = Collections.synchronizedList(new ArrayList<>());
    private final List<Addition> additions = Collections.synchronizedList(new ArrayList<>());
    private final AtomicLong clock = new AtomicLong();
    private final Semaphore permits = new Semaphore(0);
    private final ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService workers = Executors.newCachedThreadPool();
    private final List<Future<?>> workerTasks = new ArrayList<>();
    private Store store;
    private volatile boolean stopping;
    private boolean closed;

    /** Starts the nodes. The function describes the backend of a node, which should connect through the given proxy. */
    FaultRun(
            Store store,
            Function<FaultProxy, NodeBackend> backends,
            Settings settings,
            NothingLeftBehind nothingLeftBehind,
            long seed) {
        this.store = store;
        this.settings = settings;
        this.seed = seed;
        for (int i = 0; i < settings.nodes(); i++) {
            FaultProxy proxy = FaultProxy.to(store.port());
            Release release = (seed + i) % 2 == 0 ? OTHER_RELEASE : Release.current();
            nodes.add(new Node(
                    "node" + i + "-" + release, release, proxy, backends.apply(proxy), settings, nothingLeftBehind));
        }
        nodes.forEach(Node::registerListeners);
    }

    /** Returns the topics that hold a {@link Ledger}. */
    static List<String> topics() {
        List<String> topics = new ArrayList<>(MIXED);
        topics.add(LEDGER);
        return topics;
    }

    Settings settings() {
        return settings;
    }

    List<Node> nodes() {
        return nodes;
    }

    Store store() {
        return store;
    }

    /** Makes another server the current one and points all proxies at it. */
    void moveTo(Store other) {
        store = other;
        nodes.forEach(node -> node.proxy().retarget(other.port()));
    }

    List<Call> calls() {
        synchronized (calls) {
            return List.copyOf(calls);
        }
    }

    List<Addition> additions() {
        synchronized (additions) {
            return List.copyOf(additions);
        }
    }

    // --- load -------------------------------------------------------------------------------------------------------

    /** Starts the workers and waits until every node has written, and the nodes take turns. */
    void start() {
        var unused = pacer.scheduleAtFixedRate(
                () -> permits.release(
                        CALLS_PER_SECOND / 100 - Math.min(CALLS_PER_SECOND / 100, permits.availablePermits())),
                0,
                10,
                TimeUnit.MILLISECONDS);
        int number = 0;
        for (Node node : nodes) {
            for (int i = 0; i < settings.workers(); i++) {
                Worker worker = new Worker(this, node, number, new Random(seed + number));
                workerTasks.add(workers.submit(worker));
                number++;
            }
        }
        awaitEachNode(20);
        awaitTurnAfter(0);
    }

    long turns() {
        return nodes.stream().mapToLong(Node::turns).sum();
    }

    /** Waits until the nodes have taken more than the given number of turns, if the store has turns. */
    void awaitTurnAfter(long taken) {
        eventually("the nodes take turns")
                .until(() -> turns() > taken || nodes.get(0).backend().turns().isEmpty());
    }

    /** Waits for the given number of further acknowledged writes. */
    void awaitAcknowledged(int more) {
        long target = acknowledged() + more;
        eventually().until(() -> {
            checkWorkers();
            return acknowledged() >= target;
        });
    }

    /** Waits for the given number of further acknowledged writes on every node. */
    void awaitEachNode(int more) {
        Map<Node, Long> target = new LinkedHashMap<>();
        nodes.forEach(node -> target.put(node, node.acknowledged() + more));
        eventually().until(() -> {
            checkWorkers();
            return target.entrySet().stream().allMatch(each -> each.getKey().acknowledged() >= each.getValue());
        });
    }

    long acknowledged() {
        return nodes.stream().mapToLong(node -> node.acknowledged()).sum();
    }

    private void checkWorkers() throws InterruptedException, ExecutionException {
        for (Future<?> each : workerTasks) {
            if (each.isDone()) {
                each.get(); // rethrows the worker's failure
            }
        }
    }

    boolean isRunning() {
        return !stopping;
    }

    /** Stops the workers and waits for their calls in flight. */
    void stop() {
        stopping = true;
        permits.release(workerTasks.size());
        for (Future<?> each : workerTasks) {
            try {
                each.get(BOUND.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new AssertionError("a worker failed or is stuck", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }
        workerTasks.clear();
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        stopping = true;
        permits.release(1_000);
        pacer.shutdownNow();
        workers.shutdown();
        nodes.forEach(node -> node.service().close());
        nodes.forEach(node -> node.backend().close());
        try {
            eventually()
                    .untilAsserted(() -> assertThat(nodes)
                            .allSatisfy(node -> assertThat(node.proxy().connections())
                                    .as("connections left by " + node)
                                    .isZero()));
        } finally {
            nodes.forEach(node -> node.proxy().close());
        }
    }

    // --- called by workers -------------------------------------------------------------------------------------------

    void acquirePermit() {
        permits.acquireUninterruptibly();
    }

    /** Advances the logical clock that orders the starts and ends of all calls. */
    long nextTimestamp() {
        return clock.incrementAndGet();
    }

    void record(Call call) {
        calls.add(call);
    }

    void record(Addition addition) {
        additions.add(addition);
    }
}
