package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.Turns;
import io.distsync.codec.Codec;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.internal.deployment.NodeState;
import io.distsync.testsupport.prerequisite.Prerequisite;
import io.distsync.testsupport.prerequisite.Prerequisites;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * The nodes of one test, which share a store. This class also reads and writes the store directly, bypassing the nodes.
 * On close, it verifies the invariants of every log and checks for leaked threads.
 */
public final class Nodes implements AutoCloseable {

    static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private static final int PAGE = 1_000;
    private static final Codec CODEC = Codec.json();
    private static final Map<Type, PayloadFormat<Object>> FORMATS = new ConcurrentHashMap<>();

    private final ServiceFixture fixture;
    private final UnaryOperator<SyncBackend> decorator;
    private final SyncBackend store;
    private final Map<SyncService, SyncBackend> services = new LinkedHashMap<>();
    private final List<String> topics = new ArrayList<>();
    private final List<Gate> gates = new ArrayList<>();
    private final String run = UUID.randomUUID().toString();
    private final long sender = UUID.randomUUID().getMostSignificantBits();
    private final AtomicLong requests = new AtomicLong();

    Nodes(ServiceFixture fixture) {
        this(fixture, backend -> backend);
    }

    /** Creates nodes whose backends are wrapped by the given decorator. */
    Nodes(ServiceFixture fixture, UnaryOperator<SyncBackend> decorator) {
        this.fixture = fixture;
        this.decorator = decorator;
        this.store = fixture.connect();
    }

    /** Returns the turns of the store, or skips the test if it has none. */
    Turns turns() {
        head(counters()); // A backend may have to connect first.
        assumeTrue(store.turns().isPresent(), "the backend has no turns");
        return store.turns().orElseThrow();
    }

    /** Starts a node. */
    SyncService open() {
        return open(builder -> builder);
    }

    /** Starts a node whose commits a test can hold, so that the writes behind them share the next one. */
    HeldNode openHeld(UnaryOperator<SyncService.Builder> settings) {
        HeldNode held = new HeldNode();
        held.service = open(settings, held::wrap);
        return held;
    }

    /** Starts a node with custom settings. */
    SyncService open(UnaryOperator<SyncService.Builder> settings) {
        return open(settings, backend -> backend);
    }

    private SyncService open(UnaryOperator<SyncService.Builder> settings, UnaryOperator<SyncBackend> wrapper) {
        SyncBackend backend = fixture.connect();
        SyncService.Builder builder = fixture.configure(SyncService.builder(wrapper.apply(decorator.apply(backend))))
                .name("node" + services.size())
                .timeout(CALL_TIMEOUT);
        SyncService service = settings.apply(builder).build();
        services.put(service, backend);
        return service;
    }

    /** Returns a new counter topic with the initial value 0. */
    Topic<Counter> counters() {
        return uninitialised().withInitial(() -> Counter.ZERO);
    }

    /** Returns a new counter topic without an initial value. */
    Topic<Counter> uninitialised() {
        return Topic.of(newName(), Counter.class);
    }

    /** Returns a topic name that no other test uses. */
    String newName() {
        String name = "conformance:" + run + ":" + topics.size();
        topics.add(name);
        return name;
    }

    /** Advances the clock of the store. */
    void advance(Duration time) {
        Prerequisites.assumeMet(Set.of(Prerequisite.STORE_TIME), fixture::missing);
        fixture.advance(time);
    }

    void cut(SyncService node) {
        fixture.cut(backendOf(node));
    }

    void heal(SyncService node) {
        fixture.heal(backendOf(node));
    }

    void holdFeeds(SyncService node) {
        fixture.holdFeeds(backendOf(node));
    }

    void releaseFeeds(SyncService node) {
        fixture.releaseFeeds(backendOf(node));
    }

    /** Returns a gate that opens automatically at the end of the test. */
    Gate gate() {
        Gate gate = new Gate();
        gates.add(gate);
        return gate;
    }

    /** Blocks the keys, or else the single state, with a no-op update that waits at the returned gate. Later writes queue behind it. */
    <T> Gate occupy(SyncService node, Topic<T> topic, String... keys) {
        Gate gate = gate();
        Together.start(
                "occupant",
                () -> node.map(topic)
                        .updateAll(keys.length == 0 ? List.of("") : List.of(keys), entries -> gate.pass()));
        gate.awaitArrival();
        return gate;
    }

    /** Writes the state directly to the store, as a competing writer, and returns the new version. */
    <T> Version rival(Topic<T> topic, T value) {
        return rival(topic, "", value);
    }

