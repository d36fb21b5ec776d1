package io.distsync.boot.autoconfigure.event;

import io.distsync.boot.internal.StoreResetListener;
import io.distsync.election.SyncElections;
import io.distsync.event.EventProcessing;
import io.distsync.event.EventStore;
import io.distsync.event.Projection;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the {@link Projection} beans after all beans exist, so database migrations have run. Stops all projections and
 * subscriptions of the {@link EventStore} beans before the container destroys any bean, and continues them on a restart.
 */
final class ProjectionLifecycle implements SmartLifecycle, DisposableBean, StoreResetListener {

    /** Precedes the web server, whose requests may wait for a projection. */
    private static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 3072;

    private static final Duration RESET_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RESET_POLL = Duration.ofMillis(1);

    private final List<Projection> projections;
    private final ObjectProvider<SyncElections> elections;
    private final List<EventProcessing> work;
    private volatile boolean running;

    /** @param ownBeans the event stores and projections of this context. A parent context stops its own */
    ProjectionLifecycle(List<Projection> projections, ObjectProvider<SyncElections> elections, Stream<?> ownBeans) {
        this.projections = projections;
        this.elections = elections;
        this.work =
                ownBeans.flatMap(bean -> processingOf(bean).stream()).distinct().toList();
    }

    /** Returns the processing of an {@link EventStore} or a {@link Projection}. A mock and any other bean have none. */
    static Optional<EventProcessing> processingOf(Object bean) {
        if (bean instanceof EventStore<?> store) {
            return Optional.ofNullable(store.processing());
        }
        return bean instanceof Projection projection ? Optional.ofNullable(projection.processing()) : Optional.empty();
    }

    @Override
    public void start() {
        work.forEach(EventProcessing::resume);
        projections.forEach(projection -> projection.start(elections.getObject()));
        running = true;
    }

    void beginShutdown() {
        work.forEach(EventProcessing::beginShutdown);
    }

    @Override
    public void stop() {
        CloseAwaiter.await(suspend());
    }

    @Override
    public void stop(Runnable callback) {
        var unused = suspend().whenComplete((ignored, failure) -> callback.run());
    }

    /** Interrupts the handlers that have outlasted the shutdown phase, because their beans are destroyed next. */
    @Override
    public void destroy() {
        CompletableFuture<Void> stopped = suspend();
        work.forEach(EventProcessing::interrupt);
        CloseAwaiter.await(stopped);
    }

    private CompletableFuture<Void> suspend() {
        running = false;
        return CompletableFuture.allOf(
                work.stream().map(EventProcessing::suspend).toArray(CompletableFuture[]::new));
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
