package io.distsync.boot.test;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.internal.context.ListenerActivity;
import io.distsync.internal.context.ListenerActivity.Listener;
import java.time.Duration;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;

/** Waits for the calls of the application's listeners, both methods and lambdas. Used by one thread at a time. */
final class ListenerCalls {

    private static final Duration POLL = Duration.ofNanos(200_000);

    /** Applies if a test has shortened the shutdown grace. */
    private static final Duration SHORTEST_STALL = Duration.ofSeconds(2);

    /** Ends the wait for a listener that receives new changes as fast as it handles them. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

    private final ObjectProvider<ActiveService> active;

    /** The steps of the listeners that have blocked. No later wait includes the same call. */
    private final Map<Listener, Long> blocked = new WeakHashMap<>();

    ListenerCalls(ObjectProvider<ActiveService> active) {
        this.active = active;
    }

    /** Returns the steps of each listener, which change with each call. */
    Map<Listener, Long> steps() {
        SyncService service = service();
        return service == null ? Map.of() : listeners(service).collect(Collectors.toMap(each -> each, Listener::steps));
    }

    /** Waits for each listener until it is idle. Returns false if one has finished no call for the shutdown grace, or never ends. */
    boolean awaitIdle() {
        SyncService service = service();
        return service == null
                || listeners(service)
                        .map(listener -> awaitIdle(listener, service.shutdownGrace()))
                        .reduce(true, Boolean::logicalAnd);
    }

    private boolean awaitIdle(Listener listener, Duration grace) {
        long steps = listener.steps();
        long startNanos = System.nanoTime();
        long stepNanos = startNanos;
        while (listener.isBusy() && blocked.getOrDefault(listener, -1L) != steps) {
            LockSupport.parkNanos(POLL.toNanos());
            long nowNanos = System.nanoTime();
            if (listener.steps() != steps) {
                steps = listener.steps();
                stepNanos = nowNanos;
            }
            if (nowNanos - stepNanos > Math.max(grace.toNanos(), SHORTEST_STALL.toNanos())
                    || nowNanos - startNanos > LONGEST_WAIT.toNanos()) {
                blocked.put(listener, steps);
                return false;
            }
        }
        return true;
    }

    private @Nullable SyncService service() {
        ActiveService holder = active.getIfUnique();
        return holder == null ? null : holder.service();
    }

    private static Stream<Listener> listeners(SyncService service) {
        return ListenerActivity.on(service.backend()).stream().filter(Listener::isOpen);
    }
}