    /** Writes an entry directly to the store, as a competing writer, and returns the new version. */
    <T> Version rival(Topic<T> topic, String key, T value) {
        return commit(topic, List.of(), Mutation.put(key, payload(topic, value)));
    }

    /** Deletes the state directly in the store and returns the head. */
    Version rivalDelete(Topic<?> topic) {
        return commit(topic, List.of(), Mutation.delete(""));
    }

    /** Writes consecutive counter values directly to the store, ending with {@code lastValue}. */
    void rivalBurst(Topic<Counter> topic, int writes, long lastValue) {
        for (int written = 0; written < writes; ) {
            int size = Math.min(100, writes - written);
            Mutation[] mutations = new Mutation[size];
            for (int i = 0; i < size; i++) {
                long value = lastValue - (writes - 1 - (written + i));
                mutations[i] = Mutation.put("", payload(topic, Counter.of(value)));
            }
            commit(topic, List.of(), mutations);
            written += size;
        }
    }

    /** Writes the entries {@code prefix + i} for {@code i} below the count directly to the store, in large commits. */
    void fill(Topic<Counter> topic, String prefix, int count) {
        for (int from = 0; from < count; from += Limits.MAX_MUTATIONS) {
            commit(
                    topic,
                    List.of(),
                    IntStream.range(from, Math.min(count, from + Limits.MAX_MUTATIONS))
                            .mapToObj(i -> Mutation.put(prefix + i, payload(topic, Counter.of(i))))
                            .toArray(Mutation[]::new));
        }
    }

    /** Returns the memory budget of a node, whose limits a test may lower. */
    MemoryBudget budgetOf(SyncService node) {
        return NodeState.of(node.backend()).memoryBudget();
    }

    /** Stores arbitrary bytes under a key and returns the new version. */
    Version storeBytes(Topic<?> topic, String key, byte[] bytes) {
        return commit(topic, List.of(), Mutation.put(key, Payload.ofBytes(bytes)));
    }

    /** Commits directly to the store and returns the head. */
    Version commit(Topic<?> topic, List<Check> checks, Mutation... mutations) {
        RequestId request = new RequestId(sender, requests.incrementAndGet());
        Commit commit = new Commit(
                topic.name(), request, head(topic), checks, List.of(mutations), Selection.none(), topic.options());
        CommitResult result = join(store.commit(commit));
        assertThat(result).isInstanceOf(CommitResult.Committed.class);
        return result.head();
    }

    private static <T> Payload payload(Topic<T> topic, T value) {
        return Payload.of(value, FORMATS.computeIfAbsent(topic.type(), CODEC::format));
    }

    /** Reads the head of the topic from the store. */
    Version head(Topic<?> topic) {
        return join(store.read(topic.name(), Selection.none())).head();
    }

    /** Reads the whole topic from the store. */
    CompletionStage<Page> rawRead(Topic<?> topic) {
        return store.read(topic.name(), Selection.first("", PAGE));
    }

    /** Returns the stored bytes of an entry. Fails if the entry does not exist. */
    byte[] storedBytes(Topic<?> topic, String key) {
        List<Entry> entries =
                join(store.read(topic.name(), Selection.keys(key))).entries();
        assertThat(entries).hasSize(1);
        return entries.get(0).payload().bytes();
    }

    /** Returns all changes in the log of the topic. */
    List<Change> log(Topic<?> topic) {
        return log(topic.name());
    }

    private List<Change> log(String topic) {
        List<Change> all = new ArrayList<>();
        Version position = Version.ABSENT;
        while (true) {
            History history = join(store.history(topic, position, PAGE));
            if (history instanceof History.Gone gone) {
                assertThat(all).as("log trimmed while it was read").isEmpty();
                position = gone.oldest();
                continue;
            }
            List<Change> page = ((History.Changes) history).changes();
            if (page.isEmpty()) {
                return all;
            }
            all.addAll(page);
            position = page.get(page.size() - 1).version();
        }
    }

    /** Waits until the handle is current. */
    static void awaitCurrent(DistributedSync<?> handle) {
        eventually().untilAsserted(() -> assertThat(handle.status().isCurrent()).isTrue());
    }

    /** Waits until the replica is current. */
    static void awaitCurrent(MapReplica<?> replica) {
        eventually()
                .untilAsserted(() -> assertThat(replica.status().isCurrent()).isTrue());
    }

    /** Waits until the last feed state that the listener received is {@code CURRENT}. */
    static void awaitCurrent(MapRecorder<?> listener) {
        eventually().untilAsserted(() -> assertThat(listener.states()).endsWith(FeedState.CURRENT));
    }

