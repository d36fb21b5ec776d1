package io.distsync.transaction;

import io.distsync.backend.Change;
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

    private record Item(List<@Nullable Change> changes, long link, Duration elapsed) {}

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
            items.add(new Item(hasViews ? outcomes : List.of(), link, elapsed));
        }
    }

    /** Drops the commits that do not lead to the link. */
    void retainThrough(long link) {
        while (!items.isEmpty() && items.getLast().link() != link) {
            items.removeLast();
        }
    }

    void acknowledge() {
        items.forEach(item -> map.acknowledge(item.changes(), item.elapsed()));
    }
}
