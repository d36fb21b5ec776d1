package io.distsync.codec;

import io.distsync.backend.PayloadFormat;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;

/** Uses formats as a service does, with JSON whose strings are in single quotes. */
final class Formats {

    private Formats() {}

    static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8).replace('"', '\'');
    }

    static <T> PayloadFormat<T> format(Class<T> type) {
        return Codec.json().format(type);
    }

    static <T> String update(Class<T> type, String stored, UnaryOperator<T> function) {
        return text(update(format(type), bytes(stored), function));
    }

    static <T> byte[] update(PayloadFormat<T> format, byte[] stored, UnaryOperator<T> function) {
        T next = function.apply(format.decode(stored));
        return format.dependsOnStored() ? format.encodeUpdate(next, stored) : format.encode(next);
    }
}
