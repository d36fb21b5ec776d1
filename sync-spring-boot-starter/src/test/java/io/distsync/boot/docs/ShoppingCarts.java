package io.distsync.boot.docs;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.stereotype.Component;

@Component
class ShoppingCarts {

    @SyncTopic("carts")
    static class Cart {
        public List<String> items = new ArrayList<>();

        Cart add(String item) {
            items.add(item);
            return this;
        }
    }

    private final SyncMap<Cart> carts;

    ShoppingCarts(SyncMap<Cart> carts) {
        this.carts = carts;
    }

    void add(String user, String item) {
        carts.update(user, cart -> cart.add(item), LeaseOptions.ttl(Duration.ofDays(7)));
    }

    Cart cartOf(String user) {
        return carts.get(user).map(Versioned::value).orElseGet(Cart::new);
    }
}
