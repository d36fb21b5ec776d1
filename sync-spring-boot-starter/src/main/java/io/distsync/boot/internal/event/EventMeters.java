package io.distsync.boot.internal.event;

import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.distsync.event.EventConsumer;
import io.distsync.event.EventStore;
import io.distsync.event.ProjectionStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;

/** Registers the gauges of the {@link EventStore} and {@link EventConsumer} beans, and of the other consumers of those stores. Mocks have no name and get no gauges. */
public final class EventMeters implements MeterBinder {

    static final MeterTag STORE = MeterTag.any("store");
    static final MeterTag PROJECTION = MeterTag.any("projection");
    static final MeterTag STATE = MeterTag.oneOf("state", ProjectionStatus.State.values());

    private final ObjectProvider<EventStore<?>> stores;
    private final ObjectProvider<EventConsumer> projections;

    public EventMeters(ObjectProvider<EventStore<?>> stores, ObjectProvider<EventConsumer> projections) {
        this.stores = stores;
        this.projections = projections;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        stores.stream().filter(store -> store.name() != null).forEach(store -> bind(store, registry));
        Stream<EventConsumer> defined = stores.stream()
                .flatMap(store -> Stream.concat(store.projections().stream(), store.handlers().stream()));
        Stream.concat(projections.stream(), defined)
                .distinct()
                .filter(projection -> projection.name() != null)
                .forEach(projection -> bind(projection, registry));
    }

    private static void bind(EventStore<?> store, MeterRegistry registry) {
        Tags tags = Tags.of(STORE.of(store.name()));
        EventMeter.SIZE.gauge(store, EventStore::bytes).tags(tags).register(registry);
        EventMeter.LIMIT
                .gauge(store, each -> each.maxBytes() == Long.MAX_VALUE ? Double.NaN : each.maxBytes())
                .tags(tags)
                .register(registry);
    }

    private static void bind(EventConsumer projection, MeterRegistry registry) {
        Tags tags = Tags.of(STORE.of(projection.status().store()), PROJECTION.of(projection.name()));
        Map<EventMeter, ToDoubleFunction<ProjectionStatus>> values = Map.of(
                EventMeter.LAG, status -> status.active().lag(),
                EventMeter.REBUILD_LAG,
                        status -> status.rebuild() == null
                                ? Double.NaN
                                : status.rebuild().lag(),
                EventMeter.PARKED, status -> status.active().parked().size(),
                EventMeter.SKIPPED, status -> status.active().skipped());
        values.forEach((meter, value) -> meter.gauge(projection, each -> value.applyAsDouble(each.status()))
                .tags(tags)
                .register(registry));
        EventMeter.STALLED
                .gauge(projection, each -> each.timeWithoutProgress().toMillis() / 1000.0)
                .tags(tags)
                .register(registry);
        for (ProjectionStatus.State state : ProjectionStatus.State.values()) {
            EventMeter.STATE
                    .gauge(projection, each -> each.status().state() == state ? 1 : 0)
                    .tags(tags.and(STATE.of(state)))
                    .register(registry);
        }
    }
}
