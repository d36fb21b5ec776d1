package io.distsync.internal.recipe.inventory;

import io.distsync.admin.Resource;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.internal.message.Text;
import io.distsync.internal.text.TopicName;
import io.distsync.time.TimeSource;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds a page of resources by the names that users gave them. A topic name contains such a name either unchanged, or escaped
 * and with a digest. A search with a filter makes one pass over the store for each form.
 *
 * <p>The store does not have the end of a truncated name. Such a name matches every filter, because a missing resource would
 * suggest that its lock is free.
 */
public final class NameSearch {

    /** The time after which the search returns a short page. Most topics may describe nothing, such as those of free locks. */
    private static final Duration SEARCH_TIME = Duration.ofMillis(400);

    /** The index of the pass, and the store's cursor within that pass. */
    private static final Pattern CURSOR = Pattern.compile("([0-9])(?::(.*))?", Pattern.DOTALL);

    /**
     * The topics with one prefix.
     *
     * @param describe returns the resources for some ids, which are topic names without the prefix
     */
    public record Source(String prefix, Function<List<String>, List<Resource>> describe) {}

    private record Pass(Source source, String contains, Predicate<String> wanted) {}

    private final StoreAccess store;
    private final ResourceQuery query;
    private final List<Pass> passes = new ArrayList<>();
    private final Map<String, Resource> found = new HashMap<>();
    private int pass;
    private @Nullable String position;

    private NameSearch(StoreAccess store, ResourceQuery query, Source... sources) {
        this.store = store;
        this.query = query;
        for (Source source : sources) {
            String filter = query.filter();
            if (filter.isEmpty()) {
                passes.add(new Pass(source, "", id -> true));
                continue;
            }
            if (Limits.isTopic(source.prefix() + filter)) {
                passes.add(new Pass(source, filter, id -> !id.contains(TopicName.DIGEST_MARK)));
            }
            passes.add(new Pass(source, TopicName.DIGEST_MARK, id -> mayMatch(source.prefix(), id, filter)));
        }
    }

    /** The topic of a Spring Integration key may have only its digest, which the whole key matches. */
    private static boolean mayMatch(String prefix, String id, String filter) {
        return TopicName.given(id).contains(filter)
                || TopicName.isTruncated(id)
                || TopicName.of(prefix, filter).equals(prefix + id);
    }

    /**
     * Returns the page that the query selects, sorted by name.
     *
     * @throws IllegalArgumentException if the cursor is malformed
     */
    public static ResourcePage page(StoreAccess store, ResourceQuery query, Source... sources) {
        NameSearch search = new NameSearch(store, query, sources);
        if (query.cursor() != null) {
            search.resume(query.cursor());
        }
        return search.run();
    }

    private void resume(String cursor) {
        Matcher parts = CURSOR.matcher(cursor);
        if (!parts.matches() || Integer.parseInt(parts.group(1)) >= passes.size()) {
            throw new IllegalArgumentException("cursor must come from the previous page with the same filter, but is '"
                    + Text.quote(cursor) + "'");
        }
        pass = Integer.parseInt(parts.group(1));
        position = parts.group(2);
    }

    private ResourcePage run() {
        TimeSource time = TimeSource.system();
        long start = time.nanos();
        while (pass < passes.size() && found.size() < query.limit() && time.nanos() - start < SEARCH_TIME.toNanos()) {
            advance(passes.get(pass));
        }
        String next = position == null ? String.valueOf(pass) : pass + ":" + position;
        return new ResourcePage(
                found.values().stream()
                        .sorted(Comparator.comparing(Resource::name))
                        .toList(),
                pass < passes.size() ? next : null);
    }

    private void advance(Pass current) {
        TopicFilter filter = new TopicFilter(current.source().prefix(), current.contains());
        TopicListing listing = store.await(store.admin().listTopics(filter, position, query.limit() - found.size()));
        List<String> ids = listing.topics().stream()
                .map(topic -> topic.substring(current.source().prefix().length()))
                .filter(id -> !id.isEmpty() && current.wanted().test(id))
                .toList();
        current.source().describe().apply(ids).forEach(resource -> found.put(resource.id(), resource));
        position = listing.next();
        if (position == null) {
            pass++;
        }
    }
}
