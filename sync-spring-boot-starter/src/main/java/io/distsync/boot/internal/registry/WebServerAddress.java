package io.distsync.boot.internal.registry;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The address of one of the application's web servers, read from the environment after the server has started. This
 * record avoids Spring Boot's web server types, because they may be missing from the class path.
 *
 * @param host the configured host, or {@code null} if the server listens on all addresses
 * @param port the port, or 0 if the server does not exist
 * @param secure whether the server uses TLS
 */
public record WebServerAddress(@Nullable String host, int port, boolean secure) {

    public static final WebServerAddress NONE = new WebServerAddress(null, 0, false);

    /** Returns the address of the main web server. */
    public static WebServerAddress ofApplication(Environment environment) {
        return read(environment, "local.server.port", "server", NONE);
    }

    /** Returns the address of the management server, or of the main server if there is no separate management port. */
    static WebServerAddress ofManagement(Environment environment) {
        WebServerAddress application = ofApplication(environment);
        WebServerAddress management = read(environment, "local.management.port", "management.server", application);
        return management.port == application.port ? application : management;
    }

    /** @param fallback the result if the server does not exist; also provides the default TLS setting */
    private static WebServerAddress read(
            Environment environment, String portProperty, String prefix, WebServerAddress fallback) {
        int port = Objects.requireNonNull(environment.getProperty(portProperty, Integer.class, 0));
        if (port == 0) {
            return fallback;
        }
        Binder binder = Binder.get(environment);
        String host = binder.bind(prefix + ".address", String.class).orElse("").trim();
        boolean wildcard = host.isEmpty() || resolvesTo(host, InetAddress::isAnyLocalAddress);
        boolean tls = binder.bind(prefix + ".ssl", Bindable.mapOf(String.class, Object.class))
                .isBound();
        return new WebServerAddress(
                wildcard ? null : host,
                port,
                tls ? binder.bind(prefix + ".ssl.enabled", Boolean.class).orElse(true) : fallback.secure);
    }

    public boolean isLoopback() {
        return host != null && resolvesTo(host, InetAddress::isLoopbackAddress);
    }

    private static boolean resolvesTo(String host, Predicate<InetAddress> kind) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host)).allMatch(kind);
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
