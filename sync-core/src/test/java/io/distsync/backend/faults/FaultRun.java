package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.CasResult;
import io.distsync.CommitOutcome;
import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.faults.LedgerModel.Input;
import io.distsync.backend.faults.LedgerModel.Output;
import io.distsync.backend.faults.LedgerModel.Stored;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import io.distsync.testsupport.history.Operation;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.version.Version;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
import java.util.concurrent.locks.LockSupport;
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

    /** The limit for every wait. It is generous because build machines may be slow. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    static final String LEDGER = "ledger";
    static final String SUMS = "sums";
    static final List<String> MIXED = List.of("mixed:0", "mixed:1");

    private static final int CALLS_PER_SECOND = 1_000;
    private static final long SLOW_LISTENER_DELAY_NANOS = Duration.ofMillis(1).toNanos();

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

    /** Supplies the URI that a node connects to. */
    interface Route {
        RedisURI through(FaultProxy proxy);
    }

    static final Route THROUGH_PROXY = proxy -> RedisURI.create("127.0.0.1", proxy.port());

    private final RedisClient driver;
    private final Route route;
    private final Function<RedisSyncBackend.Builder, SyncBackend> backendFactory;
    private final Settings settings;
    private final NothingLeftBehind nothingLeftBehind;
    private final long seed;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Call> calls = Collections.synchronizedList(new ArrayList<>());
    private final List<Addition> additions = Collections.synchronizedList(new ArrayList<>());
    private final AtomicLong clock = new AtomicLong();
    private final Semaphore permits = new Semaphore(0);
    private final ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService workers = Executors.newCachedThreadPool();
    private final List<Future<?>> workerTasks = new ArrayList<>();
    private RedisServer server;
    private volatile boolean stopping;
    private boolean closed;

    FaultRun(
            RedisServer server,
            RedisClient driver,
            Route route,
            Function<RedisSyncBackend.Builder, SyncBackend> backendFactory,
            Settings settings,
            NothingLeftBehind nothingLeftBehind,
            long seed) {
        this.server = server;
        this.route = route;
        this.backendFactory = backendFactory;
        this.driver = driver;
        this.settings = settings;
        this.nothingLeftBehind = nothingLeftBehind;
        this.seed = seed;
        for (int i = 0; i < settings.nodes(); i++) {
            nodes.add(new Node("node" + i));
        }
        nodes.forEach(Node::registerListeners);
    }

    Settings settings() {
        return settings;
    }

    List<Node> nodes() {
        return nodes;
    }

    RedisServer server() {
        return server;
    }

    /** Makes another server the current one and points all proxies at it. */
    void moveTo(RedisServer other) {
        server = other;
        nodes.forEach(node -> node.proxy.retarget(other.port()));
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

    /** Starts the workers and waits until every node has written. */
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
                Worker worker = new Worker(node, number, new Random(seed + number));
                workerTasks.add(workers.submit(worker));
                number++;
            }
        }
        awaitEachNode(20);
    }

    /** Waits for the given number of further acknowledged writes. */
    void awaitAcknowledged(int more) {
        long target = acknowledged() + more;
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(2)).until(() -> {
            checkWorkers();
            return acknowledged() >= target;
        });
    }

    /** Waits for the given number of further acknowledged writes on every node. */
    void awaitEachNode(int more) {
        Map<Node, Long> target = new LinkedHashMap<>();
        nodes.forEach(node -> target.put(node, node.acknowledged.get() + more));
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(2)).until(() -> {
            checkWorkers();
            return target.entrySet().stream()
                    .allMatch(each -> each.getKey().acknowledged.get() >= each.getValue());
        });
    }

    long acknowledged() {
        return nodes.stream().mapToLong(node -> node.acknowledged.get()).sum();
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
                each.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new AssertionError("a worker failed or is stuck", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError(e);
            }
        }
        workerTasks.clear();
    }

    /** Opens a backend that bypasses the proxies. The caller closes it. */
    SyncBackend openDirectBackend() {
        return RedisSyncBackend.builder(driver, RedisURI.create("127.0.0.1", server.port()))
                .build();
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
        nodes.forEach(node -> node.service.close());
        nodes.forEach(node -> node.backend.close());
        try {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .untilAsserted(() -> assertThat(nodes)
                            .allSatisfy(node -> assertThat(node.proxy.connections())
                                    .as("connections left by " + node)
                                    .isZero()));
        } finally {
            nodes.forEach(node -> node.proxy.close());
        }
    }

    /** Returns the clients of the server, except this query's connection, sentinels and Redis replicas. */
    List<String> clients() {
        return String.valueOf(server.call("CLIENT", "LIST"))
                .lines()
                .filter(line ->
                        !line.contains("cmd=client") && !line.contains("name=sentinel") && !line.contains("flags=S"))
                .toList();
    }

    // --- nodes ------------------------------------------------------------------------------------------------------

    /** One node of a {@link FaultRun}: a service with its proxy and its recording listeners. */
    final class Node {

        private final String name;
        private final FaultProxy proxy;
        private final SyncBackend backend;
        private final SyncService service;
        private final AtomicLong acknowledged = new AtomicLong();
        private final Map<String, Topic<Ledger>> topics = new LinkedHashMap<>();
        private final Map<String, DistributedSync<Ledger>> handles = new LinkedHashMap<>();
        private final Map<String, List<StateRecorder>> recorders = new LinkedHashMap<>();
        private final SyncMap<Long> sums;
        private final MapReplica<Long> sumsReplica;
        private final SumsRecorder sumsRecorder;

        private Node(String name) {
            this.name = name;
            proxy = FaultProxy.to(server.port());
            backend = backendFactory.apply(RedisSyncBackend.builder(driver, route.through(proxy))
                    .heartbeat(Duration.ofMillis(250))
                    .connectTimeout(Duration.ofSeconds(1))
                    .waitForReplicas(settings.replicas(), Duration.ofMillis(200)));
            service = SyncService.builder(nothingLeftBehind.watch(backend))
                    .name(name)
                    .timeout(settings.timeout())
                    .defaultRetention(settings.retention())
                    .listenerBuffer(settings.listenerBuffer())
                    .build();
            topics.put(LEDGER, Topic.of(LEDGER, Ledger.class).withInitial(() -> Ledger.EMPTY));
            MIXED.forEach(
                    topic -> topics.put(topic, Topic.of(topic, Ledger.class).withInitial(() -> Ledger.EMPTY)));
            topics.forEach((topic, type) -> handles.put(topic, service.sync(type)));
            sums = service.map(Topic.of(SUMS, Long.class));
            sumsReplica = sums.replica();
            sumsRecorder = new SumsRecorder(name + ", " + SUMS);
        }

        /** Registers the listeners. Must run before the first write, so that the listeners receive every change. */
        private void registerListeners() {
            await().atMost(TIMEOUT).until(this::isCurrent);
            handles.forEach((topic, handle) -> {
                List<StateRecorder> listening = List.of(
                        new StateRecorder(name + ", " + topic, true, () -> {}),
                        new StateRecorder(
                                name + ", " + topic + ", slow",
                                true,
                                () -> LockSupport.parkNanos(SLOW_LISTENER_DELAY_NANOS)));
                listening.forEach(recorder -> handle.onChange(Delivery.EVERY, recorder));
                recorders.put(topic, listening);
            });
            sumsReplica.onChange(sumsRecorder);
        }

        /** Adds a listener that starts at the current state of the topic. */
        StateRecorder listen(String topic, String kind, Runnable delay) {
            StateRecorder recorder = new StateRecorder(name + ", " + topic + ", " + kind, false, delay);
            handle(topic).onChange(Delivery.EVERY, recorder);
            List<StateRecorder> more = new ArrayList<>(recorders(topic));
            more.add(recorder);
            recorders.put(topic, more);
            return recorder;
        }

        FaultProxy proxy() {
            return proxy;
        }

        SyncBackend backend() {
            return backend;
        }

        DistributedSync<Ledger> handle(String topic) {
            return Objects.requireNonNull(handles.get(topic));
        }

        List<StateRecorder> recorders(String topic) {
            return Objects.requireNonNull(recorders.get(topic));
        }

        SumsRecorder sumsRecorder() {
            return sumsRecorder;
        }

        Map<String, Long> sums() {
            Map<String, Long> held = new LinkedHashMap<>();
            sumsReplica.entries().forEach((key, versioned) -> held.put(key, versioned.value()));
            return held;
        }

        boolean isCurrent() {
            return handles.values().stream().allMatch(handle -> handle.status().isCurrent())
                    && sumsReplica.status().isCurrent();
        }

        /** Returns the number of resets that the listeners received, including those caused by overflow. */
        int resets() {
            return recorders.values().stream()
                            .flatMap(List::stream)
                            .mapToInt(StateRecorder::resets)
                            .sum()
                    + sumsRecorder.resets();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    // --- workers ----------------------------------------------------------------------------------------------------

    /** Makes random calls, one at a time, until the run stops. */
    private final class Worker implements Runnable {

        private final Node node;
        private final int number;
        private final String name;
        private final Random random;
        private final Map<String, Version> seen = new LinkedHashMap<>();
        private int written;

        Worker(Node node, int number, Random random) {
            this.node = node;
            this.number = number;
            this.name = "w" + number;
            this.random = random;
        }

        @Override
        public void run() {
            while (!stopping) {
                permits.acquireUninterruptibly();
                int roll = random.nextInt(10);
                if (roll < 3) {
                    call(LEDGER, new Input.Update(name, nextId()));
                } else if (roll < 5) {
                    add();
                } else {
                    String topic = MIXED.get(random.nextInt(MIXED.size()));
                    call(topic, choose(topic));
                }
            }
        }

        private String nextId() {
            written++;
            return name + ":" + written;
        }

        private Input choose(String topic) {
            int roll = random.nextInt(20);
            if (roll < 7) {
                return new Input.Update(name, nextId());
            }
            if (roll < 11) {
                return new Input.Read();
            }
            if (roll < 15) {
                return new Input.CompareAndSet(seen(topic).revision(), nextId());
            }
            return roll < 18 ? new Input.Send(nextId()) : new Input.Delete();
        }

        private Version seen(String topic) {
            return seen.getOrDefault(topic, Version.ABSENT);
        }

        private void call(String topic, Input input) {
            long start = System.nanoTime();
            long called = clock.incrementAndGet();
            Output output = null;
            Version version = null;
            Throwable failure = null;
            try {
                Topic<Ledger> type = Objects.requireNonNull(node.topics.get(topic));
                if (input instanceof Input.Update update) {
                    Versioned<Ledger> after =
                            node.service.optimisticUpdate(type, state -> state.plus(update.worker(), update.id()));
                    version = after.version();
                    output = stored(topic, after);
                } else if (input instanceof Input.Send send) {
                    Versioned<Ledger> after = node.service.send(type, new Ledger(send.id(), Map.of()));
                    version = after.version();
                    output = stored(topic, after);
                } else if (input instanceof Input.CompareAndSet compare) {
                    CasResult<Ledger> result =
                            node.service.compareAndSet(type, seen(topic), new Ledger(compare.id(), Map.of()));
                    version = result.isCommitted() ? result.current().version() : null;
                    Stored current = stored(topic, result.current());
                    output = result.isCommitted() ? current : new LedgerModel.Rejected(current);
                } else if (input instanceof Input.Delete) {
                    output = new LedgerModel.Deleted(node.service.delete(type));
                    seen.put(topic, Version.ABSENT);
                } else {
                    output = read(topic, type);
                }
            } catch (SyncException e) {
                failure = e;
            }
            Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
            long returned = clock.incrementAndGet();
            Operation<Input, Output> operation = output == null
                    ? Operation.unanswered(number, input, called)
                    : Operation.answered(number, input, output, called, returned);
            calls.add(new Call(topic, name, operation, version, elapsed, failure));
            if (version != null) {
                node.acknowledged.incrementAndGet();
            }
        }

        private Stored read(String topic, Topic<Ledger> type) {
            if (random.nextBoolean()) {
                return stored(topic, node.service.optimisticUpdate(type, state -> state));
            }
            return node.service
                    .fetchLatest(type)
                    .map(state -> stored(topic, state))
                    .orElse(Stored.ABSENT);
        }

        private Stored stored(String topic, Versioned<Ledger> state) {
            if (!state.present()) {
                seen.put(topic, Version.ABSENT);
                return Stored.ABSENT;
            }
            seen.put(topic, state.version());
            return new Stored(true, state.version().revision(), state.value());
        }

        private void add() {
            long start = System.nanoTime();
            Long sum = null;
            Version version = null;
            Throwable failure = null;
            try {
                CommitOutcome<Long> outcome = node.sums.commit(commit -> commit.add(name, 1));
                Versioned<Long> after = ((CommitOutcome.Committed<Long>) outcome)
                        .written()
                        .get(0)
                        .versioned();
                sum = after.value();
                version = after.version();
                node.acknowledged.incrementAndGet();
            } catch (NotAppliedException | OutcomeUnknownException e) {
                failure = e;
            }
            additions.add(new Addition(name, sum, version, Duration.ofNanos(System.nanoTime() - start), failure));
        }
    }
}
