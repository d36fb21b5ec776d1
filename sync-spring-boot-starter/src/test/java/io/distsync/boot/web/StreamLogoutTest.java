package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.WebFluxApplications;
import io.distsync.boot.web.Visitor.Followed;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.security.authentication.UserDetailsRepositoryReactiveAuthenticationManager;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.security.core.userdetails.MapReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.authentication.logout.LogoutFilter;
import org.springframework.security.web.authentication.logout.SecurityContextLogoutHandler;
import org.springframework.security.web.server.WebFilterChainProxy;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.ReactiveMapSessionRepository;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.session.web.server.session.SpringSessionWebSessionStore;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.WebSession;
import org.springframework.web.server.session.DefaultWebSessionManager;
import reactor.core.publisher.Mono;

/** Tests the end of streams behind Spring Security, with the sessions of the server and with those of Spring Session. */
@ServerTest
class StreamLogoutTest {

    private static final UserDetails ADA =
            User.withUsername("ada").password("{noop}secret").build();
    private static final UserDetails BOB =
            User.withUsername("bob").password("{noop}secret").build();

    private static final String[] TOKEN = {"Authorization", "Bearer ada"};

    @Nested
    class OnMvc extends MvcCases {

        @Override
        ConfigurableApplicationContext run(SpringApplicationBuilder application) {
            return application.sources(MvcSecurity.class).run("--test.security=true");
        }
    }

    @Nested
    class OnMvcWithSpringSession extends MvcCases {

        @Override
        ConfigurableApplicationContext run(SpringApplicationBuilder application) {
            return application.sources(MvcSecurity.class, MvcSessions.class).run("--test.security=true");
        }
    }

    @Nested
    @FullBuildTest
    class OnWebFlux extends Cases {

        @Override
        ConfigurableApplicationContext run(SpringApplicationBuilder application) throws IOException {
            return WebFluxApplications.run(application.sources(WebFluxSecurity.class));
        }
    }

    @Nested
    @FullBuildTest
    class OnWebFluxWithSpringSession extends Cases {

