package io.distsync.job;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.ManualClock;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The wall clock of this node, compared with that of the store. It performs no I/O; {@link ClockCheck} supplies the replies. */
final class JobClock {

    /*
     * Idea. A time that lies a year ahead would silence a job for that year, once it is stored. After a jump of the wall clock, the
     * monotonic clock therefore carries the store's time forward until the next comparison.
     *
     * Threads. Any thread may read the times. Only the driver's mailbox calls the other methods.
     */

    private static final Logger log = LoggerFactory.getLogger(JobClock.class);

    private static final long MAX_AGE_MILLIS = 60_000;

    /** If the wall clock departs this far from the monotonic clock, someone has set it. */
    private static final long JUMP_MILLIS = 1_000;

    private final InstantSource wall;
    private final TimeSource time;
    private final Duration maxSkew;

    /** The last comparison within the limit, or the last one if all have exceeded it. Either clock can be the wrong one. */
    private volatile @Nullable Comparison basis;

    private @Nullable Reading confirmed;
    private @Nullable String problem;
    private boolean skewed;

    /** Both clocks of this node at one moment. */
    record Reading(long wallMillis, long monotonicMillis) {

        /** Returns how far someone has set the wall clock since the earlier reading, or 0. */
        long jumpSince(Reading earlier) {
            long jump = wallMillis - earlier.wallMillis - (monotonicMillis - earlier.monotonicMillis);
            return Math.abs(jump) < JUMP_MILLIS ? 0 : jump;
        }
    }

    /** The store's clock minus the wall clock, at the time of a reading. */
    private record Comparison(Reading reading, long offsetMillis) {}

    JobClock(InstantSource wall, TimeSource time, Duration maxSkew) {
        this.wall = wall;
        this.time = time;
        this.maxSkew = maxSkew;
    }

    Reading read() {
        return new Reading(wall.millis(), time.nanos() / 1_000_000);
    }

    /** Returns the earlier of the two clocks, so that no run starts early by either of them. */
    long now() {
        if (wall instanceof ManualClock manual && !manual.releasesDueTimes()) {
            return 0;
        }
        Reading now = read();
        return Math.min(now.wallMillis(), stamp(now));
    }

    /** Returns the time that was the given number of nanoseconds before now. No time passes by itself on a manual clock. */
    long before(long now, long nanos) {
        return wall instanceof ManualClock ? wall.millis() : now - nanos / 1_000_000;
    }

    /** Returns the time by the store's clock, on which all nodes agree. */
    long stamp() {
        return stamp(read());
    }

    private long stamp(Reading now) {
        Comparison last = basis;
        return last == null ? now.wallMillis() : now.wallMillis() - now.jumpSince(last.reading()) + last.offsetMillis();
    }

    long maxSkewMillis() {
        return maxSkew.toMillis();
    }

    /** Returns why this node starts no run, or {@code null}. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Returns whether a recent comparison allows this node to start runs. */
    boolean isConfirmed() {
        return wall instanceof ManualClock
                || (confirmed != null
                        && read().monotonicMillis() - confirmed.monotonicMillis() < MAX_AGE_MILLIS
                        && isSteady());
    }

    /** Returns whether the last comparison has succeeded, and nobody has set the wall clock since then. */
    boolean isSteady() {
        return wall instanceof ManualClock || (confirmed != null && read().jumpSince(confirmed) == 0);
    }

    /**
     * Compares the reply of the store with the readings before and after the call.
     *
     * @param store the time of the store, or nothing if it has no clock of its own
     */
    void compare(Reading sent, Optional<Instant> store, Reading received) {
        confirmed = null;
        if (store.isEmpty()) {
            basis = null;
            confirm(received);
            return;
        }
        if (received.jumpSince(sent) != 0) {
            return;
        }
        // The store has read its clock at some time during the call, so only a time outside the call proves an offset.
        long storeMillis = store.get().toEpochMilli();
        long offset = storeMillis - Math.min(Math.max(storeMillis, sent.wallMillis()), received.wallMillis());
        Comparison former = basis;
        if (isTolerable(offset) || former == null || !isTolerable(former.offsetMillis())) {
            basis = new Comparison(received, offset);
        }
        if (isTolerable(offset)) {
            confirm(received);
        } else {
            refuse(offset);
        }
    }

    /** Records that the store has not supplied its time. */
    void onUnreadable(String reason) {
        confirmed = null;
        problem = "this node cannot read the clock of the store: " + reason;
    }

    private boolean isTolerable(long offsetMillis) {
        return Math.abs(offsetMillis) <= maxSkew.toMillis();
    }

    private void confirm(Reading reading) {
        confirmed = reading;
        problem = null;
        skewed = false;
    }

    private void refuse(long offsetMillis) {
        problem = "the clock of this node is " + Text.of(Duration.ofMillis(Math.abs(offsetMillis)))
                + (offsetMillis < 0 ? " ahead of" : " behind") + " that of the store, and the limit is "
                + Text.of(maxSkew);
        if (!skewed) {
            LogEvent.JOBS_CLOCK_SKEWED.on(log).log("This node starts no jobs, because {}", problem);
        }
        skewed = true;
    }
}
