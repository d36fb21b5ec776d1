package io.distsync.admin;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the inventory. A page may be short or empty although more pages follow, and a later page may repeat a resource.
 *
 * @param next the cursor of the next page, or {@code null} if this page is the last one
 */
public record ResourcePage(
        List<Resource> resources, @Nullable String next) {

    public ResourcePage {
        resources = List.copyOf(resources);
    }

    /** Returns the page of a kind that knows all its resources. The page is sorted by id. */
    public static ResourcePage of(List<Resource> all, ResourceQuery query) {
        String after = query.cursor();
        List<Resource> matching = all.stream()
                .filter(resource -> resource.name().contains(query.filter()))
                .filter(resource -> after == null || resource.id().compareTo(after) > 0)
                .sorted(Comparator.comparing(Resource::id))
                .toList();
        return matching.size() <= query.limit()
                ? new ResourcePage(matching, null)
                : new ResourcePage(
                        matching.subList(0, query.limit()),
                        matching.get(query.limit() - 1).id());
    }
}
