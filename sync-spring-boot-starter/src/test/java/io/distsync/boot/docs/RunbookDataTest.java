package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MapReadModel;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.JsonNode;

/** Follows the entries of the runbook on topics, jobs, caches, configuration and projections, over HTTP and on Redis. */
@ServerTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RunbookDataTest {

    record Paid(long amount) {}

    private final RedisServer redis = RedisServer.start(RedisServer.Durability.NONE);

    /** The node of the operator. It declares {@link AppState}, but uses no topic and no recipe. */
    private ConfigurableApplicationContext operator;

    private ConfigurableApplicationContext worker;

    @BeforeAll
    void start() {
        operator = node("operator")
                .initializers(context -> context.getBeanFactory().registerSingleton("state", Topic.of(AppState.class)))
                .run(
                        "--management.endpoint.syncadmin.access=unrestricted",
                        "--server.port=0",
                        "--server.address=127.0.0.1");
        worker = node("worker").web(WebApplicationType.NONE).run("--spring.config.import=sync:");
    }

    private SpringApplicationBuilder node(String name) {
        return new SpringApplicationBuilder(Application.class)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "spring.application.name=" + name,
                        "spring.data.redis.host=127.0.0.1",
                        "spring.data.redis.port=" + redis.port(),
                        "sync.mode=redis",
                        "sync.prefix=shop:",
                        "sync.timeout=30s",
                        "management.endpoints.web.exposure.include=syncadmin");
    }

    @AfterAll
    void stop() {
        Stream.of(worker, operator).filter(Objects::nonNull).forEach(ConfigurableApplicationContext::close);
        redis.close();
    }

    @Test
    void undecodableValueIsFoundAndRepaired() throws Exception {
        SyncService service = worker.getBean(SyncService.class);
        try (SyncService faulty = SyncService.using(service.backend())) {
            faulty.send(Topic.of("app_state", String.class), "secret");
        }
        try (DistributedSync<AppState> view = service.sync(AppState.class)) {
            new RunbookRequests(operator, "A view is stale")
                    .read(topic -> topic.at("/details/head").isString());
            RunbookRequests runbook = new RunbookRequests(operator, "A value cannot be decoded");

            JsonNode topic =
                    runbook.read(found -> found.at("/problems/0").asString("").contains("cannot decode the state"));
            runbook.act(topic);

            assertThat(topic.toString()).doesNotContain("secret");
            eventually()
                    .until(() -> service.status().notCurrent().isEmpty()
                            && view.versioned().present());
        }
    }

    @Test
    void largeTopicIsFoundAndRemoved() throws Exception {
        try (SyncMap<String> room = worker.getBean(SyncService.class).map(Topic.of("room:42", String.class))) {
            room.put("guest", "x".repeat(200_000));
        }
        RunbookRequests runbook = new RunbookRequests(operator, "Topics take too much space");

        JsonNode largest = runbook.read(page -> page.has("resources"))
                .path("resources")
                .valueStream()
                .max(Comparator.comparingLong(
                        topic -> topic.at("/details/bytes").asLong(0)))
                .orElseThrow();
        runbook.act(runbook.get("topics?id=" + largest.path("id").asString()));

        assertThat(runbook.get("topics?id=room:42").at("/details/bytes").asLong(-1))
                .isBetween(0L, 50_000L);
    }

    @Test
    void fullRedisAcceptsTheActionsThatFreeMemoryAndRefusesTheOthers() throws Exception {
        SyncService service = worker.getBean(SyncService.class);
        try (SyncMap<String> room = service.map(Topic.of("room:42", String.class))) {
            IntStream.range(0, 100).forEach(i -> room.put("guest" + i, "x".repeat(200_000)));
        }
        LockGrant stuck =
                worker.getBean(SyncLocks.class).tryLock("stuck", BOUND).orElseThrow();
        worker.getBean(SyncJobs.class)
                .schedule("reminders", JobSchedule.of("tomorrow", now -> now.plus(Duration.ofDays(1))), run -> {});
        RunbookRequests runbook = new RunbookRequests(operator, "Topics take too much space");
        eventually().until(() -> runbook.get("jobs?id=reminders@default").has("actions"));
        redis.call("CONFIG", "SET", "maxmemory", "15mb");
        try {
            assertThat(runbook.act("jobs", "reminders@default", "pause").toString())
                    .contains("not-applied", "out of memory");
            assertThat(runbook.act("locks", "stuck", "release").toString()).contains("\"applied\"");
            assertThat(runbook.act("topics", "room:42", "delete").toString()).contains("\"applied\"");

            runbook.read(page -> page.findValuesAsString("id").contains("room:42"));
            runbook.act(runbook.get("topics?id=room:42"));

            assertThat(runbook.get("topics?id=room:42").at("/details/entries").asInt(-1))
                    .isZero();
            eventually()
                    .until(() -> runbook.act("jobs", "reminders@default", "pause")
                            .toString()
                            .contains("\"applied\""));
        } finally {
            redis.call("CONFIG", "SET", "maxmemory", "0");
            stuck.close();
        }
    }

    @Test
    void damagedTopicIsNamedAndHidesNoOtherTopic() throws Exception {
        worker.getBean(SyncService.class).send(Topic.of("damaged", String.class), "");
        redis.call("SET", "shop:stream:{damaged}", "foreign");
        RunbookRequests runbook = new RunbookRequests(operator, "A view is stale");

        assertThat(runbook.get("topics?id=damaged").at("/problems/0").asString())
                .contains("shop:stream:{damaged}");
        assertThat(runbook.get("topics").toString()).contains("cannot read the topic", "sync.nodes");
    }

    @Test
    void jobIsFoundAndRun() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        worker.getBean(SyncJobs.class)
                .schedule(
                        "invoices",
                        JobSchedule.of("never soon", now -> now.plus(Duration.ofDays(1))),
                        run -> runs.incrementAndGet());
        RunbookRequests runbook = new RunbookRequests(operator, "Inspecting and controlling jobs");

        runbook.read(page -> page.findValuesAsString("name").contains("invoices"));
        runbook.act(runbook.read(job -> job.has("actions")));

        eventually().until(() -> runs.get() == 1);
    }

    @Test
    void cacheOfAnotherNodeIsCleared() throws Exception {
        SyncCache<String, String> products = worker.getBean(SyncCaches.class).cache("products", String.class);
        assertThat(products.get("tea", key -> "old")).isEqualTo("old");
        RunbookRequests runbook = new RunbookRequests(operator, "Caches are degraded");

        runbook.act(runbook.read(page ->
                        page.at("/resources/0/details/mode").asString("").equals("NORMAL"))
                .at("/resources/0"));

        eventually().until(() -> "new".equals(products.get("tea", key -> "new")));
    }

    @Test
    void nodeThatRejectsItsConfigurationIsNamedUntilItStops() throws Exception {
        RunbookRequests runbook = new RunbookRequests(operator, "A configuration change has no effect");
        try (var pinned = node("worker")
                        .web(WebApplicationType.NONE)
                        .run("--spring.config.import=sync:", "--sync.config.max-versions.default=0");
                SyncConfig config = SyncConfig.builder(operator.getBean(SyncService.class), "worker")
                        .build()) {
            config.write(ConfigChange.of("default", 0).set("logging.level.com.example", "debug"));

            JsonNode nodes = runbook.read(page -> page.toString().contains("rejects version 1")
                    && page.toString().contains("{\"default\":1}"));

            assertThat(nodes.findValuesAsString("application")).containsExactly("operator", "worker", "worker");
            assertThat(pinned.isActive()).isTrue();
        }
        assertThat(runbook.get("nodes").findValuesAsString("application")).containsExactly("operator", "worker");
    }

    @Test
    void failedEventIsSkipped() throws Exception {
        SyncService service = worker.getBean(SyncService.class);
        try (EventStore<Paid> orders =
                EventStore.open(service, "orders", EventTypes.of(Paid.class).with("paid", Paid.class))) {
            MapReadModel<Paid, Long> totals = MapReadModel.of(
                    service,
                    "totals",
                    Long.class,
                    event -> Set.of("last"),
                    (key, last, event) -> 10 / event.data().amount());
            orders.projection("totals", totals, FailurePolicy.STOP, Duration.ZERO)
                    .start(worker.getBean(SyncElections.class));
            orders.append("order", Expected.any(), List.of(new Paid(0), new Paid(5)));
            RunbookRequests runbook = new RunbookRequests(operator, "A projection has stopped or lags");

            JsonNode failed = runbook.read(page ->
                            page.at("/resources/0/details/state").asString("").equals("FAILED"))
                    .at("/resources/0");
            runbook.act(failed);

            assertThat(failed.at("/details/lagEvents").asInt()).isEqualTo(2);
            eventually().until(() -> totals.get("last").equals(Optional.of(2L)));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
