package io.distsync.event;

import static io.distsync.event.Accounts.amounts;
import static io.distsync.event.Accounts.booked;
import static io.distsync.event.Accounts.fill;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.distsync.RecipeNodes;
import io.distsync.SyncService;
import io.distsync.Together;
import io.distsync.Topic;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.UndecodableStateException;
import io.distsync.event.Accounts.Booked;
import io.distsync.event.Accounts.Event;
import io.distsync.event.Accounts.Noted;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.read.Cursor;
import io.distsync.event.internal.read.StoreCursor;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for reads, subscriptions and trimming. */
abstract class EventReadConformance extends EventTestBase {

    record BookedInEuros(long euros) {}

    private final List<RecordedEvent<Event>> received = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    @Test
    @DisplayName("V3: a stream is read forwards and backwards in pages, and reading past its end returns nothing")
    void directions() {
        EventStore<Event> store = new Node().store;
        assertThat(store.readAll(store.position(), 1)).isEmpty();
        Version end = fill(store, "a", 150);

        List<RecordedEvent<Event>> all = new ArrayList<>(store.read("a", 0, 1_000));
        assertThat(all)
                .extracting(RecordedEvent::number)
                .isEqualTo(LongStream.rangeClosed(1, 150).boxed().toList());
        assertThat(store.read("a", 8, 100)).isEqualTo(all.subList(8, 108));
        assertThat(store.readAll(all.get(7).position(), 100)).isEqualTo(all.subList(8, 108));
        Collections.reverse(all);
        assertThat(store.readBackwards("a", Long.MAX_VALUE, 1_000)).isEqualTo(all);
        assertThat(store.readBackwards("a", 11, 2))
                .extracting(RecordedEvent::number)
                .containsExactly(10L, 9L);
        assertThat(store.readBackwards("a", 1, 1)).isEmpty();
        assertThat(store.read("a", 150, 1)).isEmpty();
        assertThat(store.read("a", Long.MAX_VALUE, 1)).isEmpty();
        assertThat(store.read("unknown", 0, 1)).isEmpty();
        assertThat(store.readAll(end, 1)).isEmpty();
    }

    @Test
    @DisplayName(
            "V3: while others append, readers and subscribers receive every event once, in the order of the positions")
    void concurrentAppends() {
        List<Node> both = List.of(new Node(), new Node());
        EventStore<Event> reader = both.get(0).store;
        both.get(1).book("earlier", 1);
        reader.subscribe(Version.ABSENT, received::add, failure::complete);
        List<RecordedEvent<Event>> polled = new ArrayList<>(reader.readAll(Version.ABSENT, 1));

        Together.run(6, thread -> {
            for (int i = 0; i < 20; i++) {
                both.get(thread % 2).book("s" + i % 3, thread, i);
                if (thread == 0) {
                    polled.addAll(reader.readAll(polled.get(polled.size() - 1).position(), 11));
                }
            }
        });

        List<RecordedEvent<Event>> all = both.get(1).all();
        assertThat(all)
                .hasSize(241)
                .extracting(RecordedEvent::position)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(polled).isEqualTo(all.subList(0, polled.size()));
        assertThat(all).filteredOn(event -> event.stream().equals("s0")).isEqualTo(reader.read("s0", 0, 1_000));
        eventually().untilAsserted(() -> assertThat(List.copyOf(received)).isEqualTo(all));
    }

    @Test
    @DisplayName("V3: a publisher delivers only the requested events, and completes when the event store closes")
    void backPressure() {
        Node node = new Node();
        node.book("a", 1, 2, 3);
        node.book("other", 9);
        CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        CompletableFuture<Void> end = new CompletableFuture<>();
        node.store.publisher("a", 1).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription started) {
                subscription.complete(started);
            }

            @Override
            public void onNext(RecordedEvent<Event> event) {
                received.add(event);
            }

            @Override
            public void onError(Throwable error) {
                end.completeExceptionally(error);
            }

