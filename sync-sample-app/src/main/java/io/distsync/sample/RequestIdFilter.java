package io.distsync.sample;

import io.micrometer.common.KeyValue;
import io.micrometer.tracing.BaggageInScope;
import io.micrometer.tracing.Tracer;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.filter.ServerHttpObservationFilter;

/**
 * Assigns an id to each request, using the client's id if it is valid. The id appears in the response, on the spans and
 * in all resulting log lines, including those of listeners on other nodes. This filter runs after the filter that
 * starts the trace.
 */
@Component
@Order(Ordered.HIGHEST_PRECEDENCE + 2)
final class RequestIdFilter extends OncePerRequestFilter {

    static final String HEADER = "X-Request-Id";

    private static final String FIELD = "request-id";
    private static final Pattern VALID_ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private final Tracer tracer;

    RequestIdFilter(Tracer tracer) {
        this.tracer = tracer;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        String id = idOf(request.getHeader(HEADER));
        response.setHeader(HEADER, id);
        ServerHttpObservationFilter.findObservationContext(request)
                .ifPresent(context -> context.addHighCardinalityKeyValue(KeyValue.of(FIELD, id)));
        BaggageInScope baggage = tracer.createBaggageInScope(FIELD, id);
        try {
            chain.doFilter(request, response);
        } finally {
            baggage.close();
        }
    }

    private static String idOf(@Nullable String clientId) {
        return clientId != null && VALID_ID.matcher(clientId).matches()
                ? clientId
                : UUID.randomUUID().toString();
    }
}
