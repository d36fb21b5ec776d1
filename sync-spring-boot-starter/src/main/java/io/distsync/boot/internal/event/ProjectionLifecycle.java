package io.distsync.boot.internal.event;

import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.boot.internal.BackgroundWork;
import io.distsync.boot.internal.Readiness;
import io.distsync.boot.internal.StoreResetListener;
import io.distsync.election.SyncElections;
import io.distsync.event.EventConsumer;
import io.distsync.event.EventHandler;
import io.distsync.event.EventProcessing;
import io.distsync.event.EventStore;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus.Generation;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Starts the {@link Projection} and {@link EventHandler} beans after all beans exist, so database migrations have run. Stops all consumers and
 * subscriptions of the {@link EventStore} beans before the container destroys any bean, and continues them on a restart.
 */
public final class ProjectionLifecycle extends AbstractLifecycle
        implements BackgroundWork, DisposableBean, StoreResetListener {

    /** Precedes the web server, whose requests may wait for a projection. */
    private static final int PHASE = DEFAULT_PHASE - 3072;

    private static final Duration RESET_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RESET_POLL = Duration.ofMillis(1);

    private final List<EventConsumer> projections;
    private final ObjectProvider<SyncElections> elections;
    private final List<EventProcessing> work;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    /** @param ownBeans the event stores and projections of this context. A parent context stops its own */
    public ProjectionLifecycle(
            List<EventConsumer> projections,
            ObjectProvider<SyncElections> elections,
            Readiness readiness,
            Stream<?> ownBeans) {
        super(PHASE);
        readiness.whenReadyOrTimedOut(() -> ready.complete(null));
        this.projections = projections;
        this.elections = elections;
        this.work =
                ownBeans.flatMap(bean -> processingOf(bean).stream()).distinct().toList();
    }

    /** Returns the processing of an {@link EventStore} or an {@link EventConsumer}. A mock and any other bean have none. */
    static Optional<EventProcessing> processingOf(Object bean) {
        if (bean instanceof EventStore<?> store) {
            return Optional.ofNullable(store.processing());
        }
        return bean instanceof EventConsumer consumer ? Optional.ofNullable(consumer.processing()) : Optional.empty();
    }

    @Override
    public void start() {
        work.forEach(EventProcessing::resume);
        for (EventConsumer consumer : projections) {
            if (consumer instanceof EventHandler handler) {
                handler.startAfter(elections.getObject(), ready);
            } else {
                consumer.start(elections.getObject());
            }
        }
        setRunning(true);
    }

    public void beginShutdown() {
        work.forEach(EventProcessing::beginShutdown);
    }

    @Override
    public void stop() {
        CloseAwaiter.await(suspend());
    }

    @Override
    public void stop(Runnable callback) {
        ShutdownDeadline.whenOver(suspend(), this::isBusy, callback);
    }

    /** Interrupts the handlers that have outlasted the shutdown phase, because their beans are destroyed next. */
    @Override
    public void destroy() {
        CompletableFuture<Void> stopped = suspend();
        work.forEach(EventProcessing::interrupt);
        CloseAwaiter.awaitHandOver(stopped, CloseAwaiter.STORE_TIMEOUT, this::isBusy);
    }

    private boolean isBusy() {
        return work.stream().anyMatch(EventProcessing::isBusy);
    }

    @Override
    public CompletableFuture<?> whenDefined() {
        return CompletableFuture.anyOf(
                work.stream().map(EventProcessing::whenSharedConsumerStarted).toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> suspend() {
        setRunning(false);
        return CompletableFuture.allOf(
                work.stream().map(EventProcessing::suspend).toArray(CompletableFuture[]::new));
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public void beforeReset() {
        real().forEach(EventConsumer::stop);
    }

    @Override
    public void afterReset() {
        real().forEach(consumer -> {
            if (consumer instanceof Projection projection) {
                rebuild(projection);
            } else if (consumer instanceof EventHandler handler) {
                rewind(handler);
            }
        });
    }

    /** Rebuilds from the empty event store, which empties every kind of read model. */
    private static void rebuild(Projection projection) {
        long generation = await(projection, active -> active.number() > 0).number();
        projection.rebuild();
        projection.resume();
        await(projection, active -> active.number() > generation);
    }

    /** Gives up the checkpoint and the parked events, which the reset has deleted. */
    private static void rewind(EventHandler handler) {
        handler.retryParked();
        Set<Version> abandoned = new HashSet<>();
        await(handler, active -> {
            if (abandoned.add(active.checkpoint())) { // A running event can still move the checkpoint.
                handler.resumeAcceptingLoss();
            }
            return active.checkpoint().isAbsent() && active.parked().isEmpty();
        });
    }

    /** Omits mocks, which have no status. */
    private Stream<EventConsumer> real() {
        return projections.stream().filter(projection -> projection.status() != null);
    }

    private static Generation await(EventConsumer consumer, Predicate<Generation> condition) {
        for (long polls = RESET_TIMEOUT.dividedBy(RESET_POLL); polls > 0; polls--) {
            Generation active = consumer.status().active();
            if (condition.test(active)) {
                return active;
            }
            LockSupport.parkNanos(RESET_POLL.toNanos());
        }
        throw new IllegalStateException("a projection or an event handler was not reset within "
                + Text.of(RESET_TIMEOUT) + ": " + consumer.status());
    }
}
