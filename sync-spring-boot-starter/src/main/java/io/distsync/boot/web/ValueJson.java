package io.distsync.boot.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes the values of one stream. For each class of values, it finds the converter or codec of the controller's plain response.
 * The application's mapper writes the values whose plain response is not JSON. Not thread-safe.
 *
 * @param <W> the type of the converters or codecs
 */
abstract class ValueJson<W> implements Function<Object, byte[]> {

    private final List<W> writers;
    private final ResolvableType declared;
    private final Supplier<JsonMapper> mapper;
    private final Map<Class<?>, Function<Object, byte[]>> selected = new HashMap<>(2);

    /** @param declared the declared type of the values */
    ValueJson(List<W> writers, ResolvableType declared, Supplier<JsonMapper> mapper) {
        this.writers = writers;
        this.declared = declared;
        this.mapper = mapper;
    }

    abstract boolean canWrite(W writer, ResolvableType type, Class<?> valueClass, MediaType mediaType);

    abstract List<MediaType> mediaTypes(W writer, Class<?> valueClass);

    abstract Function<Object, byte[]> bind(W writer, ResolvableType type, MediaType mediaType);

    abstract W writerOn(JsonMapper mapper);

    @Override
    public final byte[] apply(Object value) {
        return selected.computeIfAbsent(value.getClass(), this::select).apply(value);
    }

    private Function<Object, byte[]> select(Class<?> valueClass) {
        ResolvableType actual = ResolvableType.forClass(valueClass);
        ResolvableType type = declared.toClass() == Object.class ? actual : declared;
        if (!CharSequence.class.isAssignableFrom(valueClass) && valueClass != byte[].class) {
            for (MediaType mediaType : jsonTypes(valueClass)) {
                for (W writer : writers) {
                    if (canWrite(writer, type, valueClass, mediaType)) {
                        return bind(writer, type, mediaType);
                    }
                }
            }
        }
        return bind(writerOn(mapper.get()), actual, MediaType.APPLICATION_JSON);
    }

    /** A class may have a mapper only for a type such as {@code application/hal+json}. */
    private List<MediaType> jsonTypes(Class<?> valueClass) {
        Stream<MediaType> others = writers.stream()
                .flatMap(writer -> mediaTypes(writer, valueClass).stream())
                .filter(type -> type.isConcrete() && "json".equals(type.getSubtypeSuffix()));
        return Stream.concat(Stream.of(MediaType.APPLICATION_JSON), others).toList();
    }

    /** Server-sent events have no other encoding. */
    static byte[] inUtf8(ByteArrayOutputStream body, HttpHeaders headers) {
        MediaType type = headers.getContentType();
        Charset charset = type == null ? null : type.getCharset();
        return charset == null || charset.equals(UTF_8)
                ? body.toByteArray()
                : body.toString(charset).getBytes(UTF_8);
    }
}
