package io.distsync.boot.internal.console;

import static org.springframework.security.config.Customizer.withDefaults;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.boot.docs.ConsoleSecurity;
import java.io.Closeable;
import java.util.List;
import java.util.Optional;
import org.apache.catalina.webresources.TomcatURLStreamHandlerFactory;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpMethod;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.CsrfConfigurer;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.userdetails.MapReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.csrf.CookieServerCsrfTokenRepository;

/** An application with the console. A test adds one of the nested classes for its security rules. */
@EnableAutoConfiguration
public class ConsoleApplication {

    /** Takes and returns only types of the JDK, so that it can run in a class loader of its own. */
    public static Closeable start(String[] arguments) {
        if (ConsoleApplication.class.getClassLoader() != ClassLoader.getSystemClassLoader()) {
            TomcatURLStreamHandlerFactory.disable(); // A JVM has only one such factory.
        }
        return new SpringApplicationBuilder(ConsoleApplication.class)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(
                        "server.address=127.0.0.1",
                        "server.shutdown=immediate",
                        "spring.application.name=shop",
                        "spring.cloud.loadbalancer.enabled=false",
                        "spring.config.import=optional:sync:",
                        "management.endpoints.web.exposure.include=health,syncconsole,syncadmin,syncconfig",
                        "management.endpoint.syncadmin.access=unrestricted")
                .run(arguments);
    }

    /** A kind that accepts every action. */
    @Bean
    ResourceKind bells() {
        return new ResourceKind() {
            @Override
            public String name() {
                return "bells";
            }

            @Override
            public ResourcePage list(ResourceQuery query) {
                return new ResourcePage(List.of(), null);
            }

            @Override
            public Optional<Resource> find(String id, ResourceQuery query) {
                return Optional.empty();
            }

            @Override
            public void perform(Action action) {}
        };
    }

    static class Users {

        static List<UserDetails> all() {
            return List.of(
                    User.withUsername("olga")
                            .password("{noop}secret")
                            .roles("OPERATOR")
                            .build(),
                    User.withUsername("victor")
                            .password("{noop}secret")
                            .roles("VIEWER")
                            .build());
        }

        @Bean
        InMemoryUserDetailsManager users() {
            return new InMemoryUserDetailsManager(all());
        }
    }

    @Import({Users.class, ConsoleSecurity.class})
    static class ServletForm {}

    @Import(Users.class)
    static class ServletCookie {

        @Bean
        SecurityFilterChain security(HttpSecurity http) {
            http.authorizeHttpRequests(requests -> {
                requests.requestMatchers(HttpMethod.POST).hasRole("OPERATOR");
                requests.anyRequest().authenticated();
            });
            return http.httpBasic(withDefaults()).csrf(CsrfConfigurer::spa).build();
        }
    }

    static class ReactiveForm {

        @Bean
        MapReactiveUserDetailsService users() {
            return new MapReactiveUserDetailsService(Users.all());
        }

        @Bean
        SecurityWebFilterChain security(ServerHttpSecurity http) {
            http.authorizeExchange(exchanges -> {
                exchanges.pathMatchers(HttpMethod.POST).hasRole("OPERATOR");
                exchanges.anyExchange().authenticated();
            });
            return authenticate(http).build();
        }

        ServerHttpSecurity authenticate(ServerHttpSecurity http) {
            return http.formLogin(withDefaults());
        }
    }

    static class ReactiveCookie extends ReactiveForm {

        @Override
        ServerHttpSecurity authenticate(ServerHttpSecurity http) {
            return http.httpBasic(withDefaults())
                    .csrf(csrf -> csrf.csrfTokenRepository(CookieServerCsrfTokenRepository.withHttpOnlyFalse()));
        }
    }
}
