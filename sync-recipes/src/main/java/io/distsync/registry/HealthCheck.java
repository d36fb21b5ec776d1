package io.distsync.registry;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Checks whether an instance can serve requests. The registering node runs the check on a callback thread. A check may
 * block; the next check starts only after it has returned.
 */
@FunctionalInterface
public interface HealthCheck {

    /**
     * Runs one check.
     *
     * @param timeout the time after which the check counts as failed; the implementation should stop by then
     * @return a stage that completes if the instance is healthy and fails otherwise. A thrown exception also counts as
     *     a failure
     */
    CompletionStage<?> check(ServiceInstance instance, Duration timeout) throws Exception;

    /** Returns a check that succeeds if the port accepts a TCP connection. */
    static HealthCheck tcp() {
        return new TcpHealthCheck();
    }

    /**
     * Returns a check that succeeds if a GET request for the path returns a 2xx status. The check follows no redirects,
     * uses no proxy and does not read the body. For a {@linkplain ServiceInstance#secure() secure} instance, it uses
     * HTTPS with the JVM's trust store.
     *
     * <p>The host must be valid in a URI. For example, registration fails if the host contains an underscore.
     *
     * @param path a path that starts with a slash, optionally with a query
     * @throws IllegalArgumentException if the path is malformed or does not start with a slash
     */
    static HealthCheck http(String path) {
        return new HttpHealthCheck(path);
    }
}
