package io.distsync.event;

import static io.distsync.event.Accounts.amounts;
import static io.distsync.event.Accounts.booked;
import static io.distsync.event.Accounts.fill;
import static io.distsync.event.Accounts.withIds;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncTracing;
import io.distsync.Together;
import io.distsync.backend.Selection;
import io.distsync.error.NotAppliedException;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.event.Accounts.Booked;
import io.distsync.event.Accounts.Event;
import io.distsync.event.Accounts.Noted;
import io.distsync.event.internal.format.IndexItem;
import io.distsync.event.internal.format.Keys;
import io.distsync.event.internal.format.Origin;
import io.distsync.event.internal.format.TrimmedStream;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for appends. */
abstract class EventAppendConformance extends EventTestBase {

    @Test
    @DisplayName("V1: of two appends with the same expectation, one succeeds and the other writes nothing")
    void sameExpectation() {
        List<Node> writers = List.of(new Node(), new Node());
        AtomicInteger refused = new AtomicInteger();
        for (int round = 0; round < 10; round++) {
            long version = 2L * round;
            Together.run(4, thread -> {
                try {
                    writers.get(thread % 2).store.append("a", Expected.version(version), booked(version, version + 1));
                } catch (WrongVersionException e) {
                    assertThat(e.actual()).isEqualTo(version + 2);
                    refused.incrementAndGet();
                }
            });
        }

        assertThat(refused).hasValue(30);
        assertThat(amounts(writers.get(0).all()))
                .isEqualTo(LongStream.range(0, 20).boxed().toList());
    }

