package io.distsync.event;

import static io.distsync.event.Accounts.fill;
import static io.distsync.event.EventHandlerOptions.fromBeginning;
import static io.distsync.event.EventHandlerOptions.fromNow;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncTracing;
import io.distsync.error.RejectedException;
import io.distsync.event.Accounts.Event;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.lease.FencingToken;
import io.distsync.version.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The rules for event handlers. */
abstract class HandlerConformance extends ProjectionTestBase {

    private record Call(String node, long amount, String id, FencingToken token) {}

    private final List<Call> calls = new CopyOnWriteArrayList<>();

    private EventHandler define(Node node, EventHandlerOptions options, LongConsumer during) {
        return node.store.blockingHandler("mail", options.withRetryTime(Duration.ZERO), (event, token) -> {
            calls.add(new Call(node.name(), event.data().amount(), event.id(), token));
            during.accept(event.data().amount());
            if (event.data().amount() == POISON && !repaired) {
                throw new IOException("poison");
            }
        });
    }

    private EventHandler start(Node node, EventHandlerOptions options) {
        return define(node, options, amount -> {}).start(node.elections);
    }

    private EventHandler startPausingAt(long pausedAmount, Node node, Pause pause) {
        return define(node, fromBeginning(), amount -> {
                    if (amount == pausedAmount) {
                        pause.pass();
                    }
                })
                .start(node.elections);
    }

    private List<Long> amounts() {
        return calls.stream().map(Call::amount).toList();
    }

    private List<Long> amountsAt(EventHandler handler, Version position) {
        assertThat(handler.whenProcessed(position)).succeedsWithin(BOUND);
        return amounts();
    }

    private static ProjectionStatus when(EventHandler handler, State state) {
        return eventually().until(handler::status, status -> status.state() == state);
    }

    @Test
    @DisplayName("V9: one owner handles the events in order, and its successor continues with a higher token")
    void oneOwner() {
        Node first = new Node();
        Node second = new Node();
        first.book("a", 1);
        EventHandler owner = start(first, fromBeginning());
        when(owner, State.RUNNING);
        EventHandler standby = start(second, fromBeginning());
        amountsAt(owner, second.book("b", 2, 3));

        owner.close();

        assertThat(amountsAt(standby, first.book("a", 4))).containsExactly(1L, 2L, 3L, 4L);
        assertThat(calls)
                .extracting(Call::node)
                .containsExactly(first.name(), first.name(), first.name(), second.name());
        assertThat(calls)
                .extracting(Call::id)
                .isEqualTo(first.all().stream().map(RecordedEvent::id).toList());
        assertThat(calls.get(3).token()).isGreaterThan(calls.get(2).token());
    }

    @Test
    @DisplayName("V10: the first definition fixes 'now' for the cluster, even if a later node becomes the first owner")
    void startsNow() {
        Node early = new Node();
        early.book("a", 1);
        define(early, fromNow(), amount -> {}).close();
        Version end = early.book("a", 2);

        assertThat(amountsAt(start(new Node(), fromNow()), end)).containsExactly(2L);
    }

    @Test
    @DisplayName("V10: during a startup, 'now' is the beginning of that startup")
    void startsWithApplication() {
        Node node = new Node();
        node.book("a", 1);
        node.store.processing().beginStartup();
        Version end = node.book("a", 2);

        assertThat(amountsAt(start(node, fromNow()), end)).containsExactly(2L);
    }

    @Test
    @DisplayName("V10: a handler starts after a given position, and a later option does not move its checkpoint")
    void startsAfterPosition() {
        Node node = new Node();
        Version first = node.book("a", 1);
        try (EventHandler handler = start(node, EventHandlerOptions.after(first))) {
            amountsAt(handler, node.book("a", 2));
        }

        assertThat(amountsAt(start(node, fromBeginning()), node.book("a", 3))).containsExactly(2L, 3L);
    }

