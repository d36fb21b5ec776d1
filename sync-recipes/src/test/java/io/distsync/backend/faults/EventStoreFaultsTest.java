package io.distsync.backend.faults;

import static io.distsync.event.Accounts.booked;
import static io.distsync.event.Accounts.fill;
import static io.distsync.event.Accounts.withIds;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.distsync.SyncService;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.election.CandidateOptions;
import io.distsync.election.SyncElections;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.event.Accounts;
import io.distsync.event.Accounts.Event;
import io.distsync.event.Accounts.Noted;
import io.distsync.event.CommitGate;
import io.distsync.event.EventStore;
import io.distsync.event.EventsGoneException;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MapReadModel;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.NewEvent;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.event.RecordedEvent;
import io.distsync.internal.service.RawTopic;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the event store with broken connections, crashes, a failover and killed processes. */
@ServerTest
@FullBuildTest
@Timeout(240)
class EventStoreFaultsTest {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(90);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private final class Client {
        final CommitGate gate = new CommitGate();
        final SyncService service;
        final SyncElections elections;
        final EventStore<Event> store;
        final MapReadModel<Event, Long> sum;

        Client(List<String> servers, Duration timeout) {
            this(Store.open(servers), timeout);
        }

        Client(SyncBackend backend, Duration timeout) {
            service = closing(SyncService.builder(closing(backend))
                    .timeout(timeout)
                    .tracing(gate)
                    .build());
            elections = closing(SyncElections.builder(service)
                    .defaults(CandidateOptions.defaults().withLease(Duration.ofSeconds(3)))
                    .build());
            store = closing(EventStore.open(service, "accounts", Accounts.TYPES));
            sum = Accounts.sum(service, "sum", Event::amount);
        }

        long sum() {
            return sum.get(Accounts.SUM).orElse(0L);
        }
    }

    /** Appends numbered events, and repeats each append until it is acknowledged. */
    private static final class Writer implements AutoCloseable {
        final List<Version> acknowledged = Collections.synchronizedList(new ArrayList<>());
        final AtomicInteger failures = new AtomicInteger();
        private final CompletableFuture<Void> run;
        private volatile boolean stopping;

        Writer(Client client, String stream, LongFunction<Expected> expectation) {
            run = CompletableFuture.runAsync(
                    () -> {
                        String prefix = UUID.randomUUID().toString();
                        boolean unacknowledged = false;
                        while ((!stopping || unacknowledged) && !client.service.isClosed()) {
                            int number = acknowledged.size();
                            try {
                                acknowledged.add(client.store
                                        .appendOnce(stream, expectation.apply(number), withIds(prefix + number))
                                        .position());
                                unacknowledged = false;
                            } catch (OutcomeUnknownException | DeadlineExceededException e) {
                                unacknowledged = true;
                                failures.incrementAndGet();
                            }
                        }
                    },
                    task -> new Thread(task, "writer").start());
        }

        void awaitProgress() {
            int target = acknowledged.size() + 20;
            eventually().until(() -> acknowledged.size() >= target || run.isDone());
        }

        @Override
        public void close() {
            stopping = true;
            assertThat(run).succeedsWithin(BOUND);
        }
    }

    private <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    @AfterEach
    void closeAll() {
        assertAll(resources.stream().map(resource -> resource::close));
    }

    @ParameterizedTest
    @EnumSource(Servers.Mode.class)
    @DisplayName("V5: lost messages, an outage and a crash of the store neither lose nor repeat an event")
    void networkFaultsAndCrash(Store.Kind mode) {
        Store servers = closing(mode.start(Durability.ALWAYS));
        FaultProxy proxy = closing(FaultProxy.to(servers.port()));
        List<String> proxied = new ArrayList<>(servers.arguments());
        proxied.set(0, String.valueOf(proxy.port()));
        Client first = new Client(proxied, Duration.ofSeconds(1));
        Client second = new Client(proxied, Duration.ofSeconds(1));
        first.store.projection("sum", first.sum, FailurePolicy.SKIP).start(first.elections);
        Projection projection =
                second.store.projection("sum", second.sum, FailurePolicy.SKIP).start(second.elections);
        List<Object> received = Collections.synchronizedList(new ArrayList<>());
        first.store.subscribe(Version.ABSENT, event -> received.add(event.position()), received::add);
        List<Writer> writers = List.of(
                closing(new Writer(first, "own", Expected::version)),
                closing(new Writer(first, "shared", number -> Expected.any())),
                closing(new Writer(second, "shared", number -> Expected.any())));

        List<Runnable> faults = List.of(
                () -> loseMessages(proxy, () -> proxy.loseRepliesTo("booked", 3)),
                () -> loseMessages(proxy, () -> proxy.loseRepliesTo("readmodel:sum", 3)),
                () -> loseMessages(proxy, () -> proxy.loseRequests(3)),
                () -> {
                    int before = writers.get(0).failures.get();
                    servers.kill();
                    eventually().until(() -> writers.get(0).failures.get() > before);
                    servers.start();
                });
        writers.forEach(Writer::awaitProgress);
        for (Runnable fault : faults) {
            fault.run();
            writers.forEach(Writer::awaitProgress);
        }
        writers.forEach(Writer::close);

        List<Version> acknowledged = writers.stream()
                .flatMap(writer -> writer.acknowledged.stream())
                .sorted()
                .toList();
        Client reader = new Client(servers.openDirect(), CALL_TIMEOUT);
        assertThat(reader.store.version("own") + reader.store.version("shared")).isEqualTo(acknowledged.size());
        eventually().untilAsserted(() -> assertThat(List.copyOf(received)).isEqualTo(acknowledged));
        assertThat(projection.whenProcessed(reader.store.position())).succeedsWithin(BOUND);
        assertThat(reader.sum()).isEqualTo(acknowledged.size());
    }