        @Override
        ConfigurableApplicationContext run(SpringApplicationBuilder application) throws IOException {
            return WebFluxApplications.run(application.sources(WebFluxSecurity.class, WebFluxSessions.class));
        }
    }

    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Cases {

        ConfigurableApplicationContext context;

        abstract ConfigurableApplicationContext run(SpringApplicationBuilder application) throws IOException;

        @BeforeAll
        void start() throws IOException {
            context = run(Visitor.application(News.class).properties("sync.streams.keep-alive=1h"));
        }

        @AfterAll
        void stop() {
            context.close();
        }

        @ParameterizedTest
        @ValueSource(strings = {"/logout", "/invalidate"})
        @DisplayName("F66: a logout ends the streams of its session, and no others")
        void logoutEndsTheStreamsOfItsSession(String logout) {
            Visitor laptop = logIn(new Visitor(context));
            List<Followed> tabs = List.of(laptop.follow("/news"), laptop.follow("/news"));
            Followed phone = logIn(new Visitor(context)).follow("/news");
            laptop.post(logout, "");

            tabs.forEach(tab -> assertThat(tab.end()).succeedsWithin(BOUND));
            assertRefused(laptop);
            assertReceives(phone);
            assertReceives(logIn(laptop).follow("/news"));
        }

        @Test
        void streamOutlastsANewSessionIdUntilTheLogout() {
            Visitor visitor = logIn(new Visitor(context));
            Followed news = visitor.follow("/news");
            logIn(visitor);
            System.gc();
            assertReceives(news);
            visitor.post("/logout", "");

            assertThat(news.end()).succeedsWithin(BOUND);
        }

        @Test
        void loginOfAnotherUserEndsTheStreamsOfTheSession() {
            Visitor visitor = logIn(new Visitor(context));
            Followed news = visitor.follow("/news");

            visitor.post("/login", "username=bob&password=secret");

            assertThat(news.end()).succeedsWithin(BOUND);
            assertReceives(visitor.follow("/news"));
        }

        @Test
        void logoutWhileTheControllerRunsEndsTheStreamBeforeItsContents() {
            News controller = context.getBean(News.class);
            Visitor visitor = logIn(new Visitor(context));
            Followed earlier = visitor.follow("/news");
            CompletableFuture<Followed> slow = visitor.connect("/slow", new Tab());
            assertThat(controller.entered).succeedsWithin(BOUND);
            visitor.post("/logout", "");
            assertThat(earlier.end()).succeedsWithin(BOUND);
            controller.result.complete(controller.news());

            assertThat(slow.join().end()).succeedsWithin(BOUND);
            assertThat(slow.join().tab().messages()).isEmpty();
        }

        @Test
        @DisplayName("F67: at the maximum age, a browser resumes through the security rules")
        void maximumAgeSendsTheBrowserThroughTheSecurityRules() throws IOException {
            try (ConfigurableApplicationContext aging = run(Visitor.application(News.class)
                    .properties("sync.streams.max-age=2s", "sync.streams.keep-alive=1h"))) {
                Visitor idle = logIn(new Visitor(context));
                Followed expired = idle.follow("/news");
                idle.post("/shorten", "");
                Visitor visitor = logIn(new Visitor(aging));
                Tab tab = new Tab();
                reconnectUntil(visitor, tab, 1);
                aging.getBean(News.class).map.put("missed", "1");
                reconnectUntil(visitor, tab, 2);

                assertThat(tab.messages()).containsExactly("reset first=0", "missed=1");
                // Two ages have passed, so this session has expired. That alone must not end a stream.
                assertRefused(idle);
                assertReceives(expired);
            }
        }

        private static void reconnectUntil(Visitor visitor, Tab tab, int messages) {
            while (tab.messages().size() < messages) {
                Followed followed = visitor.connect("/news", tab, "Last-Event-ID", String.valueOf(tab.disconnect()))
                        .join();
                assertThat(followed.response().statusCode()).isEqualTo(200);
                assertThat(followed.end()).succeedsWithin(BOUND);
            }
        }

        private static Visitor logIn(Visitor visitor) {
            visitor.post("/login", "username=ada&password=secret");
            return visitor;
        }

        private static void assertRefused(Visitor visitor) {
            assertThat(visitor.get("/news").statusCode()).isIn(302, 401);
        }

        private void assertReceives(Followed followed) {
            String key = UUID.randomUUID().toString();
            context.getBean(News.class).map.put(key, "");
            eventually().until(() -> followed.tab().values().containsKey(key));
        }
    }

    abstract static class MvcCases extends Cases {

        @ParameterizedTest
        @ValueSource(strings = {"/servlet-logout", "/keep-session", "/invalidate-later"})
        void logoutInAControllerEndsTheStreams(String logout) {
            logoutEndsTheStreamsOfItsSession(logout);
        }

        @Test
        void logoutEndsTheStreamsOfATokenWhoseFilterPrecedesTheLogoutFilter() {
            Visitor visitor = new Visitor(context);
            Followed news = visitor.follow("/news", TOKEN);

            visitor.post("/logout", "", TOKEN);

            assertThat(news.end()).succeedsWithin(BOUND);
        }

        @Test
        void logoutWithoutASessionEndsTheStreamsOfTheUser() {
            String[] credentials = {"Authorization", "Basic " + HttpHeaders.encodeBasicAuth("ada", "secret", UTF_8)};
            Visitor visitor = new Visitor(context);
            Followed news = visitor.follow("/news", credentials);
            visitor.post("/servlet-logout", "", credentials);

            assertThat(news.end()).succeedsWithin(BOUND);
        }
    }

    @RestController
    @EnableAutoConfiguration
    static class News {

        final CompletableFuture<Boolean> entered = new CompletableFuture<>();
        final CompletableFuture<SyncStream<String>> result = new CompletableFuture<>();
        final SyncMap<String> map;

