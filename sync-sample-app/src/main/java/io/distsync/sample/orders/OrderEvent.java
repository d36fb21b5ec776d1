package io.distsync.sample.orders;

import io.distsync.event.EventTypes;

/** A fact in the history of an order. */
sealed interface OrderEvent {

    /** The stored names, which stay the same when a class is renamed. */
    EventTypes<OrderEvent> TYPES = EventTypes.of(OrderEvent.class)
            .with("placed", Placed.class)
            .with("shipped", Shipped.class)
            .with("cancelled", Cancelled.class);

    String item();

    record Placed(String item) implements OrderEvent {}

    record Shipped(String item) implements OrderEvent {}

    record Cancelled(String item) implements OrderEvent {}
}
