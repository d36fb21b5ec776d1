package io.distsync.boot.web;

import com.fasterxml.jackson.annotation.JsonValue;
import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.internal.read.ViewReader;
import io.distsync.version.Limits;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The server-sent events of a state, an entry or a map. A controller of Spring MVC or WebFlux returns it:
 *
 * <pre>{@code
 * @GetMapping("/online")
 * SyncStream<User> online() {
 *     return SyncStream.of(users);
 * }
 * }</pre>
 *
 * <p>The browser receives the current contents, and then one message for each commit. After a lost connection it resumes on any
 * node. If the log cannot continue its last event, it receives new contents that replace the old. The application's
 * converters or codecs write the values, with the method's {@code @JsonView}. A logout on this node ends the stream.
 *
 * <p>A stream is an immutable description that holds no resources, so it can serve any number of requests. Its functions run on the
 * service's threads, without the request and its security context. They should capture the user in the controller, and return the
 * same result for the same arguments. If a function throws, the stream ends with the status {@code FAILED}.
 *
 * <p>If a servlet filter splits one write of the response into several, the stream ends when the browser reads more
 * slowly than the node writes. Exclude streams from such a filter.
 *
 * @param <T> the type of the values that the browser receives
 */
public final class SyncStream<T> {

    /** Applies the functions to a stored value. */
    interface Conversion<T> {

        /** Returns {@code null} if a filter rejects the value. */
        @Nullable
        T apply(String key, Object stored);
    }

    /** @param prefix the prefix of a map's keys, or {@code null} for a state or an entry */
    record Source(Topic<?> topic, @Nullable String prefix, Supplier<ViewReader<?>> readers) {}

    private final Source source;
    private final Conversion<T> conversion;
    private final boolean filtered;

    private SyncStream(Source source, Conversion<T> conversion, boolean filtered) {
        this.source = source;
        this.conversion = conversion;
        this.filtered = filtered;
    }

    /** Returns the stream of the state or entry of a handle. The stream ends if the handle is closed, and does not close it. */
    public static <T> SyncStream<T> of(DistributedSync<T> handle) {
        return unconverted(handle.topic(), null, () -> ViewReader.of(handle));
    }

    /** Returns the stream of all entries of a map. The node holds a {@linkplain SyncMap#replica replica} while a browser follows it. */
    public static <T> SyncStream<T> of(SyncMap<T> map) {
        return ofPrefix(map, "");
    }

    /** Returns the stream of the entries whose keys begin with the prefix. The browser receives the whole keys. */
    public static <T> SyncStream<T> ofPrefix(SyncMap<T> map, String prefix) {
        Objects.requireNonNull(prefix, "prefix");
        return unconverted(map.topic(), prefix, () -> ViewReader.ofMap(map, prefix));
    }

    /** Returns the stream of one entry, which has the format of a state. The node loads no other entry for it. */
    public static <T> SyncStream<T> ofEntry(SyncMap<T> map, String key) {
        Limits.checkKey(key);
        return unconverted(map.topic(), null, () -> ViewReader.ofEntry(map, key));
    }

    @SuppressWarnings("unchecked") // the reader returns the values of this topic
    private static <T> SyncStream<T> unconverted(
            Topic<T> topic, @Nullable String prefix, Supplier<ViewReader<?>> readers) {
        if (!topic.options().logPayloads()) {
            throw new IllegalArgumentException("topic '" + topic.name() + "' logs keys only, so it has no stream");
        }
        return new SyncStream<>(new Source(topic, prefix, readers), (key, stored) -> (T) stored, false);
    }

    /**
     * Returns a stream that shows only the entries whose key and value pass the filter. An entry that leaves the filter is sent as
     * a removal, and the keys of other rejected entries are never sent. The filter sees an entry only when the browser connects and
     * when the entry changes. The node remembers the keys that each browser has received.
     */
    public SyncStream<T> filter(BiPredicate<String, ? super T> filter) {
        Objects.requireNonNull(filter, "filter");
        return new SyncStream<>(
                source,
                (key, stored) -> {
                    T value = conversion.apply(key, stored);
                    return value != null && filter.test(key, value) ? value : null;
                },
                true);
    }

    /**
     * Returns a stream that sends the result of the function in place of each value. The result must not be {@code null}. A {@code
     * ResponseBodyAdvice} does not apply to the values of a stream, so use this method to remove the fields that an advice hides.
     */
    public <R> SyncStream<R> map(Function<? super T, ? extends R> function) {
        Objects.requireNonNull(function, "function");
        return new SyncStream<>(
                source,
                (key, stored) -> {
                    T value = conversion.apply(key, stored);
                    return value == null
                            ? null
                            : Objects.requireNonNull(
                                    function.apply(value), "the function returned null; use filter to omit an entry");
                },
                filtered);
    }

    Source source() {
        return source;
    }

    Conversion<T> conversion() {
        return conversion;
    }

    boolean isFiltered() {
        return filtered;
    }

    /** Without this method, a stream in the wrong place would silently become an empty JSON object. */
    @JsonValue
    @SuppressWarnings("DoNotCallSuggester") // only Jackson calls it
    Object refuseJson() {
        throw new IllegalStateException(
                "A SyncStream is not JSON. Return it from a controller method, in a context that"
                        + " has SyncStreamAutoConfiguration");
    }
}
