package io.distsync.boot.internal.console;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.web.ExposableWebEndpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The locations of the page, its files and the endpoints that it calls. Every URL is relative, because a proxy may add or replace a
 * prefix without the knowledge of the application.
 */
public final class ConsolePaths {

    private static final EndpointId CONSOLE = EndpointId.of(SyncConsoleEndpoint.ID);
    static final List<String> CALLED = List.of("syncadmin", "syncconfig", "syncbackup");

    /** The endpoints are resolved late, because the console is one of them. */
    private final SingletonSupplier<PathMappedEndpoints> endpoints;

    /** The path of the page without a trailing slash. It is absent if an endpoint filter has removed the console. */
    private final SingletonSupplier<Optional<String>> page;

    /** The paths of the endpoints that accept changes, each with a trailing slash. */
    private final SingletonSupplier<List<String>> writablePaths;

    public ConsolePaths(Supplier<PathMappedEndpoints> endpoints) {
        this.endpoints = SingletonSupplier.of(endpoints);
        this.page =
                SingletonSupplier.of(() -> Optional.ofNullable(endpoints.get().getPath(CONSOLE))
                        .map(path -> StringUtils.trimTrailingCharacter(path, '/')));
        this.writablePaths = SingletonSupplier.of(() -> writableEndpoints().stream()
                .map(id -> endpoints.get().getPath(EndpointId.of(id)) + "/")
                .toList());
    }

    /** Returns the directory of the files, relative to the page. */
    String filesFromPage() {
        String[] segments = segments(page());
        return segments.length == 0 ? "./" : "./" + segments[segments.length - 1] + "/";
    }

    /** Returns the URL of each exposed endpoint, relative to the directory of the files. */
    Map<String, String> endpointsFromFiles() {
        String base = "../".repeat(segments(requireNonNull(endpoints.obtain().getRootPath(CONSOLE))).length);
        Map<String, String> urls = new LinkedHashMap<>();
        for (String id : CALLED) {
            String path = endpoints.obtain().getRootPath(EndpointId.of(id));
            if (path != null) {
                urls.put(id, base + String.join("/", segments(path)));
            }
        }
        return urls;
    }

    /** Returns the exposed endpoints that accept changes. Spring Security may still refuse them to a user. */
    List<String> writableEndpoints() {
        return CALLED.stream().filter(this::isWritable).toList();
    }

    private boolean isWritable(String id) {
        return endpoints.obtain().getEndpoint(EndpointId.of(id)) instanceof ExposableWebEndpoint endpoint
                && endpoint.getOperations().stream().anyMatch(operation -> operation.getType() == OperationType.WRITE);
    }

    /** Returns whether a path within the application is the page or one of its files. */
    boolean contains(String path) {
        return page.obtain()
                .filter(root -> path.equals(root) || (path.startsWith(root) && path.lastIndexOf('/') == root.length()))
                .isPresent();
    }

    /** Returns whether the console is exposed and may post changes to a path within the application. */
    boolean acceptsChanges(String path) {
        return page.obtain().isPresent() && writablePaths.obtain().stream().anyMatch((path + "/")::startsWith);
    }

    boolean isSession(String path) {
        return path.equals(page() + "/" + SyncConsoleEndpoint.SESSION);
    }

    private String page() {
        return page.obtain().orElseThrow();
    }

    private static String[] segments(String path) {
        return StringUtils.tokenizeToStringArray(path, "/");
    }
}
