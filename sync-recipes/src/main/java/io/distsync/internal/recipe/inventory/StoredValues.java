package io.distsync.internal.recipe.inventory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Describes the entries and the changes of a topic. Only a whole value has the key {@code value}, so no editor writes back an excerpt. */
public final class StoredValues {

    private static final int MAX_VALUE_BYTES = 256 * 1024;
    private static final int MAX_LOGGED_BYTES = 16 * 1024;
    private static final int EXCERPT_BYTES = 256;

    private StoredValues() {}

    /** Describes an entry. */
    public static Map<String, Object> describe(Entry entry, boolean showValue) {
        Map<String, Object> item = new LinkedHashMap<>();
        item.put("key", entry.key());
        item.put("version", entry.version().toString());
        item.put("leased", entry.leaseId() != null);
        addValue(item, bytesOf(entry.payload()), showValue, MAX_VALUE_BYTES);
        return item;
    }

    /** Describes a logged change. */
    public static Map<String, Object> describe(Change change, boolean showValue) {
        Map<String, Object> item = new LinkedHashMap<>();
        item.put("version", change.version().toString());
        item.put("key", change.key());
        item.put("cause", change.cause().name());
        addValue(item, bytesOf(change.payload()), showValue, MAX_LOGGED_BYTES);
        return item;
    }

    /** Describes an entry of a backup beside the entry that the store has now. */
    public static Map<String, Object> compare(Entry saved, @Nullable Entry stored, boolean showValue) {
        byte[] savedBytes = saved.payload().bytes();
        byte[] storedBytes = stored == null ? null : bytesOf(stored.payload());
        Map<String, Object> item = new LinkedHashMap<>();
        item.put("key", saved.key());
        item.put("status", stored == null ? "missing" : Arrays.equals(savedBytes, storedBytes) ? "same" : "differs");
        addValue(item, savedBytes, showValue, MAX_VALUE_BYTES);
        Map<String, Object> present = new LinkedHashMap<>();
        addValue(present, storedBytes, showValue, MAX_LOGGED_BYTES);
        present.forEach(
                (name, value) -> item.put("stored" + Character.toUpperCase(name.charAt(0)) + name.substring(1), value));
        return item;
    }

    private static void addValue(Map<String, Object> item, byte @Nullable [] bytes, boolean showValue, int maxBytes) {
        if (bytes == null) {
            return;
        }
        item.put("bytes", bytes.length);
        if (!showValue) {
            return;
        }
        if (!isText(bytes)) {
            item.put("binary", true);
            item.put("excerpt", HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, EXCERPT_BYTES)));
        } else if (bytes.length > maxBytes) {
            item.put("excerpt", new String(bytes, 0, EXCERPT_BYTES, UTF_8));
        } else {
            item.put("value", new String(bytes, UTF_8));
        }
    }

    /** Returns {@code null} without a payload, and for an object that only local mode can hold. */
    public static byte @Nullable [] bytesOf(@Nullable Payload payload) {
        try {
            return payload == null ? null : payload.bytes();
        } catch (IllegalArgumentException notEncodable) {
            return null;
        }
    }

    /** Returns the text of a value that an operator can edit. */
    public static @Nullable String editableText(byte @Nullable [] bytes) {
        return bytes != null && bytes.length <= MAX_VALUE_BYTES && isText(bytes) ? new String(bytes, UTF_8) : null;
    }

    private static boolean isText(byte[] bytes) {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .chars()
                    .allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t');
        } catch (CharacterCodingException e) {
            return false;
        }
    }
}
