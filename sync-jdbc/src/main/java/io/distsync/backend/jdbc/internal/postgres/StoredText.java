package io.distsync.backend.jdbc.internal.postgres;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes text as two bytes for each UTF-16 code unit, high byte first. The bytes sort like the text. A charset would
 * replace lone surrogates, and a text column would reject NUL.
 */
final class StoredText {

    private StoredText() {}

    static byte[] encode(String text) {
        byte[] bytes = new byte[2 * text.length()];
        ByteBuffer.wrap(bytes).asCharBuffer().put(text);
        return bytes;
    }

    static byte[][] encode(List<String> texts) {
        return texts.stream().map(StoredText::encode).toArray(byte[][]::new);
    }

    static String decode(byte[] bytes) {
        return ByteBuffer.wrap(bytes).asCharBuffer().toString();
    }

    /**
     * Encodes the headers of all mutations, or returns {@code null} if there are none. Each map is its size followed by
     * its names and values. Each name and value is its length followed by its text. A number takes one code unit.
     */
    static byte @Nullable [] encodeHeaders(List<Map<String, String>> headers) {
        if (headers.isEmpty()) {
            return null;
        }
        StringBuilder text = new StringBuilder();
        for (Map<String, String> map : headers) {
            text.append((char) map.size());
            map.forEach((name, value) -> text.append((char) name.length())
                    .append(name)
                    .append((char) value.length())
                    .append(value));
        }
        return encode(text.toString());
    }

    static List<Map<String, String>> decodeHeaders(byte @Nullable [] bytes) {
        if (bytes == null) {
            return List.of();
        }
        List<Map<String, String>> headers = new ArrayList<>();
        CharBuffer text = ByteBuffer.wrap(bytes).asCharBuffer();
        while (text.hasRemaining()) {
            Map<String, String> map = new HashMap<>();
            for (int size = text.get(); size > 0; size--) {
                map.put(next(text), next(text));
            }
            headers.add(map);
        }
        return headers;
    }

    private static String next(CharBuffer text) {
        char[] chars = new char[text.get()];
        text.get(chars);
        return new String(chars);
    }
}
