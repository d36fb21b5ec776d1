package io.distsync.cluster;

import java.util.Locale;

/** The modes of the cluster. */
enum Mode {
    REDIS("Redis"),
    KAFKA("Redis and Kafka"),
    JDBC("PostgreSQL"),
    RAFT("embedded Raft"),
    LOCAL("their own memory");

    private final String store;

    Mode(String store) {
        this.store = store;
    }

    /** Parses {@code -Dmode}. The root POM checks the same values before it compiles anything. */
    static Mode parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "redis" -> REDIS;
            case "kafka" -> KAFKA;
            case "jdbc", "postgres", "postgresql" -> JDBC;
            case "raft" -> RAFT;
            case "local" -> LOCAL;
            default ->
                throw new ClusterException(
                        "-Dmode must be redis, kafka, jdbc (or postgres, postgresql), raft or local, but is '" + text
                                + "'.");
        };
    }

    /** Returns the value of {@code sync.mode}. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the name of the store for messages. */
    String store() {
        return store;
    }

    boolean needsServers() {
        return this != RAFT && this != LOCAL;
    }

    /** Returns whether the build provides all that this mode needs for the given {@code os.name} and {@code os.arch}. */
    boolean runsOn(String system, String processor) {
        return !needsServers() || (system.matches("Linux|Mac.*") && processor.matches("amd64|x86_64|aarch64"));
    }
}
