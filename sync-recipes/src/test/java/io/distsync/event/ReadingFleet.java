package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.SyncTracing;
import io.distsync.backend.SyncBackend;
import io.distsync.election.CandidateOptions;
import io.distsync.election.SyncElections;
import io.distsync.event.Accounts.Event;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Nodes that each have two subscribers, two subscribers of a stream and a projection in memory. */
public final class ReadingFleet implements AutoCloseable {

    private static final int NODES = 3;
    private static final int COMMITS = 10;
    private static final List<String> COHORT = List.of("a", "b", "c", "d", "e");

    private final Deque<Runnable> resources = new ArrayDeque<>();
    private final Semaphore received = new Semaphore(0);
    private final CommitGate gate = new CommitGate();
    private final List<EventStore<Event>> nodes = new ArrayList<>();
    private final List<Runnable> handlers = new ArrayList<>();
    private final EventStore<Event> writer;
    private int readers = 5 * NODES;

    public ReadingFleet(SyncBackend writing, Supplier<SyncBackend> reading) {
        writer = open(serviceOn(writing));
        for (int node = 0; node < NODES; node++) {
            SyncService service = serviceOn(reading.get());
            SyncElections elections = SyncElections.builder(service)
                    .defaults(CandidateOptions.defaults().withLease(Duration.ofMinutes(10)))
                    .build();
            RecipeRuntime runtime = RecipeRuntime.builder(service, "test").build();
            resources.push(elections::close);
            resources.push(runtime::close);
            EventStore<Event> store = open(service);
            for (int i = 0; i < 2; i++) {
                store.subscribe(Version.ABSENT, this::receive, failure -> {});
                store.publisher("a", 0).subscribe(new CallbackSubscriber<>(runtime, this::receive, failure -> {}));
            }
            store.projection("count", MemoryReadModel.<Event, Integer>of(() -> 0, (count, event) -> {
                        receive(event);
                        return count + 1;
                    }))
                    .start(elections);
            String name = "handler" + node;
            handlers.add(() -> store.blockingHandler(
                            name, EventHandlerOptions.fromBeginning(), (event, token) -> receive(event))
                    .start(elections));
            nodes.add(store);
        }
    }

    /** Adds an event handler to each node. Its election and its checkpoint use further topics. */
    void startHandlers() {
        handlers.forEach(Runnable::run);
        readers += NODES;
    }

    /** Checks the reads of all nodes, for the chunks of one stream and for shared chunks. */
    public void assertOneReadPerNodeAndCommit(LongSupplier reads) {
        assertReads(reads, () -> writer.append("a", Expected.any(), booked(1)));
        for (int i = 0; i < COMMITS; i++) { // The streams become busy enough to form a cohort.
            gate.append(writer, COHORT, stream -> booked(1));
        }
        eventually().until(() -> received.tryAcquire(COMMITS * readers));
        assertReads(reads, () -> gate.append(writer, COHORT, stream -> booked(1)));
        eventually().until(() -> writer.bytes() > 0 && nodes.stream().allMatch(node -> node.bytes() == writer.bytes()));
    }

    /** Repeats a round that includes the start of a reader or the periodic check of a projection. */
    private void assertReads(LongSupplier reads, Runnable append) {
        eventually().untilAsserted(() -> {
            long before = reads.getAsLong();
            for (int i = 0; i < COMMITS; i++) {
                append.run();
                received.acquire(readers);
            }
            assertThat(reads.getAsLong() - before).isBetween(1L, (long) NODES * COMMITS);
        });
        assertThat(received.availablePermits()).isZero();
    }

    private void receive(RecordedEvent<Event> event) {
        if (event.stream().equals("a")) {
            received.release();
        }
    }

    private SyncService serviceOn(SyncBackend backend) {
        SyncService service = SyncService.builder(backend)
                .tracing(resources.isEmpty() ? gate : SyncTracing.NONE)
                .timeout(BOUND)
                .build();
        resources.push(backend::close);
        resources.push(service::close);
        return service;
    }

    private EventStore<Event> open(SyncService service) {
        EventStore<Event> store = EventStore.open(service, "accounts", Accounts.TYPES);
        resources.push(store::close);
        return store;
    }

    @Override
    public void close() {
        resources.forEach(Runnable::run);
    }
}