        News(SyncService service) {
            map = service.map(Topic.of("news", String.class));
            map.put("first", "0");
        }

        @GetMapping("/news")
        SyncStream<String> news() {
            return SyncStream.of(map);
        }

        @GetMapping("/slow")
        CompletableFuture<SyncStream<String>> slow() {
            entered.complete(true);
            return result;
        }
    }

    @RestController
    static class MvcSecurity {

        @Bean
        InMemoryUserDetailsManager users() {
            return new InMemoryUserDetailsManager(ADA, BOB);
        }

        @Bean
        SecurityFilterChain security(HttpSecurity http) {
            Filter tokenFilter = (request, response, chain) -> {
                if (TOKEN[1].equals(((HttpServletRequest) request).getHeader(TOKEN[0]))) {
                    SecurityContextHolder.setContext(new SecurityContextImpl(
                            UsernamePasswordAuthenticationToken.authenticated("ada", null, List.of())));
                }
                chain.doFilter(request, response);
            };
            http.addFilterBefore(tokenFilter, LogoutFilter.class);
            return http.authorizeHttpRequests(requests -> requests.dispatcherTypeMatchers(DispatcherType.ASYNC)
                            .permitAll()
                            .anyRequest()
                            .authenticated())
                    .formLogin(Customizer.withDefaults())
                    .httpBasic(Customizer.withDefaults())
                    .csrf(csrf -> csrf.disable())
                    .build();
        }

        @PostMapping("/invalidate")
        void invalidate(HttpSession session) {
            session.invalidate();
        }

        @PostMapping("/invalidate-later")
        Callable<Object> invalidateLater(HttpSession session) {
            return Executors.callable(session::invalidate);
        }

        @PostMapping("/shorten")
        void shorten(HttpSession session) {
            session.setMaxInactiveInterval(2);
        }

        @PostMapping("/servlet-logout")
        void servletLogout(HttpServletRequest request) throws ServletException {
            request.logout();
        }

        @PostMapping("/keep-session")
        void keepSession(HttpServletRequest request, HttpServletResponse response) {
            SecurityContextLogoutHandler handler = new SecurityContextLogoutHandler();
            handler.setInvalidateHttpSession(false);
            handler.logout(request, response, null);
        }
    }

    static class MvcSessions {

        @Bean
        FilterRegistrationBean<Filter> sessions() {
            FilterRegistrationBean<Filter> filter = new FilterRegistrationBean<>(
                    new SessionRepositoryFilter<>(new MapSessionRepository(new ConcurrentHashMap<>())));
            filter.setOrder(SessionRepositoryFilter.DEFAULT_ORDER);
            return filter;
        }
    }

    @RestController
    static class WebFluxSecurity {

        /** Has the order of {@code @EnableWebFluxSecurity}, which needs WebFlux on the class path of the tests. */
        @Bean
        @Order(-100)
        WebFilterChainProxy security() {
            return new WebFilterChainProxy(ServerHttpSecurity.http()
                    .authenticationManager(new UserDetailsRepositoryReactiveAuthenticationManager(
                            new MapReactiveUserDetailsService(ADA, BOB)))
                    .authorizeExchange(exchanges -> exchanges.anyExchange().authenticated())
                    .formLogin(Customizer.withDefaults())
                    .csrf(csrf -> csrf.disable())
                    .build());
        }

        @PostMapping("/invalidate")
        Mono<Void> invalidate(WebSession session) {
            return session.invalidate();
        }

        @PostMapping("/shorten")
        void shorten(WebSession session) {
            session.setMaxIdleTime(Duration.ofSeconds(2));
        }
    }

    static class WebFluxSessions {

        @Bean
        DefaultWebSessionManager webSessionManager() {
            DefaultWebSessionManager manager = new DefaultWebSessionManager();
            manager.setSessionStore(
                    new SpringSessionWebSessionStore<>(new ReactiveMapSessionRepository(new ConcurrentHashMap<>())));
            return manager;
        }
    }
}
