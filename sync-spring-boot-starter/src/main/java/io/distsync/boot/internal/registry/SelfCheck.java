package io.distsync.boot.internal.registry;

import io.distsync.registry.HealthCheck;
import io.distsync.registry.ServiceInstance;
import java.net.InetAddress;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Creates the health check for the application's registration. */
public final class SelfCheck {

    private SelfCheck() {}

    /**
     * Returns a check of the given path at the instance's address. For an Actuator path on a separate management
     * server, the check uses that server's address, which is not part of the registration.
     */
    public static HealthCheck http(String path, Environment environment) {
        HealthCheck check = HealthCheck.http(path);
        WebServerAddress management = WebServerAddress.ofManagement(environment);
        if (management.equals(WebServerAddress.ofApplication(environment)) || !isEndpoint(path, environment)) {
            return check;
        }
        return (instance, timeout) -> check.check(at(management, instance), timeout);
    }

    private static boolean isEndpoint(String path, Environment environment) {
        String base = environment.getProperty("management.server.base-path", "")
                + environment.getProperty("management.endpoints.web.base-path", "/actuator");
        return path.startsWith(StringUtils.trimTrailingCharacter(base, '/') + "/");
    }

    private static ServiceInstance at(WebServerAddress server, ServiceInstance instance) {
        return ServiceInstance.of(instance.service(), host(server, instance), server.port())
                .withSecure(server.secure());
    }

    /**
     * Defaults to loopback, because management ports are often reachable only locally. With TLS, defaults to the
     * registered host, which matches the certificate.
     */
    private static String host(WebServerAddress server, ServiceInstance instance) {
        if (server.host() != null) {
            return server.host();
        }
        return server.secure()
                ? instance.host()
                : InetAddress.getLoopbackAddress().getHostAddress();
    }
}
