package io.distsync.soak;

import io.distsync.Topic;
import io.distsync.backend.TopicOptions.Retention;
import java.time.Duration;
import java.util.List;

/** The topics and names of the workload. Their number is fixed, so unbounded growth in the store indicates a leak. */
final class Names {

    static final int MANY = 16;
    static final int REGISTERS = 8;
    static final int ROOMS = 48;
    static final int LOCKS = 8;
    static final int SHARED_LOCKS = 4;
    static final int GUARDED = 3;
    static final int SEMAPHORES = 3;
    static final int PERMITS = 3;
    static final int COUNTERS = 4;
    static final int ELECTIONS = 2;
    static final int ACCOUNTS = 20;
    static final int DOCUMENTS = 12;

    static final String ROOM = "soak:room:";
    static final String EVENTS = "soak-events";

    /** The topics whose leases outlive the nodes. They hold the command ids, and the causes of failed projections. */
    static final List<String> LONG_LEASE_TOPICS = List.of("events:" + EVENTS, "sync.nodes.causes");

    static final String CONFIG_VERSION = "the version of the configuration";
    static final String SERVICE = "soak-service";
    static final String LEASED_COUNTER = "soak-leased";

    /** A short retention, so that logs are full in the first half of a run. */
    static final Retention RETENTION = Retention.changes(256);

    /** The state that all workers update. */
    static final Topic<Count> HOT = counting("soak:hot");

    static final Topic<Count> CONFLATED = counting("soak:conflated").withConflation();

    /** The mutable state, for which all workers contend in bursts. */
    static final Topic<Basket> BASKET = Topic.of("soak:basket", Basket.class).withInitial(Basket::new);

    static final Topic<Long> BALANCES = Topic.of("soak:accounts", Long.class).withInitial(() -> 0L);
    static final Topic<Long> ENTRIES = Topic.of("soak:entries", Long.class).withInitial(() -> 0L);
    static final Topic<Long> OFFSETS = Topic.of("soak:offsets", Long.class).withInitial(() -> 0L);
    static final Topic<String> SESSIONS = Topic.of("soak:sessions", String.class);
    static final Topic<String> LINE = Topic.of("soak:line", String.class);
    static final Topic<String> TEXTS = Topic.of("soak:documents", String.class).withKeysOnlyLog();

    /** A counter with the name of its last writer as additional payload. */
    record Count(long value, String by) {

        static final Count NONE = new Count(0, "");

        Count next(String node) {
            return new Count(value + 1, node);
        }
    }

    private Names() {}

    private static Topic<Count> counting(String name) {
        return Topic.of(name, Count.class).withInitial(() -> Count.NONE);
    }

    static Topic<Count> many(int number) {
        return HOT.withName("soak:many:" + number);
    }

    static Topic<String> register(int number) {
        return Topic.of("soak:register:" + number, String.class);
    }

    /** Returns a topic that expires after three idle seconds. */
    static Topic<Count> room(int number) {
        return HOT.withName(ROOM + number).withIdleExpiry(Duration.ofSeconds(3));
    }

    static Topic<String> guarded(int number) {
        return Topic.of("soak:guarded:" + number, String.class).withInitial(() -> "");
    }

    static String lock(int number) {
        return "soak-lock-" + number;
    }

    /** Returns the name of the lock for a guarded state. */
    static String guard(int number) {
        return "soak-guard-" + number;
    }

    static String sharedLock(int number) {
        return "soak-shared-" + number;
    }

    static String semaphore(int number) {
        return "soak-semaphore-" + number;
    }

    static String counter(int number) {
        return "soak-counter-" + number;
    }

    static String election(int number) {
        return "soak-election-" + number;
    }
}
