package io.distsync.sample.orders;

import io.distsync.SyncService;
import io.distsync.event.Aggregates;
import io.distsync.event.Decider;
import io.distsync.event.EventStore;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import java.util.Objects;
import java.util.Set;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.unit.DataSize;

/** Defines the event store, its command handler and its projection. The starter runs the projection on one node. */
@Configuration(proxyBeanMethods = false)
class OrderConfiguration {

    @Bean
    EventStore<OrderEvent> orderEvents(SyncService service) {
        return EventStore.builder(service, "orders", OrderEvent.TYPES)
                .maxBytes(DataSize.ofMegabytes(16).toBytes())
                .build();
    }

    @Bean
    Aggregates<Order, OrderCommand, OrderEvent> orders(EventStore<OrderEvent> events) {
        return events.aggregates(Decider.of(Order.INITIAL, Order::decide, Order::evolve));
    }

    @Bean
    MapReadModel<OrderEvent, Sales> sales(SyncService service) {
        return MapReadModel.of(
                service,
                "sales",
                Sales.class,
                event -> Set.of(event.data().item()),
                (item, row, event) ->
                        Objects.requireNonNullElse(row, Sales.NONE).after(event.data()));
    }

    @Bean
    Projection salesProjection(EventStore<OrderEvent> events, MapReadModel<OrderEvent, Sales> sales) {
        return events.projection("sales", sales);
    }
}
