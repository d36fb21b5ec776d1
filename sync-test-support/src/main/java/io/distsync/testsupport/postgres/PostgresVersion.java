package io.distsync.testsupport.postgres;

/** The ends of the range of supported PostgreSQL versions. */
public enum PostgresVersion {
    /** The oldest supported version. Only {@code -Pfull} downloads it. */
    OLDEST(14),
    /** The newest supported version. */
    NEWEST(18);

    private final int major;

    PostgresVersion(int major) {
        this.major = major;
    }

    /** Returns the major version. */
    public int major() {
        return major;
    }
}
