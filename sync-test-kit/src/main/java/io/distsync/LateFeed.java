package io.distsync;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.backend.SyncBackend;
import io.distsync.version.Version;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Withholds the changes of some topics from a node until that node asks the backend to catch up. */
final class LateFeed extends ForwardingSyncBackend {

    private final Map<String, Queue<Runnable>> withheld = new ConcurrentHashMap<>();
    private final Set<String> topics;

    LateFeed(SyncBackend backend, Set<String> topics) {
        super(backend);
        this.topics = topics;
    }

    /** Starts to withhold. The views have loaded by now. */
    void start() {
        topics.forEach(topic -> withheld.put(topic, new ConcurrentLinkedQueue<>()));
    }

    @Override
    public CompletionStage<Void> catchUp(String topic) {
        return super.catchUp(topic).thenRun(() -> deliver(topic));
    }

    private synchronized void deliver(String topic) {
        Queue<Runnable> events = withheld.get(topic);
        while (events != null && !events.isEmpty()) {
            events.remove().run();
        }
    }

    @Override
    public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
        return super.follow(topic, after, scope, topics.contains(topic) ? new Late(topic, listener) : listener);
    }

    private final class Late implements ChangeListener {

        private final String topic;
        private final ChangeListener target;

        Late(String topic, ChangeListener target) {
            this.topic = topic;
            this.target = target;
        }

        @Override
        public void onSnapshot(Page page) {
            send(() -> target.onSnapshot(page));
        }

        @Override
        public void onChanges(List<Change> changes) {
            send(() -> target.onChanges(changes));
        }

        @Override
        public void onReset(Version from, Version to) {
            send(() -> target.onReset(from, to));
        }

        @Override
        public void onState(FeedState state) {
            send(() -> target.onState(state));
        }

        private void send(Runnable event) {
            Queue<Runnable> events = withheld.get(topic);
            if (events == null) {
                event.run();
            } else {
                events.add(event);
            }
        }
    }
}
