package io.distsync.transaction;

import io.distsync.backend.Change;
import io.distsync.internal.backend.feed.UnchangedEntries;
import io.distsync.internal.service.RecipeMap;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The commits of an open transaction to one topic. The links of their changes show which of them a savepoint has rolled back,
 * so the result is correct even if nobody reports the savepoints. A commit that is dropped by mistake, because an expiry
 * follows it, only reaches the views later through the feed.
 */
final class ProvisionalCommits {

    private record Item(long link, Runnable acknowledgement) {}

    private final RecipeMap<?> map;
    private final Deque<Item> items = new ArrayDeque<>();

    ProvisionalCommits(RecipeMap<?> map) {
        this.map = map;
    }

    void add(List<@Nullable Change> outcomes, Duration elapsed) {
        List<Change> changes = outcomes.stream().filter(Objects::nonNull).toList();
        if (!changes.isEmpty()) {
            retainThrough(changes.get(0).previousLink());
            boolean hasViews = map.topic().options().logPayloads();
            long link = changes.get(changes.size() - 1).version().link();
            List<@Nullable Change> shown = hasViews ? outcomes : List.of();
            items.add(new Item(link, () -> map.acknowledge(shown, elapsed)));
        }
    }

    void add(UnchangedEntries found) {
        if (!found.isEmpty() && map.topic().options().logPayloads()) {
            retainThrough(found.head().link());
            items.add(new Item(found.head().link(), () -> map.acknowledge(found)));
        }
    }

    /** Drops the commits that do not lead to the link. */
    void retainThrough(long link) {
        while (!items.isEmpty() && items.getLast().link() != link) {
            items.removeLast();
        }
    }

    void acknowledge() {
        items.forEach(item -> item.acknowledgement().run());
    }
}
