package io.distsync.modes;

import static io.distsync.modes.ShopApplication.port;
import static io.distsync.modes.ShopApplication.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.modes.Store.Mode;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.JsonNode;

/**
 * Pages through a store with many topics over HTTP, and logs the times of the pages and of concurrent commits. It runs
 * only with {@code -Dsync.test.inventory.topics=100000}.
 */
@ServerTest
@FullBuildTest
@EnabledIfSystemProperty(named = LargeInventoryTest.TOPICS, matches = "\\d+")
class LargeInventoryTest {

    static final String TOPICS = "sync.test.inventory.topics";

    private static final Logger log = LoggerFactory.getLogger(LargeInventoryTest.class);

    private static final Topic<Long> HOT = Topic.of("hot", Long.class);
    private static final int WRITES_IN_FLIGHT = 200;
    private static final int COMMITS_ALONE = 3_000;

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "JDBC", "RAFT"})
    void pagesListEveryTopicBesideCommits(Mode mode, @TempDir Path directory) throws IOException {
        int topics = Integer.getInteger(TOPICS);
        try (Store store = new Store(mode, directory);
                var node = start(store.arguments("a"), "--management.endpoints.web.exposure.include=syncadmin")) {
            SyncService service = node.getBean(SyncService.class);
            createOrders(service, topics);
            RestClient endpoint = RestClient.create("http://127.0.0.1:" + port(node) + "/actuator/syncadmin/");

            commitWhile(service, () -> false); // warms up
            report(mode, "commit alone", commitWhile(service, () -> false));
            for (String filter : List.of("order-", "order-" + (topics - 1))) {
                List<Long> pages = new ArrayList<>();
                var listing = CompletableFuture.supplyAsync(() -> listTopics(endpoint, filter, pages));
                report(mode, "commit beside the filter " + filter, commitWhile(service, () -> !listing.isDone()));
                report(mode, "page with the filter " + filter, pages);

                assertThat(listing.join()).hasSize(filter.equals("order-") ? topics : 1);
            }
        }
    }

    private static void createOrders(SyncService service, int count) {
        for (int first = 0; first < count; first += WRITES_IN_FLIGHT) {
            IntStream.range(first, Math.min(count, first + WRITES_IN_FLIGHT))
                    .mapToObj(order -> service.sendAsync(Topic.of("order-" + order, String.class), "open"))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Returns the nanoseconds of each commit. If the condition is false from the start, a fixed number of commits runs. */
    private static List<Long> commitWhile(SyncService service, BooleanSupplier condition) {
        int minimum = condition.getAsBoolean() ? 1 : COMMITS_ALONE;
        List<Long> nanos = new ArrayList<>();
        while (nanos.size() < minimum || condition.getAsBoolean()) {
            long started = System.nanoTime();
            service.send(HOT, started);
            nanos.add(System.nanoTime() - started);
        }
        return nanos;
    }

    private static Set<String> listTopics(RestClient endpoint, String filter, List<Long> nanos) {
        Set<String> names = new HashSet<>();
        String cursor = "";
        do {
            long started = System.nanoTime();
            JsonNode page = Objects.requireNonNull(endpoint.get()
                    .uri("topics?filter={filter}" + (cursor.isEmpty() ? "" : "&cursor={cursor}"), filter, cursor)
                    .retrieve()
                    .body(JsonNode.class));
            nanos.add(System.nanoTime() - started);
            page.path("resources").forEach(topic -> names.add(topic.path("id").asString()));
            cursor = page.hasNonNull("next") ? page.path("next").asString() : "";
        } while (!cursor.isEmpty());
        return names;
    }

    private static void report(Mode mode, String operation, List<Long> nanos) {
        double[] millis = nanos.stream().mapToDouble(it -> it / 1e6).sorted().toArray();
        String times = String.format(
                Locale.ROOT,
                "median %.2f ms, 99th percentile %.2f ms, maximum %.2f ms",
                millis[millis.length / 2],
                millis[millis.length * 99 / 100],
                millis[millis.length - 1]);
        log.info("{}, {}, {} times: {}", mode, operation, millis.length, times);
    }
}