    private static void loseMessages(FaultProxy proxy, Runnable loseThree) {
        int target = proxy.faults() + 3;
        loseThree.run();
        eventually().until(() -> proxy.faults() >= target);
    }

    @ParameterizedTest
    @EnumSource(Servers.Mode.class)
    @DisplayName("V5: a projection counts each event once although its owners are paused and killed")
    void killedOwners(Store.Kind mode) {
        Store servers = closing(mode.start(Durability.NONE));
        Processes processes = closing(new Processes());
        Client client = new Client(servers.arguments(), CALL_TIMEOUT);
        long paused = processes.launch(ProjectionProcess.class, servers.arguments());
        awaitProjected(client);
        Writer writer = closing(new Writer(client, "a", Expected::version));
        long successor = processes.launch(ProjectionProcess.class, servers.arguments());
        awaitProjected(client);

        processes.pause(paused);
        awaitProjected(client);
        processes.resume(paused);
        awaitProjected(client);
        processes.kill(successor);
        awaitProjected(client);
        processes.kill(paused);
        writer.close();

        Projection last = client.store.projection("sum", client.sum).start(client.elections);
        assertThat(last.whenProcessed(client.store.position())).succeedsWithin(BOUND);
        assertThat(client.sum()).isEqualTo(client.store.version("a") + client.store.version("probe"));
    }

    /** Waits until some owner has applied events that did not exist before this call. */
    private static void awaitProjected(Client client) {
        fill(client.store, "probe", 500);
        long target = client.store.version("a") + client.store.version("probe");
        eventually().until(() -> client.sum() >= target);
    }

    @Test
    @DisplayName("V6: after a failover to a lagging replica, readers of lost events stop although the numbers return")
    void failover() {
        RedisServer master = closing(RedisServer.start(Durability.NONE, "repl-diskless-sync-delay 0"));
        RedisServer replica = closing(RedisServer.start(Durability.NONE, "replicaof 127.0.0.1 " + master.port()));
        FaultProxy proxy = closing(FaultProxy.to(master.port()));
        Client client = new Client(List.of(String.valueOf(proxy.port())), CALL_TIMEOUT);
        MemoryReadModel<Event, Long> memory =
                MemoryReadModel.of(() -> 0L, (sum, event) -> sum + event.data().amount());
        Projection inMemory = client.store.projection("memory", memory).start(client.elections);
        client.store.projection("sum", client.sum).start(client.elections);
        AtomicReference<Object> lastReceived = new AtomicReference<>();
        client.store.subscribe(Version.ABSENT, event -> lastReceived.set(event.position()), lastReceived::set);
        client.store.append("a", Expected.absent(), booked(1));
        detach(master, replica);
        Version lost = client.store.append("a", Expected.version(1), booked(10)).position();
        eventually().until(() -> memory.state() == 11 && client.sum() == 11 && lost.equals(lastReceived.get()));

        master.kill();
        Client other = new Client(List.of(String.valueOf(replica.port())), CALL_TIMEOUT);
        assertThat(other.store
                        .append("a", Expected.version(1), booked(100))
                        .position()
                        .revision())
                .isEqualTo(lost.revision());
        proxy.retarget(replica.port());
        client.store.append("a", Expected.any(), booked(1_000));

        eventually()
                .until(() ->
                        inMemory.status().state() == State.FAILED && lastReceived.get() instanceof EventsGoneException);
        assertThat(memory.state()).isEqualTo(11);
        // The map was rewound together with the events, so it needs no rebuild.
        eventually().until(() -> client.sum() == 1_101);
        inMemory.rebuild();
        eventually().until(() -> memory.state() == 1_101);
    }

