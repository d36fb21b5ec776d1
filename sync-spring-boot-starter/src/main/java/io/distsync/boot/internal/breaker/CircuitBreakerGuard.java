package io.distsync.boot.internal.breaker;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Wraps every remote backend in the circuit breaker {@value #NAME}. */
final class CircuitBreakerGuard implements BackendGuard, AutoCloseable {

    /** The name of the breaker. The application may define its own breaker under this name. */
    static final String NAME = "sync";

    /**
     * Opens after one reported failure and closes after one success. {@link CircuitBreakerBackend} decides when to
     * report a failure. The wait in the open state keeps Resilience4j's default of 60 seconds. That wait affects only a
     * manually opened circuit, because probes close the circuit after an outage.
     */
    static final CircuitBreakerConfig CONFIG = CircuitBreakerConfig.custom()
            .slidingWindow(1, 1, SlidingWindowType.COUNT_BASED)
            .failureRateThreshold(100)
            .slowCallDurationThreshold(Duration.ofNanos(Long.MAX_VALUE)) // a late reply is a success too
            .permittedNumberOfCallsInHalfOpenState(1)
            .build();

    private final CircuitBreaker breaker;
    private final Duration openAfter;
    private final Duration probeInterval;
    private final TimeSource time;
    private final Scheduler scheduler = Scheduler.threaded("distsync-circuit-breaker");

    /** @param registry the application's registry; an existing breaker named {@value #NAME} keeps its own thresholds */
    CircuitBreakerGuard(SyncProperties properties, @Nullable CircuitBreakerRegistry registry, TimeSource time) {
        boolean usesDefaultConfig = registry == null || registry.find(NAME).isEmpty();
        breaker = registry == null ? CircuitBreaker.of(NAME, CONFIG) : registry.circuitBreaker(NAME, CONFIG);
        Duration configured = properties.circuitBreaker().openAfter();
        Duration outageThreshold = configured == null ? properties.timeout() : configured;
        openAfter = usesDefaultConfig ? outageThreshold : Duration.ZERO;
        probeInterval = properties.heartbeat();
        this.time = time;
    }

    @Override
    public SyncBackend guard(SyncBackend backend) {
        // A store that holds objects instead of bytes is in this process.
        return backend.info().serializes()
                ? new CircuitBreakerBackend(backend, breaker, openAfter, probeInterval, scheduler, time)
                : backend;
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