    @Test
    @DisplayName("V1: the store decides each kind of expectation, even if the node knows an older version")
    void expectations() {
        EventStore<Event> store = new Node().store;
        Node other = new Node();

        assertThatThrownBy(() -> store.append("a", Expected.exists(), booked(0)))
                .hasMessage("stream 'a' has version 0, but the caller expected version 1 or higher");
        other.book("a", 1);
        assertThatThrownBy(() -> store.append("a", Expected.absent(), booked(0)))
                .isInstanceOf(WrongVersionException.class);
        other.book("a", 2);
        assertThat(store.append("a", Expected.exists(), booked(3)).version()).isEqualTo(3);
        other.book("a", 4);
        assertThat(store.append("a", Expected.version(4), booked(5)).version()).isEqualTo(5);
        assertThatThrownBy(() -> store.append("a", Expected.version(Long.MAX_VALUE), booked(0)))
                .isInstanceOf(WrongVersionException.class);
        assertThat(amounts(other.all())).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    @DisplayName("V1: an empty batch, duplicate ids and oversized input are rejected without a write")
    void invalidInput() {
        Node node = new Node();
        EventStore<Event> store = node.store;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.book("a"))
                .withMessageContaining("from 1 to 250, but is 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> store.appendOnce("a", Expected.any(), withIds()))
                .withMessageContaining("but is 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.book("a", new long[251]))
                .withMessageContaining("but is 251");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> store.appendOnce("a", Expected.any(), withIds("x", "y", "x")))
                .withMessageContaining("'x' occurs twice");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.book("x".repeat(401), 1))
                .withMessageContaining("1 to 400 characters, but has 401");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> store.append("a", Expected.any(), List.of(new Noted(0, "x".repeat(1 << 20)))))
                .withMessageContaining("sync.max-payload-size");
        assertThat(node.topic().map().read(Selection.none()).head()).isEqualTo(Version.ABSENT);
    }

    @Test
    @DisplayName("V1: fifty appends share a commit, and a wrong expectation fails only its own append")
    void sharedCommit() {
        Pause firstCommit = new Pause();
        Node node = new Node(firstCommit);
        new Node().book("s17", 0);
        var unused = node.store.appendAsync("first", Expected.any(), booked(0));
        firstCommit.awaitReached();
        List<CompletableFuture<AppendResult>> appends = IntStream.range(0, 50)
                .mapToObj(i -> node.store.appendAsync("s" + i, Expected.absent(), booked(i)))
                .collect(Collectors.toCollection(ArrayList::new));
        firstCommit.release();

        assertThatThrownBy(appends.remove(17)::join).hasCauseInstanceOf(WrongVersionException.class);
        assertThat(appends)
                .allSatisfy(append -> assertThat(append.join().version()).isEqualTo(1));
        assertThat(node.topic().map().read(Selection.first(Keys.INDEX, 100)).entries())
                .extracting(entry -> IndexItem.of(entry).size())
                .containsExactly(1, 1, 49);
    }

    @Test
    @DisplayName("V1: a backlog fills each commit up to its limits, and the appends to a stream share their entries")
    void backlog() {
        Pause firstCommit = new Pause();
        Node node = new Node(firstCommit);
        var unused = node.store.appendAsync("first", Expected.any(), booked(0));
        firstCommit.awaitReached();
        List<CompletableFuture<AppendResult>> appends = IntStream.range(0, 300)
                .mapToObj(i -> node.store.appendAsync("s" + (i < 150 ? i % 2 : i), Expected.any(), booked(i)))
                .toList();
        firstCommit.release();
        List<Version> positions =
                appends.stream().map(append -> append.join().position()).toList();

        assertThat(node.all().subList(1, 301))
                .allMatch(event ->
                        event.position().equals(positions.get((int) event.data().amount())));
        assertThat(amounts(node.store.read("s1", 0, 100))).hasSize(75).isSorted();
        assertThat(node.topic().map().read(Selection.first(Keys.INDEX, 100)).entries())
                .extracting(entry -> IndexItem.of(entry).size())
                .containsExactly(1, 2 * 2 + 81, 69);
    }

    @Test
    @DisplayName("V1: queued appends keep their order, and cancelled or interrupted appends are not applied")
    void queuedAppends() {
        Pause firstCommit = new Pause();
        Node node = new Node(firstCommit);
        List<CompletableFuture<AppendResult>> appends = LongStream.range(0, 300)
                .mapToObj(i -> node.store.appendAsync("a", Expected.version(i), booked(i)))
                .toList();
        firstCommit.awaitReached();

        assertThat(appends.get(0).cancel(true)).isFalse();
        assertThat(node.store.appendAsync("a", Expected.any(), booked(-1)).cancel(true))
                .isTrue();
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> node.book("a", -2)).isInstanceOf(NotAppliedException.class);
        assertThat(Thread.interrupted()).isTrue();
        firstCommit.release();
        node.book("a", 300);

        assertThat(amounts(node.all()))
                .isEqualTo(LongStream.rangeClosed(0, 300).boxed().toList());
    }

    @Test
    @DisplayName("V1: closing waits for queued appends, and an append that it overtakes is not applied")
    void closing() {
        Pause firstCommit = new Pause();
        Pause encoding = new Pause();
        Node node = new Node(firstCommit);
        AtomicBoolean pausesCallers = new AtomicBoolean();
        EventStore<Event> store = node.open(
                Accounts.TYPES,
                builder -> builder.metadata(() -> {
                    if (pausesCallers.get()) {
                        encoding.pass();
                    }
                    return Map.of();
                }));
        CompletableFuture<AppendResult> sent = store.appendAsync("a", Expected.any(), booked(1));
        firstCommit.awaitReached();
        CompletableFuture<AppendResult> queued = store.appendAsync("a", Expected.any(), booked(2));
        pausesCallers.set(true);
        CompletableFuture<AppendResult> overtaken = inBackground(() -> store.append("a", Expected.any(), booked(3)));
        encoding.awaitReached();

        Thread closing = new Thread(store::close);
        closing.start();
        eventually().until(() -> closing.getState() == Thread.State.TIMED_WAITING || !closing.isAlive());
        firstCommit.release();
        eventually().until(() -> !closing.isAlive());
        encoding.release();

        assertThat(CompletableFuture.allOf(sent, queued)).succeedsWithin(BOUND);
        assertThat(overtaken).failsWithin(BOUND).withThrowableThat().withCauseInstanceOf(ServiceClosedException.class);
        assertThat(amounts(node.all())).containsExactly(1L, 2L);
    }

    @Test
    @DisplayName("V1: streams with similar or unusual names stay separate")
    void streamNames() {
        Node node = new Node();
        List<String> names = List.of(
                "a",
                "a/",
                "a/a1",
                "1:a",
                "{tag}",
                "line\nbreak",
                "M\u00fcller \ud83d\ude00",
                "\ud83d",
                "x".repeat(400));
        names.forEach(name -> node.store.appendOnce(name, Expected.any(), withIds(name)));

        assertThat(node.all()).extracting(RecordedEvent::stream).isEqualTo(names);
        names.forEach(name -> assertThat(node.store.read(name, 0, 10))
                .extracting(RecordedEvent::id)
                .containsExactly(name));
    }

    @Test
    @DisplayName("V2: repeating the same ids with the same expectation returns the earlier result on any node")
    void repeatedAppend() {
        Node first = new Node();
        Node second = new Node();
        for (Expected expected : List.of(Expected.absent(), Expected.version(3), Expected.exists(), Expected.any())) {
            List<NewEvent<Booked>> events = withIds(expected + " 1", expected + " 2");
            AppendResult result = first.store.appendOnce("a", expected, events);
            second.book("a", 0);

            assertThat(second.store.appendOnce("a", expected, events)).isEqualTo(result);
            assertThat(first.store.appendOnce("a", expected, events)).isEqualTo(result);
            assertThatThrownBy(() -> first.store.appendOnce("a", expected, withIds(expected + " 1", "other")))
                    .isInstanceOf(
                            expected.precondition().exact() ? WrongVersionException.class : RejectedException.class);
        }
        assertThat(first.all()).hasSize(12);
    }

    @Test
    @DisplayName("V2: a full event store still returns the earlier result of a repeated append")
    void repeatedAppendToFullStore() {
        Node node = new Node();
        EventStore<Event> full = node.open(Accounts.TYPES, builder -> builder.maxBytes(1));

        for (Expected expected : List.of(Expected.absent(), Expected.any())) {
            List<NewEvent<Booked>> events = withIds(expected.toString());
            AppendResult result = node.store.appendOnce("a", expected, events);

            assertThat(full.appendOnce("a", expected, events)).isEqualTo(result);
            assertThatThrownBy(() -> full.appendOnce("a", expected, withIds("new")))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("its limit is 1;");
        }
        assertThat(node.all()).hasSize(2);
    }

    @Test
    @DisplayName("V2: repetitions that wait for the same commit are applied once")
    void queuedRepetitions() {
        Pause firstCommit = new Pause();
        Node node = new Node(firstCommit);
        var unused = node.store.appendAsync("first", Expected.any(), booked(0));
        firstCommit.awaitReached();
        List<CompletableFuture<AppendResult>> appends = Stream.of(
                        Expected.absent(), Expected.absent(), Expected.any(), Expected.any())
                .map(expected -> node.store.appendOnceAsync("a", expected, withIds(expected.toString())))
                .toList();
        firstCommit.release();

        assertThat(appends).extracting(append -> append.join().version()).containsExactly(1L, 1L, 2L, 2L);
    }

    @Test
    @DisplayName("V2: the store forgets an append without an exact version after the idempotency window")
    @Needs(STORE_TIME)
    void idempotencyWindow() {
        EventStore<Event> store =
                new Node().open(Accounts.TYPES, builder -> builder.idempotencyWindow(Duration.ofMillis(50)));
        store.appendOnce("a", Expected.any(), withIds("x"));
        nodes.advance(Duration.ofMillis(100));

        assertThat(store.appendOnce("a", Expected.any(), withIds("x")).version())
                .isEqualTo(2);
        assertThat(store.readAll(Version.ABSENT, 10)).hasSize(2);
    }

    @Test
    @DisplayName("V3: an event carries its user, time, correlation and causation")
    void metadata() {
        Node node = new Node(new SyncTracing() {
            @Override
            public Span call(String topic, String operation) {
                return new Span() {
                    @Override
                    public Map<String, String> headers() {
                        return Map.of("traceparent", "00-trace-span-01");
                    }
                };
            }
        });
        EventStore<Event> store = node.open(
                Accounts.TYPES,
                builder -> builder.metadata(
                        () -> Map.of(RecordedEvent.USER, Thread.currentThread().getName())));
        Instant before = node.topic().time().instant();
        store.append("a", Expected.any(), booked(1));
        RecordedEvent<Event> cause = node.all().get(0);
        new Node()
                .store.appendOnce(
                        "b",
                        Expected.any(),
                        List.of(NewEvent.of("effect", new Booked(2)).causedBy(cause)));

        assertThat(cause.user()).contains(Thread.currentThread().getName());
        assertThat(cause.time()).isBetween(before, node.topic().time().instant());
        assertThat(cause.causationId()).contains("span");
        assertThat(node.all().get(1).correlationId()).contains("trace");
        assertThat(node.all().get(1).causationId()).contains(cause.id());
    }

    @Test
    @DisplayName(
            "V8: a full event store refuses appends on every node, stays readable, and accepts appends after a trim")
    void sizeLimit() {
        EventStore<Event> first = new Node().open(Accounts.TYPES, builder -> builder.maxBytes(5_000));
        EventStore<Event> second = new Node().open(Accounts.TYPES, builder -> builder.maxBytes(5_000));
        Version end = fill(first, "a", 100);

        for (EventStore<Event> store : List.of(first, second)) {
            assertThatThrownBy(() -> store.append("b", Expected.any(), booked(1)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("its limit is 5000");
        }
        assertThat(second.readAll(Version.ABSENT, 200)).hasSize(100);
        assertThat(second.trim(end)).isEqualTo(100);
        eventually()
                .until(() ->
                        first.bytes() == IndexItem.ENTRY_OVERHEAD + TrimmedStream.remainingBytes(Origin.none("a")));
        assertThat(first.append("a", Expected.any(), booked(1)).version()).isEqualTo(101);
    }
}
