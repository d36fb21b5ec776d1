package io.distsync.boot.autoconfigure.event;

import io.distsync.boot.autoconfigure.StoreResetListener;
import io.distsync.election.SyncElections;
import io.distsync.event.Projection;
import io.distsync.log.Text;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the {@link Projection} beans after all beans exist, so database migrations have run. The container closes each
 * projection before the beans that it depends on.
 */
final class ProjectionLifecycle implements SmartLifecycle, StoreResetListener {

    /** Precedes the web server, whose requests may wait for a projection. */
    private static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 3072;

    private static final Duration RESET_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RESET_POLL = Duration.ofMillis(1);

    private final List<Projection> projections;
    private final ObjectProvider<SyncElections> elections;
    private volatile boolean running;

    ProjectionLifecycle(List<Projection> projections, ObjectProvider<SyncElections> elections) {
        this.projections = projections;
        this.elections = elections;
    }

    @Override
    public void start() {
        projections.forEach(projection -> projection.start(elections.getObject()));
        running = true;
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    @Override
    public void beforeReset() {
        real().forEach(Projection::stop);
    }

    /** Rebuilds from the empty event store, which empties every kind of read model. */
    @Override
    public void afterReset() {
        real().forEach(projection -> {
            long generation = awaitGenerationAfter(projection, 0);
            projection.rebuild();
            projection.resume();
            awaitGenerationAfter(projection, generation);
        });
    }

    /** Omits mocks, which have no status. */
    private Stream<Projection> real() {
        return projections.stream().filter(projection -> projection.status() != null);
    }

    private static long awaitGenerationAfter(Projection projection, long previous) {
        for (long polls = RESET_TIMEOUT.dividedBy(RESET_POLL); polls > 0; polls--) {
            long generation = projection.status().active().number();
            if (generation > previous) {
                return generation;
            }
            LockSupport.parkNanos(RESET_POLL.toNanos());
        }
        throw new IllegalStateException(
                "a projection was not reset within " + Text.of(RESET_TIMEOUT) + ": " + projection.status());
    }
}
