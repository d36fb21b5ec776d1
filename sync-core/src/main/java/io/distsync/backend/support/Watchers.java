package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.internal.backend.feed.Commits;
import io.distsync.internal.backend.feed.FeedObserver;
import io.distsync.version.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The watchers of one topic. This class routes the {@link SharedFeed} to those that have joined it. Watchers of keys are indexed by key,
 * so a commit costs nothing for the watchers of other keys.
 */
final class Watchers implements SharedFeed.Listener {

    /* Threads. Only steps of the follower call this class. No watcher changes its phase while a commit is routed. */

    private final Set<Watcher> all = new LinkedHashSet<>(2);
    private final Set<Watcher> waiting = new LinkedHashSet<>(0);
    private final Set<Watcher> joined = new LinkedHashSet<>(2);
    private final List<Watcher> ofTopic = new ArrayList<>(1);
    private final Map<String, Set<Watcher>> byKey = new HashMap<>(0);
    private final Queue<Watcher> unreported = new ArrayDeque<>(1);

    /** The number of watchers of each observer. There is one observer for each service. */
    private final Map<FeedObserver, Integer> watchersByObserver = new LinkedHashMap<>(2);

    private FeedObserver[] observers = {};

    private FeedState reportedState = FeedState.RESYNCING;

    void add(Watcher watcher) {
        all.add(watcher);
        count(watcher.observer(), 1);
        unreported.add(watcher);
        watcher.start();
    }

    /** Files a watcher under its new phase. */
    void update(Watcher watcher) {
        waiting.remove(watcher);
        if (joined.remove(watcher)) {
            unindex(watcher);
        }
        switch (watcher.phase()) {
            case JOINED -> index(watcher);
            case WAITING -> waiting.add(watcher);
            case CLOSED -> count(all.remove(watcher) ? watcher.observer() : null, -1);
            case READING -> {}
        }
        unreported.add(watcher);
    }

    private void count(@Nullable FeedObserver observer, int added) {
        if (observer != null) {
            watchersByObserver.merge(observer, added, (count, more) -> count + more == 0 ? null : count + more);
            observers = watchersByObserver.keySet().toArray(FeedObserver[]::new);
        }
    }

    private void index(Watcher watcher) {
        joined.add(watcher);
        if (watcher.keys().isEmpty()) {
            ofTopic.add(watcher);
        }
        for (String key : watcher.keys()) {
            byKey.computeIfAbsent(key, absent -> new LinkedHashSet<>(2)).add(watcher);
        }
    }

    private void unindex(Watcher watcher) {
        if (watcher.keys().isEmpty()) {
            ofTopic.remove(watcher);
        }
        for (String key : watcher.keys()) {
            byKey.computeIfPresent(
                    key, (same, watchers) -> watchers.remove(watcher) && watchers.isEmpty() ? null : watchers);
        }
    }

    @Override
    public void onCommit(List<Change> commit) {
        for (int i = 0; i < ofTopic.size(); i++) {
            ofTopic.get(i).deliver(commit);
        }
        if (!byKey.isEmpty()) {
            for (Watcher watcher : ofKeysIn(commit)) {
                watcher.deliver(commit);
            }
        }
        if (waiting.isEmpty()) { // A waiting watcher receives the commit at the end of the event.
            reportPosition(Commits.end(commit));
        }
    }

    void reportPosition(Version position) {
        for (FeedObserver observer : observers) {
            observer.onPosition(position);
        }
    }

    /** Handles a commit before the position of a feed that has skipped commits, perhaps because of a false announcement. */
    void onLateCommit(List<Change> commit) {
        List.copyOf(ofKeysIn(commit)).forEach(watcher -> watcher.recoverIfMissed(Commits.end(commit)));
    }

    private Collection<Watcher> ofKeysIn(List<Change> commit) {
        if (commit.size() == 1) {
            return byKey.getOrDefault(commit.get(0).key(), Set.of());
        }
        Set<Watcher> affected = new LinkedHashSet<>();
        commit.forEach(change -> affected.addAll(byKey.getOrDefault(change.key(), Set.of())));
        return affected;
    }

    @Override
    public void onGone(Version from, History.Gone gone) {
        List.copyOf(joined).forEach(watcher -> watcher.reset(from, gone));
    }

    boolean isAnyWaiting() {
        return !waiting.isEmpty();
    }

    /** Lets the waiting watchers catch up with the feed. */
    void advanceWaiting() {
        if (!waiting.isEmpty()) {
            List.copyOf(waiting).forEach(Watcher::stopWaiting);
        }
    }

    /** Notifies the listeners whose state has changed. */
    void reportState(FeedState ofFeed) {
        if (ofFeed != reportedState) {
            reportedState = ofFeed;
            unreported.addAll(all);
        }
        for (Watcher watcher = unreported.poll(); watcher != null; watcher = unreported.poll()) {
            watcher.reportState(ofFeed);
        }
    }

    void retryNow() {
        List.copyOf(all).forEach(Watcher::retryNow);
    }

    void close() {
        List.copyOf(all).forEach(Watcher::close);
    }
}
