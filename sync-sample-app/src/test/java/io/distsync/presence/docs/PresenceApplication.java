package io.distsync.presence.docs;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.web.SyncStream;
import io.distsync.testsupport.docs.Repository;
import java.security.Principal;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs the examples of the manual's page on browsers, and serves the HTML of that page. */
@RestController
@EnableAutoConfiguration
@Import(PresenceController.class)
public class PresenceApplication {

    record Order(String customer, String state, long margin) {}

    private final SyncMap<Order> orders;

    PresenceApplication(SyncService sync) {
        orders = sync.map(Topic.of("orders", Order.class));
    }

    public static void main(String[] args) {
        SpringApplication.run(PresenceApplication.class, args);
    }

    @GetMapping(path = "/", produces = "text/html")
    String page() {
        return Repository.read("docs/state/browser.md").replaceFirst("(?s).*?```html(.*?)```.*", "$1");
    }

    @GetMapping("/my-orders")
    SyncStream<String> myOrders(Principal user) {
        String name = user.getName();
        return SyncStream.of(orders)
                .filter((key, order) -> order.customer().equals(name))
                .map(Order::state);
    }
}
