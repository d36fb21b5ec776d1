package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.Scope;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Routes the commits of one topic to its {@link Follower}s. Followers of {@link Scope.Keys} are indexed by key, so a
 * commit costs nothing for followers of other keys.
 *
 * <p>A backend keeps one index for each topic with subscriptions and passes every commit of the feed to it, whole and
 * one at a time. A feed that preserves order and reports each loss as a reconnect always calls {@link #deliver}. Any
 * other feed compares the {@link Change#previousLink()} of the first change with the link of the newest change that it
 * has passed on, and calls {@link #deliverAfterGap} if they differ. The backend reports heads and connection changes with
 * {@link #forEach}.
 *
 * <p>This class is thread-safe. Delivery runs on the calling thread and holds no lock, so a callback may add and remove
 * followers.
 */
public final class SubscriberIndex {

    private static final Follower[] NONE = {};

    // The arrays are copied on write.
    private volatile Follower[] topicFollowers = NONE;
    private volatile @Nullable Map<String, Follower[]> keyFollowers;

    /** Creates an empty index. */
    public SubscriberIndex() {}

    /** Adds a follower with the scope for which it was created. The follower receives all later commits. */
    public synchronized void add(Follower follower, Scope scope) {
        if (scope instanceof Scope.Keys keys) {
            Map<String, Follower[]> byKey = keyFollowers == null ? new ConcurrentHashMap<>() : keyFollowers;
            keys.keys().forEach(key -> byKey.merge(key, new Follower[] {follower}, SubscriberIndex::concat));
            keyFollowers = byKey;
        } else {
            topicFollowers = concat(topicFollowers, new Follower[] {follower});
        }
    }

    /** Removes a follower without closing it. A delivery in progress may still reach the follower. */
    public synchronized void remove(Follower follower, Scope scope) {
        Map<String, Follower[]> byKey = keyFollowers;
        if (scope instanceof Scope.Keys keys && byKey != null) {
            keys.keys()
                    .forEach(key -> byKey.computeIfPresent(key, (unusedKey, present) -> {
                        Follower[] remaining = without(present, follower);
                        return remaining.length == 0 ? null : remaining;
                    }));
        } else {
            topicFollowers = without(topicFollowers, follower);
        }
    }

    /** Returns whether the index has no followers. */
    public boolean isEmpty() {
        Map<String, Follower[]> byKey = keyFollowers;
        return topicFollowers.length == 0 && (byKey == null || byKey.isEmpty());
    }

    /** Passes each follower to the action once, whatever its scope. */
    public void forEach(Consumer<Follower> action) {
        Arrays.stream(topicFollowers).forEach(action);
        followersOfKeys().forEach(action);
    }

    /** Passes the next commit of the topic to each follower whose scope it affects. */
    public void deliver(List<Change> commit) {
        for (Follower follower : topicFollowers) {
            follower.live(commit);
        }
        Map<String, Follower[]> byKey = keyFollowers;
        if (byKey == null || byKey.isEmpty()) {
            return;
        }
        if (commit.size() == 1) {
            for (Follower follower : byKey.getOrDefault(commit.get(0).key(), NONE)) {
                follower.live(commit);
            }
            return;
        }
        Set<Follower> affected = new LinkedHashSet<>();
        for (Change change : commit) {
            affected.addAll(Arrays.asList(byKey.getOrDefault(change.key(), NONE)));
        }
        affected.forEach(follower -> follower.live(commit));
    }

    /**
     * Passes on a commit that does not link to the previous commit. All followers receive it, because the gap may hide
     * a change of any key.
     */
    public void deliverAfterGap(List<Change> commit) {
        for (Follower follower : topicFollowers) {
            follower.live(commit);
        }
        followersOfKeys().forEach(follower -> follower.liveAfterGap(commit));
    }

    private Stream<Follower> followersOfKeys() {
        Map<String, Follower[]> byKey = keyFollowers;
        return byKey == null
                ? Stream.empty()
                : byKey.values().stream().flatMap(Arrays::stream).distinct();
    }

    private static Follower[] concat(Follower[] followers, Follower[] others) {
        Follower[] all = Arrays.copyOf(followers, followers.length + others.length);
        System.arraycopy(others, 0, all, followers.length, others.length);
        return all;
    }

    /** Avoids a stream for speed, because thousands of followers may leave in a row. */
    private static Follower[] without(Follower[] followers, Follower follower) {
        int index = 0;
        while (index < followers.length && followers[index] != follower) {
            index++;
        }
        if (index == followers.length) {
            return followers;
        }
        Follower[] remaining = Arrays.copyOf(followers, followers.length - 1);
        System.arraycopy(followers, index + 1, remaining, index, remaining.length - index);
        return remaining;
    }
}
