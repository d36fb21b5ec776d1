package io.distsync.boot.internal.console;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Objects;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.HttpHeaders;

/** Adds the {@link ConsoleHeaders} in a servlet container. The filter has no order, so it follows Spring Security's filter. */
final class ServletConsoleFilter implements Filter {

    private final ConsolePaths paths;
    private final BeanFactory beans;

    ServletConsoleFilter(ConsolePaths paths, BeanFactory beans) {
        this.paths = paths;
        this.beans = beans;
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
            if (ConsoleHeaders.SECURITY_PRESENT
                    && request.getMethod().equals("GET")
                    && paths.acceptsChanges(path)
                    && ServletSecurity.refusesPost(request, beans)) {
                ConsoleHeaders.READ_ONLY.forEach(response::setHeader);
            }
            return;
        }
        ConsoleHeaders.ALWAYS.forEach(response::setHeader);
        if (request.getHeader(HttpHeaders.AUTHORIZATION) != null) {
            response.setHeader(ConsoleHeaders.AUTHORIZATION_SEEN, "present");
        }
        if (ConsoleHeaders.SECURITY_PRESENT && paths.isSession(path)) {
            ServletSecurity.csrfHeaders(request, beans).forEach(response::setHeader);
        }
    }
}
