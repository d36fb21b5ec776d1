package io.distsync.sample.checkout;

import io.distsync.event.EventTypes;

/** The event that accompanies each row of the table {@code sample_order}. */
record OrderPlaced(long orderId, int quantity) {

    static final EventTypes<OrderPlaced> TYPES =
            EventTypes.of(OrderPlaced.class).with("order-placed", OrderPlaced.class);

    /** The shop sells one product, and all its orders are in one stream. */
    static final String STREAM = "coffee";
}
