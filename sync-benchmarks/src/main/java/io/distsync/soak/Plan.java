package io.distsync.soak;

import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The settings of a run.
 *
 * @param length the duration of the load, which an idle phase divides into two halves
 * @param workers the number of worker threads per node
 * @param actions the maximum number of actions per worker and second
 * @param sampling the pause between samples
 * @param disruptions the pause between the faults and procedures of the store
 * @param turnover the pause between node replacements
 * @param checks the pause between rounds of checks, and between the procedures of recipes
 * @param settling the pause between the end of the load and an idle sample
 * @param seed determines actions and faults, but not the scheduling of threads and processes
 */
record Plan(
        Mode mode,
        Duration length,
        int workers,
        int actions,
        Duration sampling,
        Duration disruptions,
        Duration turnover,
        Duration checks,
        Duration settling,
        long seed) {

    static final int NODES = 3;

    /** In a shorter run, the logs are still filling when the first half ends. */
    private static final Duration LEVELLING = Duration.ofMinutes(20);

    /** The expiry of the last command id wakes the readers of the event store. Idle threads exit one minute later. */
    private static final Duration ALL_IDLE = EventRecipe.IDEMPOTENCY_WINDOW.plusSeconds(65);

    enum Mode {
        REDIS("Redis", RedisStore::new),
        KAFKA("Kafka", KafkaStore::new),
        RAFT("Raft", () -> new RaftStore(NODES)),
        POSTGRESQL("PostgreSQL", PostgresStore::new);

        private final String title;

        @SuppressWarnings("ImmutableEnumChecker") // the factories have no state
        private final Supplier<Store> store;

        Mode(String title, Supplier<Store> store) {
            this.title = title;
            this.store = store;
        }

        /** Returns the name used on the command line and in file names. */
        String argument() {
            return title.toLowerCase(Locale.ROOT);
        }

        String title() {
            return title;
        }

        Store startStore() {
            return store.get();
        }
    }

    /** Returns the settings for a run of minutes or hours. */
    static Plan of(Mode mode, Duration length, long seed) {
        return new Plan(
                mode,
                length,
                4,
                25,
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                Duration.ofSeconds(25),
                Duration.ofSeconds(15),
                ALL_IDLE,
                seed);
    }

    /** Returns whether the run is long enough for all resources to level off. */
    boolean judgesLevels() {
        return length.compareTo(LEVELLING) >= 0;
    }

    /** Returns settings with shorter pauses, for a run of seconds. */
    Plan accelerated() {
        return new Plan(
                mode,
                length,
                workers,
                actions,
                Duration.ofSeconds(1),
                Duration.ofMillis(500),
                Duration.ofSeconds(4),
                Duration.ofSeconds(1),
                Duration.ZERO,
                seed);
    }
}