    @Test
    @DisplayName("V9: an owner that continues after its term has ended makes no further call")
    void pausedOwner() {
        Node paused = new Node();
        Version end = paused.book("a", 1, 2, 3);
        Pause pause = new Pause();
        EventHandler handler = startPausingAt(2, paused, pause);
        pause.awaitReached();
        FencingToken ended = calls.get(0).token();

        paused.wakeAfter(LEASE.multipliedBy(2));
        pause.release();

        amountsAt(handler, end);
        assertThat(calls)
                .filteredOn(call -> call.token().equals(ended))
                .extracting(Call::amount)
                .containsExactly(1L, 2L);
    }

    @Test
    @DisplayName("V9: the stored checkpoint is at most 100 events behind")
    void boundsRepeats() {
        Node node = new Node();
        fill(node.store, "a", 250);
        node.book("a", 2);
        Pause pause = new Pause();
        startPausingAt(2, node, pause);
        pause.awaitReached();

        Version stored = ProjectionRegistry.records(node.service(), node.store.name())
                .get(ProjectionDefinition.handlerKey("mail"))
                .orElseThrow()
                .value()
                .report()
                .active()
                .position();

        assertThat(node.store.readAll(stored, 1_000)).hasSizeLessThanOrEqualTo(100);
    }

    @Test
    @DisplayName("V9: a shutdown finishes the current event and stores its checkpoint")
    void shutdown() {
        Node leaving = new Node();
        Version end = leaving.book("a", 1, 2, 3);
        Pause pause = new Pause();
        startPausingAt(2, leaving, pause);
        pause.awaitReached();
        EventHandler successor = start(new Node(), fromBeginning());

        CompletableFuture<Void> suspended = leaving.store.processing().suspend();
        assertThat(suspended).isNotDone();
        pause.release();

        assertThat(amountsAt(successor, end)).containsExactly(1L, 2L, 3L);
        assertThat(calls.get(2).node()).isNotEqualTo(leaving.name());
    }

    @Test
    @DisplayName("V9: a stopped handler makes no further call until it is resumed")
    void stops() {
        Node node = new Node();
        Version end = node.book("a", 1, 2);
        Pause pause = new Pause();
        EventHandler handler = startPausingAt(1, node, pause);
        pause.awaitReached();

        handler.stop();
        when(handler, State.STOPPED);
        pause.release();
        amountsAt(handler, node.all().get(0).position());
        handler.close();

        assertThat(amounts()).containsExactly(1L);
        EventHandler restarted = start(node, fromBeginning());
        restarted.resume();
        assertThat(amountsAt(restarted, end)).containsExactly(1L, 2L);
    }

    @Test
    @DisplayName("V11: the retries of a failing event repeat no other event, and an operator can skip it")
    void failingEvent() {
        Node node = new Node();
        Version end = node.book("a", 1, 2, POISON, 3);
        EventHandler handler = start(node, fromBeginning());

        assertThat(when(handler, State.FAILED).problem()).contains("event 3", "IOException");
        handler.skip();

        assertThat(amountsAt(handler, end))
                .filteredOn(amount -> amount != POISON)
                .containsExactly(1L, 2L, 3L);
        assertThat(handler.status().active().skipped()).isEqualTo(1);
    }

    @Test
    @DisplayName("V11: a handler parks a failing event, and handles it on command")
    void parkedEvent() {
        Node node = new Node();
        Version end = node.book("a", 1, POISON, 2);
        EventHandler handler = start(node, fromBeginning().withFailurePolicy(FailurePolicy.PARK));
        amountsAt(handler, end);
        assertThat(handler.status().active().parked()).hasSize(1);
        repaired = true;
        calls.clear();

        handler.retryParked();

        eventually().until(() -> handler.status().active().parked().isEmpty());
        assertThat(amountsAt(handler, node.book("a", 3))).containsExactly(POISON, 3L);
    }

