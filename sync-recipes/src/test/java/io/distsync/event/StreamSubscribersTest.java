package io.distsync.event;

import static io.distsync.event.Accounts.booked;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.Subscription;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.event.Accounts.Event;
import io.distsync.event.internal.format.Keys;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Counts the reads and threads of subscribers to single streams, and withholds the feed from them. */
class StreamSubscribersTest {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final List<String> BUSY = List.of("a", "b", "c", "d", "e");

    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final Queue<Selection> reads = new ConcurrentLinkedQueue<>();
    private final Set<Thread> readThreads = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<ChangeListener> feed = new CompletableFuture<>();
    private volatile CompletableFuture<Void> replies = CompletableFuture.completedFuture(null);
    private volatile Consumer<Selection> beforeRead = selection -> {};
    private volatile boolean dropsChanges;

    private final CommitGate gate = new CommitGate();
    private final SyncService writing =
            SyncService.builder(backend).tracing(gate).build();
    private final SyncService reading =
            SyncService.builder(new ObservedBackend()).timeout(CALL_TIMEOUT).build();
    private final EventStore<Event> writer = EventStore.open(writing, "accounts", Accounts.TYPES);
    private final EventStore<Event> reader = EventStore.open(reading, "accounts", Accounts.TYPES);

    private final RecipeRuntime runtime = RecipeRuntime.builder(writing, "test").build();

    @AfterEach
    void close() {
        reader.close();
        writer.close();
        reading.close();
        writing.close();
        backend.close();
    }

    @Test
    void idleSubscribersNeitherReadNorHoldThreads() throws InterruptedException {
        BlockingQueue<Object> busy = subscribeAndCatchUp("a");
        replies = new CompletableFuture<>();
        IntStream.range(0, 200).forEach(i -> subscribe("idle" + i));
        replies.complete(null);
        eventually().until(() -> readsOfIdleStreams() >= 200);

        for (long number = 2; number <= 20; number++) {
            writer.append("a", Expected.any(), booked(1));
            assertThat(next(busy)).isEqualTo(number);
        }
        for (long number = 21; number <= 40; number++) {
            gate.append(writer, BUSY, stream -> booked(1));
            assertThat(next(busy)).isEqualTo(number);
        }

        assertThat(reads).anyMatch(StreamSubscribersTest::readsSharedChunk);
        assertThat(readsOfIdleStreams()).isEqualTo(200);
        assertThat(readThreads).hasSizeLessThanOrEqualTo(8);
    }

    @Test
    void resetWakesSubscribers() throws InterruptedException {
        BlockingQueue<Object> received = subscribeAndMissAnAppend();

        feed.join().onReset(Version.ABSENT, Version.ABSENT);

        assertThat(next(received)).isEqualTo(2L);
    }

    @Test
    void reconnectWakesSubscribers() throws InterruptedException {
        BlockingQueue<Object> received = subscribeAndMissAnAppend();

        feed.join().onState(FeedState.STALE);
        feed.join().onState(FeedState.CURRENT);

        assertThat(next(received)).isEqualTo(2L);
    }

    @Test
    void trimOfAnUnreadEventFailsItsSubscriber() throws InterruptedException {
        BlockingQueue<Object> received = subscribeAndMissAnAppend();

        writer.trim(writer.position());

        assertThat(next(received)).isInstanceOf(EventsGoneException.class);
    }

    @Test
    void subscriberContinuesAfterADeletion() throws InterruptedException {
        BlockingQueue<Object> received = subscribeAndCatchUp("a");

        writer.deleteStream("a", Expected.any());
        writer.append("a", Expected.any(), booked(1));

        assertThat(next(received)).isEqualTo(2L);
    }

    @Test
    void unreadableSharedChunkWakesSubscribers() throws InterruptedException {
        for (int i = 0; i < 5; i++) {
            gate.append(writer, BUSY, stream -> booked(1));
        }
        BlockingQueue<Object> received = subscribe("a");
        eventually().until(() -> received.size() == 5);
        received.clear();
        CompletableFuture<Void> refused = new CompletableFuture<>();
        beforeRead = selection -> {
            if (readsSharedChunk(selection) && refused.complete(null)) {
                throw new RejectedException("refused by the test");
            }
        };

        gate.append(writer, BUSY, stream -> booked(1));

        assertThat(next(received)).isEqualTo(6L);
        assertThat(refused).isDone();
    }

    private BlockingQueue<Object> subscribeAndMissAnAppend() throws InterruptedException {
        BlockingQueue<Object> received = subscribeAndCatchUp("a");
        dropsChanges = true;
        writer.append("a", Expected.any(), booked(1));
        dropsChanges = false;
        return received;
    }

    private BlockingQueue<Object> subscribeAndCatchUp(String stream) throws InterruptedException {
        writer.append(stream, Expected.any(), booked(1));
        BlockingQueue<Object> received = subscribe(stream);
        assertThat(next(received)).isEqualTo(1L);
        return received;
    }

    /** Returns the numbers of the received events, and the failure. */
    private BlockingQueue<Object> subscribe(String stream) {
        BlockingQueue<Object> received = new LinkedBlockingQueue<>();
        reader.publisher(stream, 0)
                .subscribe(new CallbackSubscriber<>(runtime, event -> received.add(event.number()), received::add));
        return received;
    }

    private static Object next(BlockingQueue<Object> received) throws InterruptedException {
        return received.poll(BOUND.toSeconds(), TimeUnit.SECONDS);
    }

    private long readsOfIdleStreams() {
        return reads.stream().filter(read -> read.toString().contains("idle")).count();
    }

    private static boolean readsSharedChunk(Selection selection) {
        return selection instanceof Selection.Keys keys && keys.keys().stream().anyMatch(Keys::isSharedChunk);
    }

    private final class ObservedBackend extends ForwardingSyncBackend {

        ObservedBackend() {
            super(StreamSubscribersTest.this.backend);
        }

        @Override
        public CompletionStage<Page> read(String topic, Selection selection) {
            readThreads.add(Thread.currentThread());
            CompletionStage<Page> page = replies.thenCompose(released -> {
                beforeRead.accept(selection);
                return super.read(topic, selection);
            });
            reads.add(selection);
            return page;
        }

        @Override
        public Subscription follow(String topic, Version after, Scope scope, ChangeListener listener) {
            feed.complete(listener);
            return super.follow(topic, after, scope, new ChangeListener() {
                @Override
                public void onSnapshot(Page page) {
                    listener.onSnapshot(page);
                }

                @Override
                public void onChanges(List<Change> changes) {
                    if (!dropsChanges) {
                        listener.onChanges(changes);
                    }
                }

                @Override
                public void onReset(Version from, Version to) {
                    listener.onReset(from, to);
                }

                @Override
                public void onState(FeedState state) {
                    listener.onState(state);
                }
            });
        }
    }
}
