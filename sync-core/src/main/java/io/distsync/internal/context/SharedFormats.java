package io.distsync.internal.context;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.internal.codec.ExactFormat;
import io.distsync.internal.codec.JsonFormat;
import io.distsync.internal.codec.RoundTrips;
import io.distsync.internal.value.Mutability;
import io.distsync.internal.value.ReadOnly;
import io.distsync.internal.value.ValueTypes;
import java.lang.reflect.Type;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Caches a codec's format for each type, because many topics may share one type. */
public final class SharedFormats {

    private final Codec codec;
    private final BackendInfo limits;
    private final ConcurrentHashMap<Type, Shared<?>> formats = new ConcurrentHashMap<>();

    public SharedFormats(Codec codec, BackendInfo limits) {
        this.codec = codec;
        this.limits = limits;
    }

    /** Returns the format of the type. */
    @SuppressWarnings("unchecked") // each type maps to a format of that type
    public <T> Shared<T> format(Type type) {
        return (Shared<T>) formats.computeIfAbsent(
                type, each -> new Shared<>(limited(codec.format(each)), ValueTypes.admitWrappers(each)));
    }

    /** Another codec may shrink the JSON that it wraps, so only the plain format stops early. */
    private <T> PayloadFormat<T> limited(PayloadFormat<T> format) {
        if (limits.serializes() && format instanceof JsonFormat<T> json) {
            json.stopFarAbove(limits.maxPayloadBytes());
        }
        return format;
    }

    /** The format of one type. It refuses a value that would not be read back. */
    public static final class Shared<T> implements PayloadFormat<T>, ExactFormat.Wrapper<T> {

        private final PayloadFormat<T> format;
        private final boolean admitsWrappers;

        private Shared(PayloadFormat<T> format, boolean admitsWrappers) {
            this.format = format;
            this.admitsWrappers = admitsWrappers;
        }

        ReadOnly<T> readOnly(T value) {
            return admitsWrappers ? ReadOnly.of(value) : new ReadOnly<>(value, Mutability.isImmutable(value));
        }

        @Override
        public PayloadFormat<T> wrapped() {
            return format;
        }

        @Override
        public byte[] encode(T value) {
            return Mutability.isImmutable(value)
                    ? format.encode(value)
                    : RoundTrips.encodeMutable(format, value, () -> null);
        }

        @Override
        public boolean dependsOnStored() {
            return format.dependsOnStored();
        }

        @Override
        public byte[] encodeUpdate(T value, byte[] stored) {
            return format.encodeUpdate(RoundTrips.storable(format, value), stored);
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
