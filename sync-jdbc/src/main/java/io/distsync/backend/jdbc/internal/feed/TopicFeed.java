package io.distsync.backend.jdbc.internal.feed;

import io.distsync.backend.Change;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.support.Follower;
import io.distsync.internal.concurrent.Mailbox;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the notices of one topic into commits for its follower. It reads each commit of another node from the log once. If it
 * cannot continue its position, the follower receives the head and reads for itself. While all subscriptions follow keys, the
 * feed skips the commits of other keys without reading them.
 */
public final class TopicFeed {

    /*
     * Threads. Only the tasks of the queue call the follower and access the fields.
     *
     * Invariant. The follower receives each commit after `position` as changes or as a skip, or has been told to read the log. Such a read
     * shows as RESYNCING and empties near caches, so the feed finds its position before the follower connects.
     *
     * Reads. Notices arrive late and repeat each other. The follower would verify each of them with a read, and would queue that read
     * behind the snapshots. The feed compares them with its position instead, and its reads do not wait for snapshots.
     *
     * Skipping. The position moves without a read only along a notice that links to it and that no subscription needs. Each node
     * announces its own commits, so notices overtake each other, and a heartbeat overtakes them too. The feed therefore gives
     * a missing notice some time before it reads the log. It never delays the read for a notice that a subscription needs.
     */

    /** The read access to the topic. */
    public record Source(
            Supplier<CompletionStage<Page>> head, Follower.LogReader log, Follower.LogReader logWithPayloads) {}

    private static final int MAX_EARLY_NOTICES = 1_000;

    private static final Logger log = LoggerFactory.getLogger(TopicFeed.class);

    /** No topic has this head, so the follower reads the log when it receives it. */
    private static final Version UNKNOWN = new Version(0, Long.MAX_VALUE, 0);

    /** After a failed task, the next heartbeat repairs the feed. */
    private final Mailbox queue = Mailbox.direct(failure -> log.debug("A task of a feed failed", failure));

    private final String topic;
    private final Follower follower;
    private final Source source;
    private final Executor later;
    private final Interest interest;

    /** The notices beyond the position that no subscription needs, by their previous link. */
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
    TopicFeed(String topic, Follower follower, Source source, Interest interest, Executor later) {
        this.topic = topic;
        this.follower = follower;
        this.source = source;
        this.interest = interest;
        this.later = later;
    }

    /** Adopts the current state of the connection. The follower starts as soon as that state is known. */
    void start(Supplier<Feeds.State> current) {
        queue.post(() -> {
            if (state == Feeds.State.CONNECTING) {
                changeState(current.get());
            }
        });
    }

    /** Accepts a new state of the connection. A follower that connects reads the changes that it has missed. */
    void onState(Feeds.State next) {
        queue.post(() -> changeState(next));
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
                follower.connected();
                follower.start();
            });
        } else {
            follower.disconnected();
            follower.start();
        }
    }

    /**
     * Starts a read for the follower, but not inside a task of this feed. A follower requests the next page of a snapshot before it
     * decodes the last one, so the thread of that task could otherwise stay in the follower, and stall the feed, for a whole load.
     */
    void startRead(Runnable read) {
        queue.post(read);
    }

    /** Accepts a commit of this node. */
    void onCommit(List<Change> commit) {
        queue.post(() -> {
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
        queue.post(() -> accept(notice));
    }

    /** Accepts a head from a reply, which may arrive late. */
    void onAnnounced(Version head) {
        queue.post(() -> announce(head));
    }

    /** Accepts the head of a heartbeat while notices arrive. Those of the latest commits may still be on their way. */
    public void onHeartbeat(Version head) {
        queue.post(() -> {
            if (interest.coversTopic(topic) || (position != null && !head.isNewerThan(position))) {
                onPolled(head);
            } else {
                later.execute(() -> onAnnounced(head));
            }
        });
    }

    /** Accepts a head that the monitor has just read. An older head may reveal that the store was rewound. */
    public void onPolled(Version head) {
        queue.post(() -> {
            if (position == null || head.isNewerThan(position)) {
                announce(head);
            } else if (!reading && head.link() != position.link()) {
                read(position);
            } else if (!reading) {
                follower.head(position); // A subscription may wait at a position that the store has lost.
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

    /** A subscription that starts after a notice has arrived finds that commit with its own read. */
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
            follower.skip(next.previousLink(), next.head());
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
        Follower.LogReader reader = follower.wantsPayloads() ? source.logWithPayloads() : source.log();
        await(reader.history(after, Limits.MAX_PAGE), history -> {
            if (history instanceof History.Changes page) {
                deliverAll(page.changes());
                announce(page.head());
            } else if (history instanceof History.Gone gone) {
                handOver(gone.head());
            } else {
                // The follower repeats the read with a back-off, and is not current until it succeeds.
                handOver(UNKNOWN);
                position = null;
            }
        });
    }

    /** Passes the result of a read to the handler, or {@code null} if the read fails. */
    private <R> void await(CompletionStage<R> read, Consumer<@Nullable R> handler) {
        int started = generation;
        reading = true;
        read.whenComplete((result, failure) -> queue.post(() -> {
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
        position = commit.get(commit.size() - 1).version();
        beforeSkipping = null;
        follower.live(commit);
    }

    private void handOver(Version head) {
        position = head;
        beforeSkipping = null;
        follower.head(head);
    }
}
