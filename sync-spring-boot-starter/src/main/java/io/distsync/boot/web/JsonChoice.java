package io.distsync.boot.web;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Chooses between the application's {@code JsonMapper} and its converters or codecs for the values of streams. The mapper is the
 * default, because existing pages read its JSON. A converter may hide fields, so a difference between the two causes a warning.
 */
final class JsonChoice {

    private static final Logger log = LoggerFactory.getLogger(JsonChoice.class);

    private final @Nullable Boolean useConverters;
    private final Supplier<JsonMapper> mapper;
    private final LogLimiter logLimiter = new LogLimiter();

    /** @param useConverters the application's setting, or {@code null} if it has none */
    JsonChoice(@Nullable Boolean useConverters, Supplier<JsonMapper> mapper) {
        this.useConverters = useConverters;
        this.mapper = mapper;
    }

    JsonMapper mapper() {
        return mapper.get();
    }

    /** Returns the function that writes a stream's first value of a class, and the later values of that class. */
    Function<Object, byte[]> choose(
            Object first, Supplier<Function<Object, byte[]>> byMapper, Supplier<Function<Object, byte[]>> byConverter) {
        if (useConverters != null) {
            return useConverters ? byConverter.get() : byMapper.get();
        }
        Function<Object, byte[]> chosen = byMapper.get();
        try {
            warnIfDifferent(
                    first.getClass(), chosen.apply(first), byConverter.get().apply(first));
        } catch (RuntimeException e) {
            log.debug("Failed to compare a value of a stream with its plain response", e);
        }
        return chosen;
    }

    private void warnIfDifferent(Class<?> valueClass, byte[] streamed, byte[] plain) {
        JsonMapper parser = JsonMapper.shared();
        boolean same =
                Arrays.equals(streamed, plain) || parser.readTree(streamed).equals(parser.readTree(plain));
        if (!same && logLimiter.isFirst(LogEvent.STREAM_JSON_DIFFERS, valueClass)) {
            LogEvent.STREAM_JSON_DIFFERS
                    .on(log)
                    .log(
                            "A stream sends other JSON than a plain response for {}, and may reveal fields that a converter hides."
                                    + " Set sync.streams.use-converters=true for the JSON of plain responses, or false to keep"
                                    + " that of the JsonMapper bean",
                            valueClass.getName());
        }
    }
}
