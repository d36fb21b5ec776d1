package io.distsync.boot.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpOutputMessage;
import org.springframework.http.MediaType;
import org.springframework.http.converter.GenericHttpMessageConverter;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.http.converter.SmartHttpMessageConverter;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.http.server.ServletServerHttpRequest;
import org.springframework.http.server.ServletServerHttpResponse;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.mvc.method.annotation.JsonViewResponseBodyAdvice;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.servlet.support.RequestContextUtils;
import tools.jackson.databind.json.JsonMapper;

/** Writes values with the message converters of Spring MVC, and with the {@code @JsonView} of the controller method. */
final class ServletJson extends ValueJson<HttpMessageConverter<?>> {

    /** Unlike the advice of an application, this one uses neither the request nor the response. */
    private static final JsonViewResponseBodyAdvice VIEWS = new JsonViewResponseBodyAdvice();

    private final MethodParameter returned;
    private final ServletServerHttpRequest request;
    private final ServletServerHttpResponse response;

    ServletJson(
            MethodParameter returned,
            HttpServletRequest request,
            HttpServletResponse response,
            Supplier<JsonMapper> mapper) {
        super(convertersOf(request), valueTypeOf(returned), mapper);
        this.returned = returned;
        this.request = new ServletServerHttpRequest(request);
        this.response = new ServletServerHttpResponse(response);
    }

    private static ResolvableType valueTypeOf(MethodParameter returned) {
        ResolvableType body = ResolvableType.forType(returned.getGenericParameterType());
        ResolvableType stream = body.toClass() == SyncStream.class ? body : body.getGeneric();
        return stream.hasGenerics()
                ? ResolvableType.forType(
                        GenericTypeResolver.resolveType(stream.getGeneric().getType(), returned.getContainingClass()))
                : ResolvableType.NONE;
    }

    /** Finds the handler adapter as the servlet of the request does. */
    private static List<HttpMessageConverter<?>> convertersOf(HttpServletRequest request) {
        Object handler = request.getAttribute(HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE);
        return Stream.ofNullable(RequestContextUtils.findWebApplicationContext(request))
                .flatMap(context -> context.getBeanProvider(RequestMappingHandlerAdapter.class)
                        .orderedStream())
                .filter(adapter -> handler == null || adapter.supports(handler))
                .findFirst()
                .map(RequestMappingHandlerAdapter::getMessageConverters)
                .orElse(List.of());
    }

    @Override
    boolean canWrite(HttpMessageConverter<?> converter, ResolvableType type, Class<?> valueClass, MediaType mediaType) {
        if (converter instanceof GenericHttpMessageConverter<?> generic) {
            return generic.canWrite(type.getType(), valueClass, mediaType);
        }
        return converter instanceof SmartHttpMessageConverter<?> smart
                ? smart.canWrite(type, valueClass, mediaType)
                : converter.canWrite(valueClass, mediaType);
    }

    @Override
    List<MediaType> mediaTypes(HttpMessageConverter<?> converter, Class<?> valueClass) {
        return converter.getSupportedMediaTypes(valueClass);
    }

    @Override
    HttpMessageConverter<?> writerOn(JsonMapper mapper) {
        return new JacksonJsonHttpMessageConverter(mapper);
    }

    @Override
    Function<Object, byte[]> bind(HttpMessageConverter<?> converter, ResolvableType type, MediaType mediaType) {
        byte[] prefix = prefixOf(converter, mediaType);
        return value -> {
            byte[] json = write(converter, value, type, mediaType);
            return prefix.length > 0 && Arrays.mismatch(json, prefix) == prefix.length
                    ? Arrays.copyOfRange(json, prefix.length, json.length)
                    : json;
        };
    }

    /** Returns the converter's prefix against JSON hijacking, which has no getter and would make each message invalid. */
    private byte[] prefixOf(HttpMessageConverter<?> converter, MediaType mediaType) {
        ResolvableType type = ResolvableType.forClass(Boolean.class);
        String probe = canWrite(converter, type, Boolean.class, mediaType)
                ? new String(write(converter, true, type, mediaType), UTF_8)
                : "";
        return probe.endsWith("true")
                ? probe.substring(0, probe.lastIndexOf("true")).getBytes(UTF_8)
                : new byte[0];
    }

    @SuppressWarnings("unchecked") // the converter has accepted the class of the value
    private byte[] write(HttpMessageConverter<?> selected, Object value, ResolvableType type, MediaType mediaType) {
        var converter = (HttpMessageConverter<Object>) selected;
        var converterClass = (Class<? extends HttpMessageConverter<?>>) selected.getClass();
        Object body = value;
        Map<String, Object> hints = null;
        if (VIEWS.supports(returned, converterClass)) {
            body = Objects.requireNonNull(
                    VIEWS.beforeBodyWrite(value, returned, mediaType, converterClass, request, response));
            hints = VIEWS.determineWriteHints(body, returned, mediaType, converterClass);
        }
        Buffer buffer = new Buffer(new HttpHeaders(), new ByteArrayOutputStream());
        try {
            if (converter instanceof GenericHttpMessageConverter<Object> generic) {
                generic.write(body, type.getType(), mediaType, buffer);
            } else if (converter instanceof SmartHttpMessageConverter<Object> smart) {
                // Spring MVC passes the type of the contents for an Optional.
                smart.write(
                        body, type.toClass() == Optional.class ? type.getGeneric() : type, mediaType, buffer, hints);
            } else {
                converter.write(body, mediaType, buffer);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return inUtf8(buffer.getBody(), buffer.getHeaders());
    }

    private record Buffer(HttpHeaders getHeaders, ByteArrayOutputStream getBody) implements HttpOutputMessage {}
}
