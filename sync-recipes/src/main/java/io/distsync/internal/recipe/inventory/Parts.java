package io.distsync.internal.recipe.inventory;

import io.distsync.admin.ResourceQuery;
import io.distsync.internal.message.Text;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Selects the parts of one resource that its details show, such as the waiters of a lock. The cursor is an offset. */
public final class Parts {

    /** The number of parts that a resource shows in a list of resources. */
    private static final int SUMMARY_SIZE = 20;

    private final String filter;
    private final int offset;
    private final int limit;
    private final boolean summary;
    private boolean more;

    private Parts(String filter, int offset, int limit, boolean summary) {
        this.filter = filter;
        this.offset = offset;
        this.limit = limit;
        this.summary = summary;
    }

    /** Selects the first few parts, for a resource in a list. */
    public static Parts summary() {
        return new Parts("", 0, SUMMARY_SIZE, true);
    }

    /**
     * Selects the parts that the query asks for.
     *
     * @throws IllegalArgumentException if the cursor is malformed
     */
    public static Parts of(ResourceQuery query) {
        String cursor = query.cursor() == null ? "0" : query.cursor();
        if (!cursor.matches("[0-9]{1,9}")) {
            throw new IllegalArgumentException(
                    "cursor must be the detail 'next' of the resource, but is '" + Text.quote(cursor) + "'");
        }
        return new Parts(query.filter(), Integer.parseInt(cursor), query.limit(), false);
    }

    public boolean isSummary() {
        return summary;
    }

    /** Returns the selected parts of one list, in order. The filter applies to their text. */
    public <T> List<T> select(List<T> all, Function<T, String> text) {
        List<T> matching =
                all.stream().filter(part -> text.apply(part).contains(filter)).toList();
        more |= matching.size() > offset + limit;
        return matching.stream().skip(offset).limit(limit).toList();
    }

    /** Returns the cursor that continues the selected lists, or {@code null} if they are complete or a summary. */
    public @Nullable String next() {
        return more && !summary ? String.valueOf(offset + limit) : null;
    }

    /** Returns the description of a part from alternating keys and values. It omits the values that are {@code null}. */
    public static Map<String, Object> describe(@Nullable Object... keysAndValues) {
        Map<String, Object> details = new LinkedHashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            Object value = keysAndValues[i + 1];
            if (value != null) {
                details.put(String.valueOf(keysAndValues[i]), value);
            }
        }
        return Collections.unmodifiableMap(details);
    }
}