    /** Waits until the handle is stale. */
    static void awaitStale(DistributedSync<?> handle) {
        eventually().untilAsserted(() -> assertThat(handle.status()).isInstanceOf(FeedStatus.Stale.class));
    }

    /** Runs the reads on an interrupted thread, where a first read does not wait. */
    static void withoutWaitingForTheLoad(Runnable reads) {
        Thread.currentThread().interrupt();
        try {
            reads.run();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    /** Waits until the feed of the node has reached the head of the topic. A handle shows the node's writes earlier. */
    void awaitFeed(SyncService node, Topic<?> topic) {
        Version head = head(topic);
        eventually()
                .untilAsserted(() -> assertThat(node.status().topics())
                        .filteredOn(status -> status.name().equals(topic.name()))
                        .extracting(SyncStatus.TopicStatus::position)
                        .containsExactly(head));
    }

    /** Returns the status of every listener of the node. */
    static List<SyncStatus.ListenerStatus> listeners(SyncService node) {
        return node.status().topics().stream()
                .flatMap(topic -> topic.listeners().stream())
                .toList();
    }

    static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(BOUND.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Returns the exception that the call throws or that its future fails with. */
    static Throwable failureOf(Async call) {
        CompletableFuture<?> future;
        try {
            future = call.start();
        } catch (Throwable thrown) {
            return thrown;
        }
        try {
            Object value = future.get(BOUND.toSeconds(), TimeUnit.SECONDS);
            throw new AssertionError("expected a failure, but the result is " + value);
        } catch (ExecutionException e) {
            return Objects.requireNonNull(e.getCause());
        } catch (CancellationException e) {
            return e;
        } catch (InterruptedException | TimeoutException e) {
            throw new AssertionError("the future did not complete", e);
        }
    }

    /** Runs a blocking call and returns its result as a completed future. */
    static CompletableFuture<?> completed(Callable<?> call) throws Exception {
        return CompletableFuture.completedFuture(call.call());
    }

    /** A call that returns a future. */
    interface Async {
        CompletableFuture<?> start() throws Exception;
    }

    /** Runs all cleanup steps and then throws the first failure. */
    private static void runAll(List<ThrowingCallable> steps) {
        Throwable failure = null;
        for (ThrowingCallable step : steps) {
            try {
                step.call();
            } catch (Throwable e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw new AssertionError("after the test: " + failure.getMessage(), failure);
        }
    }

    private SyncBackend backendOf(SyncService node) {
        SyncBackend backend = services.get(node);
        if (backend == null) {
            throw new IllegalArgumentException("not a node of this test");
        }
        return backend;
    }

    @Override
    public void close() {
        List<ThrowingCallable> steps = new ArrayList<>();
        steps.add(() -> gates.forEach(Gate::open));
        services.keySet().forEach(service -> steps.add(service::close));
        topics.forEach(topic -> steps.add(() -> checkLog(topic)));
        steps.add(fixture::close);
        steps.add(Nodes::checkThreads);
        runAll(steps);
    }

    /** Waits until the threads of the closed services have ended. */
    static void checkThreads() {
        eventually()
                .untilAsserted(
                        () -> assertThat(serviceThreads()).as("leaked threads").isEmpty());
    }

    static List<String> serviceThreads() {
        return NothingLeftBehind.libraryThreads().stream()
                .map(Thread::getName)
                .filter(name -> !name.startsWith("distsync-raft")) // the members are the store and outlive a test
                .toList();
    }

    /** Verifies that revisions increase by one, each change links to its predecessor, and log and entries agree. */
    private void checkLog(String topic) {
        List<Change> log = log(topic);
        Map<String, Version> fromLog = new HashMap<>();
        Change before = null;
        for (Change change : log) {
            if (before != null && before.version().epoch() == change.version().epoch()) {
                assertThat(change.version().revision())
                        .isEqualTo(before.version().revision() + 1);
                assertThat(change.previousLink()).isEqualTo(before.version().link());
            }
            assertThat(change.index()).isLessThan(change.count());
            if (change.isTombstone()) {
                fromLog.remove(change.key());
            } else {
                fromLog.put(change.key(), change.version());
            }
            before = change;
        }
        Page page = join(store.read(topic, Selection.first("", PAGE)));
        boolean complete = !log.isEmpty() && log.get(0).previousLink() == 0 && !page.more();
        if (complete && log.get(log.size() - 1).version().equals(page.head())) {
            Map<String, Version> stored = page.entries().stream().collect(Collectors.toMap(Entry::key, Entry::version));
            assertThat(fromLog).as("state replayed from the log of " + topic).isEqualTo(stored);
        }
    }
}