            @Override
            public void onComplete() {
                end.complete(null);
            }
        });

        subscription.join().request(3);
        eventually().until(() -> received.size() == 2);
        node.book("a", 4, 5);
        eventually().until(() -> received.size() >= 3);
        node.store.close();

        assertThat(end).succeedsWithin(BOUND);
        assertThat(amounts(received)).containsExactly(2L, 3L, 4L);
        assertThatThrownBy(() -> node.book("a", 6)).isInstanceOf(ServiceClosedException.class);
    }

    @Test
    @DisplayName("V3: upcasters convert old formats on reading, and an unknown type ends a read or a subscription")
    void upcasting() {
        Node node = new Node();
        node.book("a", 1);
        node.open(EventTypes.of(BookedInEuros.class).with("euros", BookedInEuros.class), builder -> builder)
                .append("a", Expected.any(), List.of(new BookedInEuros(2)));
        EventStore<Event> current = node.open(
                Accounts.TYPES.withUpcaster("euros", BookedInEuros.class, old -> new Booked(100 * old.euros())),
                builder -> builder);

        assertThat(current.read("a", 0, 10))
                .extracting(RecordedEvent::type, RecordedEvent::data)
                .containsExactly(tuple("booked", new Booked(1)), tuple("euros", new Booked(200)));
        assertThat(current.aggregates(Accounts.BALANCE).load("a").state()).isEqualTo(201);
        assertThatThrownBy(node::all).hasMessageContaining("event 2 of stream 'a' has the unknown type 'euros'");
        node.store.subscribe(Version.ABSENT, received::add, failure::complete);
        assertThat(failure).succeedsWithin(BOUND).isInstanceOf(UndecodableStateException.class);
        assertThat(amounts(received)).containsExactly(1L);
    }

    @Test
    @DisplayName("V3: a position of another history and a missing event are reported, not passed over")
    void gaps() {
        Node node = new Node();
        Version first = node.book("a", 1);
        node.book("a", 2);
        node.book("a", 3);

        assertThatThrownBy(() -> node.store.readAll(inOtherHistory(first), 10)).isInstanceOf(EventsGoneException.class);
        assertThatThrownBy(() -> node.store.trim(inOtherHistory(first))).isInstanceOf(EventsGoneException.class);
        assertThatThrownBy(() -> node.store.readAll(new Version(first.epoch(), 9_999, 0), 10))
                .isInstanceOf(EventsGoneException.class);
        node.topic().map().remove(Keys.chunk("a", 2));
        assertThatThrownBy(node::all).isInstanceOf(EventsGoneException.class);
        assertThatThrownBy(() -> node.store.read("a", 0, 10)).isInstanceOf(EventsGoneException.class);
    }

    @Test
    @DisplayName("V3: a writer with default options on the event topic removes no event")
    void foreignWriter() {
        Node node = new Node();
        Version first = node.book("a", 1);
        fill(node.store, "a", 200);
        SyncService foreign = new RecipeNodes.Node(nodes, service -> service.timeout(CALL_TIMEOUT)) {
            @Override
            protected void closeRecipe() {}
        }.service();

        for (int commits = 0; commits < 8; commits++) {
            foreign.map(Topic.of(topicName(), String.class))
                    .commit(commit -> IntStream.range(0, 256).forEach(i -> commit.put("", "state")));
        }
        node.book("a", 1);

        assertThat(node.store.readAll(first, 10_000)).hasSize(201);
    }

    @Test
    @DisplayName("V7: trimming removes the oldest events, and streams keep their versions")
    void trimming() {
        Node node = new Node();
        Node stale = new Node();
        Version first = stale.book("a", 1);
        node.book("a", 2, 3);
        node.book("b", 4, 5, 6);
        Version through = node.all().get(4).position();

        assertThat(node.store.trim(first)).isEqualTo(1);
        assertThat(node.store.trim(through)).isEqualTo(4);
        assertThat(node.store.trim(through)).isZero();

        assertThat(amounts(node.all())).containsExactly(6L);
        assertThat(node.store.readAll(through, 10))
                .isEqualTo(node.all())
                .isEqualTo(node.store.read("b", 2, 10))
                .isEqualTo(node.store.readBackwards("b", 9, 10));
        assertThatThrownBy(() -> node.store.readAll(first, 10)).isInstanceOf(EventsGoneException.class);
        assertThatThrownBy(() -> node.store.read("b", 1, 10)).isInstanceOf(EventsGoneException.class);
        assertThatThrownBy(() -> stale.store.append("a", Expected.version(1), booked(0)))
                .isInstanceOf(WrongVersionException.class);
        assertThatThrownBy(() -> stale.store.append("b", Expected.absent(), booked(0)))
                .isInstanceOf(WrongVersionException.class);
        assertThat(node.store.append("a", Expected.version(3), booked(7)).version())
                .isEqualTo(4);
    }

    @Test
    @DisplayName("V8: a replay reads pages that are limited by bytes")
    void smallPages() {
        Node node = new Node();
        node.store.append("a", Expected.any(), Collections.nCopies(7, new Noted(1, "x".repeat(100_000))));
        Cursor cursor = new StoreCursor(node.topic().map(), Version.ABSENT);

        assertThat(Stream.generate(() -> cursor.next(1_000).size()).limit(4)).containsExactly(3, 3, 1, 0);
    }
}
