package io.distsync;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;
import org.testng.annotations.AfterClass;
import org.testng.annotations.AfterMethod;
import org.testng.annotations.BeforeClass;

/**
 * Runs the Reactive Streams TCK on {@link DistributedSync#publisher()}. A stream ends when its handle is closed. The
 * TCK skips its rules for publishers that fail on subscription, because this publisher never does.
 */
public class PublisherTckTest extends FlowPublisherVerification<Versioned<Counter>> {

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final long QUIET_MILLIS = 50;
    private static final long REFERENCE_CLEANUP_MILLIS = 2_000;

    /** Smaller than the listener buffer, so a slow subscriber cannot overflow it. */
    private static final long MAX_CHANGES = 500;

    private final List<DistributedSync<Counter>> handles = new CopyOnWriteArrayList<>();
    private final AtomicLong topics = new AtomicLong();
    private @Nullable SyncService service;
    private @Nullable ExecutorService writers;

    public PublisherTckTest() {
        super(new TestEnvironment(TIMEOUT_MILLIS, QUIET_MILLIS), REFERENCE_CLEANUP_MILLIS);
    }

    @BeforeClass
    void openService() {
        service = SyncService.local();
        writers = Executors.newCachedThreadPool();
    }

    @AfterMethod
    void closeHandles() {
        handles.forEach(DistributedSync::close);
        handles.clear();
    }

    @AfterClass
    @SuppressWarnings("NullAway") // initialised by openService()
    void closeService() {
        writers.shutdown();
        service.close();
    }

    /**
     * Creates a publisher on a new topic that starts changing on subscription. The handle is closed after the
     * subscriber has received the given number of elements.
     */
    @Override
    @SuppressWarnings("NullAway") // initialised by openService()
    public Flow.Publisher<Versioned<Counter>> createFlowPublisher(long elements) {
        SyncService open = service;
        Topic<Counter> topic =
                Topic.of("tck:" + topics.incrementAndGet(), Counter.class).withInitial(() -> Counter.ZERO);
        if (elements > 0) {
            open.send(topic, Counter.ZERO);
        }
        DistributedSync<Counter> handle = open.sync(topic);
        handles.add(handle);
        long changes = Math.min(elements, MAX_CHANGES);
        Flow.Publisher<Versioned<Counter>> publisher = handle.publisher();
        return subscriber -> {
            publisher.subscribe(subscriber == null ? null : new Counting(subscriber, elements, handle));
            if (elements == 0) {
                handle.close();
            }
            writers.execute(() -> {
                for (long i = 1; i < changes; i++) {
                    open.optimisticUpdate(topic, state -> state.plus(1));
                }
            });
        };
    }

    @Override
    @SuppressWarnings("NullAway") // null makes the TCK skip these rules
    public Flow.Publisher<Versioned<Counter>> createFailedFlowPublisher() {
        return null;
    }

    /** Forwards all signals and closes the handle after the last element. */
    private record Counting(
            Flow.Subscriber<? super Versioned<Counter>> subscriber, AtomicLong left, DistributedSync<Counter> handle)
            implements Flow.Subscriber<Versioned<Counter>> {

        Counting(
                Flow.Subscriber<? super Versioned<Counter>> subscriber,
                long elements,
                DistributedSync<Counter> handle) {
            this(subscriber, new AtomicLong(elements), handle);
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscriber.onSubscribe(subscription);
        }

        @Override
        public void onNext(Versioned<Counter> item) {
            subscriber.onNext(item);
            if (left.decrementAndGet() == 0) {
                handle.close();
            }
        }

        @Override
        public void onError(Throwable thrown) {
            subscriber.onError(thrown);
        }

        @Override
        public void onComplete() {
            subscriber.onComplete();
        }
    }
}
