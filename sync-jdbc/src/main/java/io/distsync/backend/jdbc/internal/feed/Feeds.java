package io.distsync.backend.jdbc.internal.feed;

import io.distsync.backend.Scope;
import io.distsync.backend.support.Follower;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The feeds of the topics that this node follows, by stored name. Thread-safe. */
public final class Feeds {

    /** The state of the connection that reveals new heads. */
    public enum State {
        CONNECTING,
        CONNECTED,
        DISCONNECTED
    }

    private final Map<String, TopicFeed> feeds = new ConcurrentHashMap<>();

    /** The topics that this node has read and must report as used. */
    private final Set<String> used = ConcurrentHashMap.newKeySet();

    private final Interest interest = new Interest();
    private final Executor later;

    private volatile State state = State.CONNECTING;
    private volatile Set<String> stalled = Set.of();

    /** @param later runs a task when a notice that is on its way should have arrived */
    public Feeds(Executor later) {
        this.later = later;
    }

    /** Starts the follower of a topic, and returns the action that removes it. It replaces a follower without subscriptions. */
    public Runnable attach(String topic, Follower follower, TopicFeed.Source source) {
        TopicFeed feed = new TopicFeed(topic, follower, source, interest, later);
        feeds.put(topic, feed);
        feed.start(() -> stateOf(topic));
        return () -> feeds.remove(topic, feed);
    }

    /** Stops skipping the commits in a scope, until the returned action runs. */
    public Runnable subscribe(String topic, Scope scope) {
        return interest.add(topic, scope);
    }

    /** Reports a state to all followers. Calls must not overlap. */
    public void setState(State next) {
        state = next;
        feeds.forEach((topic, feed) -> feed.onState(stateOf(topic)));
    }

    /** Makes the followers of these topics stale, because the store cannot record changes that are due. Calls must not overlap. */
    public void setStalled(Set<String> topics) {
        if (!topics.equals(stalled)) {
            stalled = topics;
            setState(state);
        }
    }

    private State stateOf(String topic) {
        return stalled.contains(topic) ? State.DISCONNECTED : state;
    }

    public void markUsed(String topic) {
        used.add(topic);
    }

    public boolean isEmpty() {
        return feeds.isEmpty();
    }

    /** Returns the topics for a heartbeat: the followed ones, and those that were used since the last call. */
    public List<String> takeTopics() {
        List<String> topics = new ArrayList<>(feeds.keySet());
        for (Iterator<String> next = used.iterator(); next.hasNext(); next.remove()) {
            topics.add(next.next());
        }
        return topics;
    }

    /** Returns a stage that completes when a follower may {@linkplain TopicFeed#startRead start a read}. */
    public CompletionStage<Boolean> mayRead(String topic) {
        TopicFeed feed = feeds.get(topic);
        return feed == null
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.supplyAsync(() -> true, feed::startRead);
    }

    /** Passes an event to the feed of a topic, if this node follows the topic. */
    public void ifFollowed(String topic, Consumer<TopicFeed> event) {
        TopicFeed feed = feeds.get(topic);
        if (feed != null) {
            event.accept(feed);
        }
    }
}
