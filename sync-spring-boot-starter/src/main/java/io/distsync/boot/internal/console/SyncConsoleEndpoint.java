package io.distsync.boot.internal.console;

import io.distsync.boot.internal.ProcessName;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.core.env.Environment;
import org.springframework.util.MimeTypeUtils;
import org.springframework.web.util.HtmlUtils;

/**
 * Serves the console. The endpoint has no access to the store. The page calls other endpoints, so their exposure, access and
 * security rules decide what an operator can see and do.
 */
@WebEndpoint(id = SyncConsoleEndpoint.ID, defaultAccess = Access.READ_ONLY)
public final class SyncConsoleEndpoint {

    static final String ID = "syncconsole";

    /** The page reads this resource when it starts, and before each change to obtain a current CSRF token. */
    static final String SESSION = "session";

    private final ConsolePaths paths;
    private final Environment environment;
    private final MissingSettings missing;

    /** @param importsConfig whether the application imports its configuration from the store */
    public SyncConsoleEndpoint(ConsolePaths paths, Environment environment, boolean importsConfig) {
        this.paths = paths;
        this.environment = environment;
        this.missing = new MissingSettings(environment, importsConfig);
    }

    ConsolePaths paths() {
        return paths;
    }

    @ReadOperation(produces = "text/html;charset=UTF-8")
    byte[] page() {
        return PageFiles.index()
                .replace("{files}", HtmlUtils.htmlEscape(paths.filesFromPage()))
                .getBytes(StandardCharsets.UTF_8);
    }

    @ReadOperation(produces = {"application/json", "text/javascript", "text/css", "image/svg+xml"})
    WebEndpointResponse<Object> file(SecurityContext security, @Selector String name) {
        if (name.equals(SESSION)) {
            return new WebEndpointResponse<>(session(security), MimeTypeUtils.APPLICATION_JSON);
        }
        return PageFiles.read(name)
                .map(content -> new WebEndpointResponse<Object>(content, PageFiles.type(name)))
                .orElseGet(() -> new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND));
    }

    private Map<String, Object> session(SecurityContext security) {
        Principal user = security.getPrincipal();
        String[] active = environment.getActiveProfiles();
        return Map.of(
                "application",
                ProcessName.application(environment),
                "profiles",
                List.of(active.length > 0 ? active : environment.getDefaultProfiles()),
                "user",
                user == null ? "" : user.getName(),
                "endpoints",
                paths.endpointsFromFiles(),
                "writable",
                paths.writableEndpoints(),
                "missing",
                ConsolePaths.CALLED.stream().collect(Collectors.toMap(id -> id, id -> missing.of(id, security))));
    }
}
