package io.distsync.boot.internal.breaker;

import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.ConditionalOnFlag;
import io.distsync.time.TimeSource;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the circuit breaker if Resilience4j is on the class path. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(CircuitBreaker.class)
@ConditionalOnFlag(value = "sync.circuit-breaker.enabled", matchIfMissing = true)
public class CircuitBreakerConfiguration {

    /** The service depends on this bean, so the guard is closed after the service. */
    @Bean
    CircuitBreakerGuard syncCircuitBreakerGuard(
            SyncProperties properties, TimeSource time, ObjectProvider<CircuitBreakerRegistry> registry) {
        return new CircuitBreakerGuard(properties, registry.getIfAvailable(), time);
    }
}
