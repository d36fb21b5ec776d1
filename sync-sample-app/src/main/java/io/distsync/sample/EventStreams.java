package io.distsync.sample;

import io.distsync.backend.Subscription;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.http.HttpStatus;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * Opens a bounded number of event streams and closes each stream when its client disconnects. On shutdown, this bean
 * ends all streams before the server stops (the default {@link SmartLifecycle} phase). Otherwise, the graceful shutdown
 * would wait for requests that never end.
 */
@Component
final class EventStreams implements SmartLifecycle, DisposableBean {

    private static final Logger log = LoggerFactory.getLogger(EventStreams.class);
    private static final long TICK_MILLIS = 1_000;

    private final NodeView view;
    private final NodeLifecycle lifecycle;
    private final long heartbeatNanos;
    private final long tickMillis;
    private final Semaphore permits;
    private final Set<OpenStream> open = ConcurrentHashMap.newKeySet();

    /**
     * A slow client can block any task. The pool stays bounded, because a stream runs only one heartbeat and its
     * closing tasks.
     */
    private final ExecutorService writers = Executors.newCachedThreadPool(threads("sample-events-writer-"));

    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(threads("sample-events-clock-"));
    private @Nullable ScheduledFuture<?> tickTask;
    private volatile boolean running;

    EventStreams(NodeView view, NodeLifecycle lifecycle, SampleProperties properties, MeterRegistry meters) {
        this.view = view;
        this.lifecycle = lifecycle;
        this.heartbeatNanos = properties.heartbeat().toNanos();
        this.tickMillis = Math.min(TICK_MILLIS, properties.heartbeat().toMillis());
        this.permits = new Semaphore(properties.maxStreams());
        Gauge.builder("sample.event.streams", open, Set::size)
                .description("Event streams open on this node")
                .register(meters);
    }

    SseEmitter open() {
        if (!running || !permits.tryAcquire()) {
            throw new BusyException(
                    HttpStatus.SERVICE_UNAVAILABLE, "This node cannot open another event stream. Try again later.");
        }
        OpenStream stream = new OpenStream();
        open.add(stream);
        stream.begin();
        if (!running) {
            stream.end();
        }
        return stream.events.emitter();
    }

    @Override
    public synchronized void start() {
        tickTask = scheduler.scheduleWithFixedDelay(this::tick, tickMillis, tickMillis, TimeUnit.MILLISECONDS);
        running = true;
    }

    @Override
    public synchronized void stop() {
        running = false;
        if (tickTask != null) {
            tickTask.cancel(false);
        }
        open.forEach(OpenStream::end);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public void destroy() {
        scheduler.shutdownNow();
        writers.shutdown();
    }

    private void tick() {
        for (OpenStream stream : open) {
            if (stream.events.needsHeartbeat(heartbeatNanos)) {
                writers.execute(stream.events::sendHeartbeat);
            }
        }
    }

    private static CustomizableThreadFactory threads(String prefix) {
        CustomizableThreadFactory factory = new CustomizableThreadFactory(prefix);
        factory.setDaemon(true);
        return factory;
    }

    /** A stream with its permit and subscriptions, which are released together exactly once. */
    private final class OpenStream {

        private final EventStream events = new EventStream(view, lifecycle, this::release);
        private final AtomicBoolean released = new AtomicBoolean();
        private volatile @Nullable Subscription stateSubscription;
        private volatile @Nullable Subscription nodesSubscription;

        void begin() {
            SseEmitter emitter = events.emitter();
            emitter.onCompletion(this::release);
            emitter.onTimeout(this::release);
            emitter.onError(error -> release());
            stateSubscription = view.subscribe(events);
            events.start(view.versioned());
            nodesSubscription = lifecycle.onChange(events::nodesChanged);
            if (released.get()) {
                unsubscribe();
            }
        }

        /** Ends the stream from the server side. */
        void end() {
            release();
            writers.execute(() -> {
                try {
                    events.emitter().complete();
                } catch (IllegalStateException e) {
                    log.debug("The client has already closed the event stream", e);
                }
            });
        }

        /** Releases the permit and subscriptions of an ended stream. The servlet container closes the connection. */
        private void release() {
            if (released.compareAndSet(false, true)) {
                open.remove(this);
                permits.release();
                // Unsubscribing waits for a running callback, and the caller may be inside that callback.
                writers.execute(this::unsubscribe);
            }
        }

        private void unsubscribe() {
            for (Subscription each : Arrays.asList(stateSubscription, nodesSubscription)) {
                if (each != null) {
                    each.close();
                }
            }
        }
    }
}
