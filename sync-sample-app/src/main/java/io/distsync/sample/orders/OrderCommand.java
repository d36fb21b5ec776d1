package io.distsync.sample.orders;

/** A request to change an order. The order may refuse it. */
sealed interface OrderCommand {

    record Place(String item) implements OrderCommand {}

    record Ship() implements OrderCommand {}

    record Cancel() implements OrderCommand {}
}