    @Test
    @DisplayName("V11: a parked event prevents the deletion of its stream until it is handled")
    void parkedEventPreventsDeletion() {
        Node node = new Node();
        node.book("a", POISON, 1);
        EventHandler handler = start(node, fromBeginning().withFailurePolicy(FailurePolicy.PARK));
        amountsAt(handler, node.book("b", 2));

        assertThatThrownBy(() -> node.store.deleteStream("a", Expected.any()))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("event handler 'mail' has parked event 1 of stream 'a'");
        assertThat(node.store.deleteStream("b", Expected.any())).isTrue();
        repaired = true;
        handler.retryParked();

        eventually().until(() -> handler.status().active().parked().isEmpty());
        assertThat(handler.status().active().skipped()).isZero();
        assertThat(node.store.deleteStream("a", Expected.any())).isTrue();
    }

    @Test
    @DisplayName("V11: a parked event that was erased counts as skipped")
    void parkedEventErased() {
        Node node = new Node();
        EventHandler handler = start(node, fromBeginning().withFailurePolicy(FailurePolicy.PARK));
        amountsAt(handler, node.book("a", POISON, 1));
        node.store.erase("a", 1);

        handler.retryParked();

        eventually().until(() -> handler.status().active().parked().isEmpty());
        assertThat(handler.status().active().skipped()).isEqualTo(1);
    }

    @Test
    @DisplayName("V11: the problem of a failed handler names the commands, and no projection")
    void problemOfHandler() {
        Node node = new Node();
        node.book("a", POISON);

        assertThat(when(start(node, fromBeginning()), State.FAILED).problem())
                .contains("resume", "skip")
                .doesNotContain("projection");
    }

