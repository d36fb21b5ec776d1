package io.distsync.boot.internal.backup;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.filter.ShallowEtagHeaderFilter;

/**
 * The write operation of the endpoint on Spring MVC. It only accepts the request, and {@link Sender} writes the file on the
 * request's thread. No timeout for asynchronous requests applies, and no exception handler of the application can turn a failure
 * into a complete response.
 */
@EndpointWebExtension(endpoint = SyncBackupEndpoint.class)
public final class ServletDownloads {

    private static final String ACCEPTED = ServletDownloads.class.getName();

    private final SyncBackupEndpoint endpoint;

    public ServletDownloads(SyncBackupEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Returns a status that remains only if no {@link Sender} replaces it. */
    @WriteOperation
    WebEndpointResponse<Object> download(
            SecurityContext security,
            @Nullable String actor,
            @Nullable String reason,
            @Nullable Boolean allowReadOnly) {
        RequestContextHolder.currentRequestAttributes()
                .setAttribute(
                        ACCEPTED,
                        new Download(endpoint, security, actor, reason, allowReadOnly),
                        RequestAttributes.SCOPE_REQUEST);
        return new WebEndpointResponse<>(HttpServletResponse.SC_NOT_IMPLEMENTED);
    }

    /** Writes the response of an accepted request. */
    static final class Sender implements Filter {

        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            chain.doFilter(request, response);
            if (request.getAttribute(ACCEPTED) instanceof Download download) {
                request.removeAttribute(ACCEPTED);
                if (!response.isCommitted()) {
                    ShallowEtagHeaderFilter.disableContentCaching(request);
                    send(download, (HttpServletResponse) response);
                }
            }
        }

        private static void send(Download download, HttpServletResponse response) throws IOException {
            download.send(response.getOutputStream(), (status, headers) -> {
                response.setStatus(status);
                headers.forEach(response::setHeader);
            });
        }
    }
}
