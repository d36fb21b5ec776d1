package io.distsync.presence.docs;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.presence.docs.PresenceApplication.Order;
import io.distsync.sample.Browser;
import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.context.WebApplicationContext;

/** Runs the examples of the manual's page on browsers, with Redis and the locally installed browser. */
@ServerTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PresenceTest {

    private static final Duration PROCESS_TIMEOUT = Duration.ofMinutes(3);

    /** Keeps the values and the revisions of a second stream. */
    private static final String RECORDER = """
        Object.assign(window, { copy: {}, revisions: [], resets: 0, connections: 0 });
        const source = new EventSource('online');
        source.onopen = () => connections++;
        source.onmessage = (event) => {
          const { reset, changes } = JSON.parse(event.data);
          if (reset) { copy = {}; resets++; }
          for (const { key, present, value, version } of changes) {
            if (present) copy[key] = value; else delete copy[key];
            if (!reset) revisions.push(Number(/-(\\d+)@/.exec(version)[1]));
          }
        }\
        """;

    private RedisServer redis;
    private ConfigurableApplicationContext node;
    private SyncMap<Instant> online;
    private int port;

    @BeforeAll
    void start() {
        redis = RedisServer.start(Durability.NONE);
        port = Ports.free();
        node = SpringApplication.run(PresenceApplication.class, arguments(port).toArray(String[]::new));
        online = node.getBean(SyncService.class).map(Topic.of("online", Instant.class));
    }

    @AfterAll
    void stop() {
        node.close();
        redis.close();
    }

    private List<String> arguments(int serverPort) {
        return List.of(
                "--spring.config.name=none",
                "--spring.main.banner-mode=off",
                "--server.address=127.0.0.1",
                "--server.port=" + serverPort,
                "--sync.mode=redis",
                "--sync.timeout=20s",
                "--sync.retention=1000000",
                "--spring.data.redis.host=127.0.0.1",
                "--spring.data.redis.port=" + redis.port());
    }

    @Test
    void pageShowsWhoIsOnlineAndWhoHasLeft() throws IOException {
        online.readAllAsync("").join().entries().forEach(entry -> online.remove(entry.key()));
        try (Browser browser = Browser.open()) {
            String ada = browser.openPlainTab("http://127.0.0.1:" + port + "/#ada");
            browser.awaitText("online", "ada");
            browser.openPlainTab("http://127.0.0.1:" + port + "/#bob");
            browser.awaitText("online", "ada, bob");
            browser.visit("about:blank");
            browser.show(ada);
            browser.awaitText("left", "bob");

            online.put("eve", Instant.now());
            browser.awaitText("online", "ada, eve");
            online.put("eve", Instant.now(), LeaseOptions.ttl(Duration.ofMillis(1)));
            browser.awaitText("left", "bob, eve");
            browser.awaitText("online", "ada");
        }
    }

    @Test
    @DisplayName("F46: a page equals the store after its node is killed under load and it resumes on another")
    void pageResumesOnAnotherNode(@TempDir Path directory) throws IOException {
        int victimPort = Ports.free();
        Path log = directory.resolve("victim.log");
        Process victim = startProcess(victimPort, log);
        AtomicBoolean stopped = new AtomicBoolean();
        try (FaultProxy balancer = FaultProxy.to(victimPort);
                Browser browser = Browser.open()) {
            eventually()
                    .atMost(PROCESS_TIMEOUT)
                    .failFast(() -> assertThat(victim.isAlive())
                            .as(Files.readString(log))
                            .isTrue())
                    .until(() -> Files.readString(log).contains("Started PresenceApplication"));
            browser.visit("http://127.0.0.1:" + balancer.port() + "/#ada");
            browser.script(RECORDER);
            browser.await(driver -> number(browser, "resets") == 1);
            CompletableFuture<Void> load = CompletableFuture.runAsync(() -> write(stopped));
            browser.await(driver -> number(browser, "revisions.length") > 200);

            balancer.retarget(port);
            assertThat(victim.destroyForcibly().onExit().join().exitValue()).isEqualTo(128 + 9);
            browser.await(driver -> number(browser, "connections") == 2);
            long received = number(browser, "revisions.length");
            browser.await(driver -> number(browser, "revisions.length") > received + 200);
            stopped.set(true);
            assertThat(load).succeedsWithin(BOUND);

            eventually().untilAsserted(() -> {
                Map<String, String> stored = new TreeMap<>();
                online.readAllAsync("")
                        .join()
                        .entries()
                        .forEach(entry -> stored.put(entry.key(), entry.value().toString()));
                assertThat(browser.script("return copy")).isEqualTo(stored);
                assertThat(browser.text("online")).isEqualTo(String.join(", ", stored.keySet()));
            });
            assertThat(number(browser, "resets")).isOne();
            long first = number(browser, "revisions[0]");
            List<?> revisions = (List<?>) browser.script("return revisions");
            assertThat(revisions)
                    .isEqualTo(LongStream.range(first, first + revisions.size())
                            .boxed()
                            .toList());
        } finally {
            stopped.set(true);
            victim.destroyForcibly().onExit().join();
        }
    }

    private static long number(Browser browser, String expression) {
        return (Long) browser.script("return " + expression);
    }

    private void write(AtomicBoolean stopped) {
        Random random = new Random(1);
        while (!stopped.get()) {
            online.commit(commit ->
                    commit.put("user" + random.nextInt(100), Instant.now()).delete("user" + random.nextInt(100)));
        }
    }

    private Process startProcess(int serverPort, Path log) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(256));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), PresenceApplication.class.getName()));
        command.addAll(arguments(serverPort));
        command.add("--logging.level.io.distsync.presence=info");
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    @Test
    void userReceivesOnlyTheStatesOfOwnOrders() throws Exception {
        SyncMap<Order> orders = node.getBean(SyncService.class).map(Topic.of("orders", Order.class));
        orders.put("order-1", new Order("ada", "shipped", 17));
        orders.put("order-2", new Order("bob", "paid", 23));

        MockHttpServletResponse response = MockMvcBuilders.webAppContextSetup((WebApplicationContext) node)
                .build()
                .perform(get("/my-orders").principal(() -> "ada"))
                .andReturn()
                .getResponse();

        eventually()
                .untilAsserted(() -> assertThat(response.getContentAsString())
                        .contains("order-1", "\"value\":\"shipped\"", "CURRENT")
                        .doesNotContain("order-2", "margin"));
    }
}
