package io.distsync.sample.orders;

import io.distsync.sample.orders.OrderEvent.Cancelled;
import io.distsync.sample.orders.OrderEvent.Placed;
import io.distsync.sample.orders.OrderEvent.Shipped;
import java.util.List;
import java.util.Locale;

/** The state of an order, and its business rules as two pure functions. */
record Order(Status status, String item) {

    static final Order INITIAL = new Order(Status.UNKNOWN, "");

    enum Status {
        UNKNOWN,
        OPEN,
        SHIPPED,
        CANCELLED
    }

    /** Returns the events that the command causes. */
    List<OrderEvent> decide(OrderCommand command) {
        if (command instanceof OrderCommand.Place place) {
            require(Status.UNKNOWN);
            return List.of(new Placed(place.item()));
        }
        require(Status.OPEN);
        return List.of(command instanceof OrderCommand.Ship ? new Shipped(item) : new Cancelled(item));
    }

    /** Returns the state after the event. */
    Order evolve(OrderEvent event) {
        if (event instanceof Placed) {
            return new Order(Status.OPEN, event.item());
        }
        return new Order(event instanceof Shipped ? Status.SHIPPED : Status.CANCELLED, item);
    }

    private void require(Status expected) {
        if (status != expected) {
            throw new RefusedException("The order is " + status.name().toLowerCase(Locale.ROOT) + ".");
        }
    }

    /** Thrown when the state of an order does not allow a command. */
    static final class RefusedException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        RefusedException(String message) {
            super(message);
        }
    }
}
