package io.distsync.internal.context;

import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.internal.codec.ExactFormat;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.value.Content;
import java.lang.reflect.Type;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Caches a codec's format for each type, because many topics may share one type. */
public final class SharedFormats {

    private static final Logger log = LoggerFactory.getLogger(SharedFormats.class);

    private final Codec codec;
    private final boolean strict;
    private final ConcurrentHashMap<Type, Shared<?>> formats = new ConcurrentHashMap<>();

    /**
     * Creates an empty cache.
     *
     * @param strict whether {@link Shared#check} tests every value, and throws instead of logging a warning
     */
    public SharedFormats(Codec codec, boolean strict) {
        this.codec = codec;
        this.strict = strict;
    }

    /** Returns the format of the type. */
    @SuppressWarnings("unchecked") // each type maps to a format of that type
    public <T> Shared<T> format(Type type) {
        return (Shared<T>) formats.computeIfAbsent(type, each -> new Shared<>(codec.format(each)));
    }

    /** The format of one type. */
    public final class Shared<T> implements PayloadFormat<T>, ExactFormat.Wrapper<T> {

        private final PayloadFormat<T> format;
        private final LogLimiter logLimiter = new LogLimiter();
        private volatile boolean isChecked;

        private Shared(PayloadFormat<T> format) {
            this.format = format;
        }

        /**
         * Test-encodes the first value of the type, or every value in a strict service, for a backend that stores objects
         * unencoded. Without this check, an application that is tested in local mode could fail only in production.
         *
         * @throws IllegalArgumentException if the value cannot be encoded and the service is strict
         */
        void check(String topic, T value) {
            if (!isChecked) {
                testEncode(topic, value);
            }
        }

        private void testEncode(String topic, T value) {
            try {
                format.encode(value);
            } catch (RuntimeException e) {
                if (strict) {
                    throw e;
                }
                if (logLimiter.isFirst(LogEvent.TYPE_NOT_STORABLE)) {
                    LogEvent.TYPE_NOT_STORABLE
                            .on(log)
                            .log("Topic '{}' works in local mode only: {}", topic, e.getMessage());
                }
            }
            isChecked = !strict;
        }

        /** Logs the first mutable value of the type that local mode cannot copy. */
        void reportSharing(String topic, T value, @Nullable String reason) {
            if (!logLimiter.hasLogged(LogEvent.TYPE_NOT_STORABLE)) {
                testEncode(topic, value);
            }
            if (logLimiter.isFirst(LogEvent.TYPE_MUTABLE)) {
                LogEvent.TYPE_MUTABLE
                        .on(log)
                        .log(
                                "Topic '{}' has a mutable {} that cannot be copied without loss, so all callers share one object. "
                                        + "A change to it is visible immediately, even if its update fails. Make the value immutable or storable: {}",
                                topic,
                                value.getClass().getName(),
                                reason);
            }
        }

        /** Logs the first value of the type that keeps its elements in the store, but then behaves differently. */
        void checkBehaviour(String topic, T value, byte[] bytes) {
            Content content = logLimiter.hasLogged(LogEvent.TYPE_CONVERTED) ? null : Content.of(value);
            if (content != null && content.hasBehaviour()) {
                content.behaviourMissingFrom(format.decode(bytes))
                        .filter(loss -> logLimiter.isFirst(LogEvent.TYPE_CONVERTED))
                        .ifPresent(loss -> LogEvent.TYPE_CONVERTED
                                .on(log)
                                .log(
                                        "A {} of topic '{}' behaves differently once it is stored: {}",
                                        value.getClass().getName(),
                                        topic,
                                        loss));
            }
        }

        @Override
        public PayloadFormat<T> wrapped() {
            return format;
        }

        @Override
        public byte[] encode(T value) {
            return format.encode(value);
        }

        @Override
        public boolean dependsOnStored() {
            return format.dependsOnStored();
        }

        @Override
        public byte[] encodeUpdate(T value, byte[] stored) {
            return format.encodeUpdate(value, stored);
        }

        @Override
        public T decode(byte[] bytes) {
            return format.decode(bytes);
        }

        @Override
        public T decode(byte[] bytes, Supplier<? extends @Nullable T> initial) {
            return format.decode(bytes, initial);
        }

        @Override
        public boolean accepts(Object value) {
            return format.accepts(value);
        }
    }
}
