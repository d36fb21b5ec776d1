package io.distsync.event;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.error.UndecodableStateException;
import io.distsync.event.Accounts.Booked;
import io.distsync.event.Accounts.Event;
import io.distsync.event.Accounts.Noted;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for ignored event types. */
abstract class EventFilterConformance extends ProjectionTestBase {

    private final List<Long> received = new CopyOnWriteArrayList<>();

    /** Appends a text under the type name, which no class of the accounts can decode. */
    private static Version appendText(Node node, String type) {
        return node.open(EventTypes.of(String.class).with(type, String.class), builder -> builder)
                .append("a", Expected.any(), List.of("7"))
                .position();
    }

    private Running start(Node node, EventFilter filter) {
        Model model = model(node, Kind.MAP, Event::amount);
        ProjectionOptions options =
                ProjectionOptions.defaults().withFilter(filter).withRetryTime(Duration.ZERO);
        return new Running(
                node.store.projection("sum", model.contents(), options).start(node.elections), model);
    }

    @Test
    @DisplayName("V14: a projection passes over ignored types without decoding them, and stops at another unknown type")
    void projection() {
        Node node = new Node();
        node.book("a", 1);
        appendText(node, "noted");
        Version ignored = appendText(node, "newer");
        Running running = start(node, EventFilter.ignoring("noted", "newer"));

        assertThat(running.sumAt(ignored)).isEqualTo(1);
        appendText(node, "newest");
        assertThat(running.when(State.FAILED).problem()).contains("event 4", "UndecodableStateException");
    }

    @Test
    @DisplayName("V14: a handler of one class receives the events that are upcast to it, and passes over all others")
    void handler() {
        Node node = new Node();
        node.book("a", 1);
        appendText(node, "noted");
        appendText(node, "booked.v0");
        appendText(node, "noted.v0");
        Version end = appendText(node, "noted");
        EventStore<Event> store = node.open(
                Accounts.TYPES
                        .withUpcaster("booked.v0", String.class, text -> new Booked(Long.parseLong(text)))
                        .withUpcaster("noted.v0", String.class, text -> new Noted(0, text)),
                builder -> builder);

        EventHandler handler = store.blockingHandler(
                        "mail",
                        EventHandlerOptions.fromBeginning().withFilter(EventFilter.only(Booked.class)),
                        (event, token) -> received.add(event.data().amount()))
                .start(node.elections);

        assertThat(handler.whenProcessed(end)).succeedsWithin(BOUND);
        assertThat(received).containsExactly(1L, 7L);
    }

    @Test
    @DisplayName("V14: a filter for one class stops at an unknown name, until a node that knows the name takes over")
    void rollingUpdateAddsTypes() {
        Node old = new Node();
        old.book("a", 1);
        appendText(old, "unrelated");
        Version end = appendText(old, "booked.v2");
        Running stopped = start(old, EventFilter.only(Booked.class));
        assertThat(stopped.when(State.FAILED).problem()).contains("event 2");

        Node upgraded = new Node();
        EventStore<Event> store = upgraded.open(
                Accounts.TYPES
                        .withUpcaster("unrelated", String.class, text -> new Noted(0, text))
                        .withUpcaster("booked.v2", String.class, text -> new Booked(Long.parseLong(text))),
                builder -> builder);
        Model model = model(upgraded, Kind.MAP, Event::amount);
        Running continued = new Running(
                store.projection(
                                "sum",
                                model.contents(),
                                ProjectionOptions.defaults().withFilter(EventFilter.only(Booked.class)))
                        .start(upgraded.elections),
                model);
        stopped.projection().close();

        eventually().until(() -> continued.sum() == 8);
        assertThat(continued.sumAt(end)).isEqualTo(8);
    }

    @Test
    @DisplayName("V14: a rebuild passes over a retired name that the filter lists, and stops at another unknown one")
    void rebuildOverARetiredType() {
        Node node = new Node();
        appendText(node, "retired");
        Version end = node.book("a", 1);
        Running running = start(node, EventFilter.only(Booked.class).andIgnoring("retired"));
        assertThat(running.sumAt(end)).isEqualTo(1);
        long generation = running.projection().status().active().number();

        running.projection().rebuild();

        running.when(status -> status.active().number() > generation);
        assertThat(running.sumAt(end)).isEqualTo(1);
        appendText(node, "newer");
        assertThat(running.when(State.FAILED).problem()).contains("event 3");
    }

    @Test
    @DisplayName("V14: a service that knows only some types passes over all others")
    void partialService() {
        Node node = new Node();
        appendText(node, "foreign");
        node.book("a", 1);
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        EventFilter bookings = EventFilter.only(Booked.class);

        node.store.subscribe(Version.ABSENT, bookings, event -> received.add(-1L), failure::complete);
        node.store.subscribe(
                Version.ABSENT,
                bookings.andIgnoringUnknown(),
                event -> received.add(event.data().amount()),
                failure::complete);

        assertThat(failure).succeedsWithin(BOUND).asString().contains("'foreign'", "andIgnoringUnknown()");
        eventually().untilAsserted(() -> assertThat(received).containsExactly(1L));
    }

    @Test
    @DisplayName("V14: a subscription passes over an ignored type, and fails at another unknown type")
    void subscription() {
        Node node = new Node();
        appendText(node, "newer");
        node.book("a", 1);
        appendText(node, "newest");
        CompletableFuture<Throwable> failure = new CompletableFuture<>();

        node.store.subscribe(
                Version.ABSENT,
                EventFilter.ignoring("newer"),
                event -> received.add(event.data().amount()),
                failure::complete);

        assertThat(failure).succeedsWithin(BOUND).isInstanceOf(UndecodableStateException.class);
        assertThat(received).containsExactly(1L);
    }

    @Test
    @DisplayName("V14: a filter for a class that no event can have is refused")
    void foreignClass() {
        Node node = new Node();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> start(node, EventFilter.only(Booked.class, String.class)))
                .withMessageContaining("java.lang.String");
    }
}
