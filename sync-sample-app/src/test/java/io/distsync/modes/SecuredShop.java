package io.distsync.modes;

import static org.springframework.security.config.Customizer.withDefaults;

import io.distsync.SyncService;
import io.distsync.event.EventStore;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.security.autoconfigure.actuate.web.servlet.EndpointRequest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;

/** Puts all endpoints of the shop behind the security rules of the manual. {@link ManualCurlTest} compares the rules with the page. */
class SecuredShop {

    static ConfigurableApplicationContext start(List<String> store, String... more) {
        List<String> arguments = new ArrayList<>(store);
        arguments.addAll(List.of(
                "--test.security=true",
                "--spring.main.sources=" + SecuredShop.class.getName(),
                "--server.shutdown=immediate",
                "--management.endpoints.web.exposure.include=*",
                "--management.health.redis.enabled=false",
                "--management.endpoint.health.show-details=always",
                "--management.endpoint.health.probes.enabled=true"));
        Stream.of("syncadmin", "syncconfig", "syncprojections", "syncraft")
                .forEach(id -> arguments.add("--management.endpoint." + id + ".access=unrestricted"));
        return ShopApplication.start(arguments, more);
    }

    @Bean
    SecurityFilterChain security(HttpSecurity http) {
        EndpointRequest.EndpointRequestMatcher endpoints = EndpointRequest.toAnyEndpoint();
        http.authorizeHttpRequests(requests -> {
            requests.requestMatchers(EndpointRequest.to("health")).permitAll();
            requests.requestMatchers(endpoints.withHttpMethod(HttpMethod.GET)).hasAnyRole("VIEWER", "OPERATOR");
            requests.requestMatchers(endpoints).hasRole("OPERATOR");
            requests.anyRequest().authenticated();
        });
        return http.formLogin(withDefaults()).httpBasic(withDefaults()).build();
    }

    /** The password stays plain, because its upgrade to a hash would slow down each request. */
    @Bean
    UserDetailsService users() {
        return name -> User.withUsername(name)
                .password("{noop}secret")
                .roles("OPERATOR")
                .build();
    }

    @Bean
    EventStore<Shop.Sold> accounts(SyncService service) {
        return EventStore.open(service, "accounts", Shop.TYPES);
    }

    @Bean
    Projection balances(SyncService service, EventStore<Shop.Sold> accounts) {
        return accounts.projection(
                "balances",
                MapReadModel.of(service, "balances", Long.class, event -> Set.of(), (key, row, event) -> row));
    }
}
