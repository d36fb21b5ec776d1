package io.distsync.backend.raft;

import io.distsync.backend.Change;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.support.Follower;
import io.distsync.backend.support.SubscriberIndex;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Routes the feed of a {@link Store} to the followers of one client. */
final class Subscriptions implements Store.Feed {

    /* Threads. Any thread may add and close subscriptions. Only the event loop accesses `topics` and `connection`. */

    private record Followed(SubscriberIndex index, Set<Follower> followers) {}

    private final Executor loop;
    private final Set<Follower> open = ConcurrentHashMap.newKeySet();
    private final Map<String, Followed> topics = new HashMap<>();

    /** Reports the connection state to a follower. */
    private Consumer<Follower> connection = follower -> {};

    Subscriptions(Executor loop) {
        this.loop = loop;
    }

    Subscription add(String topic, Scope scope, Follower follower) {
        open.add(follower);
        loop.execute(() -> {
            Followed followed =
                    topics.computeIfAbsent(topic, absent -> new Followed(new SubscriberIndex(), new HashSet<>()));
            followed.index().add(follower, scope);
            followed.followers().add(follower);
            connection.accept(follower);
            follower.start();
        });
        return () -> {
            if (open.remove(follower)) {
                loop.execute(() -> remove(topic, scope, follower));
            }
            follower.close();
        };
    }

    private void remove(String topic, Scope scope, Follower follower) {
        topics.computeIfPresent(topic, (name, followed) -> {
            followed.index().remove(follower, scope);
            followed.followers().remove(follower);
            return followed.followers().isEmpty() ? null : followed;
        });
    }

    @Override
    public void onConnected() {
        report(Follower::connected);
    }

    @Override
    public void onDisconnected() {
        report(Follower::disconnected);
    }

    private void report(Consumer<Follower> state) {
        connection = state;
        topics.values().forEach(followed -> followed.followers().forEach(state));
    }

    @Override
    public void onChanges(String topic, List<Change> changes) {
        Followed followed = topics.get(topic);
        if (followed != null) {
            followed.index().deliver(Detached.changes(changes));
        }
    }

    @Override
    public void onDropped(String topic) {
        Followed followed = topics.get(topic);
        if (followed != null) {
            followed.followers().forEach(Follower::connected); // each follower verifies its position and resets
        }
    }

    @Override
    public boolean follows(String topic) {
        return topics.containsKey(topic);
    }

    void close() {
        open.forEach(Follower::close);
    }
}
