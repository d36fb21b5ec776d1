package io.distsync.event;

import io.distsync.backend.Subscription;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.internal.format.StoredEvent;
import io.distsync.event.internal.read.Cursor;
import io.distsync.event.internal.read.Inbox;
import io.distsync.event.internal.read.StoreCursor;
import io.distsync.internal.concurrent.Backoff;
import io.distsync.internal.recipe.Callbacks;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Delivers the events of a cursor to one subscriber. It reads only as many events as the subscriber has requested. */
final class EventSubscription<E> implements Flow.Subscription, EventWork.Worker {

    /*
     * Threads. Any thread may request, cancel or wake. The wake-up that raises the count from zero starts a turn, and
     * the turn owns the cursor and the page. A turn reads on one of the few read threads. It moves to a
     * thread of its own only to call the subscriber, which may block.
     */

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

    private final EventLog<E> events;
    private final Cursor cursor;
    private final Inbox inbox;
    private final EventFilter filter;
    private final Queue<StoredEvent> page = new ArrayDeque<>();
    private final AtomicLong demand = new AtomicLong();
    private final AtomicInteger wakeUps = new AtomicInteger(1); // The first turn calls onSubscribe.
    private volatile Flow.@Nullable Subscriber<? super RecordedEvent<E>> subscriber;
    private volatile Subscription registrations = () -> {};
    private volatile CompletableFuture<Void> delivery = CompletableFuture.completedFuture(null);
    private volatile @Nullable RuntimeException failure;
    private int retries;

    /** @param stream the only stream that the cursor reads, or {@code null} if it reads all streams */
    EventSubscription(
            EventLog<E> events,
            Cursor cursor,
            @Nullable String stream,
            EventFilter filter,
            Flow.Subscriber<? super RecordedEvent<E>> subscriber) {
        this.subscriber = Objects.requireNonNull(subscriber, "subscriber");
        this.events = events;
        this.cursor = cursor;
        this.inbox = events.watch().open(stream, this::wake);
        this.filter = filter;
    }

    void start() {
        Flow.Subscriber<? super RecordedEvent<E>> target = Objects.requireNonNull(subscriber);
        Subscription worker = events.work().register(this);
        registrations = () -> {
            inbox.close();
            worker.close();
        };
        guarded(() -> target.onSubscribe(this));
        events.readThreads().execute(this::turn);
    }

    @Override
    public void request(long count) {
        if (count < 1) {
            failure = new IllegalArgumentException("non-positive subscription request (rule 3.9)");
        } else {
            demand.accumulateAndGet(count, (a, b) -> a + b < 0 ? Long.MAX_VALUE : a + b);
        }
        wake();
    }

    @Override
    public void cancel() {
        subscriber = null;
        var unused = delivery.thenRun(registrations::close); // A shutdown still waits for a running callback.
    }

    @Override
    public CompletableFuture<Void> suspend() {
        wake(); // The event store may have closed.
        return delivery;
    }

    @Override
    public void resume() {
        wake();
    }

    private void wake() {
        if (subscriber != null && wakeUps.getAndIncrement() == 0) {
            events.readThreads().execute(this::turn);
        }
    }

    private void turn() {
        int served = wakeUps.get();
        if (mayDeliver() && !page.isEmpty()) {
            wake(); // A suspension has interrupted this page, so the next turn must read.
        } else if (mayDeliver() && demand.get() > 0) {
            guarded(this::read);
        } else if (!inbox.isEmpty()) {
            inbox.discard(); // The events may be erased before the subscriber asks for them.
        }
        if (events.isClosed() || (!events.work().isSuspended() && (failure != null || !page.isEmpty()))) {
            events.threads().execute(() -> {
                CompletableFuture<Void> delivered = new CompletableFuture<>();
                delivery = delivered;
                events.work().beginDelivery();
                try {
                    events.work().run(() -> guarded(this::deliver));
                } finally {
                    events.work().endDelivery();
                }
                delivered.complete(null);
                endTurn(served);
            });
        } else {
            endTurn(served);
        }
    }

    private void endTurn(int served) {
        if (subscriber != null && wakeUps.addAndGet(-served) > 0) {
            events.readThreads().execute(this::turn);
        }
    }

    private boolean mayDeliver() {
        return subscriber != null
                && failure == null
                && !events.isClosed()
                && !events.work().isSuspended();
    }

    private void read() {
        try {
            inbox.next(cursor, (int) Math.min(demand.get(), StoreCursor.MAX_PAGE_EVENTS)).stream()
                    .filter(event -> events.mayAccept(event, filter))
                    .forEach(page::add);
            retries = 0;
            if (!cursor.isAtEnd()) {
                wake();
            }
        } catch (RuntimeException e) {
            if (Outages.isOutage(e)) {
                events.topic().timer().schedule(this::wake, BACKOFF.delay(retries++));
            } else {
                failure = e;
            }
        }
    }

    private void deliver() {
        Flow.Subscriber<? super RecordedEvent<E>> target = subscriber;
        if (target == null) {
            return;
        }
        while (mayDeliver() && !page.isEmpty()) {
            deliverNext(target);
        }
        RuntimeException cause = failure;
        if (subscriber != null && events.isClosed()) {
            cancel();
            target.onComplete();
        } else if (subscriber != null && cause != null && !events.work().isSuspended()) {
            cancel();
            target.onError(cause);
        }
    }

    private void deliverNext(Flow.Subscriber<? super RecordedEvent<E>> target) {
        RecordedEvent<E> event;
        try {
            event = events.decode(page.remove());
        } catch (UndecodableStateException e) {
            failure = e;
            return;
        }
        if (filter.accepts(event)) {
            demand.decrementAndGet();
            target.onNext(event);
        }
    }

    /** A subscriber that throws has cancelled its subscription (rule 2.13). */
    private void guarded(Runnable call) {
        try {
            call.run();
        } catch (Throwable e) {
            cancel();
            Callbacks.logFailure(e);
        }
    }
}
