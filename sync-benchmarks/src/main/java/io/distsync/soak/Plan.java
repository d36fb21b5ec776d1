package io.distsync.soak;

import java.time.Duration;

/**
 * The settings of a run.
 *
 * @param length the duration of the load, including the warm-up but excluding the two idle phases
 * @param warmUp the duration of the load before the baseline sample
 * @param nodes the number of nodes
 * @param workers the number of worker threads per node
 * @param actions the maximum number of actions per worker and second
 * @param sampling the pause between samples
 * @param faults the pause between faults
 * @param turnover the pause between node replacements
 * @param checks the pause between rounds of checks
 * @param settling the pause between the end of the load and an idle sample
 * @param seed determines actions and faults, but not the scheduling of threads and processes
 */
record Plan(
        Mode mode,
        Duration length,
        Duration warmUp,
        int nodes,
        int workers,
        int actions,
        Duration sampling,
        Duration faults,
        Duration turnover,
        Duration checks,
        Duration settling,
        long seed) {

    /** Idle callback threads exit after one minute, and idle dispatcher threads after five seconds. */
    private static final Duration ALL_IDLE = Duration.ofSeconds(65);

    private static final Duration DISPATCHERS_IDLE = Duration.ofSeconds(6);

    enum Mode {
        REDIS("redis", "Redis"),
        KAFKA("kafka", "Kafka");

        private final String argument;
        private final String title;

        Mode(String argument, String title) {
            this.argument = argument;
            this.title = title;
        }

        /** Returns the name used on the command line and in file names. */
        String argument() {
            return argument;
        }

        String title() {
            return title;
        }
    }

    /** Returns the settings for a run of minutes or hours. */
    static Plan of(Mode mode, Duration length, long seed) {
        Duration sixth = length.dividedBy(6);
        Duration longest = Duration.ofMinutes(5);
        return new Plan(
                mode,
                length,
                sixth.compareTo(longest) < 0 ? sixth : longest,
                4,
                3,
                25,
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                Duration.ofSeconds(25),
                Duration.ofSeconds(15),
                ALL_IDLE,
                seed);
    }

    /** Returns whether all idle threads exit before an idle sample is taken. */
    boolean isSettled() {
        return settling.compareTo(ALL_IDLE) >= 0;
    }

    /** Returns settings with shorter pauses, for a run of seconds. */
    Plan accelerated() {
        return new Plan(
                mode,
                length,
                length.dividedBy(4),
                nodes - 1,
                workers,
                2 * actions,
                Duration.ofSeconds(1),
                Duration.ofMillis(300),
                Duration.ofSeconds(4),
                Duration.ofSeconds(3),
                DISPATCHERS_IDLE,
                seed);
    }
}
