package io.distsync.boot.web;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.http.HttpMethod;
import org.springframework.http.ResponseEntity;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.filter.ShallowEtagHeaderFilter;
import org.springframework.web.method.support.AsyncHandlerMethodReturnValueHandler;
import org.springframework.web.method.support.HandlerMethodReturnValueHandler;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import tools.jackson.databind.json.JsonMapper;

/**
 * Sends the {@link SyncStream} that a controller of Spring MVC returns, also as the body of a {@link ResponseEntity}.
 *
 * <p>The response continues in the container, and not in Spring's asynchronous processing. For Spring, the request is therefore
 * complete: interceptors release what they hold, such as a database connection, no timeout applies, and no second dispatch passes
 * the security filters.
 */
final class ServletStreams implements WebMvcConfigurer, AsyncHandlerMethodReturnValueHandler {

    private final OpenStreams streams;
    private final Supplier<JsonMapper> mapper;

    ServletStreams(OpenStreams streams, Supplier<JsonMapper> mapper) {
        this.streams = streams;
        this.mapper = mapper;
    }

    @Override
    public void addReturnValueHandlers(List<HandlerMethodReturnValueHandler> handlers) {
        handlers.add(this);
    }

    /** An asynchronous value skips the handlers of {@code @ResponseBody} and of entities. */
    @Override
    public boolean isAsyncReturnValue(@Nullable Object value, MethodParameter type) {
        return (value instanceof ResponseEntity<?> entity ? entity.getBody() : value) instanceof SyncStream;
    }

    @Override
    public boolean supportsReturnType(MethodParameter type) {
        Class<?> returned = type.getParameterType();
        return returned == SyncStream.class || ResponseEntity.class.isAssignableFrom(returned);
    }

    @Override
    public void handleReturnValue(
            @Nullable Object value, MethodParameter type, ModelAndViewContainer container, NativeWebRequest web)
            throws IOException {
        container.setRequestHandled(true);
        HttpServletRequest request = Objects.requireNonNull(web.getNativeRequest(HttpServletRequest.class));
        HttpServletResponse response = Objects.requireNonNull(web.getNativeResponse(HttpServletResponse.class));
        Object body = value;
        if (value instanceof ResponseEntity<?> entity) {
            response.setStatus(entity.getStatusCode().value());
            entity.getHeaders().forEach((name, values) -> values.forEach(each -> response.addHeader(name, each)));
            body = entity.getBody();
        }
        if (!(body instanceof SyncStream<?> source)) {
            return;
        }
        if (HttpMethod.HEAD.matches(request.getMethod())) {
            OpenStreams.HEADERS.forEach(response::setHeader);
            return;
        }
        OpenStreams.Stream stream = streams.open(
                source,
                request.getHeader(OpenStreams.LAST_EVENT_ID),
                new ServletJson(type, request, response, mapper),
                ServletLogouts.loginsOf(request));
        try {
            ShallowEtagHeaderFilter.disableContentCaching(request);
            OpenStreams.HEADERS.forEach(response::setHeader);
            ServletOutput output = ServletOutput.of(response);
            new ServletConnection(stream, request.startAsync(request, response), output).start();
        } catch (IOException | RuntimeException e) {
            stream.abandon();
            throw e;
        }
    }
}
