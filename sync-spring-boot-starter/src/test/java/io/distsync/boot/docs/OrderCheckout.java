package io.distsync.boot.docs;

import io.distsync.boot.SyncLocked;
import org.springframework.stereotype.Service;

/** An example of docs/recipes/locks.md. */
@Service
class OrderCheckout {

    private final OrderShipping shipping;

    OrderCheckout(OrderShipping shipping) {
        this.shipping = shipping;
    }

    @SyncLocked("order:#{#id}")
    public void complete(String id) {
        shipping.ship(id); // reenters the lock, which stays held until complete returns
    }
}
