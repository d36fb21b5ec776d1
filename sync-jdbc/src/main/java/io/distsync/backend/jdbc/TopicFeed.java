package io.distsync.backend.jdbc;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.support.Follower;
import io.distsync.backend.support.SubscriberIndex;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the commits of one topic to its followers on this node. It reads each commit of another node from the log once,
 * however many followers there are. If it cannot continue its position, the followers receive the head and read for
 * themselves. While all followers follow keys, the feed skips the commits of other keys without reading them.
 */
final class TopicFeed {

    /*
     * Threads. Only the tasks of the queue call followers and access the fields, except for `size`.
     *
     * Invariant. Every follower either receives each commit in its scope after `position`, or has been told to read the log. Such a read
     * shows as RESYNCING and empties near caches, so the feed finds its position before its followers connect.
     *
     * Skipping. The position moves without a read only along a notice that links to it and that no follower needs. Each node
     * announces its own commits, so notices overtake each other, and a heartbeat overtakes them too. The feed therefore gives
     * a missing notice some time before it reads the log. It never delays the read for a notice that a follower needs.
     */

    /** The read access to the topic. */
    record Source(Supplier<CompletionStage<Page>> head, Follower.LogReader log, Follower.LogReader logWithPayloads) {}

    private static final int PAGE_SIZE = 1_000;
    private static final int MAX_EARLY_NOTICES = 1_000;

    /** No follower has this position, so each follower that receives it reads the log. */
    private static final Version UNKNOWN = new Version(0, Long.MAX_VALUE, 0);

    private final SubscriberIndex followers = new SubscriberIndex();
    private final Executor queue = new SerialQueue();
    private final AtomicInteger size = new AtomicInteger();
    private final String topic;
    private final Source source;
    private final Executor later;
    private final Interest interest;

    /** The notices beyond the position that no follower needs, by their previous link. */
    private final Map<Long, Notice> early = new HashMap<>();

    private Feeds.State state = Feeds.State.CONNECTING;
    private @Nullable Version position;
    private boolean attached;
    private boolean reading;

    /** The last position that the store has confirmed, if the feed has skipped commits since. */
    private @Nullable Version beforeSkipping;

    /** Counts the changes of state. The reply to a read from an earlier state is ignored. */
    private int generation;

    /** The latest head that was announced during the pending read. */
    private @Nullable Version announced;

    /** @param later runs a task when a notice that is on its way should have arrived */
    TopicFeed(String topic, Source source, Executor later) {
        this.topic = topic;
        this.later = later;
        this.interest = new Interest(topic);
        this.source = source;
    }

    /** Counts a follower that is about to be added. */
    void retain() {
        size.incrementAndGet();
    }

    /** Counts a removed follower, and returns whether it was the last one. */
    boolean release() {
        return size.decrementAndGet() == 0;
    }

    /** Adds a follower, and starts it as soon as the state of the connection is known. */
    void add(Follower follower, Scope scope, Supplier<Feeds.State> current) {
        queue.execute(() -> {
            followers.add(follower, scope);
            interest.add(scope);
            if (state == Feeds.State.CONNECTING) {
                changeState(current.get());
            } else if (attached || state == Feeds.State.DISCONNECTED) {
                reportAndStart(follower);
            }
        });
    }

    void remove(Follower follower, Scope scope) {
        queue.execute(() -> {
            followers.remove(follower, scope);
            interest.remove(scope);
        });
    }

    /** Accepts a new state of the connection. A follower that connects reads the changes that it has missed. */
    void onState(Feeds.State next) {
        queue.execute(() -> changeState(next));
    }

    private void changeState(Feeds.State next) {
        if (next == state) {
            return;
        }
        state = next;
        generation++;
        early.clear();
        beforeSkipping = null;
        position = null;
        announced = null;
        attached = false;
        reading = false;
        if (next == Feeds.State.CONNECTED) {
            await(source.head().get(), page -> {
                position = page == null ? null : page.head();
                attached = true;
                followers.forEach(this::reportAndStart);
            });
        } else {
            followers.forEach(this::reportAndStart);
        }
    }

    private void reportAndStart(Follower follower) {
        if (attached) {
            follower.connected();
        } else {
            follower.disconnected();
        }
        follower.start();
    }

