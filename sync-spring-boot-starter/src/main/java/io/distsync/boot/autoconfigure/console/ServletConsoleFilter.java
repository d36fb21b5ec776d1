package io.distsync.boot.autoconfigure.console;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.springframework.http.HttpHeaders;
import org.springframework.security.web.csrf.CsrfToken;

/** Adds the {@link ConsoleHeaders} in a servlet container. The filter has no order, so it follows Spring Security's filter. */
final class ServletConsoleFilter implements Filter {

    private final ConsolePaths paths;

    ServletConsoleFilter(ConsolePaths paths) {
        this.paths = paths;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (request instanceof HttpServletRequest http && response instanceof HttpServletResponse reply) {
            addHeaders(http, reply);
        }
        chain.doFilter(request, response);
    }

    /** Actuator's paths are relative to the mapping of the servlet, unless that is the default servlet. */
    private void addHeaders(HttpServletRequest request, HttpServletResponse response) {
        String path = Objects.requireNonNullElse(request.getPathInfo(), request.getServletPath());
        if (!paths.contains(path)) {
            return;
        }
        ConsoleHeaders.ALWAYS.forEach(response::setHeader);
        if (request.getHeader(HttpHeaders.AUTHORIZATION) != null) {
            response.setHeader(ConsoleHeaders.AUTHORIZATION_SEEN, "present");
        }
        if (ConsoleHeaders.SECURITY_PRESENT && paths.isSession(path)) {
            Security.csrfHeaders(request).forEach(response::setHeader);
        }
    }

    /** Only an application with Spring Security loads this class. */
    private static final class Security {

        static Map<String, String> csrfHeaders(ServletRequest request) {
            return request.getAttribute(CsrfToken.class.getName()) instanceof CsrfToken token
                    ? ConsoleHeaders.csrf(token.getHeaderName(), token.getToken())
                    : Map.of();
        }
    }
}
