package io.distsync.internal.recipe.inventory;

import io.distsync.internal.message.Text;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Packs texts into a cursor that is safe in a URL. A text may contain any character, as a key may. */
public final class Cursors {

    private static final char SEPARATOR = '.';
    private static final String NULL = "~";

    private Cursors() {}

    /** Returns a cursor that is never empty. */
    public static String pack(@Nullable String... parts) {
        StringBuilder cursor = new StringBuilder();
        for (String part : parts) {
            cursor.append(part == null ? NULL : encode(part)).append(SEPARATOR);
        }
        return cursor.toString();
    }

    /**
     * Returns the parts of a cursor, which are all {@code null} for the first page.
     *
     * @throws IllegalArgumentException if the cursor is malformed
     */
    public static @Nullable String[] unpack(@Nullable String cursor, int count) {
        @Nullable String[] parts = new String[count];
        if (cursor == null) {
            return parts;
        }
        if (!cursor.matches("(?:(?:~|[\\w-]*)\\.){" + count + "}")) {
            throw new IllegalArgumentException(
                    "cursor must be 'next' of the previous page, but is '" + Text.quote(cursor) + "'");
        }
        String[] encoded = cursor.split("\\.", -1);
        for (int i = 0; i < count; i++) {
            parts[i] = encoded[i].equals(NULL) ? null : decode(encoded[i]);
        }
        return parts;
    }

    private static String encode(String text) {
        ByteBuffer units = ByteBuffer.allocate(2 * text.length());
        units.asCharBuffer().put(text);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(units.array());
    }

    private static String decode(String part) {
        return ByteBuffer.wrap(Base64.getUrlDecoder().decode(part))
                .asCharBuffer()
                .toString();
    }
}
