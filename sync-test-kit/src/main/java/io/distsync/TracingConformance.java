package io.distsync;

import static io.distsync.Nodes.awaitCurrent;
import static io.distsync.Nodes.join;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.error.StaleTokenException;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the tracing of calls, from the caller through the store to the listeners. */
abstract class TracingConformance {

    abstract Nodes nodes();

    @Test
    @DisplayName("F25: a listener on another node receives a change with the trace headers of the call")
    @Representative
    void headersReachListeners() {
        TracingRecorder calls = new TracingRecorder();
        TracingRecorder deliveries = new TracingRecorder();
        SyncService writer = nodes().open(builder -> builder.tracing(calls));
        SyncService reader = nodes().open(builder -> builder.tracing(deliveries));
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = reader.sync(topic);
                MapReplica<Counter> replica = reader.map(topic).replica()) {
            awaitCurrent(handle);
            handle.onChange(Delivery.EVERY, new Recorder<>());
            writer.optimisticUpdate(topic, state -> state.plus(1));
            eventually()
                    .untilAsserted(() -> assertThat(deliveries.of("delivery")).containsExactly("call-1 delivered"));
            handle.onChange(Delivery.LATEST, new Recorder<>());
            eventually()
                    .untilAsserted(() -> assertThat(deliveries.of("delivery"))
                            .containsExactly("call-1 delivered", "call-1 delivered"));
            replica.onChange(new MapRecorder<>());
            eventually()
                    .untilAsserted(() -> assertThat(deliveries.of("delivery")).contains("none delivered"));
            deliveries.entries().clear();

            writer.delete(topic);

            eventually()
                    .untilAsserted(() ->
                            assertThat(deliveries.of("delivery")).hasSize(3).containsOnly("call-2 delivered"));
        }
    }

    @Test
    @DisplayName("F25: a subscriber receives a commit with the first non-empty headers among its changes")
    void headersReachSubscribers() {
        SyncService writer = nodes().open(builder -> builder.tracing(new TracingRecorder()));
        TracingRecorder deliveries = new TracingRecorder();
        SyncService reader = nodes().open(builder -> builder.tracing(deliveries));
        Topic<Counter> topic = nodes().counters();
        MapRecorder<Counter> listener = new MapRecorder<>();
        try (Subscription subscription = reader.map(topic).follow(Scope.log(), Version.ABSENT, listener)) {
            assertThat(subscription).isNotNull();
            writer.map(topic).commit(commit -> commit.put("a", Counter.of(1)).put("b", Counter.of(2)));

            eventually()
                    .untilAsserted(() -> assertThat(deliveries.of("delivery")).contains("call-1 delivered"));
            assertThat(deliveries.of("delivery").stream().filter(each -> each.startsWith("call")))
                    .hasSize(1);
        }
    }

    @Test
    @DisplayName("F25: each update in a batch keeps its own headers")
    void batchedUpdatesKeepTheirHeaders() {
        TracingRecorder tracing = new TracingRecorder();
        HeldNode held = nodes().openHeld(builder -> builder.tracing(tracing));
        SyncService node = held.service();
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = node.sync(topic)) {
            awaitCurrent(handle);
            handle.onChange(Delivery.EVERY, new Recorder<>());
            held.hold(topic, ""); // traced as call-1
            List<CompletableFuture<Versioned<Counter>>> updates = List.of(
                    node.optimisticUpdateAsync(topic, state -> state.plus(1)),
                    node.optimisticUpdateAsync(topic, state -> state),
                    node.optimisticUpdateAsync(topic, state -> state.plus(1)));
            held.release(topic, "");
            updates.forEach(Nodes::join);

            eventually()
                    .untilAsserted(() ->
                            assertThat(tracing.of("delivery")).containsExactly("call-2 delivered", "call-4 delivered"));
            eventually().untilAsserted(() -> assertThat(tracing.of("attempt")).contains("call-2 of 3 committed"));
        }
    }

    @Test
    @DisplayName("API: every call that may write is traced with its outcome")
    void writingCallsAreTraced() {
        TracingRecorder tracing = new TracingRecorder();
        SyncService node = nodes().open(builder -> builder.tracing(tracing));
        Topic<Counter> topic = nodes().counters();
        IllegalStateException thrown = new IllegalStateException("thrown by the function");

        Version sent = node.send(topic, Counter.of(1)).version();
        node.optimisticUpdate(topic, state -> state);
        join(node.optimisticUpdateAsync(topic, state -> state.plus(1)));
        node.compareAndSet(topic, sent, Counter.of(7));
        assertThatThrownBy(() -> node.optimisticUpdate(topic, state -> {
                    throw thrown;
                }))
                .isSameAs(thrown);
        node.map(topic).commit(commit -> commit.expectAbsent("").put("a", Counter.of(1)));
        node.delete(topic);
        node.fetchLatest(topic);
        node.close();

        assertThat(tracing.of("send")).containsExactly("call-1 applied");
        assertThat(tracing.of("update")).containsExactly("call-2 applied", "call-3 applied", "call-5 failed");
        assertThat(tracing.of("compare_and_set")).containsExactly("call-4 conflict");
        assertThat(tracing.of("commit")).containsExactly("call-6 conflict");
        assertThat(tracing.of("delete")).containsExactly("call-7 applied");
        assertThat(tracing.of("attempt"))
                .contains("call-1 of 1 committed", "call-3 of 1 committed", "call-6 of 1 conflict");
        assertThat(tracing.entries())
                .filteredOn(entry -> entry.outcome().equals("failed"))
                .singleElement()
                .satisfies(entry -> assertThat(entry.failure()).isSameAs(thrown));
    }

    @Test
    @DisplayName("API: a fenced update is traced as one call that starts on the calling thread, despite retries")
    void fencedUpdateIsTracedAsOneCall() {
        TracingRecorder tracing = new TracingRecorder();
        SyncService node = nodes().open(builder -> builder.tracing(tracing));
        SyncService other = nodes().open();
        Topic<Counter> topic = nodes().counters();
        Version older = new Version(1, 7, 0);
        Version newer = new Version(1, 8, 0);
        AtomicBoolean conflictInjected = new AtomicBoolean();

        join(node.fencedUpdateAsync(topic, "lock", newer, state -> {
            if (conflictInjected.compareAndSet(false, true)) {
                other.send(topic, Counter.of(7));
            }
            return state.plus(1);
        }));
        node.fencedUpdate(topic, "lock", newer, state -> state);
        assertThatThrownBy(() -> node.fencedUpdate(topic, "lock", older, state -> state))
                .isInstanceOf(StaleTokenException.class);
        node.close();

        assertThat(tracing.of("update")).containsExactly("call-1 applied", "call-2 applied", "call-3 not_applied");
        assertThat(tracing.of("attempt"))
                .containsExactly(
                        "call-1 of 1 conflict",
                        "call-1 of 1 committed",
                        "call-2 of 1 committed",
                        "call-3 of 1 conflict");
        assertThat(tracing.callers()).containsOnly(Thread.currentThread());
    }

    @Test
    @DisplayName("API: headers over the limit are dropped, and the call succeeds")
    void oversizedHeadersAreDropped() {
        assertThat(deliveryWithHeaders(Map.of("call", "x".repeat(Limits.MAX_HEADERS_LENGTH))))
                .isEqualTo("none delivered");
    }

    @Test
    @DisplayName("API: an oversized header is dropped, and the other headers are delivered")
    void onlyTheOversizedHeaderIsDropped() {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("tracestate", "x".repeat(Limits.MAX_HEADERS_LENGTH));
        headers.put("call", "short");

        assertThat(deliveryWithHeaders(headers)).isEqualTo("short delivered");
    }

    /** Sends a state with the given headers and returns the recorded delivery, which starts with the "call" header. */
    private String deliveryWithHeaders(Map<String, String> headers) {
        SyncTracing fixedHeaders = new SyncTracing() {
            @Override
            public Span call(String topic, String operation) {
                return new Span() {
                    @Override
                    public Map<String, String> headers() {
                        return headers;
                    }
                };
            }
        };
        SyncService writer = nodes().open(builder -> builder.tracing(fixedHeaders));
        TracingRecorder deliveries = new TracingRecorder();
        SyncService reader = nodes().open(builder -> builder.tracing(deliveries));
        Topic<Counter> topic = nodes().counters();
        try (DistributedSync<Counter> handle = reader.sync(topic)) {
            awaitCurrent(handle);
            handle.onChange(Delivery.EVERY, new Recorder<>());

            assertThat(writer.send(topic, Counter.of(1)).value()).isEqualTo(Counter.of(1));

            eventually()
                    .untilAsserted(() -> assertThat(deliveries.of("delivery")).hasSize(1));
            return deliveries.of("delivery").get(0);
        }
    }
}
