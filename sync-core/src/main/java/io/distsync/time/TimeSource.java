package io.distsync.time;

import java.time.Instant;

/** The clocks of the library. Both are monotonic and unaffected by jumps of the wall clock. */
public interface TimeSource {

    /** Returns nanoseconds since an arbitrary origin. Only differences are meaningful. */
    long nanos();

    /** Returns milliseconds since 1970: the wall clock at startup plus the monotonic time since then. */
    long epochMillis();

    /** Returns {@link #epochMillis()} as an instant. */
    default Instant instant() {
        return Instant.ofEpochMilli(epochMillis());
    }

    /** Creates a time source that uses the system clocks. */
    static TimeSource system() {
        return new SystemTimeSource();
    }
}
