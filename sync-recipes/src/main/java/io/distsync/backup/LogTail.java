package io.distsync.backup;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.DeadlineExceededException;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Collects the changes of a topic while a backup reads its pages. A subscription receives them as they happen, so a slow output does
 * not let them fall out of the retention.
 */
final class LogTail implements AutoCloseable {

    /* Threads. The backend calls the listener one event at a time. The backup's thread takes from the queue. */

    /** Beyond this size, the tail keeps no payloads. */
    static final long MAX_PAYLOAD_BYTES = 8 << 20;

    private static final long MAX_BYTES = 48 << 20;
    private static final long BYTES_PER_CHANGE = 200;

    private final String topic;
    private final Duration timeout;

    /** An empty element means that the tail has a gap. */
    private final BlockingQueue<Optional<Weighed>> queue = new LinkedBlockingQueue<>();

    private final AtomicLong bytes = new AtomicLong();
    private final Subscription subscription;
    private Version position;

    /** A change with its size, which stays the same even if someone encodes the payload later. */
    record Weighed(Change change, long bytes) {

        /** Drops the payload if the given size is already too large. */
        static Weighed of(Change change, long heldBytes) {
            Payload payload = heldBytes < MAX_PAYLOAD_BYTES ? change.payload() : null;
            long size =
                    BYTES_PER_CHANGE + change.key().length() + (payload == null ? 0 : Math.max(0, payload.knownSize()));
            return new Weighed((payload == null ? change.withoutPayload() : change).withHeaders(Map.of()), size);
        }
    }

    LogTail(StoreRequests store, String topic, Version after) {
        this.topic = topic;
        this.timeout = store.replyTimeout();
        this.position = after;
        subscription = store.backend().follow(topic, after, Scope.log(), new Collector());
    }

    /** Passes the changes up to the head to the action, and verifies that they lead to it. */
    void advanceTo(Version head, Consumer<Change> action) {
        while (!TopicCopy.isSamePosition(position, head)) {
            if (!head.isNewerThan(position)) {
                throw new OvertakenException(topic, "was dropped or has lost commits");
            }
            Change change = take();
            position = change.version();
            action.accept(change);
        }
    }

    private Change take() {
        try {
            Optional<Weighed> next = queue.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (next == null) {
                throw new OvertakenException(topic, "delivered no change within " + Text.of(timeout));
            }
            Weighed item = next.orElseThrow(() -> new OvertakenException(
                    topic, "has lost commits, or changes faster than the backup can follow its log"));
            bytes.addAndGet(-item.bytes());
            return item.change();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DeadlineExceededException("the thread was interrupted", e);
        }
    }

    @Override
    public void close() {
        subscription.close();
    }

    private final class Collector implements ChangeListener {

        private boolean broken;

        @Override
        public void onChanges(List<Change> changes) {
            if (bytes.get() > MAX_BYTES) {
                markGap();
            }
            if (!broken) {
                for (Change change : changes) {
                    Weighed item = Weighed.of(change, bytes.get());
                    bytes.addAndGet(item.bytes());
                    queue.add(Optional.of(item));
                }
            }
        }

        @Override
        public void onReset(Version from, Version to) {
            markGap();
        }

        private void markGap() {
            if (!broken) {
                broken = true;
                queue.add(Optional.empty());
            }
        }

        @Override
        public void onSnapshot(Page page) {}

        @Override
        public void onState(FeedState state) {}
    }
}
