package io.distsync.boot.web;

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
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.filter.ShallowEtagHeaderFilter;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.util.ContentCachingResponseWrapper;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests streams behind filters that wrap the response. */
@ServerTest
@ExtendWith(OutputCaptureExtension.class)
class StreamFiltersTest {

    private static ConfigurableApplicationContext context;

    @BeforeAll
    static void start() {
        context = Visitor.application(Notes.class, Wrappers.class)
                .run("--test.security=true", "--sync.streams.keep-alive=50ms");
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @ParameterizedTest
    @CsvSource({"etag, $5", "mask, *5", "etag-mask, *5", "mask-etag, *5", "skipping, $5"})
    @DisplayName("F68: events pass a filter that streams, and a closed stream is released")
    void eventsPassTheFilters(String filters, String value) throws IOException {
        try (Visitor visitor = new Visitor(context)) {
            Followed notes = visitor.follow("/notes", "Filters", filters);
            context.getBean(Notes.class).map.put(filters, "$5");

            eventually().untilAsserted(() -> assertThat(notes.tab().values()).containsEntry(filters, value));
            assertThat(notes.response().headers().firstValue("X-Frame-Options")).hasValue("DENY");
            assertThat(openStreams(context)).isOne();
        }
        eventually().until(() -> openStreams(context) == 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "buffer",
                "buffer-cache",
                "mask-buffer",
                "cache-mask",
                "cache",
                "cache-cache",
                "mask-cache",
                "etag-cache"
            })
    @DisplayName("F68: a filter that holds the events back fails the request")
    void bufferingFilterFailsTheRequest(String filters, CapturedOutput output) {
        assertThat(new Visitor(context).get("/notes", "Filters", filters).statusCode())
                .isEqualTo(500);

        assertThat(output.getAll())
                .contains(
                        "holds back the events",
                        "shouldNotFilter",
                        (filters.contains("cache") ? ContentCachingResponseWrapper.class : Redirected.class).getName());
        assertThat(openStreams(context)).isZero();
    }

    @Test
    void filterThatOverrunsAStalledBrowserIsReported(CapturedOutput output) throws IOException {
        int port = context.getEnvironment().getRequiredProperty("local.server.port", int.class);
        context.getBean(Notes.class).map.put("large", "x");
        try (Socket stalled = new Socket(InetAddress.getLoopbackAddress(), port)) {
            stalled.getOutputStream()
                    .write("GET /large HTTP/1.1\r\nHost: localhost\r\nFilters: mask\r\n\r\n".getBytes(UTF_8));

            eventually().until(() -> output.getAll().contains("A filter does not support non-blocking output"));
            eventually().until(() -> openStreams(context) == 0);
        }
    }

    @Test
    @FullBuildTest
    void webFilterThatJoinsTheBodyFailsTheRequest(CapturedOutput output) throws IOException {
        try (ConfigurableApplicationContext reactive =
                WebFluxApplications.run(Visitor.application(Notes.class, Joining.class))) {
            assertThat(new Visitor(reactive).get("/notes").statusCode()).isEqualTo(500);

            assertThat(output.getAll()).contains("holds back the events", Joining.class.getName());
            eventually().until(() -> openStreams(reactive) == 0);
        }
    }

    private static double openStreams(ConfigurableApplicationContext of) {
        return of.getBean(MeterRegistry.class).get("sync.streams.open").gauge().value();
    }

    @RestController
    @EnableAutoConfiguration
    static class Notes {

        final SyncMap<String> map;

        Notes(SyncService service) {
            map = service.map(Topic.of("notes", String.class));
        }

        @GetMapping("/large")
        SyncStream<String> large() {
            return SyncStream.ofEntry(map, "large").map(value -> value.repeat(16_000_000));
        }

        @GetMapping("/notes")
        SyncStream<String> notes() {
            return SyncStream.of(map);
        }
    }

    /** Applies the filters that a header names, before Spring Security. */
    @Order(-200)
    static class Wrappers extends OncePerRequestFilter {

        @Bean
        SecurityFilterChain security(HttpSecurity http) {
            return http.build();
        }

        @Override
        protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
                throws ServletException, IOException {
            String[] names = request.getHeader("Filters").split("-", -1);
            FilterChain all = chain;
            for (int i = names.length - 1; i >= 0; i--) {
                Filter filter = filter(names[i]);
                FilterChain rest = all;
                all = (in, out) -> filter.doFilter(in, out, rest);
            }
            all.doFilter(request, response);
        }

        private static Filter filter(String name) {
            return switch (name) {
                case "etag" -> new ShallowEtagHeaderFilter();
                case "skipping" ->
                    new OncePerRequestFilter() {
                        @Override
                        protected boolean shouldNotFilter(HttpServletRequest request) {
                            return request.getRequestURI().equals("/notes");
                        }

                        @Override
                        protected void doFilterInternal(
                                HttpServletRequest request, HttpServletResponse response, FilterChain chain)
                                throws ServletException, IOException {
                            filter("cache").doFilter(request, response, chain);
                        }
                    };
                case "mask" -> (request, response, chain) -> chain.doFilter(request, new Redirected(response, null));
                case "buffer" ->
                    (request, response, chain) ->
                            chain.doFilter(request, new Redirected(response, new ByteArrayOutputStream()));
                default ->
                    (request, response, chain) -> {
                        var caching = new ContentCachingResponseWrapper((HttpServletResponse) response);
                        chain.doFilter(request, caching);
                        response.setContentLength(caching.getContentSize());
                        caching.copyBodyToResponse();
                    };
            };
        }
    }

    /** Masks each dollar sign. Like most wrappers of applications, it ignores non-blocking output. */
    private static final class Redirected extends HttpServletResponseWrapper {

        private final @Nullable OutputStream buffer;

        Redirected(ServletResponse response, @Nullable OutputStream buffer) {
            super((HttpServletResponse) response);
            this.buffer = buffer;
        }

        @Override
        public ServletOutputStream getOutputStream() throws IOException {
            OutputStream target = buffer == null ? super.getOutputStream() : buffer;
            return new ServletOutputStream() {
                @Override
                public void write(int next) throws IOException {
                    target.write(next == '$' ? '*' : next);
                }

                @Override
                public void flush() throws IOException {
                    target.flush();
                }

                @Override
                public boolean isReady() {
                    return false;
                }

                @Override
                public void setWriteListener(WriteListener listener) {}
            };
        }
    }

    static class Joining implements WebFilter {

        @Override
        public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
            ServerHttpResponse joining = new ServerHttpResponseDecorator(exchange.getResponse()) {
                @Override
                public Mono<Void> writeAndFlushWith(Publisher<? extends Publisher<? extends DataBuffer>> body) {
                    return writeWith(DataBufferUtils.join(Flux.concat(body)));
                }
            };
            return chain.filter(exchange.mutate().response(joining).build());
        }
    }
}