    private static void detach(RedisServer master, RedisServer replica) {
        master.call("SET", "replicated", "yes");
        eventually().ignoreExceptions().until(() -> "yes".equals(replica.call("GET", "replicated")));
        replica.call("REPLICAOF", "NO", "ONE");
    }

    @Test
    void busyStreamsHaveNoGapsAfterLostRepliesAndFailover() {
        RedisServer master = closing(RedisServer.start(Durability.NONE, "repl-diskless-sync-delay 0"));
        FaultProxy proxy = closing(FaultProxy.to(master.port()));
        Client client = new Client(List.of(String.valueOf(proxy.port())), CALL_TIMEOUT);
        List<String> streams = List.of("a", "b", "c", "d");
        LongConsumer bookAll = amount -> client.gate.append(client.store, streams, stream -> booked(amount));
        LongStream.rangeClosed(1, 4).forEach(bookAll);
        proxy.loseRepliesTo("booked", 1);
        bookAll.accept(5);
        RedisServer replica = closing(RedisServer.start(Durability.NONE, "replicaof 127.0.0.1 " + master.port()));
        detach(master, replica);
        bookAll.accept(-1);

        master.kill();
        proxy.retarget(replica.port());
        bookAll.accept(6);

        assertThat(proxy.faults()).isPositive();
        streams.forEach(stream ->
                assertThat(Accounts.amounts(client.store.read(stream, 0, 10))).containsExactly(1L, 2L, 3L, 4L, 5L, 6L));
    }

    @Test
    @DisplayName("V5: a read model that has lost its last batch or its activation recovers without a further event")
    void readModelLosesWrites() {
        Client client = new Client(
                closing(Servers.start(Servers.Mode.REDIS, Durability.NONE)).arguments(), CALL_TIMEOUT);
        Version end = fill(client.store, "a", 3);
        List<MapReadModel<Event, Long>> models = new ArrayList<>();

        Map.of("batch", List.of("ga1", "ga1/sum"), "activation", List.of("active"))
                .forEach((name, lostKeys) -> {
                    MapReadModel<Event, Long> model = Accounts.sum(client.service, name, Event::amount);
                    models.add(model);
                    assertThat(client.store
                                    .projection(name, model)
                                    .start(client.elections)
                                    .whenProcessed(end))
                            .succeedsWithin(BOUND);
                    RawTopic topic = new RawTopic(
                            client.service,
                            "readmodel:" + name,
                            TopicOptions.defaults().retention());
                    assertThat(topic.map().read(Selection.keys(lostKeys)).entries())
                            .hasSameSizeAs(lostKeys);
                    topic.commit(commit -> lostKeys.forEach(commit::delete));
                });

        eventually()
                .untilAsserted(() -> assertThat(models)
                        .allSatisfy(model -> assertThat(model.get(Accounts.SUM)).contains(3L)));
    }

    @Test
    @DisplayName("V7: Redis holds an event once, and after its erasure neither Redis nor Kafka holds its text")
    void erasure() {
        Servers servers = closing(Servers.start(Servers.Mode.KAFKA, Durability.NONE));
        Client client = new Client(servers.arguments(), CALL_TIMEOUT);
        client.store.appendOnce(
                "a",
                Expected.any(),
                List.of(NewEvent.of("1", new Noted(0, "secret text")).with(RecordedEvent.USER, "secret user")));
        assertThat(contentsOf(servers.redis())).containsOnlyOnce("secret text").containsOnlyOnce("secret user");

        client.store.append("redacted", Expected.any(), List.of(new Noted(0, "secret address")));
        client.store.append("deleted", Expected.any(), List.of(new Noted(0, "secret order")));
        client.store.redact("redacted", 1, new Noted(0, ""), Map.of());
        client.store.deleteStream("deleted", Expected.any());
        client.store.erase("a", 1);

        assertThat(contentsOf(servers.redis())).doesNotContain("secret");
        String records = eventually()
                .ignoreExceptions()
                .until(
                        () -> ExternalConsumer.readAll(servers.arguments().get(1), List.of("stream_shared"))
                                .records()
                                .toString(),
                        all -> all.contains("appended|") && all.contains("s:a|"));
        assertThat(records).doesNotContain("secret");
    }

    private static String contentsOf(RedisServer redis) {
        redis.call("CONFIG", "SET", "rdbcompression", "no");
        return ((List<?>) Objects.requireNonNull(redis.call("KEYS", "*")))
                .stream()
                        .map(key -> key + " " + redis.call("DUMP", key.toString()))
                        .collect(Collectors.joining());
    }
}
