package io.distsync.event;

import io.distsync.backend.Subscription;
import io.distsync.concurrent.Backoff;
import io.distsync.concurrent.Mailbox;
import io.distsync.error.UndecodableStateException;
import io.distsync.lease.Callbacks;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Delivers the events of a cursor to one subscriber. It reads only as many events as the subscriber has requested. */
final class EventSubscription<E> implements Flow.Subscription {

    /*
     * Threads. The mailbox owns the cursor and makes all calls to the subscriber. It occupies a thread only while it
     * reads or delivers. Any thread may request, cancel or wake.
     */

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

    private final EventLog<E> events;
    private final Cursor cursor;
    private final Mailbox mailbox;
    private final AtomicLong demand = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile Flow.@Nullable Subscriber<? super RecordedEvent<E>> subscriber;
    private volatile Subscription wakeUps = () -> {};
    private volatile boolean invalidRequest;
    private int retries;

    EventSubscription(EventLog<E> events, Cursor cursor) {
        this.events = events;
        this.cursor = cursor;
        this.mailbox = Mailbox.on(events.threads(), failure -> {
            cancel();
            Callbacks.logFailure(failure);
        });
    }

    void start(Flow.Subscriber<? super RecordedEvent<E>> target) {
        subscriber = Objects.requireNonNull(target, "subscriber");
        mailbox.post(() -> {
            wakeUps = events.watch().onAppend(this::wake);
            target.onSubscribe(this);
            drain();
        });
    }

    @Override
    public void request(long count) {
        if (count < 1) {
            invalidRequest = true;
        } else {
            demand.accumulateAndGet(count, (a, b) -> a + b < 0 ? Long.MAX_VALUE : a + b);
        }
        wake();
    }

    @Override
    public void cancel() {
        subscriber = null;
        wakeUps.close();
    }

    private void wake() {
        if (subscriber != null && !scheduled.getAndSet(true)) {
            mailbox.post(this::drain);
        }
    }

    private void drain() {
        scheduled.set(false);
        Flow.Subscriber<? super RecordedEvent<E>> target = subscriber;
        if (target == null) {
            return;
        }
        if (invalidRequest) {
            fail(target, new IllegalArgumentException("non-positive subscription request (rule 3.9)"));
        } else if (events.isClosed()) {
            cancel();
            target.onComplete();
        } else if (demand.get() > 0) {
            deliver(target, read(target));
        }
    }

    private List<StoredEvent> read(Flow.Subscriber<?> target) {
        try {
            List<StoredEvent> page = cursor.next((int) Math.min(demand.get(), StoreCursor.MAX_PAGE_EVENTS));
            retries = 0;
            if (!cursor.isAtEnd()) {
                wake();
            }
            return page;
        } catch (RuntimeException e) {
            if (events.isClosed()) {
                wake();
            } else if (Outages.isOutage(e)) {
                events.topic().timer().schedule(this::wake, BACKOFF.delay(retries++));
            } else {
                fail(target, e);
            }
            return List.of();
        }
    }

    private void deliver(Flow.Subscriber<? super RecordedEvent<E>> target, List<StoredEvent> page) {
        for (StoredEvent stored : page) {
            if (subscriber == null || !stored.isLive()) {
                continue;
            }
            RecordedEvent<E> event;
            try {
                event = events.decode(stored);
            } catch (UndecodableStateException e) {
                fail(target, e);
                return;
            }
            demand.decrementAndGet();
            target.onNext(event);
        }
    }

    private void fail(Flow.Subscriber<?> target, RuntimeException failure) {
        cancel();
        target.onError(failure);
    }
}
