package io.distsync.sample.checkout;

import io.distsync.SyncTopic;

/**
 * The bags of coffee in the shop, as a shared state.
 *
 * @param delivered the number of bags that the shop has ever received
 * @param available the number of bags that are not sold
 */
@SyncTopic("stock")
record Stock(long delivered, long available) {

    private static final int DELIVERY = 10;

    Stock() {
        this(DELIVERY, DELIVERY);
    }

    Stock minus(int quantity) {
        if (quantity > available) {
            throw new OutOfStockException("The order needs " + quantity + ", but the stock has " + available + ".");
        }
        return new Stock(delivered, available - quantity);
    }

    Stock plusDelivery() {
        return new Stock(delivered + DELIVERY, available + DELIVERY);
    }

    /** Thrown when an order exceeds the stock. */
    static final class OutOfStockException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        OutOfStockException(String message) {
            super(message);
        }
    }
}
