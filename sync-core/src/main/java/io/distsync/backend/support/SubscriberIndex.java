package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.Scope;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Routes the feed of one topic to its {@link Follower}s. A backend keeps one index for each topic with subscriptions, and passes every
 * commit of the feed to {@link #deliver}, in any order. It reports heads and connection changes with {@link #forEach}.
 *
 * <p>This class is thread-safe. Delivery runs on the calling thread and holds no lock, so a callback may add and remove
 * followers.
 */
public final class SubscriberIndex {

    private volatile Follower[] followers = {}; // copied on write

    /** Creates an empty index. */
    public SubscriberIndex() {}

    /** Adds a follower, which then receives all later commits. The follower itself selects the changes in its scope. */
    public synchronized void add(Follower follower, Scope scope) {
        Follower[] all = Arrays.copyOf(followers, followers.length + 1);
        all[followers.length] = follower;
        followers = all;
    }

    /** Removes a follower without closing it. A delivery in progress may still reach the follower. */
    public synchronized void remove(Follower follower, Scope scope) {
        followers = Arrays.stream(followers).filter(each -> each != follower).toArray(Follower[]::new);
    }

    /** Returns whether the index has no followers. */
    public boolean isEmpty() {
        return followers.length == 0;
    }

    /** Passes each follower to the action. */
    public void forEach(Consumer<Follower> action) {
        Arrays.stream(followers).forEach(action);
    }

    /** Passes a commit to each follower. */
    public void deliver(List<Change> commit) {
        for (Follower follower : followers) {
            follower.live(commit);
        }
    }
}
