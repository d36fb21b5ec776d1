package io.distsync.presence.docs;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.web.SyncStream;
import io.distsync.testsupport.docs.Repository;
import java.security.Principal;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisHttpSession;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs the examples of the manual's page on browsers, and serves the HTML of that page. */
@RestController
@EnableAutoConfiguration
@Import({PresenceController.class, PresenceApplication.SharedSessions.class})
public class PresenceApplication {

    static final String PASSWORD = "secret";

    record Order(String state, long margin) {}

    private final SyncMap<Order> orders;

    PresenceApplication(SyncService sync) {
        orders = sync.map(Topic.of("orders", Order.class));
    }

    public static void main(String[] args) {
        SpringApplication.run(PresenceApplication.class, args);
    }

    @GetMapping(path = "/", produces = "text/html")
    String page() {
        return example("html");
    }

    /** Returns the first code block of the manual's page in the given language. */
    static String example(String language) {
        return Repository.read("docs/state/browser.md").replaceFirst("(?s).*?```" + language + "(.*?)```.*", "$1");
    }

    @GetMapping("/my-orders")
    SyncStream<String> myOrders(Principal user) {
        return SyncStream.ofPrefix(orders, user.getName() + "/")
                .filter((key, order) -> !order.state().equals("archived"))
                .map(Order::state);
    }

    @Bean
    static UserDetailsService users() {
        return name -> User.withUsername(name).password("{noop}" + PASSWORD).build();
    }

    /** Lets a login outlive its node. */
    @Profile("shared-sessions")
    @EnableRedisHttpSession
    static class SharedSessions {}
}
