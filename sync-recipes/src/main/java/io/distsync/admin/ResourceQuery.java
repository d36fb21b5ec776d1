package io.distsync.admin;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * Selects a page of the inventory.
 *
 * @param filter case-sensitive text that a name must contain, or an empty string for all names
 * @param cursor {@link ResourcePage#next()} of the previous page, or {@code null} for the first page
 * @param limit the number of resources that the caller wants, from 1 to {@value #MAX_LIMIT}
 * @param showValues whether the result may contain the application's data: values, metadata and exception messages
 */
public record ResourceQuery(String filter, @Nullable String cursor, int limit, boolean showValues) {

    /** The largest limit of a page. */
    public static final int MAX_LIMIT = 500;

    private static final int MAX_FILTER_LENGTH = 1_024;
    private static final ResourceQuery DEFAULTS = new ResourceQuery("", null, 50, false);

    public ResourceQuery {
        if (requireNonNull(filter, "filter").length() > MAX_FILTER_LENGTH) {
            throw new IllegalArgumentException(
                    "filter must have at most " + MAX_FILTER_LENGTH + " characters, but has " + filter.length());
        }
        if (limit < 1 || limit > MAX_LIMIT) {
            throw new IllegalArgumentException("limit must be 1 to " + MAX_LIMIT + ", but is " + limit);
        }
    }

    /** Selects the first 50 resources, without values. */
    public static ResourceQuery defaults() {
        return DEFAULTS;
    }

    /** Returns a copy with the given filter. */
    public ResourceQuery withFilter(String text) {
        return new ResourceQuery(text, cursor, limit, showValues);
    }

    /** Returns a copy with the given cursor. */
    public ResourceQuery withCursor(@Nullable String next) {
        return new ResourceQuery(filter, next, limit, showValues);
    }

    /** Returns a copy with the given limit. */
    public ResourceQuery withLimit(int count) {
        return new ResourceQuery(filter, cursor, count, showValues);
    }

    /** Returns a copy that shows values. */
    public ResourceQuery withValues() {
        return new ResourceQuery(filter, cursor, limit, true);
    }
}
