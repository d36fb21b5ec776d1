package io.distsync.backend.jdbc.internal.feed;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.jdbc.internal.connection.Workers;
import io.distsync.backend.jdbc.internal.postgres.LogRecord;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tells all nodes about new heads. A notification inside a commit would hold a lock of the whole server until the commit is
 * on disk. This class therefore sends heads afterwards: at once after a quiet time, and then every 5 ms while they accumulate. A heartbeat repairs
 * a lost notification. Thread-safe.
 *
 * @see Notice
 */
public final class Announcer {

    /** When the other nodes receive the notice of a commit. */
    public enum Timing {
        NOW,

        /** The commit that ends this node's turn will send a later head. */
        END_OF_TURN,

        /** The call itself has sent the head. */
        SENT,

        /** No follower needs the commit before its next heartbeat. */
        NEVER
    }

    /** Limits the wait for the end of a turn, whose next function may be slow and whose last commit may fail. */
    private static final Duration MAX_DEFERRAL = Duration.ofMillis(20);

    private static final Duration INTERVAL = Duration.ofMillis(5);

    /** Follows a single head. Nodes that take turns, as with a lock, would otherwise wait for each interval. */
    private static final Duration SHORT_INTERVAL = Duration.ofMillis(1);

    /** Beyond this number of unsent notices, a topic announces only its head. */
    private static final int MAX_PENDING = 32;

    private final Workers workers;
    private final Feeds feeds;
    private final Scheduler scheduler;

    /** The latest head of each topic whose notice waits for the end of a turn. */
    private final Map<String, Deferred> deferred = new ConcurrentHashMap<>();

    private record Deferred(Version head, Scheduler.Cancellable timer) {}

    // The monitor of this object guards these fields.
    private Map<String, List<Notice>> pending = new HashMap<>();
    private int announced;
    private boolean active;

    public Announcer(Workers workers, Feeds feeds, Scheduler scheduler) {
        this.workers = workers;
        this.feeds = feeds;
        this.scheduler = scheduler;
    }

    /** Announces a head that a call of this node has written or seen. */
    public void announce(String topic, Version head) {
        feeds.ifFollowed(topic, feed -> feed.onAnnounced(head));
        announceToOthers(Notice.ofHead(topic, head));
    }

    /** Announces the result of a commit of this node. The followers on this node receive its changes directly. */
    public void announce(String topic, Commit commit, CommitResult result, Timing timing) {
        if (result instanceof CommitResult.Committed committed) {
            List<Change> changes =
                    LogRecord.changes(committed.outcomes(), commit.options().logPayloads());
            if (!changes.isEmpty()) {
                switch (timing) {
                    case NOW -> announceToOthers(Notice.ofCommit(topic, changes));
                    case END_OF_TURN -> defer(topic, committed.head());
                    case SENT -> dropDeferred(topic, committed.head());
                    case NEVER -> {}
                }
                feeds.ifFollowed(topic, feed -> feed.onCommit(changes));
            }
            if (committed.selected().head().isNewerThan(committed.head())) { // the selection has expired entries
                announce(topic, committed.selected().head());
            }
        } else {
            feeds.ifFollowed(topic, feed -> feed.onAnnounced(result.head()));
        }
    }

    private void defer(String topic, Version head) {
        deferred.compute(
                topic,
                (same, earlier) -> earlier == null
                        ? new Deferred(head, scheduler.schedule(() -> sendDeferred(topic), MAX_DEFERRAL))
                        : new Deferred(head.isNewerThan(earlier.head()) ? head : earlier.head(), earlier.timer()));
    }

    private void dropDeferred(String topic, Version sent) {
        Deferred waiting = deferred.get(topic);
        if (waiting != null && sent.isNewerThan(waiting.head()) && deferred.remove(topic, waiting)) {
            waiting.timer().cancel();
        }
    }

    private void sendDeferred(String topic) {
        Deferred waiting = deferred.remove(topic);
        if (waiting != null) {
            announceToOthers(Notice.ofHead(topic, waiting.head()));
        }
    }

    /** Passes a received line to the feed of its topic. */
    public void onReceived(String line) {
        feeds.ifFollowed(line.substring(0, Math.max(0, line.indexOf(' '))), feed -> {
            Notice notice = Notice.parse(line);
            if (notice != null) {
                feed.onNotice(notice);
            }
        });
    }

    /** Waits until every announced head has been sent, or the timeout has elapsed. */
    public synchronized void awaitSent(Duration timeout) throws InterruptedException {
        deferred.keySet().forEach(this::sendDeferred);
        long deadline = System.nanoTime() + timeout.toNanos();
        while (active && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
    }

    private void announceToOthers(Notice notice) {
        synchronized (this) {
            List<Notice> notices = pending.computeIfAbsent(notice.topic(), topic -> new ArrayList<>());
            notices.add(notice);
            if (notices.size() > MAX_PENDING) {
                Version newest =
                        notices.stream().map(Notice::head).reduce(notice.head(), (a, b) -> b.isNewerThan(a) ? b : a);
                notices.clear();
                notices.add(Notice.ofHead(notice.topic(), newest));
            }
            announced++;
            if (active) {
                return;
            }
            active = true;
        }
        sendAndPause();
    }

    private void sendAndPause() {
        Map<String, List<Notice>> notices;
        Duration pause;
        synchronized (this) {
            notices = pending;
            pause = announced == 1 ? SHORT_INTERVAL : INTERVAL;
            pending = new HashMap<>();
            announced = 0;
        }
        List<String> lines = notices.values().stream()
                .flatMap(List::stream)
                .map(Notice::toLine)
                .toList();
        var unused = workers.submit("the notification", Workers.Effect.NONE, (dialect, connection) -> {
                    dialect.send(connection, dialect.channel(), lines);
                    return true;
                })
                .whenComplete((sent, failure) -> scheduler.schedule(this::resume, pause));
    }

    private void resume() {
        synchronized (this) {
            active = !pending.isEmpty();
            if (!active) {
                notifyAll();
                return;
            }
        }
        sendAndPause();
    }
}
