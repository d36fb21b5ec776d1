package io.distsync.boot.web;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.function.SingletonSupplier;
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

    /** Returns the function that writes one stream's values of one class. */
    Function<Object, byte[]> choose(
            Supplier<Function<Object, byte[]>> byMapper,
            Supplier<Function<Object, byte[]>> byConverter,
            boolean mayHideFields) {
        if (useConverters == null && mayHideFields) {
            return new ComparingWriter(byMapper.get(), SingletonSupplier.of(byConverter));
        }
        return Boolean.TRUE.equals(useConverters) ? byConverter.get() : byMapper.get();
    }

    private static boolean isSameJson(byte[] first, byte[] second) {
        JsonMapper parser = JsonMapper.shared();
        return Arrays.equals(first, second) || parser.readTree(first).equals(parser.readTree(second));
    }

    private void reportDifference(Class<?> valueClass, String detail) {
        if (logLimiter.isFirst(LogEvent.STREAM_JSON_DIFFERS, valueClass)) {
            LogEvent.STREAM_JSON_DIFFERS
                    .on(log)
                    .log(
                            "A stream sends other JSON than a plain response for {}, and may reveal fields that a converter hides."
                                    + " Set sync.streams.use-converters=true for the JSON of plain responses, or false to keep"
                                    + " that of the JsonMapper bean",
                            valueClass.getName() + detail);
        }
    }

    /** Compares each value until one differs, because a hidden field can be absent from the first ones. */
    private final class ComparingWriter implements Function<Object, byte[]> {

        private final Function<Object, byte[]> byMapper;
        private final Supplier<Function<Object, byte[]>> byConverter;
        private boolean compares = true;

        ComparingWriter(Function<Object, byte[]> byMapper, Supplier<Function<Object, byte[]>> byConverter) {
            this.byMapper = byMapper;
            this.byConverter = byConverter;
        }

        @Override
        public byte[] apply(Object value) {
            byte[] json = byMapper.apply(value);
            try {
                if (compares && !isSameJson(json, byConverter.get().apply(value))) {
                    compares = false;
                    reportDifference(value.getClass(), "");
                }
            } catch (RuntimeException | StackOverflowError e) { // Gson follows cycles that Jackson ignores.
                compares = false;
                reportDifference(
                        value.getClass(),
                        " (its converter fails with " + e.getClass().getName() + ")");
                log.debug("Failed to compare a value of a stream with its plain response", e);
            }
            return json;
        }
    }
}
