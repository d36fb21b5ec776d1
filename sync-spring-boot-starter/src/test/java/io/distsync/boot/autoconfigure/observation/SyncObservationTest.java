package io.distsync.boot.autoconfigure.observation;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTracing;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.counter.SyncCounters;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.lock.SyncLocks;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.SyncShards;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration;
import org.springframework.boot.micrometer.tracing.opentelemetry.autoconfigure.OpenTelemetryTracingAutoConfiguration;
import org.springframework.boot.opentelemetry.autoconfigure.OpenTelemetrySdkAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class SyncObservationTest {

    private static final AttributeKey<String> TOPIC = AttributeKey.stringKey("sync.topic");

    private final Spans spans = new Spans();
    private final ApplicationContextRunner plain = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncObservationAutoConfiguration.class,
                    MetricsAutoConfiguration.class,
                    ObservationAutoConfiguration.class))
            .withBean(MeterRegistry.class, SimpleMeterRegistry::new);
    private final ApplicationContextRunner traced = plain.withConfiguration(AutoConfigurations.of(
                    MicrometerTracingAutoConfiguration.class,
                    OpenTelemetrySdkAutoConfiguration.class,
                    OpenTelemetryTracingAutoConfiguration.class))
            .withPropertyValues("management.tracing.sampling.probability=1")
            .withBean(SimpleSpanProcessor.class, () -> (SimpleSpanProcessor) SimpleSpanProcessor.create(spans));

    @Test
    void tracePropagatesToListenersOnAnotherNode() {
        LocalSyncBackend store = LocalSyncBackend.create();
        ApplicationContextRunner node = traced.withBean(SyncBackend.class, () -> store);
        node.run(one -> node.run(other -> {
            AtomicReference<String> traceInListener = new AtomicReference<>();
            Tracer otherTracer = other.getBean(Tracer.class);
            DistributedSync<AppState> handle = other.getBean(SyncService.class).sync(AppState.class);
            handle.onChange(
                    Delivery.EVERY,
                    change -> traceInListener.set(Objects.requireNonNull(otherTracer.currentSpan())
                            .context()
                            .traceId()));

            Tracer tracer = one.getBean(Tracer.class);
            io.micrometer.tracing.Span request =
                    tracer.nextSpan().name("request").start();
            try (Tracer.SpanInScope scope = tracer.withSpan(request)) {
                assertThat(scope).isNotNull();
                one.getBean(SyncService.class).optimisticUpdate(AppState.class, AppState::increment);
            } finally {
                request.end();
            }

            eventually()
                    .untilAsserted(() -> assertThat(List.of("sync update", "sync commit", "sync listener"))
                            .allSatisfy(name -> assertThat(spans.named(name)).hasSize(1)));
            SpanData update = spans.only("sync update");
            SpanData commit = spans.only("sync commit");
            SpanData listener = spans.only("sync listener");
            assertThat(update.getParentSpanId()).isEqualTo(request.context().spanId());
            assertThat(commit.getParentSpanId()).isEqualTo(update.getSpanId());
            assertThat(listener.getParentSpanId()).isEqualTo(update.getSpanId());
            assertThat(List.of(update, commit, listener))
                    .allSatisfy(span -> assertThat(span.getTraceId())
                            .isEqualTo(request.context().traceId()))
                    .allSatisfy(
                            span -> assertThat(span.getAttributes().get(TOPIC)).isEqualTo("app_state"));
            assertThat(update.getAttributes().get(AttributeKey.stringKey("operation")))
                    .isEqualTo("update");
            assertThat(update.getAttributes().get(AttributeKey.stringKey("outcome")))
                    .isEqualTo("applied");
            assertThat(commit.getAttributes().get(AttributeKey.stringKey("outcome")))
                    .isEqualTo("committed");
            assertThat(commit.getAttributes().get(AttributeKey.stringKey("sync.calls")))
                    .isEqualTo("1");
            assertThat(traceInListener.get()).isEqualTo(request.context().traceId());
            handle.close();
        }));
        store.close();
    }

    @Test
    void traceSurvivesOversizedTraceState() {
        String state = IntStream.range(0, 32)
                .mapToObj(i -> "vendor" + i + "=" + "x".repeat(100))
                .collect(Collectors.joining(","));
        Map<String, String> received =
                Map.of("traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01", "tracestate", state);
        traced.run(context -> {
            Tracer tracer = context.getBean(Tracer.class);
            try (DistributedSync<AppState> handle =
                    context.getBean(SyncService.class).sync(AppState.class)) {
                handle.onChange(Delivery.EVERY, change -> {});
                io.micrometer.tracing.Span request = context.getBean(Propagator.class)
                        .extract(received, Map::get)
                        .name("request")
                        .start();
                try (Tracer.SpanInScope scope = tracer.withSpan(request)) {
                    assertThat(scope).isNotNull();
                    context.getBean(SyncService.class).optimisticUpdate(AppState.class, AppState::increment);
                } finally {
                    request.end();
                }
                eventually()
                        .untilAsserted(() -> assertThat(spans.named("sync listener"))
                                .singleElement()
                                .satisfies(listener -> assertThat(listener.getTraceId())
                                        .isEqualTo("0af7651916cd43dd8448eb211c80319c")));
            }
        });
    }

    @Test
    void functionExceptionMarksSpanAsError() {
        traced.run(context -> {
            SyncService service = context.getBean(SyncService.class);
            assertThatThrownBy(() -> service.optimisticUpdate(AppState.class, state -> {
                        throw new IllegalStateException("no");
                    }))
                    .isInstanceOf(IllegalStateException.class);

            SpanData update = spans.only("sync update");
            assertThat(update.getStatus())
                    .isEqualTo(StatusData.create(StatusData.error().getStatusCode(), "no"));
            assertThat(update.getAttributes().get(AttributeKey.stringKey("outcome")))
                    .isEqualTo("failed");
        });
    }

    @Test
    void listenerExceptionMarksSpanAsError() {
        traced.run(context -> {
            try (DistributedSync<AppState> handle =
                    context.getBean(SyncService.class).sync(AppState.class)) {
                handle.onChange(Delivery.EVERY, change -> {
                    throw new IllegalStateException("no");
                });
                context.getBean(SyncService.class).optimisticUpdate(AppState.class, AppState::increment);

                eventually()
                        .untilAsserted(() -> assertThat(spans.named("sync listener"))
                                .singleElement()
                                .satisfies(span -> assertThat(span.getStatus().getDescription())
                                        .isEqualTo("no")));
            }
        });
    }

    @Test
    void topicsOfRecipesAreNotObserved() {
        traced.run(context -> {
            context.getBean(SyncLocks.class).withLock("nightly", BOUND, grant -> "done");
            context.getBean(SyncCounters.class).leased("jobs").add("a", 1);
            SyncMap<Long> shares = context.getBean(SyncService.class).map(Topic.of("counter:leased:jobs", Long.class));
            eventually()
                    .until(() -> !shares.read(Selection.first("", 1)).entries().isEmpty());

            assertThat(spans.all).isEmpty();
        });
    }

    @Test
    void topicsOfShardsAndProjectionsAreNotObserved() {
        traced.run(context -> {
            SyncService service = context.getBean(SyncService.class);
            try (SyncShards shards = SyncShards.using(service);
                    EventStore<String> store = EventStore.open(
                            service, "orders", EventTypes.of(String.class).with("note", String.class))) {
                ShardGroup group = shards.join(
                        "tenants", 1, ShardOptions.defaults().withSettleTime(Duration.ZERO), new ShardListener() {});
                Projection projection = store.projection(
                                "totals",
                                MapReadModel.of(
                                        service, "totals", Long.class, event -> Set.of(), (key, row, event) -> row))
                        .start(context.getBean(SyncElections.class));
                eventually()
                        .until(() -> !group.owned().isEmpty()
                                && projection.status().active().number() > 0);
            }

            assertThat(spans.all).isEmpty();
        });
    }

    @Test
    void appendIsObservedButItsProjectionIsNot() {
        traced.run(context -> {
            SyncService service = context.getBean(SyncService.class);
            MapReadModel<String, String> traces = MapReadModel.of(
                    service,
                    "traces",
                    String.class,
                    event -> Set.of(event.stream()),
                    (key, row, event) -> event.correlationId().orElse(null));
            try (EventStore<String> store = EventStore.open(
                    service, "notes", EventTypes.of(String.class).with("note", String.class))) {
                store.projection("traces", traces).start(context.getBean(SyncElections.class));
                store.append("a", Expected.absent(), List.of("text"));
                eventually().until(() -> traces.get("a").isPresent() && store.bytes() > 0);
            }

            assertThat(spans.all).singleElement().satisfies(append -> {
                assertThat(append.getAttributes().get(TOPIC)).isEqualTo("events:notes");
                assertThat(traces.get("a")).contains(append.getTraceId());
            });
        });
    }

    @Test
    void observationsAreOptInWithoutTracer() {
        plain.run(context -> assertThat(context).doesNotHaveBean(SyncTracing.class));
        plain.withPropertyValues("sync.observation.enabled=true").run(context -> {
            MeterRegistry meters = context.getBean(MeterRegistry.class);
            context.getBean(SyncService.class).optimisticUpdate(AppState.class, AppState::increment);

            assertThat(meters.get("sync.update")
                            .tags("operation", "update", "outcome", "applied")
                            .timer()
                            .count())
                    .isEqualTo(1);
            assertThat(meters.get("sync.commit")
                            .tag("outcome", "committed")
                            .timer()
                            .count())
                    .isEqualTo(1);
        });
        traced.withPropertyValues("sync.observation.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(SyncTracing.class));
        plain.withClassLoader(new FilteredClassLoader(ObservationRegistry.class))
                .run(context -> assertThat(context).hasSingleBean(SyncService.class));
    }

    @Test
    void handlerExceptionDoesNotAffectDelivery() {
        plain.withPropertyValues("sync.observation.enabled=true")
                .withBean(ObservationHandler.class, ThrowingHandler::new)
                .run(context -> {
                    SyncService service = context.getBean(SyncService.class);
                    try (DistributedSync<AppState> handle = service.sync(AppState.class)) {
                        AtomicReference<AppState> delivered = new AtomicReference<>();
                        handle.onChange(Delivery.EVERY, change -> delivered.set(change.value()));

                        service.optimisticUpdate(AppState.class, AppState::increment);

                        eventually()
                                .untilAsserted(() -> assertThat(delivered.get()).isNotNull());
                    }
                });
    }

    @Test
    void backsOffForCustomTracing() {
        SyncTracing own = new SyncTracing() {};
        traced.withBean(SyncTracing.class, () -> own)
                .run(context -> assertThat(context.getBean(SyncTracing.class)).isSameAs(own));
    }

    private static final class ThrowingHandler implements ObservationHandler<Observation.Context> {

        @Override
        public void onStart(Observation.Context context) {
            throw new IllegalStateException("start");
        }

        @Override
        public void onStop(Observation.Context context) {
            throw new IllegalStateException("stop");
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }
    }

    /** Collects the exported spans. */
    private static final class Spans implements SpanExporter {

        private final List<SpanData> all = new CopyOnWriteArrayList<>();

        List<SpanData> named(String name) {
            return all.stream().filter(span -> span.getName().equals(name)).toList();
        }

        SpanData only(String name) {
            List<SpanData> found = named(name);
            assertThat(found).as(name).hasSize(1);
            return Objects.requireNonNull(found.get(0));
        }

        @Override
        public CompletableResultCode export(Collection<SpanData> ended) {
            all.addAll(ended);
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode flush() {
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode shutdown() {
            return CompletableResultCode.ofSuccess();
        }
    }
}
