package io.distsync.simulation;

import io.distsync.FeedStatus;
import io.distsync.SyncStatus;
import io.distsync.backend.Change;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The observers of one topic on one node, and the checks that compare their views with each other and with the node's results. */
final class NodeViews {

    /** Covers two intervals of the search for lost results, and its read. */
    private static final int LOST_RESULT_MILLIS = 5_000;

    final SimulatedFeed feed;
    final List<Observer> open = new ArrayList<>();
    final List<ViewObserver> views = new ArrayList<>();

    /** The moment of the newest result that a caller has received, by key. */
    final Map<String, Integer> results = new HashMap<>();

    private final TopicWorkload workload;
    private final SimulatedNode node;
    private final Version headAtStart;
    private final Map<String, Long> lostResultAtMillis = new HashMap<>();
    private final List<Runnable> awaitingResult = new ArrayList<>();

    NodeViews(TopicWorkload workload, SimulatedNode node) {
        this.workload = workload;
        this.node = node;
        feed = node.link.feed(workload.topic.name());
        headAtStart = workload.journal.head();
        node.process.afterEachTask(() -> views.forEach(ViewObserver::trackStatus));
    }

    void add(Observer observer) {
        open.add(observer);
        if (observer instanceof ViewObserver view) {
            views.add(view);
        }
    }

    boolean tryClose(Observer observer) {
        if (!observer.tryClose()) {
            return false;
        }
        open.remove(observer);
        views.remove(observer);
        return true;
    }

    /** Returns a version that the node's view of the whole topic has reached, or will reach with its first page. */
    Version position() {
        Version position = headAtStart;
        for (ViewObserver view : views) {
            if (view instanceof ReplicaObserver replica && replica.position().isNewerThan(position)) {
                position = replica.position();
            }
        }
        return position;
    }

    Stream<SyncStatus.TopicStatus> status() {
        return node.service.status().topics().stream()
                .filter(topic -> topic.name().equals(workload.topic.name()));
    }

    /** Returns whether the node has views or subscriptions, and all of them are current. */
    boolean isCurrent() {
        return feed.isConnected() && status().anyMatch(topic -> topic.feed() instanceof FeedStatus.Current);
    }

    /** Returns whether the node has a current replica with such a position. */
    boolean replicaMatches(Predicate<Version> position) {
        return views.stream()
                .anyMatch(view -> view instanceof ReplicaObserver replica
                        && replica.isSteady()
                        && position.test(replica.position()));
    }

    /** Returns whether the reply to a lost write has just arrived, after the feed had connected again. */
    boolean mayShowLostResult(String key) {
        return lostResultAtMillis.getOrDefault(key, Long.MIN_VALUE) > workload.world.now() - LOST_RESULT_MILLIS;
    }

    void afterNextResult(Runnable action) {
        awaitingResult.add(action);
    }

    /** Checks that the views show a result from its acknowledgement on. */
    void onResult(String key, int moment) {
        if (feed.isConnected() && workload.journal.isLost(workload.journal.headAt(moment))) {
            lostResultAtMillis.put(key, workload.world.now());
        }

        Runnable check = () -> views.forEach(view -> view.checkShowsOwnResult(key, moment));
        check.run();
        // A view that is reset to an older position discards all results, because it cannot tell which are lost.
        if (!feed.hasLoadedRewoundHead() || isCurrent()) {
            results.merge(key, moment, Math::max);
            node.process.after(workload.world.between(1, 500), check);
        }
        awaitingResult.forEach(action -> node.process.after(0, action));
        awaitingResult.clear();
    }

    /** Checks that all current views show the whole commit that one of them has from the feed. */
    void checkShowSameCommit() {
        for (ViewObserver leader : views) {
            Change shown = leader.isSteady() ? leader.lastChangeFromFeed() : null;
            for (ViewObserver other : views) {
                if (shown != null && other.isSteady()) {
                    other.checkShowsCommit(shown, "F53");
                }
            }
        }
    }
}
