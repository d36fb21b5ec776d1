package io.distsync.soak;

/** A resource that must level off. Its limit in the second half of a run derives from its use in the first half. */
enum Resource {
    HEAP("heap, MB", Sample.MEGABYTE, 1.1, 6),
    LIBRARY_THREADS("threads of distsync", 1, 1, 12),
    THREADS("threads", 1, 1, 24),
    DESCRIPTORS("open files and sockets", 1, 1, 20),
    KNOWN_TOPICS("topics that the first node knows", 1, 1, 16),
    /** The pools of PostgreSQL mode and the channels of Raft mode open connections when they need them. */
    CONNECTIONS("connections", 1, 1, 8),
    TOPICS("stored topics", 1, 1, 2),
    /** The large map would widen the margin, and its size has an exact check. */
    ENTRIES("stored entries beside the large map", 1, 1.1, 100),
    /** A topic in Redis gets one more key when its log first fills. */
    KEYS("keys in Redis", 1, 1.1, 10),
    ROWS("rows in PostgreSQL", 1, 1.1, 500),
    STORE_MEMORY("memory of the store, MB", Sample.MEGABYTE, 1.25, 2),
    /** Compaction makes the files grow and shrink in turn, so their peak counts. */
    DISK("disk at its peak, MB", Sample.MEGABYTE, 1.5, 8);

    private final String label;
    private final double unit;
    private final double factor;
    private final double slack;

    Resource(String label, double unit, double factor, double slack) {
        this.label = label;
        this.unit = unit;
        this.factor = factor;
        this.slack = slack;
    }

    String label() {
        return label;
    }

    /** Converts a measurement to the unit of the label. */
    double inUnit(long value) {
        return value / unit;
    }

    /** Returns the highest use in the second half that still counts as level. */
    double limit(double firstHalf) {
        return firstHalf * factor + slack;
    }
}