    /** Accepts a commit of this node. */
    void onCommit(List<Change> commit) {
        queue.execute(() -> {
            if (position != null && commit.get(0).previousLink() == position.link()) {
                deliver(commit);
                skip();
            } else {
                accept(Notice.ofCommit(topic, commit));
            }
        });
    }

    /** Accepts a notice, which may arrive late or early. */
    void onNotice(Notice notice) {
        queue.execute(() -> accept(notice));
    }

    /** Accepts a head from a reply, which may arrive late. */
    void onAnnounced(Version head) {
        queue.execute(() -> announce(head));
    }

    /** Accepts the head of a heartbeat while notices arrive. Those of the latest commits may still be on their way. */
    void onHeartbeat(Version head) {
        queue.execute(() -> {
            if (interest.coversTopic() || (position != null && !head.isNewerThan(position))) {
                onPolled(head);
            } else {
                later.execute(() -> onAnnounced(head));
            }
        });
    }

    /** Accepts a head that the monitor has just read. An older head may reveal that the store was rewound. */
    void onPolled(Version head) {
        queue.execute(() -> {
            if (position == null || head.isNewerThan(position)) {
                announce(head);
            } else if (head.link() != position.link() && !reading) {
                read(position);
            }
        });
    }

    private void accept(Notice notice) {
        if (interest.covers(notice) || early.size() >= MAX_EARLY_NOTICES) {
            if (notice.isCommit()
                    && hasSkipped(notice.head())) { // another client of the database has sent a false notice
                position = beforeSkipping;
            }
            announce(notice.head());
        } else if (position == null || notice.head().isNewerThan(position)) {
            early.put(notice.previousLink(), notice);
            skip();
        }
    }

    private boolean hasSkipped(Version head) {
        return position != null
                && beforeSkipping != null
                && head.isNewerThan(beforeSkipping)
                && !head.isNewerThan(position);
    }

    /** A follower that was added after a notice arrived has read that commit by itself. */
    private void skip() {
        while (position != null && !reading && !early.isEmpty()) {
            Version current = position;
            Notice next = early.remove(current.link());
            if (next == null) {
                early.values().removeIf(notice -> !notice.head().isNewerThan(current));
                return;
            }
            beforeSkipping = beforeSkipping == null ? current : beforeSkipping;
            position = next.head();
        }
    }

    private void announce(Version head) {
        if (reading) {
            announced = announced == null || head.isNewerThan(announced) ? head : announced;
        } else if (position != null && head.isNewerThan(position)) {
            read(position);
        } else if (position == null && attached) {
            handOver(head);
        }
    }

    private void read(Version after) {
        await(log().history(after, PAGE_SIZE), history -> {
            if (history instanceof History.Changes page) {
                deliverAll(page.changes());
                announce(page.head());
            } else if (history instanceof History.Gone gone) {
                handOver(gone.head());
            } else {
                // The followers repeat the read with a back-off, and are not current until it succeeds.
                handOver(UNKNOWN);
                position = null;
            }
        });
    }

    /** The followers share the changes, so all of them must want the payloads of a keys-only log. */
    private Follower.LogReader log() {
        List<Follower> all = new ArrayList<>();
        followers.forEach(all::add);
        return all.stream().allMatch(Follower::wantsPayloads) ? source.logWithPayloads() : source.log();
    }

    /** Passes the result of a read to the handler, or {@code null} if the read fails. */
    private <R> void await(CompletionStage<R> read, Consumer<@Nullable R> handler) {
        int started = generation;
        reading = true;
        read.whenComplete((result, failure) -> queue.execute(() -> {
            if (generation == started) {
                Version next = announced;
                reading = false;
                announced = null;
                handler.accept(result);
                if (next != null) {
                    announce(next);
                }
                skip();
            }
        }));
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
        beforeSkipping = null;
        followers.deliver(commit);
    }

    private void handOver(Version head) {
        position = head;
        beforeSkipping = null;
        followers.forEach(follower -> follower.head(head));
    }

    private static Version last(List<Change> commit) {
        return commit.get(commit.size() - 1).version();
    }
}
