package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Tests the streams on a web server. Spring MVC and WebFlux run the same controller. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
abstract class AbstractStreamServerTest {

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final List<AutoCloseable> clients = new ArrayList<>();
    private ConfigurableApplicationContext context;

    abstract ConfigurableApplicationContext run(SpringApplicationBuilder application) throws IOException;

    ConfigurableApplicationContext start() throws IOException {
        return run(new SpringApplicationBuilder(Streams.class)
                .properties(
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.compression.enabled=true",
                        "server.tomcat.threads.max=4",
                        "server.tomcat.threads.min-spare=1",
                        "server.tomcat.connection-timeout=1h",
                        "spring.main.banner-mode=off",
                        "spring.lifecycle.timeout-per-shutdown-phase=90s",
                        "sync.mode=local",
                        "spring.mvc.async.request-timeout=1s",
                        "spring.jackson.property-naming-strategy=SNAKE_CASE",
                        "sync.streams.keep-alive=50ms"));
    }

    @BeforeAll
    void startServer() throws IOException {
        context = start();
    }

    @AfterEach
    void streamsOfLostBrowsersAreReleased(CapturedOutput output) throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        clients.clear();
        eventually().until(() -> context.getBean(OpenStreams.class).size() == 0);
        assertThat(output.getAll().lines())
                .filteredOn(line -> line.contains("ERROR") || line.contains("WARN"))
                .allMatch(line -> line.contains("'failing'"));
    }

    @AfterAll
    void stopServer() {
        context.close();
    }

    private SyncMap<String> map(String name) {
        return context.getBean(Streams.class).map(name);
    }

    static int port(ConfigurableApplicationContext of) {
        return of.getEnvironment().getRequiredProperty("local.server.port", int.class);
    }

    private record Response(HttpResponse<InputStream> http, CompletableFuture<Void> end) {

        String header(String name) {
            return http.headers().firstValue(name).orElse("");
        }
    }

    private Response connect(ConfigurableApplicationContext to, String path, Tab tab, String... headers)
            throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(to) + path))
                .timeout(BOUND)
                .header("Accept-Encoding", "gzip");
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        HttpResponse<InputStream> response = HTTP.send(request.build(), BodyHandlers.ofInputStream());
        clients.add(response.body());
        assertThat(response.statusCode()).isEqualTo(200);
        return new Response(
                response,
                CompletableFuture.runAsync(() -> tab.receive(response.body()), task -> new Thread(task).start()));
    }

    private void stall(ConfigurableApplicationContext at, String path) throws IOException {
        Socket socket = new Socket();
        clients.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port(at)));
        socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(US_ASCII));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "entity", "later"})
    void controllerSendsContentsAndChangesAndResumes(String form) throws Exception {
        SyncMap<String> map = map(form);
        map.put("a", "1");
        Tab tab = new Tab();
        Response first = connect(context, "/" + form + "/" + form, tab, "Accept", "text/event-stream");
        eventually().until(() -> tab.messages().size() == 1);
        map.put("b", "2");
        eventually().until(() -> tab.messages().size() == 2);
        first.http().body().close();
        assertThat(first.end()).succeedsWithin(BOUND);
        map.remove("a");
        connect(context, "/" + form + "/" + form, tab, "Last-Event-ID", String.valueOf(tab.disconnect()));

        eventually().untilAsserted(() -> assertThat(tab.messages()).containsExactly("reset a=1", "b=2", "-a"));
        assertThat(first.header("Content-Type")).startsWith("text/event-stream");
        assertThat(first.header("Cache-Control")).contains("no-store");
        assertThat(first.header("X-Accel-Buffering")).isEqualTo("no");
        assertThat(first.header("X-Own")).isEqualTo(form.equals("entity") ? "yes" : "");
    }

    @Test
    @FullBuildTest
    void lostBrowsersFailNoOtherRequest() throws Exception {
        SyncMap<String> map = map("visited");
        for (int visit = 0; visit < 1_000; visit++) {
            Tab tab = new Tab();
            Response response = connect(context, "/plain/visited", tab);
            String value = "visit " + visit;
            eventually().until(() -> !tab.messages().isEmpty());
            map.put("last", value);
            eventually().until(() -> response.end().isDone() || tab.values().containsValue(value));
            assertThat(response.end()).as(value).isNotDone();
            response.http().body().close();
        }
    }

    @Test
    void mapperOfTheApplicationWritesTheValuesWhateverTheClientAccepts() throws Exception {
        map("named").put("a", "Ada");
        Tab tab = new Tab();
        connect(context, "/named", tab, "Accept", "application/json");

        eventually()
                .untilAsserted(() -> assertThat(tab.values()).containsExactly(entry("a", "{\"first_name\":\"Ada\"}")));
    }

    @Test
    void idleStreamSendsKeepAlivesBeyondTheTimeoutOfAsynchronousRequests() throws Exception {
        Tab tab = new Tab();
        connect(context, "/plain/idle", tab);

        eventually().until(() -> tab.comments() > 50);
    }

    @Test
    void headRequestOpensNoStream() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(context) + "/plain/head"))
                .method("HEAD", HttpRequest.BodyPublishers.noBody())
                .timeout(BOUND)
                .build();
        HttpResponse<Void> response = HTTP.send(request, BodyHandlers.discarding());

        assertThat(response.headers().firstValue("Content-Type").orElse("")).startsWith("text/event-stream");
        assertThat(context.getBean(OpenStreams.class).size()).isZero();
    }

    @Test
    void failingFunctionEndsTheResponseAndIsLogged(CapturedOutput output) throws Exception {
        map("failing").put("a", "not a number");
        for (int i = 0; i < 2; i++) {
            Tab tab = new Tab();
            assertThat(connect(context, "/failing", tab).end()).succeedsWithin(BOUND);
            assertThat(tab.statuses()).last().isEqualTo("FAILED");
            assertThat(tab.text()).doesNotContain("not a number");
        }

        assertThat(output.getAll()).contains("A stream of topic 'failing' failed", "NumberFormatException");
    }

    @Test
    void closedMapEndsTheResponse() throws Exception {
        Tab tab = new Tab();
        Response response = connect(context, "/plain/closed", tab);
        eventually().until(() -> tab.messages().size() == 1);
        map("closed").close();

        assertThat(response.end()).succeedsWithin(BOUND);
    }

    @Test
    @DisplayName("F48: a stalled browser takes bounded memory, holds no thread and delays no other")
    void stalledBrowsersDelayNoOther() throws Exception {
        Streams streams = context.getBean(Streams.class);
        streams.fillLarge();
        for (int i = 0; i < 6; i++) {
            stall(context, "/large");
        }
        awaitStall(context, 6);
        Tab tab = new Tab();
        connect(context, "/plain/large", tab);
        map("large").put("late", "1");

        eventually().until(() -> tab.values().containsKey("late"));
        assertThat(streams.converted).hasValueLessThan(6 * Streams.LARGE_ENTRIES / 4);
        eventually()
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().values())
                        .noneMatch(stack -> Arrays.toString(stack).contains("OpenStreams$Stream.step")));
    }

    /** Waits until the streams are open and have converted nothing during three keep-alives of another stream. */
    private void awaitStall(ConfigurableApplicationContext at, int stalled) throws Exception {
        AtomicInteger converted = at.getBean(Streams.class).converted;
        eventually().until(() -> at.getBean(OpenStreams.class).size() == stalled && converted.get() > 0);
        Tab clock = new Tab();
        connect(at, "/plain/clock", clock);
        eventually().until(() -> {
            int before = converted.get();
            int ticks = clock.comments();
            eventually().until(() -> clock.comments() > ticks + 3);
            return converted.get() == before;
        });
    }

    @Test
    @DisplayName("F49: streams end when the shutdown begins, also those of stalled browsers")
    void shutdownDoesNotWaitForStreams() throws Exception {
        try (ConfigurableApplicationContext stopping = start()) {
            stopping.getBean(Streams.class).fillLarge();
            stall(stopping, "/large");
            awaitStall(stopping, 1);
            Response response = connect(stopping, "/plain/open", new Tab());

            assertThat(CompletableFuture.runAsync(stopping::close)).succeedsWithin(BOUND);
            assertThat(response.end()).succeedsWithin(BOUND);
        }
    }

    @Test
    void streamThatOpensDuringTheShutdownEndsWithoutAnErrorStatus() throws Exception {
        OpenStreams streams = context.getBean(OpenStreams.class);
        streams.stop();
        try {
            Response response = connect(context, "/plain/late", new Tab());

            assertThat(response.end()).succeedsWithin(BOUND);
            assertThat(response.header("Content-Type")).startsWith("text/event-stream");
        } finally {
            streams.start();
        }
    }

    record Name(String firstName) {}

    @RestController
    @EnableAutoConfiguration
    static class Streams {

        /** The contents have 100 MB on the wire, far more than the buffers of a connection take. */
        static final int LARGE_ENTRIES = 5_000;

        private static final String LARGE_VALUE = "x".repeat(20_000);

        final AtomicInteger converted = new AtomicInteger();

        private final SyncService service;
        private final Map<String, SyncMap<String>> maps = new ConcurrentHashMap<>();

        Streams(SyncService service) {
            this.service = service;
        }

        SyncMap<String> map(String name) {
            return maps.computeIfAbsent(name, same -> service.map(Topic.of(name, String.class)));
        }

        void fillLarge() {
            for (int i = 0; i < LARGE_ENTRIES; i++) {
                map("large").put("key" + i, "");
            }
        }

        @GetMapping("/plain/{name}")
        SyncStream<String> plain(@PathVariable String name) {
            return SyncStream.of(map(name));
        }

        @GetMapping("/entity/{name}")
        ResponseEntity<SyncStream<String>> entity(@PathVariable String name) {
            return ResponseEntity.ok().header("X-Own", "yes").body(plain(name));
        }

        @GetMapping("/later/{name}")
        CompletableFuture<SyncStream<String>> later(@PathVariable String name) {
            return CompletableFuture.completedFuture(plain(name));
        }

        @GetMapping("/named")
        SyncStream<Name> named() {
            return plain("named").map(Name::new);
        }

        @GetMapping("/failing")
        SyncStream<Integer> failing() {
            return plain("failing").map(Integer::valueOf);
        }

        @GetMapping("/large")
        SyncStream<String> large() {
            return plain("large").map(value -> {
                converted.incrementAndGet();
                return LARGE_VALUE;
            });
        }
    }
}
