package io.distsync.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import java.lang.reflect.Type;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/** Stores a string without quotes, and any other value as JSON. */
@ConditionalOnProperty(name = "test.codec", havingValue = "text")
class TextCodec implements Codec {

    @Override
    @SuppressWarnings("unchecked") // The type has been compared.
    public <T> PayloadFormat<T> format(Type type) {
        return type.equals(String.class)
                ? (PayloadFormat<T>) new Text()
                : Codec.json().format(type);
    }

    private static final class Text implements PayloadFormat<String> {

        @Override
        public byte[] encode(String value) {
            return value.getBytes(UTF_8);
        }

        @Override
        public String decode(byte[] bytes) {
            return new String(bytes, UTF_8);
        }

        @Override
        public boolean accepts(Object value) {
            return value instanceof String;
        }
    }
}
