package io.distsync.boot.internal.console;

import java.util.Map;
import org.springframework.util.ClassUtils;

/** The response headers of the console. An operation of an endpoint can neither set headers nor read the CSRF token. */
final class ConsoleHeaders {

    /** The page states its content security policy itself, so that the policy of the application applies as well. */
    static final Map<String, String> ALWAYS = Map.of(
            "Cache-Control", "no-store",
            "X-Content-Type-Options", "nosniff",
            "X-Frame-Options", "DENY");

    static final boolean SECURITY_PRESENT = ClassUtils.isPresent(
            "org.springframework.security.web.csrf.CsrfToken", ConsoleHeaders.class.getClassLoader());

    /** Tells the page that the browser sends credentials with each request, as it does for basic authentication. */
    static final String AUTHORIZATION_SEEN = "Sync-Authorization";

    /** Marks the response to a {@code GET} if Spring Security would refuse this user a {@code POST} to the same URL. */
    static final Map<String, String> READ_ONLY = Map.of("Sync-Access", "read-only");

    private ConsoleHeaders() {}

    /** Returns the headers that tell the page how to send the token. Scripts of other origins cannot read them. */
    static Map<String, String> csrf(String headerName, String token) {
        return Map.of("Sync-Csrf-Header", headerName, "Sync-Csrf-Token", token);
    }
}
