package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.election.CandidateOptions;
import io.distsync.election.SyncElections;
import io.distsync.error.StaleTokenException;
import io.distsync.event.Aggregate;
import io.distsync.event.Aggregates;
import io.distsync.event.Decider;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MapReadModel;
import io.distsync.event.NewEvent;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionOptions;
import io.distsync.event.ProjectionStatus;
import io.distsync.event.RecordedEvent;
import io.distsync.event.WrongVersionException;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Executes the commands for event stores. */
final class EventNode implements EventCommands {

    private static final int PAGE = 100;
    static final EventTypes<Document> TYPES = EventTypes.of(Document.class).with("document.v1", Document.class);

    /** The state of an aggregate. */
    record Sum(long value) {}

    private final String owner;
    private final SyncService service;
    private final Map<String, Store> stores = new HashMap<>();

    EventNode(String owner, SyncService service) {
        this.owner = owner;
        this.service = service;
    }

    /** An open event store with its aggregates and its read model. */
    private final class Store {

        final List<Event> received = new CopyOnWriteArrayList<>();
        final Set<Version> applied = new ConcurrentSkipListSet<>();
        final AtomicLong replayed = new AtomicLong();
        final EventStore<Document> events;
        final Aggregates<Sum, Long, Document> aggregates;
        final MapReadModel<Document, Long> sums;
        private @Nullable Projection projection;

        Store(String name) {
            events = EventStore.open(service, name, TYPES);
            Decider<Sum, Long, Document> decider =
                    Decider.of(new Sum(0), (sum, amount) -> List.of(document(amount)), this::evolve);
            aggregates = events.aggregates(decider.withSnapshots(Sum.class, "v1", SNAPSHOT_INTERVAL));
            sums = MapReadModel.of(service, name, Long.class, event -> Set.of(event.stream()), this::apply);
        }

        /** Defines the projection on first use, because a projection that never runs prevents trims. */
        Projection projection() {
            if (projection == null) {
                projection = defineWithoutBackOff();
            }
            return projection;
        }

        private Projection defineWithoutBackOff() {
            try {
                return events.projection("sums", sums, FailurePolicy.PARK, Duration.ZERO);
            } catch (NoSuchMethodError e) { // Release 7b9415ca never backs off.
                return events.projection("sums", sums, FailurePolicy.PARK);
            }
        }

        private Sum evolve(Sum sum, Document event) {
            replayed.incrementAndGet();
            return new Sum(sum.value() + event.number());
        }

        private Long apply(String stream, @Nullable Long sum, RecordedEvent<Document> event) {
            if (event.data().number() == POISON) {
                throw new IllegalArgumentException("the test has poisoned this event");
            }
            applied.add(event.position());
            return (sum == null ? 0 : sum) + event.data().number();
        }
    }

    private Store open(String store) {
        return stores.computeIfAbsent(store, Store::new);
    }

    // --- streams ----------------------------------------------------------------------------------------------------

    @Override
    public boolean appendEvents(String store, String stream, long expectedVersion, int count) {
        try {
            open(store)
                    .events
                    .append(stream, Expected.version(expectedVersion), Collections.nCopies(count, document(1)));
            return true;
        } catch (WrongVersionException e) {
            return false;
        }
    }

    @Override
    public boolean appendFenced(String store, String stream, long token) {
        Expected fenced = Expected.any().withFence(Fence.of("holder", new FencingToken(1, token)));
        try {
            open(store).events.append(stream, fenced, List.of(document(1)));
            return true;
        } catch (StaleTokenException e) {
            return false;
        }
    }

    @Override
    public Version appendOnce(String store, String stream, String id, long amount) {
        NewEvent<Document> event = NewEvent.of(id, document(amount)).with(RecordedEvent.USER, "Zoë");
        return open(store)
                .events
                .appendOnce(stream, Expected.any(), List.of(event))
                .position();
    }

