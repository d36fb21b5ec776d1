package io.distsync.backend.raft;

import io.distsync.backend.Change;
import io.distsync.backend.Scope;
import io.distsync.backend.support.Follower;
import io.distsync.backend.support.SubscriberIndex;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Routes the feed of a {@link Store} to the followers of one client. */
final class Subscriptions implements Store.Feed {

    /* Threads. Any thread may add and remove followers. Only the event loop accesses `topics` and `connection`. */

    private final Executor loop;
    private final Map<String, SubscriberIndex> topics = new HashMap<>();

    /** Reports the connection state to a follower. */
    private Consumer<Follower> connection = follower -> {};

    Subscriptions(Executor loop) {
        this.loop = loop;
    }

    /** Adds and starts a follower. Returns the action that removes it. */
    Runnable add(String topic, Scope scope, Follower follower) {
        loop.execute(() -> {
            topics.computeIfAbsent(topic, absent -> new SubscriberIndex()).add(follower, scope);
            connection.accept(follower);
            follower.start();
        });
        return () -> loop.execute(() -> remove(topic, scope, follower));
    }

    private void remove(String topic, Scope scope, Follower follower) {
        topics.computeIfPresent(topic, (name, index) -> {
            index.remove(follower, scope);
            return index.isEmpty() ? null : index;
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
        topics.values().forEach(index -> index.forEach(state));
    }

    @Override
    public void onChanges(String topic, List<Change> changes) {
        SubscriberIndex index = topics.get(topic);
        if (index != null) {
            index.deliver(Detached.changes(changes));
        }
    }

    @Override
    public void onDropped(String topic) {
        SubscriberIndex index = topics.get(topic);
        if (index != null) {
            index.forEach(Follower::connected); // each follower verifies its position and resets
        }
    }

    @Override
    public boolean follows(String topic) {
        return topics.containsKey(topic);
    }
}
