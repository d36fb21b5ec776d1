package io.distsync.modes;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.CasResult;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Selection;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.counter.SyncCounters;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.error.StaleTokenException;
import io.distsync.event.Aggregates;
import io.distsync.event.Decider;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.event.RecordedEvent;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.SyncShards;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Writes and checks the data of every recipe that release {@code 7b9415ca} has. Writing uses only the API of that release. */
final class Shop implements AutoCloseable {

    static final String NAME = "shop";
    static final Topic<Long> VISITS = Topic.of("visits", Long.class).withInitial(() -> 0L);
    static final Topic<Long> PRICES = Topic.of("prices", Long.class);
    static final EventTypes<Sold> TYPES = EventTypes.of(Sold.class).with("sold", Sold.class);

    private static final Topic<Long> LEDGER = Topic.of("ledger", Long.class).withInitial(() -> 0L);
    private static final Topic<Note> NOTES = Topic.of("notes", Note.class);
    private static final int SALES = 25;
    private static final int SNAPSHOT_INTERVAL = 10;

    record Sold(long amount) {}

    /** A version that the writer has received. */
    record Note(long epoch, long revision, long link) {}

    private static final class Idle implements LeadershipListener {

        @Override
        public void elected(LeaderTerm term) {}

        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {}
    }

    final EventStore<Sold> events;
    final MapReadModel<Sold, Long> sums;

    private final SyncService service;
    private final Deque<AutoCloseable> recipes = new ArrayDeque<>();
    private final AtomicInteger replayed = new AtomicInteger();
    private final AtomicInteger projected = new AtomicInteger();
    private final Aggregates<Long, Long, Sold> tills;
    private final SyncElections elections;
    private final SyncMap<Note> notes;

    Shop(SyncService service) {
        this.service = service;
        elections = own(SyncElections.using(service));
        events = own(EventStore.open(service, "sales", TYPES));
        notes = service.map(NOTES);
        Decider<Long, Long, Sold> decider = Decider.of(0L, (sum, amount) -> List.of(new Sold(amount)), (sum, sold) -> {
            replayed.incrementAndGet();
            return sum + sold.amount();
        });
        tills = events.aggregates(decider.withSnapshots(Long.class, "v1", SNAPSHOT_INTERVAL));
        sums = MapReadModel.of(service, "sums", Long.class, event -> Set.of(event.stream()), (stream, sum, event) -> {
            projected.incrementAndGet();
            return (sum == null ? 0 : sum) + event.data().amount();
        });
    }

    private <T extends AutoCloseable> T own(T recipe) {
        recipes.push(recipe);
        return recipe;
    }

    /** Writes lasting data. The projection lacks the last event. */
    void write() {
        note("visits", service.send(VISITS, 7L).version());
        SyncMap<Long> prices = service.map(PRICES);
        LongStream.range(0, 50).forEach(i -> prices.put("Zoë/" + i, i));
        own(SyncCounters.using(service)).counter("orders").add(42);
        SyncConfig config = own(SyncConfig.builder(service, NAME).build());
        config.write(ConfigChange.of("default", 0).set("shop.banner", "closed"));
        config.write(ConfigChange.of("default", 1).set("shop.banner", "open"));

        SyncLocks locks = own(SyncLocks.using(service));
        note("stale", locks.withLock("ledger", BOUND, LockGrant::token).version());
        FencingToken token = locks.withLock("ledger", BOUND, LockGrant::token);
        service.fencedUpdate(LEDGER, "writer", token.version(), total -> total + 5);

        IntStream.range(0, SALES).forEach(i -> tills.handle("till", 1L));
        try (Projection projection = project()) {
            projection.whenProcessed(events.position()).join();
        }
        note(
                "position",
                events.append("till", Expected.any(), List.of(new Sold(100))).position());
    }

    Projection project() {
        return events.projection("sums", sums, FailurePolicy.STOP).start(elections);
    }

    /** Takes and keeps a lock, a permit, a leadership, a shard and a registration, and returns the tokens. */
    List<FencingToken> hold() {
        SyncRegistry registry = own(SyncRegistry.using(service));
        assertThat(registry.fetch(NAME).all()).isEmpty();
        registry.register(ServiceInstance.of(NAME, "127.0.0.1", 1));
        assertThat(own(SyncSemaphores.using(service)).semaphore("doors", 1).tryAcquire(Duration.ZERO))
                .isPresent();
        LockGrant grant =
                own(SyncLocks.using(service)).tryLock("ledger", Duration.ZERO).orElseThrow();
        Candidacy candidacy = elections.join("manager", new Idle());
        ShardGroup group = own(SyncShards.using(service)).join("aisles", 1);
        eventually().until(() -> candidacy.isLeader() && !group.owned().isEmpty());
        return List.of(
                grant.token(),
                candidacy.term().orElseThrow().token(),
                group.owned().get(0).token());
    }

    /** Asserts that the data of {@link #write} is whole, and that work on it continues. */
    void assertContinues() {
        Version visits = noted("visits");
        assertThat(service.fetchLatest(VISITS).orElseThrow()).isEqualTo(new Versioned<>(7L, visits, true));
        assertThat(service.compareAndSet(VISITS, visits, 8L)).isInstanceOf(CasResult.Committed.class);
        assertThat(service.fetchLatest(VISITS).orElseThrow().version().epoch()).isGreaterThan(visits.epoch());
        assertThat(service.map(PRICES).read(Selection.first("", 100)).entries())
                .hasSize(50)
                .allMatch(entry -> entry.key().equals("Zoë/" + entry.value()));
        assertThat(own(SyncCounters.using(service)).counter("orders").increment())
                .isEqualTo(43);
        assertThat(own(SyncConfig.builder(service, NAME).build())
                        .read("default", 1)
                        .orElseThrow()
                        .values())
                .isEqualTo(Map.of("shop.banner", "closed"));

        Version stale = noted("stale");
        assertThatThrownBy(() -> service.fencedUpdate(LEDGER, "writer", stale, total -> 0L))
                .isInstanceOf(StaleTokenException.class);
        FencingToken token = own(SyncLocks.using(service)).withLock("ledger", BOUND, LockGrant::token);
        assertThat(service.fencedUpdate(LEDGER, "writer", token.version(), total -> total + 1)
                        .value())
                .isEqualTo(6);
        assertEventsContinue();
    }

    private void assertEventsContinue() {
        assertThat(events.readAll(Version.ABSENT, 100))
                .hasSize(SALES + 1)
                .last()
                .returns(noted("position"), RecordedEvent::position);
        assertThat(tills.load("till").state()).isEqualTo(SALES + 100);
        replayed.set(0); // The first load also replays all events to check the snapshot.
        tills.load("till");
        assertThat(replayed).as("events after the snapshot").hasValueLessThan(SNAPSHOT_INTERVAL);
        tills.handle("till", 1_000L);
        try (Projection projection = project()) {
            assertThat(projection.whenProcessed(events.position())).succeedsWithin(BOUND);
        }
        assertThat(sums.get("till")).contains(SALES + 1_100L);
        assertThat(projected).as("events after the checkpoint").hasValue(2);
    }

    private void note(String key, Version version) {
        notes.put(key, new Note(version.epoch(), version.revision(), version.link()));
    }

    private Version noted(String key) {
        Note note = notes.get(key).orElseThrow().value();
        return new Version(note.epoch(), note.revision(), note.link());
    }

    @Override
    public void close() {
        for (AutoCloseable recipe : recipes) {
            try {
                recipe.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
