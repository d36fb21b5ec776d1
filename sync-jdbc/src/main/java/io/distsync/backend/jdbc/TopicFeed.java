package io.distsync.backend.jdbc;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.Scope;
import io.distsync.backend.support.Follower;
import io.distsync.backend.support.SubscriberIndex;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the commits of one topic to its followers on this node. It reads each commit of another node from the log once,
 * however many followers there are. If it cannot continue its position, the followers receive the head and read for
 * themselves.
 */
final class TopicFeed {

    /*
     * Threads. Any thread adds and removes followers. Only the tasks of the queue call followers and access the fields.
     *
     * Invariant. Every follower either receives each commit after `position`, or has been told to read the log.
     */

    private static final int PAGE_SIZE = 1_000;

    private final SubscriberIndex followers = new SubscriberIndex();
    private final Executor queue = new SerialQueue();
    private final Follower.LogReader log;

    private @Nullable Version position;
    private boolean reading;

    /** The latest head that was announced during the pending read. */
    private @Nullable Version announced;

    TopicFeed(Follower.LogReader log) {
        this.log = log;
    }

    void add(Follower follower, Scope scope) {
        followers.add(follower, scope);
    }

    /** Removes a follower, and returns whether it was the last one. */
    boolean remove(Follower follower, Scope scope) {
        followers.remove(follower, scope);
        return followers.isEmpty();
    }

    /** Reports the state of the connection to an added follower, and starts it. */
    void start(Follower follower, Supplier<Feeds.State> state) {
        queue.execute(() -> {
            report(state.get(), follower);
            follower.start();
        });
    }

    /** Reports a new state of the connection. A follower that connects reads the changes that it has missed. */
    void onState(Feeds.State state) {
        queue.execute(() -> {
            position = null;
            followers.forEach(follower -> report(state, follower));
        });
    }

    private static void report(Feeds.State state, Follower follower) {
        if (state == Feeds.State.CONNECTED) {
            follower.connected();
        } else if (state == Feeds.State.DISCONNECTED) {
            follower.disconnected();
        }
    }

    /** Accepts a commit of this node. */
    void onCommit(List<Change> commit) {
        queue.execute(() -> {
            if (position != null && commit.get(0).previousLink() == position.link()) {
                deliver(commit);
            } else {
                announce(last(commit));
            }
        });
    }

    /** Accepts a head from a notification or a reply, which may arrive late. */
    void onAnnounced(Version head) {
        queue.execute(() -> announce(head));
    }

    /** Accepts a head that a heartbeat has just read. An older head may reveal that the store was rewound. */
    void onPolled(Version head) {
        queue.execute(() -> {
            if (position == null || head.isNewerThan(position)) {
                announce(head);
            } else if (head.link() != position.link() && !reading) {
                read(position);
            }
        });
    }

    private void announce(Version head) {
        if (position == null) {
            handOver(head);
        } else if (reading) {
            announced = announced == null || head.isNewerThan(announced) ? head : announced;
        } else if (head.isNewerThan(position)) {
            read(position);
        }
    }

    private void read(Version after) {
        reading = true;
        log.history(after, PAGE_SIZE)
                .whenComplete((history, failure) -> queue.execute(() -> onHistory(after, history)));
    }

    private void onHistory(Version after, @Nullable History history) {
        Version next = announced;
        reading = false;
        announced = null;
        if (history instanceof History.Changes page) {
            deliverAll(page.changes());
            announce(page.head());
        } else if (history instanceof History.Gone gone) {
            handOver(gone.head());
        } else {
            // The followers repeat the read with a back-off, and report that they are not current until it succeeds.
            position = null;
            followers.forEach(follower -> follower.head(new Version(after.epoch(), Long.MAX_VALUE, 0)));
        }
        if (next != null) {
            announce(next);
        }
    }

    /** Delivers the commits that continue the position. Commits of this node may have moved it during the read. */
    private void deliverAll(List<Change> changes) {
        for (int from = 0; from < changes.size(); from += changes.get(from).count()) {
            if (position != null && changes.get(from).previousLink() == position.link()) {
                deliver(changes.subList(
                        from, Math.min(changes.size(), from + changes.get(from).count())));
            }
        }
    }

    private void deliver(List<Change> commit) {
        position = last(commit);
        followers.deliver(commit);
    }

    private void handOver(Version head) {
        position = head;
        followers.forEach(follower -> follower.head(head));
    }

    private static Version last(List<Change> commit) {
        return commit.get(commit.size() - 1).version();
    }
}
