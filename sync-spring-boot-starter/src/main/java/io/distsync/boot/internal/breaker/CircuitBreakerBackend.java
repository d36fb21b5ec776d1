package io.distsync.boot.internal.breaker;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.internal.log.LogEvent;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.IllegalStateTransitionException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decorates a backend with a circuit breaker. While the circuit is open, reads and commits fail immediately with a
 * {@link NotAppliedException}, which the service does not retry. Lease renewals and subscriptions are never blocked.
 */
final class CircuitBreakerBackend extends ForwardingSyncBackend {

    /*
     * Outcomes. Any result, including a conflict, counts as a response. BackendUnavailableException and
     * OutcomeUnknownException count as no response. Other failures, such as rejections and waits for a busy
     * topic, are ignored.
     *
     * Opening. The service retries every few milliseconds, so the number of consecutive failures measures the call
     * rate, not the length of an outage. An outage begins with the first request without a response and ends with the
     * next response. Failures are reported to the breaker only after the outage has lasted for `openAfter`.
     *
     * Closing. During an outage, a probe runs at a fixed interval. Probes prevent two distant failures from counting as
     * one long outage, and they close the circuit of an idle application. A probe is an empty read of the topic that
     * failed first. A response to any other request also closes the circuit.
     *
     * External transitions. An operator can also open the circuit, as can the slow-call threshold of an
     * application-defined breaker. Health must report all causes alike, so any thread that finds the circuit open
     * records the time.
     *
     * Bypasses. Feeds reconnect automatically, and caches degrade without failing. A read of the clock is rare and has no
     * topic that a probe could read. The inventory must show the store to operators while the circuit is open.
     *
     * Threads. Stages complete on backend threads. The thread that detects a transition updates `outage` or `openedAt`
     * atomically. Probes run on the scheduler. Each probe schedules the next while its outage is current, so each
     * outage has exactly one chain of probes.
     */

    private static final Logger log = LoggerFactory.getLogger(CircuitBreakerBackend.class);

    private static final Set<State> PERMITTING_STATES = EnumSet.of(State.CLOSED, State.DISABLED, State.METRICS_ONLY);

    private final SyncBackend backend;
    private final CircuitBreaker breaker;
    private final Duration openAfter;
    private final Duration probeInterval;
    private final Scheduler scheduler;
    private final TimeSource time;
    private final AtomicReference<@Nullable Outage> outage = new AtomicReference<>();
    private final AtomicReference<@Nullable Instant> openedAt = new AtomicReference<>();
    private volatile @Nullable Instant nextProbe;

    /**
     * Creates the decorator.
     *
     * @param openAfter how long an outage must last before failures are reported to the breaker
     * @param probeInterval the time between probes during an outage
     * @param scheduler runs the probes; the caller must close it
     */
    CircuitBreakerBackend(
            SyncBackend backend,
            CircuitBreaker breaker,
            Duration openAfter,
            Duration probeInterval,
            Scheduler scheduler,
            TimeSource time) {
        super(backend);
        this.backend = backend;
        this.breaker = breaker;
        this.openAfter = openAfter;
        this.probeInterval = probeInterval;
        this.scheduler = scheduler;
        this.time = time;
    }

    // --- guarded operations -----------------------------------------------------------------------------------------

    @Override
    public CompletionStage<Page> read(String topic, Selection selection) {
        return guarded(topic, () -> super.read(topic, selection));
    }

    @Override
    public CompletionStage<Page> readKeys(String topic, Selection selection) {
        return guarded(topic, () -> backend.readKeys(topic, selection));
    }

    @Override
    public boolean acceptsParts() {
        return backend.acceptsParts();
    }

    @Override
    public CompletionStage<CommitResult> commit(Commit commit) {
        return guarded(commit.topic(), () -> super.commit(commit));
    }

    @Override
    public CompletionStage<History> history(String topic, Version after, int limit) {
        return guarded(topic, () -> super.history(topic, after, limit));
    }

    private <R> CompletionStage<R> guarded(String topic, Supplier<CompletionStage<R>> request) {
        if (!isPermitted()) {
            return CompletableFuture.failedFuture(circuitOpenException());
        }
        long startNanos = time.nanos();
        CompletionStage<R> stage;
        try {
            stage = request.get();
        } catch (RuntimeException | Error e) {
            breaker.releasePermission();
            throw e;
        }
        return stage.whenComplete((result, failure) -> {
            if (!recordOutcome(topic, startNanos, failure)) {
                breaker.releasePermission();
            }
        });
    }

    private boolean isPermitted() {
        try {
            return breaker.tryAcquirePermission();
        } catch (IllegalStateTransitionException e) {
            return true; // A response closed the circuit during its transition to half-open.
        }
    }

    /** Creates a plain {@link NotAppliedException}, which the service does not retry. */
    private NotAppliedException circuitOpenException() {
        Instant unused = openSince();
        Outage current = outage.get();
        String problem = super.info().details().get("problem");
        return NotAppliedException.transientFailure(
                "circuit breaker '" + breaker.getName() + "' is open"
                        + (current == null ? "" : ": the store has not responded since " + current.since)
                        + (problem == null ? "" : " (" + problem + ")") + "; nothing was sent",
                CallNotPermittedException.createCallNotPermittedException(breaker));
    }

    // --- unguarded operations ---------------------------------------------------------------------------------------

