package io.distsync.job;

import io.distsync.internal.concurrent.Mailbox;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.ManualClock;
import io.distsync.internal.service.RecipeMap;
import io.distsync.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The wall clock of this node, compared with that of the store. Only the driver's mailbox calls the methods that compare. */
final class JobClock {

    private static final Logger log = LoggerFactory.getLogger(JobClock.class);

    private static final long MAX_AGE_MILLIS = 60_000;

    /** If the wall clock departs this far from the monotonic clock, someone has set it. */
    private static final long JUMP_MILLIS = 1_000;

    private final InstantSource wall;
    private final TimeSource time;
    private final RecipeMap<?> store;
    private final Duration maxSkew;

    /** The store's clock minus the wall clock. */
    private volatile long offsetMillis;

    private @Nullable Reading compared;
    private @Nullable String problem;

    private record Reading(long wallMillis, long monotonicMillis) {}

    JobClock(InstantSource wall, TimeSource time, RecipeMap<?> store, Duration maxSkew) {
        this.wall = wall;
        this.time = time;
        this.store = store;
        this.maxSkew = maxSkew;
    }

    /** Returns the earlier of the two clocks, so that no run starts early by either of them. */
    long now() {
        if (wall instanceof ManualClock manual && !manual.releasesDueTimes()) {
            return 0;
        }
        return wall.millis() + Math.min(0, offsetMillis);
    }

    /** Returns the time that was the given number of nanoseconds before now. No time passes by itself on a manual clock. */
    long before(long now, long nanos) {
        return wall instanceof ManualClock ? wall.millis() : now - nanos / 1_000_000;
    }

    /** Returns the time by the store's clock, on which all nodes agree. */
    long stamp() {
        return wall.millis() + offsetMillis;
    }

    long maxSkewMillis() {
        return maxSkew.toMillis();
    }

    @Nullable
    String problem() {
        return problem;
    }

    /** Returns whether a recent comparison allows this node to start runs. */
    boolean isConfirmed() {
        if (wall instanceof ManualClock) {
            return true;
        }
        return compared != null && read().monotonicMillis() - compared.monotonicMillis() < MAX_AGE_MILLIS && isSteady();
    }

    /** Returns whether the last comparison has succeeded, and nobody has set the wall clock since then. */
    boolean isSteady() {
        if (wall instanceof ManualClock) {
            return true;
        }
        Reading now = read();
        return compared != null
                && Math.abs(now.wallMillis()
                                - compared.wallMillis()
                                - (now.monotonicMillis() - compared.monotonicMillis()))
                        < JUMP_MILLIS;
    }

    /** Reads the store's clock, and reports in the mailbox whether this node may start runs. */
    void compare(Mailbox mailbox, Consumer<Boolean> onResult) {
        long sent = wall.millis();
        var unused = CompletableFuture.completedFuture(store)
                .thenCompose(RecipeMap::readStoreClock)
                .whenComplete((reply, failure) -> {
                    Reading received = read();
                    mailbox.post(() -> {
                        compared = null;
                        if (failure == null) {
                            accept(sent, reply.map(Instant::toEpochMilli).orElse(received.wallMillis()), received);
                        } else {
                            log.debug("Failed to read the clock of the store", failure);
                        }
                        onResult.accept(compared != null);
                    });
                });
    }

    /** The store has read its clock at some time during the call, so only a time outside the call proves an offset. */
    private void accept(long sent, long storeMillis, Reading received) {
        offsetMillis = storeMillis - Math.min(Math.max(storeMillis, sent), received.wallMillis());
        if (Math.abs(offsetMillis) <= maxSkew.toMillis()) {
            compared = received;
            problem = null;
            return;
        }
        boolean isNew = problem == null;
        problem = "the clock of this node is " + Text.of(Duration.ofMillis(Math.abs(offsetMillis)))
                + (offsetMillis < 0 ? " ahead of" : " behind") + " that of the store, and the limit is "
                + Text.of(maxSkew);
        if (isNew) {
            LogEvent.JOBS_CLOCK_SKEWED.on(log).log("This node starts no jobs, because {}", problem);
        }
    }

    private Reading read() {
        return new Reading(wall.millis(), time.nanos() / 1_000_000);
    }
}
