package io.distsync.modes;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.election.SyncElections;
import io.distsync.error.ConflictException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.StaleTokenException;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.MapReadModel;
import io.distsync.event.RecordedEvent;
import io.distsync.event.WrongVersionException;
import io.distsync.job.JobOptions;
import io.distsync.job.JobRun;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.lease.FencingToken;
import io.distsync.lock.SyncLocks;
import io.distsync.modes.Observation.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The work of an {@link UpgradeNode}. It may use only the API of the previous release. */
final class UpgradeLoad {

    static final String NODE = "node";
    static final String STATE = "state";
    static final String MAP = "map";
    static final String EVENTS = "events";
    static final String PROJECTION = "projection";
    static final String LOCK = "lock";
    static final String JOB = "job";

    /** Long enough that a slow listener of the state has no reason to be reset. */
    private static final int BACKLOG = 20_000;

    static final Topic<Tally> TALLY = Topic.of("tally", Tally.class)
            .withInitial(() -> new Tally(0, "none"))
            .withRetention(Retention.changes(BACKLOG));

    private static final String STREAM = "orders";
    private static final Duration JOB_PERIOD = Duration.ofSeconds(1);
    private static final Duration HOLD = Duration.ofMillis(30);
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration MAX_REST = Duration.ofSeconds(3);

    /** The number of writes, and the id of the last one. */
    record Tally(long count, String id) {

        Tally next(String write) {
            return new Tally(count + 1, write);
        }
    }

    record Ordered(String id) {}

    private final String node;
    private final SyncService service;
    private final UpgradeMap map;
    private final SyncLocks locks;
    private final SyncElections elections;
    private final SyncJobs jobs;
    private final EventStore<Ordered> events;
    private final AtomicLong writes = new AtomicLong();
    private final ExecutorService callers = Executors.newCachedThreadPool();

    /** Only the caller that takes the lock uses this field. */
    private @Nullable FencingToken earlierToken;

    UpgradeLoad(String node, SyncService service, UpgradeMap map) {
        this.node = node;
        this.service = service;
        this.map = map;
        locks = SyncLocks.using(service);
        elections = SyncElections.builder(service).owner(node).build();
        jobs = SyncJobs.builder(service).node(node).build();
        events = EventStore.open(service, "shop", EventTypes.of(Ordered.class).with("ordered", Ordered.class));
    }

    void start() {
        service.sync(TALLY)
                .onChange(state -> Kind.RECEIVED.report(
                        STATE, state.value().count(), state.value().id()));
        events.blockingHandler(
                        "mails",
                        EventHandlerOptions.fromBeginning(),
                        (event, token) -> Kind.RECEIVED.report(
                                EVENTS, event.number(), event.data().id()))
                .start(elections);
        events.projection(
                        "counts",
                        MapReadModel.<Ordered, Long>of(
                                service, "counts", Long.class, event -> Set.of(event.stream()), UpgradeLoad::count))
                .start(elections);
        jobs.schedule(
                JOB,
                JobSchedule.fixedRate(JOB_PERIOD),
                JobOptions.defaults().withCatchUp(JobOptions.ALL).withRepeats(100),
                UpgradeLoad::run);
        List.<Runnable>of(this::update, this::update, this::updateUnderLock, this::append, () -> map.write(nextId()))
                .forEach(this::repeat);
    }

    /** Reports its own count, which differs from the number of the event if the projection has skipped or repeated one. */
    private static Long count(String stream, @Nullable Long row, RecordedEvent<Ordered> event) {
        long count = row == null ? 1 : row + 1;
        Kind.RECEIVED.report(PROJECTION, count, event.data().id());
        return count;
    }

    private static void run(JobRun run) {
        Kind.RECEIVED.report(JOB, run.due().toEpochMilli() / JOB_PERIOD.toMillis(), run.due());
        hold(JOB, run.token(), run::isValid);
    }

    /** A caller rests longer on a slow machine. It then waits for a tick of the shared clock, so the nodes still contend. */
    private void repeat(Runnable call) {
        callers.execute(() -> {
            while (!callers.isShutdown()) {
                long start = System.nanoTime();
                call.run();
                LockSupport.parkNanos(Math.min(2 * (System.nanoTime() - start), MAX_REST.toNanos()));
                LockSupport.parkNanos(TICK.toNanos() - Math.floorMod(System.nanoTime(), TICK.toNanos()));
            }
        });
    }

    private void update() {
        write(
                STATE,
                id -> service.optimisticUpdate(TALLY, tally -> tally.next(id))
                        .value()
                        .count());
    }

    private void updateUnderLock() {
        locks.tryLock(LOCK, service.timeout()).ifPresent(grant -> {
            try (grant) {
                hold(LOCK, grant.token(), grant::isValid);
                if (fencedUpdate(grant.token()) && earlierToken != null && fencedUpdate(earlierToken)) {
                    throw new IllegalStateException("the store has accepted the stale token " + earlierToken);
                }
                earlierToken = grant.token();
            }
        });
    }

    private boolean fencedUpdate(FencingToken token) {
        return write(
                STATE,
                id -> service.fencedUpdate(TALLY, LOCK, token.version(), tally -> tally.next(id))
                        .value()
                        .count());
    }

    /** The first append races with those of the other nodes. */
    private void append() {
        for (Expected expected : List.of(Expected.version(events.version(STREAM)), Expected.any())) {
            write(
                    EVENTS,
                    id -> events.append(STREAM, expected, List.of(new Ordered(id)))
                            .version());
        }
    }

    /** Returns whether the write was acknowledged. On a slow machine, a retry that loses a race can have an unknown outcome. */
    private boolean write(String subject, ToLongFunction<String> call) {
        String id = nextId();
        try {
            Kind.ACKNOWLEDGED.report(subject, call.applyAsLong(id), id);
            return true;
        } catch (ConflictException | StaleTokenException | WrongVersionException e) {
            Kind.NOT_APPLIED.report(subject, 0, id);
        } catch (OutcomeUnknownException e) {
            Kind.UNKNOWN.report(subject, 0, id);
        }
        return false;
    }

    private String nextId() {
        return node + ":" + writes.incrementAndGet();
    }

    /** A holder never becomes valid again, so one check covers all the time before it. */
    private static void hold(String subject, FencingToken token, BooleanSupplier valid) {
        long from = System.nanoTime();
        LockSupport.parkNanos(HOLD.toNanos());
        long duration = System.nanoTime() - from;
        if (valid.getAsBoolean()) {
            new Observation(Kind.HELD, subject, from, duration, token.toString()).print();
        }
    }

    /** Finishes the running calls, like an application that receives no more requests. */
    void drain() throws InterruptedException {
        callers.shutdown();
        if (!callers.awaitTermination(Jvm.PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("a call has outlasted its timeout");
        }
    }

    /** Closes the recipes. The listeners continue. */
    void resign() {
        jobs.close();
        events.close();
        elections.close();
        locks.close();
    }
}
