package io.distsync.benchmarks;

import io.distsync.benchmarks.HandWritten.ExpectedState;
import java.util.EnumSet;
import java.util.Set;

/** The implementations of a shared state that the benchmarks compare. */
public enum Way {
    LOCAL("optimisticUpdate in local mode, one handle open"),
    ATOMIC_REFERENCE("AtomicReference.updateAndGet"),
    OPTIMISTIC_UPDATE("optimisticUpdate"),
    OPTIMISTIC_UPDATE_PARKING("optimisticUpdate without yielding"),
    OPTIMISTIC_UPDATE_FOLLOWED("optimisticUpdate, one handle open"),
    OPTIMISTIC_UPDATE_ASYNC("optimisticUpdateAsync, one handle open, " + AsyncUpdates.WINDOW_SIZE + " in flight"),
    TWO_TRIPS("GET, then a script"),
    ONE_TRIP("one script"),
    ONE_TRIP_PUBLISHED("one script that publishes"),
    COMMIT_SCRIPT("commit script alone"),
    COMMIT_SCRIPT_FOLLOWED("commit script alone, one subscription"),
    PARK_AND_WAKE("threads that only park and wake"),
    BATCHED_INCREMENT("one INCRBY for all waiting threads"),
    REDISSON_LOCK("Redisson RLock"),
    REDISSON_COMPUTE("Redisson RMap.compute"),
    REDISSON_ATOMIC_LONG("Redisson RAtomicLong"),
    REDISSON_COMPARE_AND_SET("Redisson compareAndSet, RTopic"),
    HAZELCAST("Hazelcast executeOnKey"),
    HAZELCAST_REMOTE_LISTENER("Hazelcast executeOnKey at one member, an entry listener at the other"),
    CURATOR("Curator, getData, then versioned setData"),
    CURATOR_CACHE("Curator, a CuratorCache"),
    KAFKA_UPDATE("optimisticUpdate in Kafka mode"),
    KAFKA_UPDATE_FOLLOWED("optimisticUpdate in Kafka mode, one handle open"),
    KAFKA_TWO_TRIPS_AND_SEND_AWAITED("GET, a script, then send().get()"),
    KAFKA_ONE_TRIP_AND_SEND("one script, then send()"),
    KAFKA_SEND_AWAITED("send().get() alone"),
    KAFKA_SEND("send() alone");

    private static final Set<Way> BY_KAFKA = EnumSet.range(KAFKA_UPDATE, KAFKA_SEND);
    private static final Set<Way> SELF_CONTAINED =
            EnumSet.of(LOCAL, ATOMIC_REFERENCE, PARK_AND_WAKE, HAZELCAST, HAZELCAST_REMOTE_LISTENER);

    private final String label;

    Way(String label) {
        this.label = label;
    }

    /** Returns the name used in reports. */
    String label() {
        return label;
    }

    boolean needsBroker() {
        return BY_KAFKA.contains(this);
    }

    /** Returns whether one client contains the whole system, so that a second client would not share its state. */
    boolean isSelfContained() {
        return SELF_CONTAINED.contains(this);
    }

    /** Opens a new client. */
    SharedState open(Servers servers) {
        String uri = servers.redis();
        return switch (this) {
            case LOCAL -> OptimisticUpdate.local().following();
            case ATOMIC_REFERENCE -> new AtomicState();
            case OPTIMISTIC_UPDATE -> OptimisticUpdate.on(uri);
            case OPTIMISTIC_UPDATE_PARKING -> OptimisticUpdate.parking(uri);
            case OPTIMISTIC_UPDATE_FOLLOWED -> OptimisticUpdate.on(uri).following();
            case OPTIMISTIC_UPDATE_ASYNC ->
                new AsyncUpdates(OptimisticUpdate.on(uri).following());
            case TWO_TRIPS -> HandWritten.expecting(ExpectedState.READ, uri);
            case ONE_TRIP -> HandWritten.expecting(ExpectedState.LAST_SEEN, uri);
            case ONE_TRIP_PUBLISHED -> HandWritten.publishing(uri);
            case COMMIT_SCRIPT -> new CommitScript(uri);
            case COMMIT_SCRIPT_FOLLOWED -> CommitScript.following(uri);
            case PARK_AND_WAKE -> BatchedCounter.inMemory();
            case BATCHED_INCREMENT -> BatchedCounter.on(uri);
            case REDISSON_LOCK -> new Redisson.Locked(uri);
            case REDISSON_COMPUTE -> new Redisson.Computed(uri);
            case REDISSON_ATOMIC_LONG -> new Redisson.Counted(uri);
            case REDISSON_COMPARE_AND_SET -> new Redisson.Compared(uri);
            case HAZELCAST -> Hazelcast.writingThroughAnyMember();
            case HAZELCAST_REMOTE_LISTENER -> Hazelcast.writingThroughOneMember();
            case CURATOR -> new CuratorState(servers.ensemble());
            case CURATOR_CACHE -> new CuratorState(servers.ensemble()).caching();
            case KAFKA_UPDATE -> KafkaUpdate.on(servers);
            case KAFKA_UPDATE_FOLLOWED -> KafkaUpdate.following(servers);
            case KAFKA_TWO_TRIPS_AND_SEND_AWAITED ->
                new HandWrittenBroadcast(servers, ExpectedState.READ, SendMode.AWAITED);
            case KAFKA_ONE_TRIP_AND_SEND ->
                new HandWrittenBroadcast(servers, ExpectedState.LAST_SEEN, SendMode.UNAWAITED);
            case KAFKA_SEND_AWAITED -> new BareTopic(servers.broker(), SendMode.AWAITED);
            case KAFKA_SEND -> new BareTopic(servers.broker(), SendMode.UNAWAITED);
        };
    }
}
