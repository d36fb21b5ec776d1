package io.distsync.backend.jdbc;

import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.jdbc.internal.JdbcSettings;
import io.distsync.backend.jdbc.internal.postgres.PostgresAdmin;
import io.distsync.version.Limits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One step of a listing: the window of stored names to read, and the page that they yield.
 *
 * <p>The cursor is the last name of the previous window. If that name belongs to another prefix ({@code shop|orders}) or to a
 * dropped topic ({@code dropped orders}), the cursor ends with the successor of its separator. It then skips all such names, and
 * reveals no topic of another application.
 */
record TopicScan(
        JdbcSettings settings, TopicFilter filter, @Nullable String cursor, int limit) {

    /** The number of names that a search for text reads at once. */
    private static final int SEARCH_WINDOW = 2_000;

    /** The number of names beyond the limit, so that a few unused topics do not shorten a page. */
    private static final int MARGIN = 50;

    TopicScan {
        if (cursor != null && !Limits.isTopic(cursor.replaceFirst("[!}]\\z", ""))) {
            throw new IllegalArgumentException("the cursor is malformed; pass the one of the previous page");
        }
    }

    /** Returns whether no topic can have the prefix. */
    boolean isEmpty() {
        return !filter.prefix().isEmpty() && !Limits.isTopic(filter.prefix());
    }

    /** Returns the first stored name to read. No name has a lower character than the space. */
    String low() {
        boolean resumes = cursor != null && cursor.compareTo(filter.prefix()) >= 0;
        return settings.stored(resumes ? cursor + ' ' : filter.prefix());
    }

    /** Returns a bound above all stored names with the prefix. */
    String high() {
        return settings.stored(filter.prefix() + '~');
    }

    int window() {
        return filter.contains().isEmpty() ? limit + MARGIN : SEARCH_WINDOW;
    }

    TopicListing toPage(List<PostgresAdmin.Name> names) {
        int prefixLength = settings.stored("").length();
        List<String> topics = new ArrayList<>();
        String name = "";
        for (PostgresAdmin.Name candidate : names) {
            if (topics.size() == limit) {
                return new TopicListing(topics, name);
            }
            name = candidate.stored().substring(prefixLength);
            if (candidate.used() && Limits.isTopic(name) && filter.matches(name)) {
                topics.add(name);
            }
        }
        return new TopicListing(
                topics,
                names.size() < window() ? null : name.replaceFirst(" .*", "!").replaceFirst("\\|.*", "}"));
    }
}