    @Override
    public void appendToStreams(String store, List<String> streams, int rounds) {
        EventStore<Document> events = open(store).events;
        for (int round = 0; round < rounds; round++) {
            streams.stream()
                    .map(stream -> events.appendAsync(stream, Expected.any(), List.of(document(1))))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Override
    public List<Event> allEvents(String store) {
        return readPages(last -> open(store).events.readAll(last == null ? Version.ABSENT : last.position(), PAGE));
    }

    @Override
    public List<Event> streamEvents(String store, String stream) {
        EventStore<Document> events = open(store).events;
        List<Event> forwards = readPages(last -> events.read(stream, last == null ? 0 : last.number(), PAGE));
        List<Event> backwards =
                readPages(last -> events.readBackwards(stream, last == null ? Long.MAX_VALUE : last.number(), PAGE));
        Collections.reverse(backwards);
        assertThat(backwards).isEqualTo(forwards);
        return forwards;
    }

    private static List<Event> readPages(Function<@Nullable Event, List<RecordedEvent<Document>>> pageAfter) {
        List<Event> all = new ArrayList<>();
        for (var page = pageAfter.apply(null); !page.isEmpty(); page = pageAfter.apply(all.get(all.size() - 1))) {
            page.forEach(event -> all.add(describe(event)));
        }
        return all;
    }

    @Override
    public void subscribe(String store) {
        Store opened = open(store);
        opened.events.subscribe(
                Version.ABSENT, event -> opened.received.add(describe(event)), Throwable::printStackTrace);
    }

    @Override
    public void subscribeToStream(String store, String stream) {
        Store opened = open(store);
        opened.events.publisher(stream, 0).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(RecordedEvent<Document> event) {
                opened.received.add(describe(event));
            }

            @Override
            public void onError(Throwable failure) {
                throw new AssertionError(failure);
            }

            @Override
            public void onComplete() {}
        });
    }

    @Override
    public List<Event> receivedEvents(String store) {
        return List.copyOf(open(store).received);
    }

    @Override
    public void erase(String store, String stream, long number) {
        assertThat(open(store).events.erase(stream, number)).isTrue();
    }

    @Override
    public void redact(String store, String stream, long number, long amount) {
        assertThat(open(store).events.redact(stream, number, document(amount), Map.of()))
                .isTrue();
    }

    @Override
    public void deleteStream(String store, String stream) {
        assertThat(open(store).events.deleteStream(stream, Expected.exists())).isTrue();
    }

    @Override
    public void trim(String store, Version position) {
        assertThat(open(store).events.trim(position)).isPositive();
    }

    // --- aggregates -------------------------------------------------------------------------------------------------

    @Override
    public boolean handle(String store, String stream, String commandId, long amount) {
        return open(store).aggregates.handle(stream, commandId, amount).repeated();
    }

    @Override
    public Loaded load(String store, String stream) {
        Store opened = open(store);
        Aggregate<Sum> aggregate = opened.aggregates.load(stream);
        // Only a second load is counted, because the first one may also replay all events to check the snapshot.
        opened.replayed.set(0);
        opened.aggregates.load(stream);
        return new Loaded(aggregate.state().value(), aggregate.version(), opened.replayed.get());
    }

    // --- projections ------------------------------------------------------------------------------------------------

    @Override
    public void startProjection(String store, Duration lease) {
        open(store)
                .projection()
                .start(SyncElections.builder(service)
                        .owner(owner)
                        .defaults(CandidateOptions.defaults().withLease(lease))
                        .build());
    }

    @Override
    public void startSecondVersion(String store, Duration lease) {
        Store opened = open(store);
        MapReadModel<Document, Long> tenfold = MapReadModel.of(
                service,
                store,
                Long.class,
                event -> Set.of(event.stream()),
                (stream, sum, event) ->
                        opened.apply(stream, sum, event) + 9 * event.data().number());
        opened.projection = opened.events.projection(
                "sums", tenfold, ProjectionOptions.defaults().withVersion(2).withRetryTime(Duration.ZERO));
        startProjection(store, lease);
    }

    @Override
    public void skipInProjection(String store) {
        open(store).projection().skip();
    }

    @Override
    public void closeProjection(String store) {
        open(store).projection().close();
    }

    @Override
    public void stopProjection(String store) {
        open(store).projection().stop();
    }

    @Override
    public void resumeProjection(String store) {
        open(store).projection().resume();
    }

    @Override
    public void rebuildProjection(String store) {
        open(store).projection().rebuild();
    }

    @Override
    public Progress progress(String store) {
        return progress(open(store).projection().status());
    }

    static Progress progress(ProjectionStatus status) {
        ProjectionStatus.Generation active = status.active();
        return new Progress(
                status.state().name(),
                active.number(),
                active.checkpoint(),
                active.parked().stream()
                        .map(ProjectionStatus.FailedEvent::position)
                        .toList());
    }

    @Override
    public @Nullable String projectionOwner(String store) {
        return open(store).projection().status().owner();
    }

    @Override
    public Map<String, Long> projected(String store) {
        return open(store).sums.list("", null, PAGE);
    }

    @Override
    public List<Version> projectedHere(String store) {
        return List.copyOf(open(store).applied);
    }

    private static Document document(long amount) {
        return Document.of("event", amount);
    }

    private static Event describe(RecordedEvent<Document> event) {
        List<Object> details =
                List.of(event.id(), event.type(), event.time(), event.data(), new TreeMap<>(event.metadata()));
        return new Event(
                event.stream(), event.number(), event.position(), event.data().number(), details.toString());
    }
}