    @Test
    @DisplayName("V9: the rebuild of a projection with the same name on another node replays nothing")
    void sameName() {
        Node node = new Node();
        Node other = new Node();
        EventHandler handler = start(node, fromBeginning());
        amountsAt(handler, node.book("a", 1));
        ReadModel<Event> sum = model(other, Kind.MAP, Event::amount).contents();
        Projection projection = other.store.projection("mail", sum).start(other.elections);

        projection.rebuild();

        eventually().until(() -> projection.status().active().number() == 2);
        assertThat(amountsAt(handler, node.book("a", 2))).containsExactly(1L, 2L);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> node.store.projection("mail", sum))
                .withMessageContaining("need different names");
    }

    @Test
    @DisplayName("V11: a handler whose checkpoint is gone stops, and misses no later event when it is resumed")
    void lostCheckpoint() {
        Node node = new Node();
        try (EventHandler handler = start(node, fromBeginning())) {
            amountsAt(handler, node.book("a", 1));
        }
        node.book("a", 2);
        Version lost = inOtherHistory(node.book("a", 3));
        ProjectionRegistry.records(node.service(), node.store.name())
                .update(
                        ProjectionDefinition.handlerKey("mail"),
                        record -> record.with(
                                record.report().with(record.report().active().at(lost))));
        EventHandler handler = start(node, fromBeginning());

        assertThat(when(handler, State.FAILED).problem()).contains("is gone", "resume-accepting-loss");
        assertThat(amounts()).containsExactly(1L);
        handler.resumeAcceptingLoss();

        assertThat(amountsAt(handler, node.book("a", 4))).endsWith(2L, 3L, 4L);
    }

    @Test
    @DisplayName("V11: a trim or a deletion that would pass the checkpoint is refused until the handler is removed")
    void trim() {
        Node node = new Node();
        Node operator = new Node();
        Version before = node.book("a", 1);
        define(node, fromNow(), amount -> {}).close();
        Version end = node.book("a", 2);

        assertThatThrownBy(() -> operator.store.trim(end))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("event handler 'mail'");
        assertThatThrownBy(() -> operator.store.deleteStream("a", Expected.any()))
                .isInstanceOf(RejectedException.class);
        assertThat(operator.store.trim(before)).isEqualTo(1);
        assertThat(operator.store.removeHandler("mail")).isTrue();
        assertThat(operator.store.trim(end)).isEqualTo(1);
    }

    @Test
    @DisplayName("V15: an event whose future fails has failed, and every node measures the time without progress")
    void failedFuture() {
        Node node = new Node();
        CompletableFuture<Void> effect = new CompletableFuture<>();
        EventHandlerOptions options = EventHandlerOptions.fromBeginning().withStallTime(Duration.ofMillis(1));
        List<EventHandler> handlers = Stream.of(node, new Node())
                .map(each -> each.store
                        .asyncHandler("mail", options, (event, token) -> effect)
                        .start(each.elections))
                .toList();
        node.book("a", 1);
        try {
            eventually()
                    .until(() -> handlers.stream()
                            .map(EventHandler::status)
                            .allMatch(status -> status.state() == State.WAITING
                                    && status.owner() != null
                                    && String.valueOf(status.problem()).contains("without progress")));
        } finally {
            effect.completeExceptionally(new ArithmeticException("refused"));
        }

        ProjectionStatus failed =
                eventually().until(handlers.get(0)::status, status -> status.state() == State.RETRYING);
        assertThat(failed.problem()).contains("event 1", "ArithmeticException");
        assertThat(failed.active().checkpoint()).isEqualTo(Version.ABSENT);
    }

    /** Starts a handler whose effects the test completes. The key of an effect is the amount of its event. */
    private EventHandler startConcurrent(Node node, int concurrency, Map<Long, CompletableFuture<Void>> effects) {
        return node.store
                .asyncHandler("mail", fromBeginning().withConcurrency(concurrency), (event, token) -> {
                    calls.add(new Call(node.name(), event.data().amount(), event.id(), token));
                    return effects.computeIfAbsent(event.data().amount(), absent -> new CompletableFuture<>());
                })
                .start(node.elections);
    }

    private void awaitAmounts(Long... expected) {
        eventually().untilAsserted(() -> assertThat(amounts()).containsExactly(expected));
    }

    @Test
    @DisplayName(
            "V17: a handler has one event of a stream in flight, and its checkpoint passes only events that have succeeded")
    void concurrentEvents() {
        Node node = new Node();
        Version first = node.book("a", 1);
        node.book("a", 2);
        node.book("b", 3, 4);
        node.book("c", 5);
        Version end = node.book("d", 6);
        Map<Long, CompletableFuture<Void>> effects = new ConcurrentHashMap<>();
        LongConsumer complete = amount -> effects.computeIfAbsent(amount, absent -> new CompletableFuture<>())
                .complete(null);
        EventHandler handler = startConcurrent(node, 5, effects);
        awaitAmounts(1L, 3L, 5L);

        LongStream.of(5, 3, 4).forEach(complete);
        awaitAmounts(1L, 3L, 5L, 4L);
        assertThat(handler.status().active().checkpoint()).isEqualTo(Version.ABSENT);
        complete.accept(1);
        awaitAmounts(1L, 3L, 5L, 4L, 2L, 6L);
        complete.accept(6);
        assertThat(handler.whenProcessed(first)).succeedsWithin(BOUND);
        assertThat(handler.status().active().checkpoint()).isEqualTo(first);
        complete.accept(2);

        assertThat(amountsAt(handler, end)).hasSize(6);
    }

    @Test
    @DisplayName("V17: a shutdown waits for the events in flight, and repeats none that has succeeded in order")
    void shutdownWithEventsInFlight() {
        Node leaving = new Node();
        LongStream.rangeClosed(1, 3).forEach(amount -> leaving.book("stream-" + amount, amount));
        Version end = leaving.book("last", 4);
        Map<Long, CompletableFuture<Void>> effects =
                new ConcurrentHashMap<>(Map.of(4L, CompletableFuture.completedFuture(null)));
        startConcurrent(leaving, 3, effects);
        eventually().until(() -> effects.size() == 4);
        EventHandler successor = startConcurrent(new Node(), 3, effects);

        CompletableFuture<Void> suspended = leaving.store.processing().suspend();
        assertThat(suspended).isNotDone();
        effects.values().forEach(effect -> effect.complete(null));

        assertThat(amountsAt(successor, end)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(calls.get(3).node()).isNotEqualTo(leaving.name());
    }

    @Test
    @DisplayName("V17: failures keep the order of a hot stream, and their retries repeat no other event")
    void hotStreamWithFailures() {
        Node node = new Node();
        Random random = new Random(17);
        Version end = Version.ABSENT;
        for (int i = 0; i < 30; i++) {
            end = node.book(i % 2 == 0 ? "hot" : "cold-" + random.nextInt(4), 1, 1, 1);
        }
        Set<String> failed = ConcurrentHashMap.newKeySet();
        Set<String> busy = ConcurrentHashMap.newKeySet();
        List<RecordedEvent<Event>> overlapping = new CopyOnWriteArrayList<>();
        List<RecordedEvent<Event>> handled = new CopyOnWriteArrayList<>();
        EventHandlerOptions options = fromBeginning().withConcurrency(20).withRetryTime(Duration.ZERO);

        EventHandler handler = node.store.asyncHandler("mail", options, (event, token) -> {
            if (!busy.add(event.stream())) {
                overlapping.add(event);
            }
            boolean fails = random.nextInt(5) == 0 && failed.add(event.id());
            Executor later = CompletableFuture.delayedExecutor(random.nextInt(2_000), TimeUnit.MICROSECONDS);
            return CompletableFuture.runAsync(
                    () -> {
                        busy.remove(event.stream());
                        if (fails) {
                            throw new ArithmeticException("refused");
                        }
                        handled.add(event);
                    },
                    later);
        });

        assertThat(handler.start(node.elections).whenProcessed(end)).succeedsWithin(BOUND);
        assertThat(failed).isNotEmpty();
        assertThat(overlapping).isEmpty();
        assertThat(handled.stream().collect(Collectors.groupingBy(RecordedEvent::stream)))
                .isEqualTo(node.all().stream().collect(Collectors.groupingBy(RecordedEvent::stream)));
    }

    @Test
    @DisplayName("V17: a blocking handler refuses a concurrency")
    void blockingHandlerHasNoConcurrency() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> define(new Node(), fromNow().withConcurrency(2), amount -> {}))
                .withMessageContaining("must be 1, but is 2");
    }

    @Test
    @DisplayName("F25: each call of a handler continues the trace of its event's append")
    void handlerContinuesTheTrace() {
        AtomicInteger appends = new AtomicInteger();
        ThreadLocal<String> trace = ThreadLocal.withInitial(() -> "none");
        Node node = new Node(new SyncTracing() {
            @Override
            public Span call(String topic, String operation) {
                String name = topic.startsWith("events:") ? "append-" + appends.incrementAndGet() : "other";
                return new Span() {
                    @Override
                    public Map<String, String> headers() {
                        return Map.of("traceparent", name);
                    }
                };
            }

            @Override
            public void deliver(String topic, String listener, Map<String, String> headers, SyncTracing.Call call)
                    throws Exception {
                trace.set(listener + " in " + headers.get("traceparent"));
                try {
                    call.run();
                } finally {
                    trace.remove();
                }
            }
        });
        node.book("a", 1);
        Version end = node.book("b", 2);
        List<String> traces = new CopyOnWriteArrayList<>();

        Stream.of(
                        node.store.blockingHandler("mail", fromBeginning(), (event, token) -> traces.add(trace.get())),
                        node.store.asyncHandler(
                                "post",
                                fromBeginning().withConcurrency(2),
                                (event, token) -> CompletableFuture.completedFuture(traces.add(trace.get()))))
                .forEach(handler -> amountsAt(handler.start(node.elections), end));

        assertThat(traces)
                .containsExactly("mail in append-1", "mail in append-2", "post in append-1", "post in append-2");
    }
}
