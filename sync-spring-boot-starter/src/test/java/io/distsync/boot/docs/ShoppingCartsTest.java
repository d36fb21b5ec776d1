package io.distsync.boot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.docs.ShoppingCarts.Cart;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Runs the first example in docs/state/entries.md on two nodes. */
class ShoppingCartsTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    private final ApplicationContextRunner application = nodes.contexts()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
            .withPropertyValues("sync.timeout=60s")
            .withBean(ShoppingCarts.class);

    @Test
    void cartCollectsTheItemsOfAllNodesAndExpires() {
        application.run(context -> context.getBean(ShoppingCarts.class).add("ada", "tea"));

        application.run(context -> {
            ShoppingCarts carts = context.getBean(ShoppingCarts.class);
            carts.add("ada", "milk");

            assertThat(carts.cartOf("ada").items).containsExactly("tea", "milk");
            assertThat(carts.cartOf("bob").items).isEmpty();
        });

        SyncMap<Cart> stored = nodes.node().map(Cart.class);
        assertThat(stored.timeToLive("ada").orElseThrow()).isBetween(Duration.ofDays(6), Duration.ofDays(7));
    }
}
