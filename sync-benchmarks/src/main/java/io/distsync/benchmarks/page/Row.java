package io.distsync.benchmarks.page;

import io.distsync.benchmarks.Benchmarks;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * A row of the table without a delay.
 *
 * @param comparison the name of its comparison
 * @param peers the usual code, followed by the other candidates for the strongest peer. They use the same store as distsync, or etcd beside Raft mode
 */
record Row(String workload, String mode, String comparison, List<String> peers) {

    private static final String HOT_KEY = "Hot key";
    private static final String ONE_THREAD = "One thread";
    private static final String TASKS = "50 × 50 updates";
    private static final String TOPICS = "8 topics";
    private static final String LISTENER = "Listener";
    private static final String FREE_LOCK = "Free lock";
    private static final String CONTENDED_LOCK = "Contended lock";
    private static final String EVENTS = "Event appends";
    private static final String STAGED = "Staged appends";

    static final List<Row> ALL = List.of(
            of(ONE_THREAD, "Redis", "single-thread", "GET and script", "script"),
            of(ONE_THREAD, "Kafka", "kafka-single-thread", "GET, script and send", "script and send"),
            of(ONE_THREAD, "PostgreSQL", "postgres-0ms-single-thread", "FOR UPDATE", "UPDATE"),
            of(ONE_THREAD, "Raft", "raft-single-thread", "etcd with a read", "etcd"),
            of(ONE_THREAD, "local", "local-single-thread", "synchronized", "AtomicReference"),
            of(HOT_KEY, "Redis", "hot-key", "GET and script", "script"),
            of(HOT_KEY, "Kafka", "kafka-hot-key", "GET, script and send", "script and send"),
            of(HOT_KEY, "PostgreSQL", "postgres-0ms-hot-key", "FOR UPDATE", "UPDATE"),
            of(HOT_KEY, "Raft", "raft-hot-key", "etcd with a read", "etcd"),
            of(HOT_KEY, "local", "local-hot-key", "synchronized", "AtomicReference"),
            of("One thread, bean", "local", "local-bean", "synchronized", "AtomicReference"),
            of(TASKS, "Redis", "tasks", "GET and script", "script"),
            of(TASKS, "Kafka", "kafka-tasks", "GET, script and send", "script and send"),
            of(TASKS, "local", "local-tasks", "synchronized", "AtomicReference"),
            of(TOPICS, "Redis", "topics-8", "GET and script", "script"),
            of(TOPICS, "Kafka", "kafka-topics", "GET, script and send", "script and send"),
            of(TOPICS, "PostgreSQL", "postgres-0ms-topics", "FOR UPDATE", "UPDATE"),
            of(TOPICS, "Raft", "raft-topics", "etcd with a read", "etcd"),
            of("64 topics", "Redis", "topics-64", "GET and script", "script"),
            of("64 maps", "Redis", "maps-64", "GET and script", "script"),
            of(LISTENER, "Redis", "listener", "GET and script", "script"),
            of(LISTENER, "Kafka", "kafka-listener", "GET, script and send", "script and send"),
            of(LISTENER, "PostgreSQL", "postgres-0ms-listener", "UPDATE with NOTIFY"),
            of(LISTENER, "Raft", "raft-listener", "etcd with a read", "etcd"),
            of(FREE_LOCK, "Redis", "lock", "RLock", "SET NX"),
            of(FREE_LOCK, "PostgreSQL", "postgres-0ms-lock", "ShedLock", "advisory lock"),
            of(FREE_LOCK, "Raft", "raft-lock", "etcd"),
            of(CONTENDED_LOCK, "Redis", "lock-contended", "RLock"),
            of(CONTENDED_LOCK, "PostgreSQL", "postgres-0ms-lock-contended", "advisory lock"),
            of(CONTENDED_LOCK, "Raft", "raft-lock-contended", "etcd"),
            of(EVENTS, "Redis", "events", "script"),
            of(EVENTS, "PostgreSQL", "postgres-0ms-events", "INSERT"),
            of(EVENTS, "Raft", "raft-events", "etcd"),
            of(STAGED, "PostgreSQL", "postgres-0ms-outbox", "INSERT"),
            of("Cache hit", "any", "cache-hit", "Caffeine"));

    private static Row of(String workload, String mode, String comparison, String... peers) {
        return new Row(workload, mode, comparison, List.of(peers));
    }

    static Row named(String comparison) {
        return ALL.stream()
                .filter(row -> row.comparison.equals(comparison))
                .findFirst()
                .orElseThrow();
    }

    static List<Row> inMode(String mode) {
        List<Row> rows =
                ALL.stream().filter(row -> row.mode.equalsIgnoreCase(mode)).toList();
        if (rows.isEmpty()) {
            throw new IllegalArgumentException("Unknown mode: '" + mode + "'");
        }
        return rows;
    }

    /** Returns the start of this row's line in the table. */
    String firstCells() {
        return "| %s | %s |".formatted(workload, mode);
    }

    /** Returns whether this row is the first in the JVM of its mode. */
    private boolean startsJvm() {
        return inMode(mode).get(0).equals(this);
    }

    /** A row runs longer if no earlier row has warmed up its code, if it starts a broker, or if a turn takes seconds. */
    Duration length() {
        if (startsJvm() && mode.equals("Kafka")) {
            return Duration.ofMinutes(3); // The compilers of the node and of the broker compete with the workload.
        }
        return Duration.ofSeconds(
                startsJvm() || workload.equals(STAGED) || mode.equals("Kafka") || comparison.equals("tasks") ? 21 : 9);
    }

    /** Returns the row's comparison with distsync and the row's peers, in that order. */
    Comparison select() {
        Comparison whole = Benchmarks.all().stream()
                .filter(each -> each.name().equals(comparison))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("Unknown comparison: " + comparison));
        List<Contender> contenders = whole.contenders().stream()
                .filter(contender -> contender.name().equals("distsync") || peers.contains(contender.name()))
                .sorted(Comparator.comparingInt(contender -> peers.indexOf(contender.name())))
                .toList();
        Checks.require(comparison + " has the peers " + peers, contenders.size() == 1 + peers.size());
        return new Comparison(comparison, whole.workload(), whole.metric(), contenders);
    }
}