    /**
     * Renews leases even while the circuit is open, because the store may already have recovered. A successful renewal
     * closes the circuit.
     */
    @Override
    public CompletionStage<List<Lease>> keepAlive(Collection<Lease> leases) {
        if (leases.isEmpty()) {
            return super.keepAlive(leases);
        }
        String topic = leases.iterator().next().topic();
        long startNanos = time.nanos();
        return super.keepAlive(leases).whenComplete((gone, failure) -> recordOutcome(topic, startNanos, failure));
    }

    /** Adds the circuit state to the backend's information. An open circuit marks the store as unreachable. */
    @Override
    public BackendInfo info() {
        BackendInfo info = super.info();
        Map<String, String> details = new LinkedHashMap<>(info.details());
        details.put("circuitBreaker", breaker.getState().name());
        Instant opened = openSince();
        Outage current = outage.get();
        Instant retry = nextProbe;
        Instant unreachableSince = info.unreachableSince();
        if (opened != null) {
            details.put("circuitBreakerSince", opened.toString());
            if (current != null && retry != null) {
                details.put("circuitBreakerRetryAt", retry.toString());
            }
            if (unreachableSince == null) {
                unreachableSince = current == null ? opened : current.since;
            }
        }
        return new BackendInfo(
                info.name(), info.serializes(), info.maxPayloadBytes(), unreachableSince, details, info.broadcast());
    }

    // --- outcomes ---------------------------------------------------------------------------------------------------

    /**
     * Records an outcome and returns whether it was reported to the breaker. A failure of the breaker never changes the
     * outcome.
     */
    private boolean recordOutcome(String topic, long startNanos, @Nullable Throwable failure) {
        long elapsedNanos = time.nanos() - startNanos;
        try {
            if (failure == null) {
                recordResponse(elapsedNanos);
                return true;
            }
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            boolean noResponse = (cause instanceof BackendUnavailableException unavailable && !unavailable.isBusy())
                    || cause instanceof OutcomeUnknownException;
            return noResponse && recordNoResponse(topic, elapsedNanos, cause);
        } catch (RuntimeException e) {
            LogEvent.CIRCUIT_FAILED
                    .on(log)
                    .setCause(e)
                    .log(
                            "Circuit breaker '{}' failed to record an outcome; the result of the call is not affected",
                            breaker.getName());
            return true;
        }
    }

    private void recordResponse(long elapsedNanos) {
        if (outage.get() != null) {
            outage.set(null);
        }
        if (breaker.getState() == State.OPEN) {
            breaker.transitionToClosedState();
        }
        breaker.onSuccess(elapsedNanos, TimeUnit.NANOSECONDS);
        Instant opened = openedAt.get();
        if (opened != null && PERMITTING_STATES.contains(breaker.getState()) && openedAt.compareAndSet(opened, null)) {
            LogEvent.CIRCUIT_CLOSED
                    .on(log)
                    .log("Circuit breaker '{}' is closed: the store is responding again", breaker.getName());
        }
    }

    private boolean recordNoResponse(String topic, long elapsedNanos, Throwable cause) {
        Outage current = ensureOutage(topic);
        if (time.nanos() - current.sinceNanos < openAfter.toNanos()) {
            return false;
        }
        breaker.onError(elapsedNanos, TimeUnit.NANOSECONDS, cause);
        Instant unused = openSince();
        if (outage.get() == null) {
            // The outage ended just before the circuit opened; a probe will close it.
            var unusedToo = ensureOutage(topic);
        }
        return true;
    }

    /**
     * Returns when the circuit was first seen open, or {@code null} if it permits calls. Logs the first observation.
     */
    private @Nullable Instant openSince() {
        State state = breaker.getState();
        if (PERMITTING_STATES.contains(state)) {
            return null;
        }
        if (state != State.HALF_OPEN && openedAt.compareAndSet(null, time.instant())) {
            Outage current = outage.get();
            LogEvent.CIRCUIT_OPEN
                    .on(log)
                    .log(
                            "Circuit breaker '{}' is open: {}",
                            breaker.getName(),
                            current == null
                                    ? "it was opened manually or by its own thresholds"
                                    : "the store has not responded since " + current.since);
        }
        return openedAt.get();
    }

    /** Returns the current outage. If there is none, starts an outage and its probes. */
    private Outage ensureOutage(String topic) {
        while (true) {
            Outage existing = outage.get();
            if (existing != null) {
                return existing;
            }
            Outage started = new Outage(topic, time.nanos(), time.instant());
            if (outage.compareAndSet(null, started)) {
                scheduleProbe(started);
                return started;
            }
        }
    }

    // --- probes -----------------------------------------------------------------------------------------------------

    private void scheduleProbe(Outage probed) {
        nextProbe = time.instant().plus(probeInterval);
        scheduler.schedule(() -> probe(probed), probeInterval);
    }

    private void probe(Outage probed) {
        if (outage.get() != probed) {
            return;
        }
        scheduleProbe(probed);
        try {
            if (breaker.getState() == State.OPEN) {
                breaker.transitionToHalfOpenState();
            }
        } catch (IllegalStateTransitionException e) {
            return; // A response has already closed the circuit.
        }
        var unused = read(probed.topic, Selection.none());
    }

    /** A period without a response from the store. Compared by identity. */
    private static final class Outage {

        private final String topic;
        private final long sinceNanos;
        private final Instant since;

        Outage(String topic, long sinceNanos, Instant since) {
            this.topic = topic;
            this.sinceNanos = sinceNanos;
            this.since = since;
        }
    }
}
